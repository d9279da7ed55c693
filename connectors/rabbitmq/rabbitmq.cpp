#include <weir/rabbitmq/rabbitmq.hpp>

#include <algorithm>
#include <deque>
#include <span>

#include <poll.h>

#include <weir/base/hash.hpp>
#include <weir/rabbitmq/library.hpp>

namespace weir {
namespace rabbitmq {
namespace {

constexpr std::size_t kBatchBytes = 256 << 10;    // received at a time
constexpr std::uint16_t kStreamPrefetch = 5'000;  // messages on their way; more only fill the broker's memory
constexpr std::size_t kMostUnconfirmed = 2'000;   // many share one sync of the broker's disk; a broken connection may double as many
constexpr std::string_view kOffset = "x-stream-offset";

std::optional<QueuePlace> place_in(const amqp_basic_properties_t& properties) {
  std::optional<QueuePlace> place;
  if ((properties._flags & AMQP_BASIC_HEADERS_FLAG) == 0) return place;
  for (const amqp_table_entry_t& header : std::span(properties.headers.entries, static_cast<std::size_t>(properties.headers.num_entries))) {
    if (view_of(header.key) == kOffset && header.value.kind == AMQP_FIELD_KIND_I64)
      place = {static_cast<std::uint64_t>(header.value.value.i64)};
  }
  return place;
}

/// Delivery tags count the messages of the channel from 1.
class Consumer : public QueueInput {
 public:
  Consumer(const VirtualHost& host, const StopSignal& stop) : connection_(host.server, host.name, stop) {}

  void subscribe(const std::string& queue, std::uint16_t prefetch, const amqp_table_t& arguments) {
    amqp_basic_qos(connection_.state(), kChannel, 0, prefetch, 0);
    connection_.check_answer();
    amqp_basic_consume(connection_.state(), kChannel, name_bytes(queue), amqp_empty_bytes, 0, 0, 0, arguments);
    connection_.check_answer();
  }
  const std::string& server() const { return connection_.name(); }

  std::vector<QueueMessage> receive() override {
    std::vector<QueueMessage> messages;
    for (std::size_t bytes = 0; bytes < kBatchBytes;) {
      const auto frame = connection_.next(messages.empty() ? kReceiveLimit : Duration(0));
      if (!frame) break;
      if (completes_message(*frame)) bytes += sizeof message_ + messages.emplace_back(std::exchange(message_, {})).bytes.size();
    }
    return messages;
  }
  void keep_alive() override {
    const amqp_frame_t heartbeat{AMQP_FRAME_HEARTBEAT, 0, {}};
    connection_.check(amqp_send_frame(connection_.state(), &heartbeat));
  }
  void acknowledge(std::uint64_t count) override { connection_.check(amqp_basic_ack(connection_.state(), kChannel, count, 1)); }

 private:
  /// A message comes as a method, a header with its size, and any number of bodies.
  bool completes_message(const amqp_frame_t& frame) {
    if (const auto* delivery = method_in<amqp_basic_deliver_t>(frame, AMQP_BASIC_DELIVER_METHOD))
      message_.topic = view_of(delivery->routing_key);
    if (frame.frame_type == AMQP_FRAME_HEADER && frame.payload.properties.class_id == AMQP_BASIC_CLASS) {
      message_bytes_ = frame.payload.properties.body_size;
      message_.place = place_in(*static_cast<const amqp_basic_properties_t*>(frame.payload.properties.decoded));
    } else if (frame.frame_type == AMQP_FRAME_BODY) {
      message_.bytes += view_of(frame.payload.body_fragment);
    } else {
      return false;
    }
    return message_.bytes.size() >= message_bytes_;
  }

  Connection connection_;
  QueueMessage message_;  // that is coming
  std::uint64_t message_bytes_ = 0;
};

class QueueConsumer final : public Consumer {
 public:
  QueueConsumer(const VirtualHost& host, std::string queue, const StopSignal& stop) : Consumer(host, stop), queue_(std::move(queue)) {
    subscribe(queue_, kMostUnacknowledged, amqp_empty_table);
  }

  /// A stream would begin at its end with each connection, and so lose what came in between.
  std::vector<QueueMessage> receive() override {
    std::vector<QueueMessage> messages = Consumer::receive();
    if (!messages.empty() && messages.front().place)
      throw PermanentFailure("'" + queue_ + "' of " + server() + " is a stream; read it with RabbitStream");
    return messages;
  }

 private:
  const std::string queue_;
};

/// A stream keeps its messages, and an acknowledgement only asks it for more.
class StreamConsumer final : public QueueInput {
 public:
  StreamConsumer(const VirtualHost& host, std::string queue, const QueueStart& start)
      : consumer_(host, start.stop), queue_(std::move(queue)) {
    // Asks for the last message once more: where the stream lacks an offset, it begins at another one without a word.
    amqp_table_entry_t offset{bytes_of(kOffset), {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("first")}}};
    if (start.behind) {
      last_ = start.behind->offset;
      offset.value = {AMQP_FIELD_KIND_I64, {.i64 = static_cast<std::int64_t>(*last_)}};
    }
    consumer_.subscribe(queue_, kStreamPrefetch, {1, &offset});
  }

  std::vector<QueueMessage> receive() override {
    std::vector<QueueMessage> messages;
    const std::uint64_t before = received_;
    for (QueueMessage& message : consumer_.receive()) {
      if (!message.place) throw PermanentFailure("'" + queue_ + "' of " + consumer_.server() + " is no stream; read it with RabbitQueue");
      const std::uint64_t offset = message.place->offset;
      if (received_++ == 0 && last_ && offset != *last_ && offset != *last_ + 1) {
        throw PermanentFailure(queue_ + ":" + std::to_string(*last_) + ": " + consumer_.server() +
                               " has no such message any more, so some " +
                               "may be lost; start over, or keep messages for longer than the job may stand still");
      }
      if (offset <= last_) continue;
      last_ = offset;
      messages.push_back(std::move(message));
    }
    if (received_ > before) consumer_.acknowledge(received_);
    return messages;
  }
  void keep_alive() override { consumer_.keep_alive(); }

 private:
  Consumer consumer_;
  const std::string queue_;
  std::optional<std::uint64_t> last_;  // offset
  std::uint64_t received_ = 0;         // messages
};

class ExchangeOutput final : public QueueOutput {
 public:
  /// `queue`: one that must exist, if any.
  ExchangeOutput(const RabbitExchange& options, const std::string& queue, const StopSignal& stop)
      : connection_(options.server, options.virtual_host, stop), exchange_(options.exchange) {
    amqp_confirm_select(connection_.state(), kChannel);
    connection_.check_answer();
    constexpr amqp_boolean_t kOnlyLook = 1;
    if (!exchange_.empty())
      amqp_exchange_declare(connection_.state(), kChannel, name_bytes(exchange_), bytes_of("direct"), kOnlyLook, 0, 0, 0, amqp_empty_table);
    else if (!queue.empty()) amqp_queue_declare(connection_.state(), kChannel, name_bytes(queue), kOnlyLook, 0, 0, 0, amqp_empty_table);
    connection_.check_answer();
  }

  /// While librabbitmq waits to send, it would not tell that the broker blocks.
  bool has_room() override {
    pollfd socket{amqp_get_sockfd(connection_.state()), POLLOUT, 0};
    if (sent_.size() >= kMostUnconfirmed) return false;
    return ::poll(&socket, 1, 0) > 0;
  }

  void send(std::string_view routing_key, std::string_view payload) override {
    amqp_basic_properties_t properties{};
    properties._flags = AMQP_BASIC_DELIVERY_MODE_FLAG;
    properties.delivery_mode = AMQP_DELIVERY_PERSISTENT;
    constexpr amqp_boolean_t kMandatory = 1;  // otherwise a message that no queue takes is confirmed like any other
    connection_.check(amqp_basic_publish(connection_.state(), kChannel, name_bytes(exchange_), name_bytes(routing_key), kMandatory, 0,
                                         &properties, bytes_of(payload)));
    sent_.push_back({fingerprint(routing_key, payload)});
  }

  std::size_t await_confirmations() override {
    if (!sent_.empty() && sent_.front().verdict == Verdict::Rejected)
      throw Failure(connection_.name() + " rejects messages; a queue is full or down");
    if (const auto frame = connection_.next(kReceiveLimit)) hear(*frame);
    else if (blocked_) throw ServerBusy(connection_.name() + " blocks publishers: " + *blocked_);
    const std::uint64_t before = confirmed_;
    for (; !sent_.empty() && sent_.front().verdict == Verdict::Taken; ++confirmed_) {
      if (!sent_.front().refusal.empty()) refused_.push_back({confirmed_ - before, std::move(sent_.front().refusal)});
      sent_.pop_front();
    }
    return confirmed_ - before;
  }

  std::vector<RefusedMessage> take_refused() override { return std::exchange(refused_, {}); }

  Duration idle_limit() const override { return connection_.idle_limit(); }

 private:
  enum class Verdict : std::uint8_t { Open, Taken, Rejected };
  struct Sent {
    std::uint64_t fingerprint = 0;
    Verdict verdict = Verdict::Open;
    std::string refusal = {};
  };
  /// A message that no queue has taken comes back whole, as a method, a header and bodies. Then it is confirmed.
  struct Returned {
    std::string routing_key;
    std::string payload = {};
    std::uint64_t bytes = 0;
  };

  static std::uint64_t fingerprint(std::string_view routing_key, std::string_view payload) {
    return 3 * hash_bytes(routing_key) + hash_bytes(payload);
  }

  void hear(const amqp_frame_t& frame) {
    if (const auto* taken = method_in<amqp_basic_ack_t>(frame, AMQP_BASIC_ACK_METHOD)) note(*taken, Verdict::Taken);
    if (const auto* rejected = method_in<amqp_basic_nack_t>(frame, AMQP_BASIC_NACK_METHOD)) note(*rejected, Verdict::Rejected);
    if (const auto* block = method_in<amqp_connection_blocked_t>(frame, AMQP_CONNECTION_BLOCKED_METHOD)) blocked_ = view_of(block->reason);
    if (method_in<amqp_connection_unblocked_t>(frame, AMQP_CONNECTION_UNBLOCKED_METHOD) != nullptr) blocked_.reset();
    if (const auto* returned = method_in<amqp_basic_return_t>(frame, AMQP_BASIC_RETURN_METHOD))
      returned_ = Returned{std::string(view_of(returned->routing_key))};
    else if (returned_) hear_of_returned(frame);
  }

  /// It has no number, so it is known by its content.
  void hear_of_returned(const amqp_frame_t& frame) {
    if (frame.frame_type == AMQP_FRAME_HEADER) returned_->bytes = frame.payload.properties.body_size;
    else if (frame.frame_type == AMQP_FRAME_BODY) returned_->payload += view_of(frame.payload.body_fragment);
    else return;
    if (returned_->payload.size() < returned_->bytes) return;
    const std::uint64_t wanted = fingerprint(returned_->routing_key, returned_->payload);
    const std::string reason = connection_.name() + " has no queue for a message; bind one to exchange '" + exchange_ +
                               "' for the routing key " + quoted_excerpt(returned_->routing_key);
    returned_.reset();
    const auto sent = std::ranges::find_if(
        sent_, [&](const Sent& one) { return one.fingerprint == wanted && one.verdict == Verdict::Open && one.refusal.empty(); });
    if (sent == sent_.end()) throw MessageRefused(reason);  // a plugin has changed it
    sent->refusal = reason;
  }

  /// An answer is for one message, or for all open ones up to it.
  void note(const auto& answer, Verdict verdict) {
    if (answer.delivery_tag <= confirmed_ || answer.delivery_tag > confirmed_ + sent_.size()) return;
    const auto end = sent_.begin() + static_cast<std::ptrdiff_t>(answer.delivery_tag - confirmed_);
    for (auto sent = answer.multiple != 0 ? sent_.begin() : end - 1; sent != end; ++sent) {
      if (sent->verdict == Verdict::Open) sent->verdict = verdict;
    }
  }

  Connection connection_;
  const std::string exchange_;
  std::uint64_t confirmed_ = 0;         // messages, without gaps
  std::deque<Sent> sent_;               // behind them
  std::optional<std::string> blocked_;  // why
  std::optional<Returned> returned_;    // that is coming
  std::vector<RefusedMessage> refused_;
};

}  // namespace

ConnectQueueInput consumer(VirtualHost host, std::string queue, Acknowledging acknowledging) {
  return [host = std::move(host), queue = std::move(queue), acknowledging](const QueueStart& start) -> std::unique_ptr<QueueInput> {
    if (acknowledging == Acknowledging::No) return std::make_unique<StreamConsumer>(host, queue, start);
    return std::make_unique<QueueConsumer>(host, queue, start.stop);
  };
}

}  // namespace rabbitmq

StagingOptions RabbitExchange::staging(const QueueRecord& record) const {
  auto connect = [options = *this, queue = record.topic ? "" : routing_key](const StopSignal& stop) {
    return std::make_unique<rabbitmq::ExchangeOutput>(options, queue, stop);
  };
  const std::string place = exchange.empty() ? "queue '" + routing_key + "'" : "exchange '" + exchange + "'";
  return confirmed_staging({routing_key, record, std::move(connect), buffer_bytes, rabbitmq::name_bytes, errors, place});
}

}  // namespace weir
