#include <weir/mqtt/connection.hpp>

#include <algorithm>

namespace weir::mqtt {

Connection::Connection(const QueueServer& server, Hello hello, const StopSignal& stop) : socket_("MQTT", server, stop) {
  hello.user = server.user;
  hello.password = server.password.read("the password for " + name());
  send(connect_packet(hello));
  welcome_ = read(read_welcome, expect(kGreetingLimit));
  if (welcome_.reason != 0) refused("the connection", welcome_.reason);
  if (welcome_.greatest_qos == 0) throw PermanentFailure(name() + " does not support QoS 1, so it may lose messages");
}

Duration Connection::idle_limit() const {
  const Duration allowed = std::chrono::seconds(welcome_.keep_alive_seconds == 0 ? kKeepAliveSeconds : welcome_.keep_alive_seconds);
  return std::min(allowed, kAnswerLimit) / 2;
}

std::optional<Packet> Connection::next(Duration limit) {
  while (true) {
    if (const auto packet = read(first_packet, std::string_view(received_).substr(used_))) {
      if (packet->type == Type::Disconnect) refused("to continue", farewell_ = read(read_receipt, *packet).reason);
      used_ += packet->bytes;
      return packet;
    }
    const std::string_view bytes = socket_.receive(limit);
    silent_ = bytes.empty() ? silent_ + limit : Duration(0);
    if (silent_ > idle_limit() + kAnswerLimit) socket_.fail("it does not answer pings");
    if (bytes.empty()) return std::nullopt;
    received_.erase(0, std::exchange(used_, 0)).append(bytes);
  }
}

Packet Connection::expect(Duration limit) {
  const std::optional<Packet> packet = next(limit);
  if (!packet) socket_.fail("it does not answer");
  return *packet;
}

void Connection::keep_alive() {
  const auto now = std::chrono::steady_clock::now();
  if (now - pinged_ < idle_limit()) return;
  pinged_ = now;
  send(empty_packet(Type::Ping));
}

void Connection::refused(const std::string& what, std::uint8_t reason) const {
  const std::string message = name() + " refuses " + what + ": " + reason_text(reason);
  if (reason_passes(reason)) throw Failure(message);
  throw PermanentFailure(message);
}

}  // namespace weir::mqtt
