// The memory that the write buffers of a disk's stores share. Each store may have one buffer that it writes to and one that is being
// flushed. Any thread may use it; a share belongs to one.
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

    /// Of the buffer that the store writes to.
    void hold(std::uint64_t bytes) {
      memory_.open_ += bytes - bytes_;
      bytes_ = bytes;
    }

    /// A store that rests keeps what it holds until its next checkpoint, also if there are more stores by then.
    bool is_used_up() const {
      constexpr std::uint64_t kLeastBytes = 64 << 10;     // with less, every commit would make a file
      constexpr std::uint64_t kLargestBytes = 256 << 20;  // a commit may wait for so much to be written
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
