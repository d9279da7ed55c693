// The lease deadline of one worker process, in memory that it shares with its daemon. A renewal never blocks the daemon, and does not wait
// behind the worker's messages. Times are readings of steady_now(). A resource; any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include <weir/base/descriptor.hpp>
#include <weir/base/time.hpp>

namespace weir {

/// The environment variable that tells a worker the descriptor of its lease.
inline constexpr const char* kLeaseVariable = "WEIR_LEASE_DESCRIPTOR";

class SharedLease {
 public:
  using Deadline = std::optional<ProcessingTime>;  // absent: unlimited

  /// Creates an unlimited lease, or opens an inherited one. Both throw Failure.
  SharedLease();
  explicit SharedLease(Descriptor file);
  ~SharedLease();
  SharedLease(const SharedLease&) = delete;
  SharedLease& operator=(const SharedLease&) = delete;

  int descriptor() const { return file_.get(); }

  // For the daemon.
  void set(Deadline deadline);
  /// Whether the deadline that the worker enforces has passed. A frozen worker misses renewals.
  bool has_expired(ProcessingTime now) const;

  // For the worker.
  /// Passes the current deadline to `arm`, and returns its version.
  std::uint32_t enforce(const std::function<void(Deadline)>& arm);
  /// Blocks while the deadline has this version. It may return early.
  void await_change(std::uint32_t version) const;

 private:
  struct Page;
  Descriptor file_;
  Page* page_ = nullptr;
};

}  // namespace weir
