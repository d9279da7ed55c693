// The error codes for worker processes that were killed or cut off.
#pragma once

#include <weir/base/error_details.hpp>

namespace weir::error_codes {

inline constexpr ErrorCode kLeaseExpired{"lease_expired"};
inline constexpr ErrorCode kWorkerKilled{"worker_killed"};  // by a person or another program, such as a memory monitor
/// A checkpoint that fails this way is repeated without a limit, because the leader soon chooses other nodes.
inline constexpr ErrorCode kReplicaUnreachable{"replica_unreachable"};

}  // namespace weir::error_codes
