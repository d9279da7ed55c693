// The background work of a store: flushing sealed buffers to runs, compacting runs, and creating and deleting copies. The store and the
// queued work share ownership. A full disk postpones the work until the store's next request. Any other failure stops the work, and is
// rethrown on the store's thread.
//
// Only the store's thread may call it; functions throw Failure.
#pragma once

#include <exception>
#include <future>
#include <memory>
#include <shared_mutex>

#include <weir/base/serial_thread.hpp>
#include <weir/state/compactor.hpp>
#include <weir/state/scratch_directory.hpp>

namespace weir::lsm {

/// Shared by several stores. Flushes have their own thread, so that they never wait for a compaction.
struct TreeThreads {
  SerialThread flushes;
  SerialThread compactions;
};

class Tree : public std::enable_shared_from_this<Tree> {
 public:
  /// The referenced objects must stay alive until close() returns.
  struct Surroundings {
    ScratchDirectory& directory;
    TreeThreads& threads;
    std::uint64_t least_file_bytes = 0;
  };

  explicit Tree(const Surroundings& surroundings);
  /// Opens the runs of a copy. Returns false if the copy is missing or corrupt.
  bool open_copy(CopyId copy);
  /// Waits for running work, and deletes the store's directory.
  void close();

  const TreeVersions& versions() const { return versions_; }
  bool is_behind() const;
  void throw_if_failed() const;

  void seal(std::shared_ptr<const WriteBuffer> buffer);
  /// Waits until all sealed buffers have been flushed.
  void await_flushes();
  /// Writes the changes as the newest run, on the calling thread. There must be no sealed buffers.
  void load(const KeyValueStore::SortedChanges& changes);

  /// The copy includes the runs and the sealed buffers.
  std::future<void> begin_copy(CopyId copy);
  void keep_copies(std::span<const CopyId> wanted);

 private:
  std::future<void> post(SerialThread& thread, std::function<void()> work);
  void flush();
  void write_run(const KeyValueStore::SortedChanges& changes, const WriteBuffer* flushed);
  void request_compaction();
  void compact();
  bool has_room_to_compact();

  ScratchDirectory& directory_;
  TreeThreads& threads_;
  StoreFolder folder_;
  TreeVersions versions_;
  Compactor compactor_;

  std::shared_mutex working_;  // running work holds it in shared mode
  std::atomic<bool> is_closed_ = false;
  std::atomic<bool> is_compaction_requested_ = false;
  std::atomic<bool> is_compacting_ = false;
  mutable std::mutex failure_mutex_;
  std::exception_ptr failure_;
};

}  // namespace weir::lsm
