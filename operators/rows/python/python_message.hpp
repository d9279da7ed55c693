// The messages that the engine and Python exchange over a socket. runtime/python/weir/_wire.py is the other end. Both are on one machine,
// so numbers are in native byte order.
//
//   message := count, bytes, size * count, part * count      numbers of 8 bytes; `bytes` counts what follows it
//   part    := its bytes, and zeros up to a multiple of 8
//
// Not thread-safe. The functions throw Failure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir::rows {

class MessageWriter {
 public:
  MessageWriter& add(std::string_view bytes);
  MessageWriter& add_number(std::int64_t number) { return add_entries(std::span<const std::int64_t>(&number, 1)); }
  template <class T>
  MessageWriter& add_entries(std::span<const T> entries) {
    return add({reinterpret_cast<const char*>(entries.data()), entries.size_bytes()});
  }
  std::string bytes() const;

 private:
  std::vector<std::uint64_t> sizes_;
  std::string parts_;
};

class MessageReader {
 public:
  explicit MessageReader(std::string message);

  bool at_end() const { return next_ == count_; }
  /// Valid until the reader is moved.
  std::string_view take();
  std::int64_t take_number() { return take_entries<std::int64_t>(1).front(); }
  /// T may have up to 8 bytes.
  template <class T>
  std::span<const T> take_entries(std::size_t count) {
    return {reinterpret_cast<const T*>(take_exactly(count * sizeof(T)).data()), count};
  }
  std::string_view take_exactly(std::size_t bytes);
  /// Reads a row count.
  std::size_t take_count();

 private:
  std::string message_;
  std::size_t count_ = 0;
  std::size_t next_ = 0;
  std::size_t at_ = 0;
};

[[noreturn]] void fail_python_message();

/// Both block. They return false or nullopt if the other end is closed.
bool send_message(int socket, const MessageWriter& message);
std::optional<MessageReader> receive_message(int socket);

}  // namespace weir::rows
