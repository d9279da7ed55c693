#include <weir/rows/python_message.hpp>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include <sys/socket.h>

#include <weir/base/result.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kFieldBytes = 8;
constexpr std::size_t kMessageHeadBytes = 2 * kFieldBytes;
constexpr std::uint64_t kLongestMessageBytes = std::uint64_t{1} << 31;  // offsets within a column have 31 bits

std::size_t in_whole_words(std::size_t bytes) { return (bytes + kFieldBytes - 1) / kFieldBytes * kFieldBytes; }

std::uint64_t message_word(std::string_view message, std::size_t number) {
  std::uint64_t word = 0;
  std::memcpy(&word, message.data() + number * kFieldBytes, kFieldBytes);
  return word;
}

bool receive_all(int socket, std::span<char> room) {
  while (!room.empty()) {
    const ssize_t count = ::recv(socket, room.data(), room.size(), MSG_WAITALL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    room = room.subspan(static_cast<std::size_t>(count));
  }
  return true;
}

}  // namespace

MessageWriter& MessageWriter::add(std::string_view bytes) {
  sizes_.push_back(bytes.size());
  parts_.append(bytes).resize(in_whole_words(parts_.size()));
  return *this;
}

std::string MessageWriter::bytes() const {
  const std::array<std::uint64_t, 2> head{sizes_.size(), sizes_.size() * kFieldBytes + parts_.size()};
  if (head[1] >= kLongestMessageBytes) throw PermanentFailure("a batch for Python, with the state of its keys, must be smaller than 2 GiB");
  std::string message;
  message.reserve(kMessageHeadBytes + head[1]);
  message.append(reinterpret_cast<const char*>(head.data()), kMessageHeadBytes);
  message.append(reinterpret_cast<const char*>(sizes_.data()), sizes_.size() * kFieldBytes).append(parts_);
  return message;
}

MessageReader::MessageReader(std::string message) : message_(std::move(message)) {
  if (message_.size() < kMessageHeadBytes || message_.size() % kFieldBytes != 0) fail_python_message();
  count_ = message_word(message_, 0);
  if (count_ > (message_.size() - kMessageHeadBytes) / kFieldBytes) fail_python_message();
  at_ = kMessageHeadBytes + count_ * kFieldBytes;
}

std::string_view MessageReader::take() {
  if (at_end()) fail_python_message();
  const std::size_t size = message_word(message_, 2 + next_++);
  if (size > message_.size() - at_) fail_python_message();
  return std::string_view(message_).substr(std::exchange(at_, at_ + in_whole_words(size)), size);
}

std::string_view MessageReader::take_exactly(std::size_t bytes) {
  const std::string_view part = take();
  if (part.size() != bytes) fail_python_message();
  return part;
}

std::size_t MessageReader::take_count() {
  const std::int64_t count = take_number();
  if (!std::in_range<std::int32_t>(count) || count < 0) fail_python_message();
  return static_cast<std::size_t>(count);
}

void fail_python_message() {
  throw PermanentFailure("the Python process sent an invalid message; install the package weir of this release");
}

bool send_message(int socket, const MessageWriter& message) {
  const std::string bytes = message.bytes();
  for (std::string_view rest = bytes; !rest.empty();) {
    const ssize_t count = ::send(socket, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return false;
    rest.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

std::optional<MessageReader> receive_message(int socket) {
  std::string message(kMessageHeadBytes, '\0');
  if (!receive_all(socket, message)) return std::nullopt;
  const std::uint64_t bytes = message_word(message, 1);
  if (bytes >= kLongestMessageBytes) throw PermanentFailure("the result of a Python function for one batch must be smaller than 2 GiB");
  message.resize(kMessageHeadBytes + bytes);
  if (!receive_all(socket, std::span(message).subspan(kMessageHeadBytes))) return std::nullopt;
  return MessageReader(std::move(message));
}

}  // namespace weir::rows
