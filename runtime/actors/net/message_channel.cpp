#include <weir/actors/message_channel.hpp>

#include <cstdint>
#include <cstring>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

namespace weir {
namespace {

constexpr std::size_t kFirstReadBytes = 2048;  // most messages arrive with one system call
constexpr std::size_t kLongestChannelMessage = std::size_t{1} << 30;

}  // namespace

MessageChannel::MessageChannel(PeerConnection connection) : socket_(connection.take_socket()), stream_(connection.take_stream()) {
  const int on = 1;
  ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

bool MessageChannel::send(std::string_view message, Clock::time_point deadline) {
  if (message.size() > kLongestChannelMessage) return false;
  const auto size = static_cast<std::uint32_t>(message.size());
  std::string bytes(reinterpret_cast<const char*>(&size), sizeof size);
  bytes += message;
  for (std::string_view rest = bytes; !rest.empty();) {
    const std::optional<std::size_t> sent = stream_->write(rest.data(), rest.size());
    if (!sent || (*sent == 0 && !wait_for(POLLOUT, deadline))) return false;
    rest.remove_prefix(*sent);
  }
  return true;
}

/// The two sides take turns, so a read never returns a part of the next message.
std::optional<std::string> MessageChannel::receive(Clock::time_point deadline) {
  std::string bytes(kFirstReadBytes, '\0');
  std::uint32_t size = 0;
  for (std::size_t done = 0; done < bytes.size();) {
    if (stream_->held() == 0 && !wait_for(POLLIN, deadline)) return std::nullopt;
    const std::optional<std::size_t> got = stream_->read(&bytes[done], bytes.size() - done);
    if (!got) return std::nullopt;
    done += *got;
    if (done < sizeof size) continue;
    std::memcpy(&size, bytes.data(), sizeof size);
    if (size > kLongestChannelMessage) return std::nullopt;
    bytes.resize(sizeof size + size);
  }
  bytes.erase(0, sizeof size);
  return bytes;
}

bool MessageChannel::wait_for(short events, Clock::time_point deadline) const {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
  pollfd watched{socket_.get(), events, 0};
  return left > 0 && ::poll(&watched, 1, static_cast<int>(left)) != 0;
}

}  // namespace weir
