// Parses consecutive byte ranges of a file on several threads, a few ranges ahead of the consumer, and returns their pieces in file order.
// The owner's thread parses a range too, instead of waiting. A resource; only the owner's thread may call it.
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
  /// Divides `whole` into ranges of `stretch_bytes`. The owner uses the first reader; each other reader gets a thread if possible.
  StretchPool(std::vector<std::unique_ptr<StretchReader>> readers, Stretch whole, std::uint64_t stretch_bytes);
  ~StretchPool();
  StretchPool(const StretchPool&) = delete;
  StretchPool& operator=(const StretchPool&) = delete;

  struct Pieces {
    std::deque<FilePiece> pieces;
    std::uint64_t end = 0;  // of the stretch
  };
  /// Returns the pieces of the next range, waiting at most as long as one range takes to parse. Ranges that start from now on use batches
  /// of `batch_records`. Empty at the end of the file, and after a reader has failed.
  std::optional<Pieces> next(std::size_t batch_records);

 private:
  struct Slot {
    Pieces read;
    bool is_ready = false;
  };

  bool may_begin() const { return rest_.begin < rest_.end && slots_.size() < most_slots_; }
  /// Parses the next range, and releases the lock while it does.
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
