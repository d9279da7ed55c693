// A connection to RabbitMQ by librabbitmq, logged in and with one channel open. For the sources of this folder only. Throws Failure when it
// breaks, and PermanentFailure when the broker refuses for good. One thread at a time.
#pragma once

#include <optional>
#include <thread>

#if __has_include(<rabbitmq-c/amqp.h>)
#include <rabbitmq-c/amqp.h>
#include <rabbitmq-c/ssl_socket.h>
#include <rabbitmq-c/tcp_socket.h>
#else  // before 0.12
#include <amqp.h>
#include <amqp_ssl_socket.h>
#include <amqp_tcp_socket.h>
#endif

#include <weir/queues/queue_server.hpp>

namespace weir::rabbitmq {

inline constexpr amqp_channel_t kChannel = 1;

inline std::string_view view_of(amqp_bytes_t bytes) { return {static_cast<const char*>(bytes.bytes), bytes.len}; }
inline amqp_bytes_t bytes_of(std::string_view text) { return {text.size(), const_cast<char*>(text.data())}; }
/// Of a queue, an exchange or a routing key. Throws PermanentFailure when it is too long for AMQP.
amqp_bytes_t name_bytes(std::string_view name);

/// The arguments of a frame's method; null when it is another frame.
template <class Method>
const Method* method_in(const amqp_frame_t& frame, amqp_method_number_t id) {
  return frame.frame_type == AMQP_FRAME_METHOD && frame.payload.method.id == id ? static_cast<const Method*>(frame.payload.method.decoded)
                                                                                : nullptr;
}

/// No wait of librabbitmq can be stopped, so a thread shuts its socket down when the signal is raised. Needs neither to outlive it.
class SocketBreaker {
 public:
  SocketBreaker(int socket, const StopSignal& stop);
  ~SocketBreaker() { done_.raise(); }

 private:
  StopSignal done_;
  std::jthread thread_;
};

class Connection {
 public:
  Connection(const QueueServer& server, const std::string& virtual_host, const StopSignal& stop);

  const std::string& name() const { return name_; }
  amqp_connection_state_t state() const { return state_.get(); }
  /// How long this side may be silent.
  Duration idle_limit() const;

  /// Valid until the next call; empty when none comes in time.
  std::optional<amqp_frame_t> next(Duration limit);
  /// Throws unless librabbitmq's status is good.
  void check(int status) const;
  /// Throws unless the broker has agreed to the last call that waits for its answer.
  void check_answer() const { check(amqp_get_rpc_reply(state())); }
  /// Returns when the broker has processed all that was sent, and discards the messages that arrive meanwhile.
  void close_channel();

 private:
  int open_socket(const QueueServer& server);
  void log_in(const QueueServer& server, const std::string& virtual_host);
  void check(const amqp_rpc_reply_t& reply) const;
  void check(const amqp_method_t& method) const;

  const std::string name_;
  std::unique_ptr<amqp_connection_state_t_, int (*)(amqp_connection_state_t)> state_;
  std::optional<SocketBreaker> breaker_;
};

/// How many messages a queue has ready, for a source's lag. On the consumer's own connection the answer would come behind all messages
/// that are on their way, so this has a second one. Lag is not worth a failure: while that one does not work, the depth is unknown.
class QueueDepth {
 public:
  /// The signal must outlive this.
  QueueDepth(QueueServer server, std::string virtual_host, std::string queue, const StopSignal& stop);

  /// Asks the broker if the last answer is a second old.
  void refresh();
  /// The consumer has got so many more, which the last answer may still count.
  void received(std::uint64_t messages);
  std::optional<std::uint64_t> messages() const { return messages_; }

 private:
  std::uint64_t ask();

  const QueueServer server_;
  const std::string virtual_host_;
  const std::string queue_;
  const StopSignal& stop_;
  std::optional<Connection> connection_;
  std::optional<std::uint64_t> messages_;
  ProcessingTime next_;
};

}  // namespace weir::rabbitmq
