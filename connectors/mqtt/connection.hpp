// A connection to a broker that has let this client in. Throws Failure when it breaks, and PermanentFailure when the broker refuses for
// good. Only for the thread that made it.
#pragma once

#include <chrono>

#include <weir/mqtt/packets.hpp>
#include <weir/queues/queue_socket.hpp>

namespace weir::mqtt {

class Connection {
 public:
  /// Takes user and password from `server`. The signal must outlive this.
  Connection(const QueueServer& server, Hello hello, const StopSignal& stop);

  const std::string& name() const { return socket_.name(); }
  const Welcome& welcome() const { return welcome_; }
  /// How long this side may be silent.
  Duration idle_limit() const;

  void send(std::string_view packets) { socket_.send(packets); }
  /// Valid until the next call; empty when the broker is silent for `limit`.
  std::optional<Packet> next(Duration limit);
  /// The same where the broker owes a packet.
  Packet expect(Duration limit);
  /// Pings when it is time to.
  void keep_alive();

  /// The reason that the broker gave when it ended the connection; 0 if it has not.
  std::uint8_t farewell() const { return farewell_; }
  [[noreturn]] void refused(const std::string& what, std::uint8_t reason) const;
  /// Calls a reader of packets.hpp, whose failures lack the broker's address.
  auto read(const auto& reader, const auto& input) const {
    try {
      return reader(input);
    } catch (const Failure& malformed) {
      socket_.fail(malformed.what());
    }
  }

 private:
  QueueSocket socket_;
  std::string received_;
  std::size_t used_ = 0;  // bytes of that
  Duration silent_{0};    // how long the broker was waited for in vain
  std::chrono::steady_clock::time_point pinged_ = std::chrono::steady_clock::now();
  Welcome welcome_;
  std::uint8_t farewell_ = 0;
};

}  // namespace weir::mqtt
