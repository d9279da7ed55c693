// A version lists a store's runs and sealed buffers. Versions are immutable, so reads, scans and compactions can hold one without a lock.
// Thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include <weir/state/sorted_run.hpp>
#include <weir/state/write_buffer.hpp>

namespace weir::lsm {

struct TreeVersion {
  Runs runs;
  std::vector<std::shared_ptr<const WriteBuffer>> sealed;  // waiting to be flushed, oldest first; shared with other versions
};

class TreeVersions {
 public:
  /// The version is shared by all of its readers.
  std::shared_ptr<const TreeVersion> newest() const {
    const std::lock_guard lock(mutex_);
    return newest_;
  }

  void change(const std::function<void(TreeVersion&)>& edit) {
    std::shared_ptr<const TreeVersion> before;  // its destructor may delete files, so it must run after the unlock
    const std::lock_guard lock(mutex_);
    auto next = std::make_shared<TreeVersion>(*newest_);
    edit(*next);
    std::uint64_t bytes = 0;
    for (const SortedRun& run : next->runs) bytes += run.counts().bytes;
    for (const auto& buffer : next->sealed) bytes += buffer->memory_bytes();
    bytes_ = bytes;
    runs_ = next->runs.size();
    before = std::exchange(newest_, std::move(next));
  }

  /// These two functions describe the newest version, and take no lock.
  std::uint64_t bytes() const { return bytes_; }
  std::size_t runs() const { return runs_; }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const TreeVersion> newest_ = std::make_shared<const TreeVersion>();
  std::atomic<std::uint64_t> bytes_ = 0;
  std::atomic<std::size_t> runs_ = 0;
};

}  // namespace weir::lsm
