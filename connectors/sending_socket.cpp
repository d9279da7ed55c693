#include <weir/connectors/sending_socket.hpp>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>

#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace weir {
namespace {

/// Bytes that the other machine has not acknowledged. The end of the stream counts as one.
int unacknowledged_bytes(int descriptor) {
  int bytes = 0;
  return ::ioctl(descriptor, SIOCOUTQ, &bytes) == 0 ? bytes : 0;
}

}  // namespace

Result<std::size_t> SendingSocket::send(std::string_view bytes, const StopSignal& stop) {
  while (true) {
    const short events = input_ended_ ? POLLOUT : POLLOUT | POLLIN;
    std::array<pollfd, 2> watched{pollfd{socket_.descriptor(), events, 0}, pollfd{stop.descriptor(), POLLIN, 0}};
    if (::poll(watched.data(), watched.size(), -1) < 0 && errno != EINTR) return Error{std::strerror(errno)};
    if ((watched[0].revents & POLLIN) != 0) drop_input();
    if (error_ != 0) return Error{std::strerror(error_)};
    if ((watched[0].revents & ~POLLIN) != 0 || watched[1].revents != 0) return socket_.send(bytes, stop);
  }
}

bool SendingSocket::drop_input() {
  constexpr std::size_t kMostBytes = 8 << 20;  // more than a socket's buffer holds
  if (input_ended_) return false;
  const ssize_t got = ::recv(socket_.descriptor(), nullptr, kMostBytes, MSG_DONTWAIT | MSG_TRUNC);  // TCP then copies nothing
  if (got < 0 && errno != EAGAIN && errno != EINTR) error_ = errno;
  input_ended_ = got == 0 || error_ != 0;
  server_talks_ = server_talks_ || got > 0;
  return got > 0;
}

Result<void> SendingSocket::close_in_order(const StopSignal& stop) { return await_close(stop, std::nullopt); }

void SendingSocket::close_soon() {
  constexpr Duration kLongestWait{2'000};  // a job is to stop within three seconds
  drop_input();
  if (server_talks_) (void)await_close(StopSignal(), kLongestWait);
}

Result<void> SendingSocket::await_close(const StopSignal& stop, std::optional<Duration> limit) {
  using Clock = std::chrono::steady_clock;
  constexpr Duration kLookEvery{10};        // nothing signals an acknowledgement
  constexpr Duration kLongestTalk{60'000};  // of a server that has everything, and sends heartbeats in place of closing
  const int descriptor = socket_.descriptor();
  ::shutdown(descriptor, SHUT_WR);
  const Clock::time_point began = Clock::now();
  Clock::time_point received = began;
  Clock::time_point heard = began;
  while (true) {
    const Clock::time_point now = Clock::now();
    if (drop_input()) heard = now;
    socklen_t size = sizeof error_;
    if (error_ == 0) ::getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error_, &size);
    if (error_ != 0) return Error{std::strerror(error_)};
    const int unacknowledged = unacknowledged_bytes(descriptor);
    if (unacknowledged > 1) heard = received = now;
    const bool is_silent = now - heard > std::chrono::seconds(server_talks_ ? 10 : 1);
    if ((input_ended_ && unacknowledged <= 1) || is_silent || now - received > kLongestTalk || (limit && now - began > *limit)) return {};
    std::array<pollfd, 2> watched{pollfd{input_ended_ ? -1 : descriptor, POLLIN, 0}, pollfd{stop.descriptor(), POLLIN, 0}};
    ::poll(watched.data(), watched.size(), static_cast<int>(kLookEvery.count()));
    if (watched[1].revents != 0) return Error{"stopped"};
  }
}

}  // namespace weir
