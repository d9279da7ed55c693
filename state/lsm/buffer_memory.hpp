// The memory budget that the write buffers of all stores share. Each store can have one active buffer and one that is being flushed. The
// budget is thread-safe, but each Share belongs to one thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace weir::lsm {

class BufferMemory {
 public:
  explicit BufferMemory(std::uint64_t bytes) : open_limit_(bytes / 2) {}

  class Share {
   public:
    explicit Share(BufferMemory& memory) : memory_(memory) { ++memory_.shares_; }
    ~Share() {
      hold(0);
      --memory_.shares_;
    }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    /// Reports the size of the store's active buffer.
    void hold(std::uint64_t bytes) {
      memory_.open_ += bytes - bytes_;
      bytes_ = bytes;
    }

    /// True if the buffer should be flushed. An idle store keeps its buffer until its next checkpoint, even if more stores open.
    bool is_used_up() const {
      constexpr std::uint64_t kLeastBytes = 64 << 10;     // with less, every commit would create a file
      constexpr std::uint64_t kLargestBytes = 256 << 20;  // a commit may have to wait for a flush of this size
      const bool is_short = bytes_ * memory_.shares_ >= memory_.open_limit_ || memory_.open_ >= memory_.open_limit_;
      return bytes_ >= (is_short ? kLeastBytes : kLargestBytes);
    }

   private:
    BufferMemory& memory_;
    std::uint64_t bytes_ = 0;
  };

 private:
  std::uint64_t open_limit_;
  std::atomic<std::uint64_t> open_ = 0;
  std::atomic<std::uint32_t> shares_ = 0;
};

}  // namespace weir::lsm
