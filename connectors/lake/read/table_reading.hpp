// What the tasks of one lake source have in common.
#pragma once

#include <mutex>

#include <weir/lake/read_progress.hpp>

namespace weir::lake {

/// Lets the tasks and scans of a table in one process start from the same version. Thread-safe.
class SharedOrigin {
 public:
  /// The first call that succeeds chooses the origin.
  ReadOrigin get(TableScan& scan, const ReadOptions& options) {
    const std::scoped_lock lock(mutex_);
    if (!origin_) origin_ = choose_origin(scan, options);
    return *origin_;
  }

  /// Call it for each scan before the job starts.
  void add_scan() { ++scans_; }
  bool has_several_scans() const { return scans_ > 1; }

 private:
  int scans_ = 0;
  std::mutex mutex_;
  std::optional<ReadOrigin> origin_;
};

struct TableReading {
  LakeFormat format = LakeFormat::Delta;
  LakeAddress address;
  ReadOptions options = {};
  std::shared_ptr<SharedOrigin> origin = std::make_shared<SharedOrigin>();  // owned by the job's graph and its tasks
  std::uint64_t limit = UINT64_MAX;                                         // a task may stop after this many rows
  /// If set, the source emits a changelog. It then needs a single task, no filters, and a decoder that has a ChangeMerger.
  std::optional<std::int64_t> changelog_buffer_bytes = {};

  std::unique_ptr<TableScan> open_scan(const StopSignal& stop) const {
    return format == LakeFormat::Delta ? open_delta_scan(address, stop) : open_iceberg_scan(address, stop);
  }
  [[noreturn]] void fail(const std::string& why) const { throw PermanentFailure("cannot read the table " + address.text() + ": " + why); }
};

}  // namespace weir::lake
