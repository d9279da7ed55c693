// Runs the probes that a DiskWatch schedules. They have their own thread, so they do not wait behind checkpoint parts.
// Part of the node's actor, which it never blocks.
#pragma once

#include <atomic>
#include <filesystem>
#include <future>
#include <memory>

#include <weir/base/serial_thread.hpp>
#include <weir/coordination/disk_watch.hpp>

namespace weir {

/// What a node's stores and its probe know about their disk. Any thread.
struct DiskActivity {
  std::atomic<std::uint64_t> operations{0};  // completed by the stores
  std::atomic<std::uint64_t> stored_bytes{0};
  std::atomic<bool> is_hung{false};
  std::atomic<bool> is_export_overdue{false};  // a savepoint blocks the thread that all exports share
};

class DiskProbe {
 public:
  explicit DiskProbe(std::filesystem::path directory) : directory_(std::move(directory)) {}

  void tick(ProcessingTime now);
  DiskReport report() const { return watch_.report(); }
  /// Shared with the stores and their background work.
  const std::shared_ptr<DiskActivity>& activity() const { return activity_; }

 private:
  std::filesystem::path directory_;
  DiskWatch watch_;
  std::shared_ptr<DiskActivity> activity_ = std::make_shared<DiskActivity>();
  std::future<Result<void>> pending_;
  SerialThread thread_;
};

}  // namespace weir
