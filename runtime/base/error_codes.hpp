// The error codes that several layers share. A code that one area both raises and reads is declared in a header of that area.
// Include this header only from sources, so that a new code rebuilds little. Names are stored and sent, and therefore never change.
#pragma once

#include <weir/base/error_details.hpp>

namespace weir::error_codes {

inline constexpr ErrorCode kDiskFull{"disk_full"};
inline constexpr ErrorCode kOutOfMemory{"out_of_memory"};

}  // namespace weir::error_codes
