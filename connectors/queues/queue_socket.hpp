// The ClientStream to a QueueServer, with the timeouts of queue_server.hpp and a buffer for what it receives.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/client_stream.hpp>
#include <weir/queues/queue_server.hpp>

namespace weir {

class QueueSocket : public ClientStream {
 public:
  /// Connects. `system` is for messages: "Redis". The signal must outlive this.
  QueueSocket(const std::string& system, const QueueServer& server, const StopSignal& stop)
      : ClientStream(system + " at " + server.address, tcp_address(server, system), kGreetingLimit, stop), block_(kBlockBytes) {
    if (server.tls) encrypt({.authorities = server.authorities}, kGreetingLimit);
  }

  void send(std::string_view bytes) { write(bytes, kAnswerLimit); }
  /// The next bytes, valid until the next call; none when nothing came in time.
  std::string_view receive(Duration limit) { return {block_.data(), read_some(block_, limit)}; }

 private:
  static constexpr std::size_t kBlockBytes = 64 << 10;  // large enough that the calls do not count

  std::vector<char> block_;
};

}  // namespace weir
