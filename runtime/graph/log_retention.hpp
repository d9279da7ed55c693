// A server keeps its change log for a source under a name, such as that of a replication slot. During a backfill, other sources borrow
// this retention instead of creating their own: the owner releases only what all have read, and a borrower takes over at the switch. A
// cancelled backfill therefore leaves nothing on the server. All these sources read in their first task, and so in one process.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <string>

namespace weir {

/// Owned by the factory of a source, by its tasks, and by its borrowers. Any thread.
class LogRetention {
 public:
  /// Call it before any task runs.
  void borrow_from(std::shared_ptr<LogRetention> owner) {
    owner_ = std::move(owner);
    needed_from_ = &owner_->borrowers_.emplace_back(0);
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
    if (needed_from_ != nullptr) *needed_from_ = position;
    for (const auto& needed_from : borrowers_) position = std::min(position, needed_from.load());
    return position;
  }

 private:
  std::shared_ptr<LogRetention> owner_;
  std::atomic<std::uint64_t>* needed_from_ = nullptr;  // among the owner's borrowers_
  std::list<std::atomic<std::uint64_t>> borrowers_;
  std::mutex mutex_;
  std::string name_;
};

}  // namespace weir
