// The error codes that several layers share. A code that one area both raises and reads is declared in a header of that area.
// Include this header only from sources, so that a new code rebuilds little. Names are stored and sent, and therefore never change.
#pragma once

#include <weir/base/error_details.hpp>

namespace weir::error_codes {

inline constexpr ErrorCode kDiskFull{"disk_full"};    // path: what could not be written, if known
inline constexpr ErrorCode kStoreFull{"store_full"};  // a checkpoint store has reached its size limit; path: its file
inline constexpr ErrorCode kOutOfMemory{"out_of_memory"};
inline constexpr ErrorCode kHang{"hang"};         // a call of the job's code has exceeded the hang timeout
inline constexpr ErrorCode kNoSlots{"no_slots"};  // subject: the shortage in words

}  // namespace weir::error_codes
