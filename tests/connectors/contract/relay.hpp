// The network between a job and its server, on loopback: passes TCP connections on until a test cuts them, refuses them or slows them down.
// Has threads of its own; one thread calls it.
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <mutex>
#include <string>
#include <thread>

#include <weir/base/descriptor.hpp>

namespace weir::testing {

class Relay {
 public:
  explicit Relay(std::uint16_t server_port);
  ~Relay();
  Relay(const Relay&) = delete;
  Relay& operator=(const Relay&) = delete;

  std::uint16_t port() const { return port_; }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }

  /// Breaks all connections.
  void cut();
  /// Breaks the connection that brings the server's `count`th answer from now on, and drops that answer: the server has done what the
  /// client asked, and the client does not know. 0: none.
  void drop_answer(int count) { answers_left_ = count; }
  /// Breaks all connections and refuses new ones until open().
  void close();
  void open();
  /// Per connection and direction; 0: no limit.
  void limit(std::size_t bytes_per_second) { bytes_per_second_ = bytes_per_second; }

 private:
  struct Link {
    Descriptor client{-1};
    Descriptor server{-1};
    std::atomic<int> directions{2};  // that have not ended
    std::jthread up = {};
    std::jthread down = {};
  };

  void accept_all();
  void pass(Link& link, int from, int to);

  const std::uint16_t server_port_;
  const std::uint16_t port_;
  Descriptor listener_;
  std::atomic<std::size_t> bytes_per_second_{0};
  std::atomic<int> answers_left_{0};
  std::mutex mutex_;
  std::list<Link> links_;
  std::thread acceptor_;
};

}  // namespace weir::testing
