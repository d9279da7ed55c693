#include <weir/rabbitmq/rabbitmq.hpp>

#include <algorithm>
#include <bit>
#include <deque>

#include <poll.h>

#include <weir/base/hash.hpp>
#include <weir/connectors/lost_position.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/rabbitmq/library.hpp>
#include <weir/rabbitmq/message_assembler.hpp>

namespace weir {
namespace rabbitmq {
namespace {

constexpr std::size_t kBatchBytes = 256 << 10;    // received at a time
constexpr std::uint16_t kStreamPrefetch = 5'000;  // messages on their way; more only fill the broker's memory
constexpr std::size_t kMostUnconfirmed = 2'000;   // many share one sync of the broker's disk; a broken connection may double as many
constexpr Duration kLastMessageWithin{2'000};     // a stream that has it sends it at once
constexpr Duration kRenewAfter{5'000};            // of silence, at the earliest; each renewal delivers one message again
constexpr std::uint64_t kSegmentHead = 1;         // offsets that a stream takes for itself where a segment begins
constexpr std::uint64_t kHarmlessDeliveries = 2;  // as any job has that is restarted

/// How many messages to take at once that were delivered so often before: 4096 after three deliveries, then a quarter each time, and one
/// after nine. So the messages around one that fails the job stay far below the usual delivery limit of 20.
std::uint16_t prefetch_after(std::uint64_t deliveries) {
  constexpr std::uint64_t kSteps = 6;
  if (deliveries <= kHarmlessDeliveries) return kMostUnacknowledged;
  return static_cast<std::uint16_t>(1U << 2 * (kSteps - std::min(kSteps, deliveries - kHarmlessDeliveries - 1)));
}

/// Delivery tags count the messages of the channel from 1.
class Consumer : public QueueInput {
 public:
  Consumer(const VirtualHost& host, const StopSignal& stop) : connection_(host.server, host.name, stop), assembler_(host.content) {}

  /// Takes the place of the subscription before, since the prefetch count of one cannot be changed. That one ends last: a queue may be
  /// deleted with its last consumer.
  void subscribe(const std::string& queue, std::uint16_t prefetch, const amqp_table_t& arguments) {
    const std::string before = std::exchange(tag_, "weir-" + std::to_string(++subscriptions_));
    amqp_basic_qos(connection_.state(), kChannel, 0, prefetch, 0);
    connection_.check_answer();
    amqp_basic_consume(connection_.state(), kChannel, name_bytes(queue), bytes_of(tag_), 0, 0, 0, arguments);
    connection_.check_answer();
    if (before.empty()) return;
    amqp_basic_cancel(connection_.state(), kChannel, bytes_of(before));
    connection_.check_answer();
  }
  std::uint64_t deliveries() const { return assembler_.deliveries(); }
  std::string peer() const override { return connection_.name(); }

  std::vector<QueueMessage> receive() override {
    std::vector<QueueMessage> messages;
    for (std::size_t bytes = 0; bytes < kBatchBytes;) {
      const auto frame = connection_.next(messages.empty() ? kReceiveLimit : Duration(0));
      if (!frame) break;
      if (auto message = assembler_.add(*frame)) bytes += sizeof(QueueMessage) + messages.emplace_back(*std::move(message)).bytes.size();
    }
    return messages;
  }
  void keep_alive() override {
    const amqp_frame_t heartbeat{AMQP_FRAME_HEARTBEAT, 0, {}};
    connection_.check(amqp_send_frame(connection_.state(), &heartbeat));
  }
  void acknowledge(std::uint64_t count) override { connection_.check(amqp_basic_ack(connection_.state(), kChannel, count, 1)); }
  void settle() override { connection_.close_channel(); }

 private:
  Connection connection_;
  MessageAssembler assembler_;
  std::string tag_;  // of the subscription
  std::uint64_t subscriptions_ = 0;
};

/// Each end of a connection counts as a delivery of all its unacknowledged messages, and a quorum queue drops those that reach its delivery
/// limit. So this takes one message first, and then as many as that one's deliveries allow.
class QueueConsumer final : public Consumer {
 public:
  QueueConsumer(const VirtualHost& host, std::string queue, const QueueStart& start)
      : Consumer(host, start.stop), queue_(std::move(queue)), source_(start.source), depth_(host.server, host.name, queue_, start.stop) {
    subscribe(queue_, prefetch_, amqp_empty_table);
  }

  std::optional<std::uint64_t> window() const override { return prefetch_; }
  std::optional<std::uint64_t> backlog() const override { return depth_.messages(); }
  void keep_alive() override {
    Consumer::keep_alive();
    depth_.refresh();
  }

  /// A stream would begin at its end with each connection, and so lose what came in between.
  std::vector<QueueMessage> receive() override {
    std::vector<QueueMessage> messages = Consumer::receive();
    if (!messages.empty() && messages.front().place)
      throw PermanentFailure("'" + queue_ + "' of " + peer() + " is a stream; read it with RabbitStream, or in SQL as a 'stream'");
    if (!messages.empty()) heed_deliveries();
    depth_.received(messages.size());
    depth_.refresh();
    return messages;
  }

 private:
  void heed_deliveries() {
    if (deliveries() > kHarmlessDeliveries && !std::exchange(warned_, true)) {
      warn(source_, "messages of '" + queue_ + "' were delivered " + std::to_string(deliveries()) + " times before, and " + peer() +
                        " drops them at the queue's delivery limit, 20 by default since version 4.0; each restart counts, so remove its "
                        "cause, or set .errors for a bad message; the job takes few messages at a time meanwhile");
    }
    if (prefetch_after(deliveries()) <= prefetch_) return;
    prefetch_ = prefetch_after(deliveries());
    subscribe(queue_, prefetch_, amqp_empty_table);
  }

  const std::string queue_;
  const std::string source_;
  QueueDepth depth_;
  std::uint16_t prefetch_ = 1;
  bool warned_ = false;
};

/// A stream keeps its messages, and an acknowledgement only asks it for more.
class StreamConsumer final : public QueueInput {
 public:
  StreamConsumer(const VirtualHost& host, std::string queue, const QueueStart& start)
      : host_(host), stop_(start.stop), consumer_(host, start.stop), queue_(std::move(queue)), source_(start.source) {
    // Asks for the last message once more: where the stream lacks an offset, it begins at another one without a word.
    if (start.behind) {
      last_ = start.behind->offset;
      last_hash_ = start.behind->hash;
    }
    subscribe_at_last(consumer_, kStreamPrefetch);
  }

  std::vector<QueueMessage> receive() override {
    std::vector<QueueMessage> messages;
    const std::uint64_t before = received_;
    bool has_looked = false;  // a stream drops its oldest messages first, so one look covers all that have come
    for (QueueMessage& message : consumer_.receive()) {
      if (!message.place)
        throw PermanentFailure("'" + queue_ + "' of " + peer() + " is not a stream; read it with RabbitQueue, or in SQL as a 'queue'");
      const std::uint64_t offset = message.place->offset;
      if (received_++ == 0 && last_) require_same_stream(*message.place, last_hash_);
      if (offset <= last_) continue;
      if (last_ && offset > *last_ + 1 + kSegmentHead && !std::exchange(has_looked, true)) require_nothing_dropped();
      last_ = offset;
      messages.push_back(std::move(message));
    }
    if (received_ > before) consumer_.acknowledge(received_);
    silent_receives_ = messages.empty() ? silent_receives_ + 1 : 0;
    if (received_ > 0) renew_silent_subscription();
    else if (last_) await_last_message();
    return messages;
  }
  void keep_alive() override { consumer_.keep_alive(); }
  std::string peer() const override { return consumer_.peer(); }

 private:
  void subscribe_at_last(Consumer& consumer, std::uint16_t prefetch) const {
    amqp_table_entry_t offset{bytes_of(kStreamOffset), {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("first")}}};
    if (last_) offset.value = {AMQP_FIELD_KIND_I64, {.i64 = static_cast<std::int64_t>(*last_)}};
    consumer.subscribe(queue_, prefetch, {1, &offset});
  }

  /// Offsets jump where the stream has dropped messages, but also where other clients have stored their positions in it. A second
  /// connection tells which: in that case the last message is still there.
  void require_nothing_dropped() const {
    Consumer look(host_, stop_);
    subscribe_at_last(look, 1);
    for (Duration waited{0}; waited < kAnswerLimit; waited += kReceiveLimit) {
      const std::vector<QueueMessage> found = look.receive();
      if (!found.empty() && found.front().place) return require_same_stream(*found.front().place, 0);
    }
    throw Failure(peer() + " does not report where '" + queue_ + "' begins");
  }

  /// If the broker's reader once misses its next segment, as when retention overtakes it, it stops for good and reports nothing. A new
  /// subscription continues, or reveals the gap. The intervals double while the stream is idle.
  void renew_silent_subscription() {
    if (silent_receives_ >= kRenewAfter / kReceiveLimit && std::has_single_bit(silent_receives_))
      subscribe_at_last(consumer_, kStreamPrefetch);
  }

  /// A stream that ends before the offset is silent until it has grown that far. So is a slow broker, so this is no failure yet.
  void await_last_message() {
    if (silent_receives_ != kLastMessageWithin / kReceiveLimit) return;
    warn(source_, to_text(lost(PositionLoss::WentBack,
                               "is not delivered again; unless the broker is slow, nothing is read until the job fails there")));
  }

  LostPosition lost(PositionLoss cause, const std::string& evidence) const {
    return {source_, "stream '" + queue_ + "' of " + peer(), cause, "offset " + std::to_string(*last_) + " was read last, and " + evidence};
  }

  /// `hash`: of the last message; 0: not known.
  void require_same_stream(const QueuePlace& first, std::uint64_t hash) const {
    const std::string found = std::to_string(first.offset);
    if (first.offset < *last_) throw lost_position(lost(PositionLoss::WentBack, "its newest message is at " + found));
    if (first.offset > *last_ + 1)
      throw lost_position(lost(PositionLoss::Expired, "the stream no longer has that message; its first is at " + found));
    if (first.offset == *last_ && hash != 0 && first.hash != hash)
      throw lost_position(lost(PositionLoss::Replaced, "another message is there"));
  }

  const VirtualHost host_;
  const StopSignal& stop_;
  Consumer consumer_;
  const std::string queue_;
  const std::string source_;
  std::optional<std::uint64_t> last_;  // offset
  std::uint64_t last_hash_ = 0;        // of the message there when this connection began
  std::uint64_t received_ = 0;         // messages
  std::uint32_t silent_receives_ = 0;  // since the last new message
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
  std::string peer() const override { return connection_.name(); }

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
  const auto check = [host, queue](const StopSignal& stop) {
    Connection connection(host.server, host.name, stop);
    amqp_queue_declare(connection.state(), kChannel, name_bytes(queue), /*passive=*/1, 0, 0, 0, amqp_empty_table);
    connection.check_answer();
  };
  const auto connect = [host = std::move(host), queue = std::move(queue),
                        acknowledging](const QueueStart& start) -> std::unique_ptr<QueueInput> {
    if (acknowledging == Acknowledging::No) return std::make_unique<StreamConsumer>(host, queue, start);
    return std::make_unique<QueueConsumer>(host, queue, start);
  };
  return ConnectConsumingInput{connect, check};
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
