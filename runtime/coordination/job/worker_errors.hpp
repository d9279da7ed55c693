// The error codes for worker processes that were killed.
#pragma once

#include <weir/base/error_details.hpp>

namespace weir::error_codes {

inline constexpr ErrorCode kLeaseExpired{"lease_expired"};

}  // namespace weir::error_codes
