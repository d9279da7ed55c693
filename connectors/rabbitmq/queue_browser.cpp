// AMQP cannot read a queue without taking its messages, but the broker puts unacknowledged ones back when their connection ends. They are
// fetched one by one, because a subscription has effects of its own: an auto-delete queue would be deleted when it ends.
#include <weir/rabbitmq/message_assembler.hpp>

namespace weir::rabbitmq {
namespace {

constexpr std::size_t kBrowsedMessages = 100;     // between two checks for consumers
constexpr std::size_t kBrowsedBytes = 256 << 10;  // likewise

class QueueBrowser final : public QueueInput {
 public:
  QueueBrowser(const VirtualHost& host, std::string queue, const StopSignal& stop)
      : queue_(std::move(queue)), stop_(stop), connection_(host.server, host.name, stop), assembler_(host.content) {
    require_no_consumers();
    require_classic_queue(Connection(host.server, host.name, stop));
  }

  std::vector<QueueMessage> receive() override {
    require_no_consumers();
    std::vector<QueueMessage> messages;
    for (std::size_t bytes = 0; bytes < kBrowsedBytes && messages.size() < kBrowsedMessages;) {
      std::optional<QueueMessage> message = fetch();
      if (!message) break;
      bytes += messages.emplace_back(*std::move(message)).bytes.size();
    }
    if (messages.empty()) stop_.sleep(kReceiveLimit);
    return messages;
  }
  void keep_alive() override { require_no_consumers(); }
  void settle() override { connection_.close_channel(); }
  std::string peer() const override { return connection_.name(); }

 private:
  [[noreturn]] void refuse(const std::string& reason) const {
    throw PermanentFailure("the queue '" + queue_ + "' of " + connection_.name() + " cannot be previewed or read in a trial run, since " +
                           reason + "; bind a classic queue to the same exchange, and read that one");
  }

  void require_no_consumers() {
    constexpr amqp_boolean_t kPassive = 1;
    amqp_maybe_release_buffers(connection_.state());
    const auto* found = amqp_queue_declare(connection_.state(), kChannel, name_bytes(queue_), kPassive, 0, 0, 0, amqp_empty_table);
    connection_.check_answer();
    if (found->consumer_count > 0) refuse("that would withhold messages from its consumers");
  }

  /// AMQP has no request for a queue's type. But the broker names it when it rejects a consumer with an argument that only streams accept.
  /// That closes the channel, so the probe has its own connection.
  void require_classic_queue(const Connection& probe) const {
    amqp_table_entry_t offset{bytes_of(kStreamOffset), {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("next")}}};
    amqp_basic_consume(probe.state(), kChannel, name_bytes(queue_), amqp_empty_bytes, 0, 0, 0, {1, &offset});
    const amqp_rpc_reply_t reply = amqp_get_rpc_reply(probe.state());
    const bool is_closed = reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION && reply.reply.id == AMQP_CHANNEL_CLOSE_METHOD;
    const auto* close = is_closed ? static_cast<const amqp_channel_close_t*>(reply.reply.decoded) : nullptr;
    if (close == nullptr || close->reply_code != AMQP_PRECONDITION_FAILED) probe.check_answer();
    else if (view_of(close->reply_text).ends_with("rabbit_classic_queue")) return;
    refuse("it is not known to be a classic queue, and a quorum queue counts each read towards its delivery limit");
  }

  /// Returns nothing if the queue has no more messages.
  std::optional<QueueMessage> fetch() {
    constexpr amqp_boolean_t kAutomaticAcknowledgement = 0;
    amqp_basic_get_t request{0, name_bytes(queue_), kAutomaticAcknowledgement};
    connection_.check(amqp_send_method(connection_.state(), kChannel, AMQP_BASIC_GET_METHOD, &request));
    while (const auto frame = connection_.next(kAnswerLimit)) {
      if (frame->frame_type == AMQP_FRAME_METHOD && frame->payload.method.id == AMQP_BASIC_GET_EMPTY_METHOD) return std::nullopt;
      if (auto message = assembler_.add(*frame)) return message;
    }
    throw Failure(connection_.name() + " does not answer");
  }

  const std::string queue_;
  const StopSignal& stop_;
  Connection connection_;
  MessageAssembler assembler_;
};

}  // namespace

ConnectQueueInput browser(VirtualHost host, std::string queue) {
  return [host = std::move(host), queue = std::move(queue)](const QueueStart& start) {
    return std::make_unique<QueueBrowser>(host, queue, start.stop);
  };
}

}  // namespace weir::rabbitmq
