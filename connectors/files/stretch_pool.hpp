// Has threads read the stretches of a file, a few ahead of the one that is wanted, and gives their pieces in the order of the file. Its
// owner's thread reads one, too, where it would otherwise wait. A resource; its functions are for that one thread.
#pragma once

#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include <weir/connectors/stretch_reader.hpp>

namespace weir {

class StretchPool {
 public:
  /// `whole` is read in stretches of `stretch_bytes`. The first reader is for the owner; each other gets a thread, if one can be had.
  StretchPool(std::vector<std::unique_ptr<StretchReader>> readers, Stretch whole, std::uint64_t stretch_bytes);
  ~StretchPool();
  StretchPool(const StretchPool&) = delete;
  StretchPool& operator=(const StretchPool&) = delete;

  struct Pieces {
    std::deque<FilePiece> pieces;
    std::uint64_t end = 0;  // of the stretch
  };
  /// Those of the next stretch; stretches that are begun from now on have batches of `batch_records`. Waits for as long as one stretch
  /// takes to read. Nothing at the end, and when a reader has failed.
  std::optional<Pieces> next(std::size_t batch_records);

 private:
  struct Slot {
    Pieces read;
    bool is_ready = false;
  };

  bool may_begin() const { return rest_.begin < rest_.end && slots_.size() < most_slots_; }
  /// Reads the next stretch, without the lock meanwhile.
  void read_one(StretchReader& reader, std::unique_lock<std::mutex>& lock);
  void work(StretchReader& reader);

  const std::vector<std::unique_ptr<StretchReader>> readers_;
  const std::uint64_t stretch_bytes_;
  const std::size_t most_slots_;

  std::mutex mutex_;  // of what follows
  std::condition_variable has_room_;
  std::condition_variable is_ready_;
  Stretch rest_;
  std::deque<Slot> slots_;  // of the stretches that are begun
  bool is_over_ = false;

  std::vector<std::thread> threads_;
};

}  // namespace weir
