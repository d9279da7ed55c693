// A row is written in many short pieces, and a std::string makes a call for each. TextCursor gathers them on the stack, and appends them
// at once. One thread.
#pragma once

#include <array>
#include <cstring>
#include <string>
#include <string_view>

namespace weir {

class TextCursor {
 public:
  /// The number of bytes that may be written at room().
  static constexpr std::size_t kRoomBytes = 512;

  explicit TextCursor(std::string& text) : text_(text) {}
  TextCursor(const TextCursor&) = delete;
  TextCursor& operator=(const TextCursor&) = delete;

  /// Returns where to write the next bytes. They are committed by end_at().
  char* room() {
    if (size_ > bytes_.size() - kRoomBytes) flushed();
    return bytes_.data() + size_;
  }
  void end_at(const char* end) { size_ = static_cast<std::size_t>(end - bytes_.data()); }

  void append(char c) {
    *room() = c;
    ++size_;
  }
  void append(std::string_view text) {
    if (text.size() > kRoomBytes) flushed() += text;
    else end_at(copy_short(text, room()));
  }

  /// Flushes the buffer and returns the string. Must also be called after the last write.
  std::string& flushed() {
    if (size_ > 0) text_.append(bytes_.data(), size_);
    size_ = 0;
    return text_;
  }

  /// Up to 16 bytes need no call. Returns the end of the copy.
  static char* copy_short(std::string_view text, char* to) {
    const auto copy_ends = [&](std::size_t size) {
      std::memcpy(to, text.data(), size);
      std::memcpy(to + text.size() - size, text.data() + text.size() - size, size);
    };
    if (text.size() > 16) std::memcpy(to, text.data(), text.size());
    else if (text.size() >= 8) copy_ends(8);
    else if (text.size() >= 4) copy_ends(4);
    else if (text.size() >= 2) copy_ends(2);
    else if (!text.empty()) copy_ends(1);
    return to + text.size();
  }

 private:
  std::string& text_;
  std::size_t size_ = 0;
  std::array<char, 4 * kRoomBytes> bytes_;
};

}  // namespace weir
