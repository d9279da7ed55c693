// A socket that is closed with unread input resets its connection, and the other end loses what it has not read yet. A server that cannot
// get rid of its answers stops reading, too. So a SendingSocket reads and drops whatever the server sends, and closes in order: it says
// that no more will come, and waits until the server has closed as well.
//
// A resource; one thread.
#pragma once

#include <optional>
#include <string_view>

#include <weir/connectors/tcp_socket.hpp>

namespace weir {

class SendingSocket {
 public:
  explicit SendingSocket(TcpSocket socket) : socket_(std::move(socket)) {}

  /// As TcpSocket::send().
  Result<std::size_t> send(std::string_view bytes, const StopSignal& stop);
  /// Reads what has come, without waiting. Whether there was anything.
  bool drop_input();

  /// Waits until the server has closed, or has received everything and been silent for a while: a second if it has never sent anything,
  /// otherwise ten. An error when the connection breaks before, or when stopped.
  Result<void> close_in_order(const StopSignal& stop);
  /// The same for a task that is ended at once. It waits only for a server that talks, and only for a moment.
  void close_soon();

 private:
  Result<void> await_close(const StopSignal& stop, std::optional<Duration> limit);

  TcpSocket socket_;
  bool server_talks_ = false;
  bool input_ended_ = false;
  int error_ = 0;  // that reading has met
};

}  // namespace weir
