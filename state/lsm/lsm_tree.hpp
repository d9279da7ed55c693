// The work that a store has done in the background: sealed buffers become runs, runs are compacted, and copies are made and deleted. It is
// owned by its store and by the work that waits for a thread. A full disk puts work off until the store next asks for some. Any other
// failure ends the work, and is thrown to the store.
//
// One thread calls it, the store's; functions throw Failure.
#pragma once

#include <exception>
#include <future>
#include <memory>
#include <shared_mutex>

#include <weir/base/serial_thread.hpp>
#include <weir/state/compactor.hpp>
#include <weir/state/scratch_directory.hpp>

namespace weir::lsm {

/// Some stores share one. A flush never waits for a compaction.
struct TreeThreads {
  SerialThread flushes;
  SerialThread compactions;
};

class Tree : public std::enable_shared_from_this<Tree> {
 public:
  /// What it borrows outlives close().
  struct Surroundings {
    ScratchDirectory& directory;
    TreeThreads& threads;
    std::uint64_t least_file_bytes = 0;
  };

  explicit Tree(const Surroundings& surroundings);
  /// Takes the runs of a copy. False when it is not here, or is damaged.
  bool open_copy(CopyId copy);
  /// Waits for the work at hand, and deletes the store's directory.
  void close();

  const TreeVersions& versions() const { return versions_; }
  bool is_behind() const;
  void throw_if_failed() const;

  void seal(std::shared_ptr<const WriteBuffer> buffer);
  /// Until no buffer is sealed.
  void await_flushes();
  /// As the newest run, on this thread. No buffer may be sealed.
  void load(const ColdStore::SortedChanges& changes);

  /// Of the runs and the sealed buffers.
  std::future<void> begin_copy(CopyId copy);
  void keep_copies(std::span<const CopyId> wanted);

 private:
  std::future<void> post(SerialThread& thread, std::function<void()> work);
  void flush();
  void write_run(const ColdStore::SortedChanges& changes, const WriteBuffer* flushed);
  void ask_for_compaction();
  void compact();
  bool has_room_to_compact();

  ScratchDirectory& directory_;
  TreeThreads& threads_;
  StoreFolder folder_;
  TreeVersions versions_;
  Compactor compactor_;

  std::shared_mutex working_;  // shared by the work at hand
  std::atomic<bool> is_closed_ = false;
  std::atomic<bool> is_compaction_asked_for_ = false;
  std::atomic<bool> is_compacting_ = false;
  mutable std::mutex failure_mutex_;
  std::exception_ptr failure_;
};

}  // namespace weir::lsm
