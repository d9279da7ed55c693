// Encoders write many short pieces, and a std::string checks its room for each. Here a writer asks once for the most that it may need,
// and says afterwards where it stopped. One thread.
#pragma once

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>

namespace weir::rows {

class RowBytes {
 public:
  /// Where the next bytes go; `most` may be written. They count once end_at() is called.
  char* room(std::size_t most) {
    if (bytes_.size() - size_ < most) [[unlikely]]
      bytes_.resize(std::max(2 * bytes_.size(), size_ + most));
    return bytes_.data() + size_;
  }
  void end_at(const char* end) { size_ = static_cast<std::size_t>(end - bytes_.data()); }

  void append(std::string_view text) { end_at(std::copy(text.begin(), text.end(), room(text.size()))); }
  void append(char c) {
    *room(1) = c;
    ++size_;
  }

  std::size_t size() const { return size_; }
  std::string_view view() const { return {bytes_.data(), size_}; }
  void clear() { size_ = 0; }

 private:
  std::string bytes_;
  std::size_t size_ = 0;
};

}  // namespace weir::rows
