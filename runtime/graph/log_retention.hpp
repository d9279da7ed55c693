// A server keeps its change log for a source under a name, such as that of a replication slot. During a backfill, a second source borrows
// this retention instead of creating its own: the owner releases only what both have read, and the borrower takes over at the switch. A
// cancelled backfill therefore leaves nothing on the server. Both sources read in their first task, and so in one process.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

namespace weir {

/// Owned by the factory of a source, by its tasks, and by its borrower. Any thread.
class LogRetention {
 public:
  /// Call it before any task runs.
  void borrow_from(std::shared_ptr<LogRetention> owner) {
    owner_ = std::move(owner);
    owner_->borrowed_from_ = 0;
  }
  bool is_borrowed() const { return owner_ != nullptr; }

  void set_name(const std::string& name) {
    const std::scoped_lock lock(mutex_);
    name_ = name;
  }
  /// For a borrower. Empty until the owner has set it.
  std::string borrowed_name() const {
    const std::scoped_lock lock(owner_->mutex_);
    return owner_->name_;
  }

  /// The source will not need the log before `position` again. Returns the position that it may confirm to the server, or 0.
  std::uint64_t release(std::uint64_t position) {
    if (owner_) owner_->borrowed_from_ = position;
    return std::min(position, borrowed_from_.load());
  }

 private:
  std::shared_ptr<LogRetention> owner_;
  std::atomic<std::uint64_t> borrowed_from_ = UINT64_MAX;
  std::mutex mutex_;
  std::string name_;
};

}  // namespace weir
