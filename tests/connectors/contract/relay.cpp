#include "contract/relay.hpp"

#include <array>
#include <stdexcept>
#include <tuple>

#include "support/loopback_port.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

namespace weir::testing {
namespace {

/// Calls bind or connect.
bool at_loopback(int (*call)(int, const sockaddr*, socklen_t), const Descriptor& socket, std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return call(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

Descriptor make_socket() {
  Descriptor made(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  setsockopt(made.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(made.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return made;
}

}  // namespace

Relay::Relay(std::uint16_t server_port) : server_port_(server_port), port_(free_port()), listener_(make_socket()) {
  if (!at_loopback(::bind, listener_, port_)) throw std::runtime_error("the relay's port is taken");
  open();
}

Relay::~Relay() { close(); }

void Relay::open() {
  if (acceptor_.joinable()) return;
  if (listen(listener_.get(), SOMAXCONN) != 0) throw std::runtime_error("the relay cannot listen");
  acceptor_ = std::thread([this] { accept_all(); });
}

void Relay::close() {
  shutdown(listener_.get(), SHUT_RDWR);  // it keeps its port
  if (acceptor_.joinable()) acceptor_.join();
  cut();
}

void Relay::cut() {
  const std::lock_guard lock(mutex_);
  for (const Link& link : links_) {
    shutdown(link.client.get(), SHUT_RDWR);
    shutdown(link.server.get(), SHUT_RDWR);
  }
  links_.clear();
}

void Relay::accept_all() {
  while (true) {
    Descriptor client(accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!client.valid() && errno == EINVAL) return;
    Descriptor server = make_socket();
    if (!client.valid() || !at_loopback(::connect, server, server_port_)) continue;
    const std::lock_guard lock(mutex_);
    links_.remove_if([](const Link& link) { return link.directions == 0; });
    Link& link = links_.emplace_back();
    link.client = std::move(client);
    link.server = std::move(server);
    link.up = std::jthread([this, &link] { pass(link, link.client.get(), link.server.get()); });
    link.down = std::jthread([this, &link] { pass(link, link.server.get(), link.client.get()); });
  }
}

void Relay::pass(Link& link, int from, int to) {
  std::array<char, 64 << 10> block{};
  while (true) {
    const ssize_t bytes = recv(from, block.data(), block.size(), 0);
    if (bytes <= 0 || (from == link.server.get() && answers_left_ > 0 && --answers_left_ == 0)) break;
    const auto size = static_cast<std::size_t>(bytes);
    if (send(to, block.data(), size, MSG_NOSIGNAL) != bytes) break;
    if (const std::size_t rate = bytes_per_second_) std::this_thread::sleep_for(std::chrono::microseconds(size * 1'000'000 / rate));
  }
  shutdown(to, SHUT_RDWR);
  shutdown(from, SHUT_RDWR);
  if (--link.directions > 0) return;
  // A peer that is blocked in sending learns of the break only by a reset. The other direction no longer uses the sockets.
  const sockaddr nobody{AF_UNSPEC, {}};
  for (const int socket : {from, to}) {
    if (recv(socket, block.data(), 1, MSG_DONTWAIT) > 0) std::ignore = ::connect(socket, &nobody, sizeof nobody);
  }
}

}  // namespace weir::testing
