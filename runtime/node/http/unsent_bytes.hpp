// A response stays in memory until its client has read it, and a query result may have 64 MiB. This class accounts for large responses, so
// that clients that stop reading cannot exhaust a node's memory. Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>

namespace weir {

class UnsentBytes {
 public:
  /// Only SQL results are larger, and those requests are safe to retry.
  static constexpr std::size_t kLargeAnswerBytes = 8 << 20;

  explicit UnsentBytes(std::size_t most) : most_(most) {}

  /// Reserves the bytes of one response for the lifetime of this object.
  class Share {
   public:
    Share(UnsentBytes& all, std::size_t bytes)
        : all_(all), bytes_(bytes < kLargeAnswerBytes ? 0 : bytes), before_(all.held_.fetch_add(bytes_)) {}
    ~Share() { all_.held_ -= bytes_; }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    /// Whether the response is within the limit. A single response always is.
    bool fits() const { return bytes_ == 0 || before_ == 0 || before_ + bytes_ <= all_.most_; }

   private:
    UnsentBytes& all_;
    const std::size_t bytes_;
    const std::size_t before_;
  };

 private:
  const std::size_t most_;
  std::atomic<std::size_t> held_ = 0;
};

}  // namespace weir
