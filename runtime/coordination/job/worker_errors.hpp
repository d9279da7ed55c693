// The error codes for worker processes that were killed.
#pragma once

#include <weir/base/error_details.hpp>

namespace weir::error_codes {

inline constexpr ErrorCode kLeaseExpired{"lease_expired"};
inline constexpr ErrorCode kWorkerKilled{"worker_killed"};  // by a person or another program, such as a memory monitor

}  // namespace weir::error_codes
