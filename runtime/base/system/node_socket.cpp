#include <weir/base/node_socket.hpp>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <weir/base/result.hpp>

namespace weir {
namespace {

constexpr const char* kNodeSocketClosed = "the connection between the node and its worker was closed";

/// Containers may share a network namespace and have equal process ids.
sockaddr_un node_socket_address(pid_t node) {
  struct stat space{};
  static_cast<void>(::stat("/proc/self/ns/pid", &space));
  const std::string name = "weir-node-" + std::to_string(space.st_ino) + "-" + std::to_string(node);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  name.copy(&address.sun_path[1], sizeof(address.sun_path) - 1);
  return address;
}

bool is_peer_of_same_user(const Descriptor& socket) {
  ucred peer{};
  socklen_t size = sizeof(peer);
  return ::getsockopt(socket.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == ::geteuid();
}

}  // namespace

std::optional<NodeSocket> NodeSocket::connect() {
  Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_un address = node_socket_address(::getppid());
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) return std::nullopt;
  return is_peer_of_same_user(socket) ? std::optional(NodeSocket(std::move(socket))) : std::nullopt;
}

Descriptor NodeSocket::listen() {
  Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_un address = node_socket_address(::getpid());
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0 || ::listen(socket.get(), SOMAXCONN) != 0)
    throw Failure(std::string("cannot open the local socket for this node's workers: ") + std::strerror(errno));
  return socket;
}

std::optional<NodeSocket> NodeSocket::accept(const Descriptor& listener) {
  Descriptor socket(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
  return is_peer_of_same_user(socket) ? std::optional(NodeSocket(std::move(socket))) : std::nullopt;
}

void NodeSocket::send(std::string_view frame) {
  const auto size = static_cast<std::uint32_t>(frame.size());
  for (std::string_view rest : {std::string_view(reinterpret_cast<const char*>(&size), sizeof(size)), frame}) {
    while (!rest.empty()) {
      const ssize_t sent = ::send(socket_.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
      if (sent < 0 && errno != EINTR) throw Failure(kNodeSocketClosed);
      if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
    }
  }
}

std::optional<std::string> NodeSocket::take_frame() {
  std::uint32_t size = 0;
  if (received_.size() < sizeof(size)) return std::nullopt;
  std::memcpy(&size, received_.data(), sizeof(size));
  if (size == 0) throw Failure(kNodeSocketClosed);
  if (received_.size() < sizeof(size) + size) return std::nullopt;
  std::string frame = received_.substr(sizeof(size), size);
  received_.erase(0, sizeof(size) + size);
  return frame;
}

std::optional<std::string> NodeSocket::receive(std::chrono::milliseconds timeout) {
  while (true) {
    if (std::optional<std::string> frame = take_frame()) return frame;
    pollfd watched{socket_.get(), POLLIN, 0};
    if (::poll(&watched, 1, static_cast<int>(timeout.count())) == 0) return std::nullopt;
    std::array<char, 1 << 16> block{};
    const ssize_t count = ::recv(socket_.get(), block.data(), block.size(), MSG_DONTWAIT);
    if (count == 0 || (count < 0 && errno != EINTR && errno != EAGAIN)) throw Failure(kNodeSocketClosed);
    if (count > 0) received_.append(block.data(), static_cast<std::size_t>(count));
  }
}

}  // namespace weir
