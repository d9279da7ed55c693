#include <weir/rabbitmq/library.hpp>

#include <algorithm>
#include <array>
#include <cerrno>

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>

#include <weir/base/clock.hpp>
#include <weir/base/descriptor.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/queues/queue_output.hpp>
#include <weir/queues/queue_socket.hpp>

namespace weir::rabbitmq {
namespace {

constexpr int kHeartbeatSeconds = 30;  // two that are missed end a connection
constexpr Duration kAskDepthEvery{1'000};
constexpr Duration kAskDepthAgain{60'000};  // after a failure, which may have held the consumer up for seconds

timeval time_of(Duration time) { return {time.count() / 1000, time.count() % 1000 * 1000}; }
Descriptor copy_of(int descriptor) { return Descriptor(::fcntl(descriptor, F_DUPFD_CLOEXEC, 0)); }

/// The broker has closed the channel or the connection. While a queue's node is down, it does so with the codes of mistakes, too.
[[noreturn]] void closed(const std::string& server, const auto& close) {
  const std::string_view text = view_of(close.reply_text);
  const std::string message = server + " answers: " + std::string(text.substr(0, text.find('\n')));
  const bool of_message = static_cast<amqp_method_number_t>(close.class_id << 16 | close.method_id) == AMQP_BASIC_PUBLISH_METHOD;
  if (of_message && (close.reply_code == AMQP_PRECONDITION_FAILED || text.find("access to topic") != std::string_view::npos))
    throw MessageRefused(message);
  if (close.reply_code == AMQP_ACCESS_REFUSED || text.starts_with("NOT_FOUND - no ")) throw PermanentFailure(message);
  throw Failure(message);
}

}  // namespace

amqp_bytes_t name_bytes(std::string_view name) {
  if (name.size() > UINT8_MAX)
    throw PermanentFailure("RabbitMQ allows names and routing keys of 255 bytes, not of " + std::to_string(name.size()));
  return bytes_of(name);
}

SocketBreaker::SocketBreaker(int socket, const StopSignal& stop)
    : thread_([this, socket = copy_of(socket), stopped = copy_of(stop.descriptor())] {
        std::array watched{pollfd{stopped.get(), POLLIN, 0}, pollfd{done_.descriptor(), POLLIN, 0}};
        while (::poll(watched.data(), watched.size(), -1) < 0 && errno == EINTR) continue;
        ::shutdown(socket.get(), SHUT_RDWR);
      }) {}

Connection::Connection(const QueueServer& server, const std::string& virtual_host, const StopSignal& stop)
    : name_("RabbitMQ at " + server.address), state_(amqp_new_connection(), amqp_destroy_connection) {
  if (const int status = open_socket(server); status != AMQP_STATUS_OK) {
    // librabbitmq says little more than that it has failed. A second try, with a socket that tells the cause, throws that.
    if (status != AMQP_STATUS_TIMEOUT) const QueueSocket probe("RabbitMQ", server, stop);
    check(status);
  }
  breaker_.emplace(amqp_get_sockfd(state()), stop);
  log_in(server, virtual_host);
  amqp_channel_open(state(), kChannel);
  check_answer();
}

int Connection::open_socket(const QueueServer& server) {
  const TcpAddress address = tcp_address(server, "RabbitMQ");
  amqp_socket_t* socket = server.tls ? amqp_ssl_socket_new(state()) : amqp_tcp_socket_new(state());
  if (socket == nullptr) return AMQP_STATUS_NO_MEMORY;
  if (server.tls) {
    // OpenSSL checks the name, since librabbitmq knows no IP addresses in certificates.
    require_trust(*static_cast<ssl_ctx_st*>(amqp_ssl_socket_get_context(socket)), address.host, server.authorities);
    amqp_ssl_socket_set_verify_hostname(socket, 0);
  }
  const timeval limit = time_of(kGreetingLimit);
  return amqp_socket_open_noblock(socket, address.host.c_str(), address.port, &limit);
}

void Connection::log_in(const QueueServer& server, const std::string& virtual_host) {
  const timeval greeting = time_of(kGreetingLimit);
  const timeval answer = time_of(kAnswerLimit);
  check(amqp_set_handshake_timeout(state(), &greeting));
  check(amqp_set_rpc_timeout(state(), &answer));
  // Without these the broker is silent when it blocks publishers, and when a queue is deleted.
  const amqp_field_value_t yes{AMQP_FIELD_KIND_BOOLEAN, {.boolean = 1}};
  std::array wishes{amqp_table_entry_t{bytes_of("connection.blocked"), yes}, amqp_table_entry_t{bytes_of("consumer_cancel_notify"), yes}};
  amqp_table_entry_t capabilities{bytes_of("capabilities"), {AMQP_FIELD_KIND_TABLE, {.table = {wishes.size(), wishes.data()}}}};
  const amqp_table_t properties{1, &capabilities};
  if (server.user.empty()) throw PermanentFailure(name_ + " requires a login; " + term::kSetLogin.text(), term::kSetLogin);
  const std::string password = server.password.read("the password for " + name_);
  check(amqp_login_with_properties(state(), virtual_host.c_str(), kChannel, AMQP_DEFAULT_FRAME_SIZE, kHeartbeatSeconds, &properties,
                                   AMQP_SASL_METHOD_PLAIN, server.user.c_str(), password.c_str()));
}

Duration Connection::idle_limit() const {
  const int agreed = amqp_get_heartbeat(state());
  return std::chrono::seconds(agreed > 0 ? agreed : kHeartbeatSeconds);
}

std::optional<amqp_frame_t> Connection::next(Duration limit) {
  amqp_maybe_release_buffers(state());
  amqp_frame_t frame{};
  const timeval time = time_of(limit);
  const int status = amqp_simple_wait_frame_noblock(state(), &frame, &time);
  if (status == AMQP_STATUS_TIMEOUT) return std::nullopt;
  check(status);
  if (frame.frame_type == AMQP_FRAME_METHOD) check(frame.payload.method);
  return frame;
}

void Connection::close_channel() {
  amqp_channel_close_t close{AMQP_REPLY_SUCCESS, bytes_of(""), 0, 0};
  check(amqp_send_method(state(), kChannel, AMQP_CHANNEL_CLOSE_METHOD, &close));
  while (const auto frame = next(kAnswerLimit)) {
    if (frame->frame_type == AMQP_FRAME_METHOD && frame->payload.method.id == AMQP_CHANNEL_CLOSE_OK_METHOD) return;
  }
}

void Connection::check(int status) const {
  if (status != AMQP_STATUS_OK) throw Failure("cannot reach " + name_ + ": " + amqp_error_string2(status));
}

void Connection::check(const amqp_rpc_reply_t& reply) const {
  if (reply.reply_type == AMQP_RESPONSE_NORMAL) return;
  if (reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION) check(reply.reply);
  check(reply.reply_type == AMQP_RESPONSE_LIBRARY_EXCEPTION ? reply.library_error : AMQP_STATUS_UNEXPECTED_STATE);
}

void Connection::check(const amqp_method_t& method) const {
  if (method.id == AMQP_CHANNEL_CLOSE_METHOD) closed(name_, *static_cast<const amqp_channel_close_t*>(method.decoded));
  if (method.id == AMQP_CONNECTION_CLOSE_METHOD) closed(name_, *static_cast<const amqp_connection_close_t*>(method.decoded));
  if (method.id == AMQP_BASIC_CANCEL_METHOD) throw Failure(name_ + " has ended the delivery; the queue is deleted, or its node is down");
}

QueueDepth::QueueDepth(QueueServer server, std::string virtual_host, std::string queue, const StopSignal& stop)
    : server_(std::move(server)),
      virtual_host_(std::move(virtual_host)),
      queue_(std::move(queue)),
      stop_(stop),
      next_(steady_now() + kAskDepthEvery) {}

void QueueDepth::refresh() {
  if (steady_now() < next_) return;
  try {
    messages_ = ask();
  } catch (const Failure&) {
    messages_.reset();
    connection_.reset();
  }
  next_ = steady_now() + (messages_ ? kAskDepthEvery : kAskDepthAgain);
}

void QueueDepth::received(std::uint64_t messages) {
  if (messages_) *messages_ -= std::min(*messages_, messages);
}

std::uint64_t QueueDepth::ask() {
  constexpr amqp_boolean_t kPassive = 1;
  if (!connection_) connection_.emplace(server_, virtual_host_, stop_);
  amqp_maybe_release_buffers(connection_->state());
  const auto* answer = amqp_queue_declare(connection_->state(), kChannel, name_bytes(queue_), kPassive, 0, 0, 0, amqp_empty_table);
  connection_->check_answer();
  return answer->message_count;
}

}  // namespace weir::rabbitmq
