#include <weir/mqtt/mqtt.hpp>

#include <algorithm>
#include <array>
#include <deque>

#include <weir/connectors/warning.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/mqtt/connection.hpp>
#include <weir/mqtt/session_copies.hpp>
#include <weir/mqtt/topic_filter.hpp>

namespace weir::mqtt {
namespace {

constexpr std::size_t kBatchBytes = 256 << 10;     // received or sent at a time
constexpr std::uint16_t kMostUnconfirmed = 1'000;  // their receipts fit into any socket's buffer, so the broker never waits to send them

constexpr std::size_t kLargestPacket = (1 << 28) - 16;  // bytes; what MQTT's length can count, less the rest of a PUBLISH
// Why a broker may end a connection for one message: malformed, against the protocol, not authorized, its topic, its size, its payload.
constexpr std::array<std::uint8_t, 6> kFaultsOfMessages{0x81, 0x82, 0x87, 0x90, 0x95, 0x99};

Hello hello_of(const Subscription& subscription) {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(subscription.keep_session).count();
  return {subscription.client_id, static_cast<std::uint32_t>(std::clamp<std::int64_t>(seconds, 0, UINT32_MAX))};
}

class Subscriber final : public QueueInput {
 public:
  Subscriber(const Subscription& subscription, const QueueStart& start)
      : subscription_(subscription),
        id_(subscription_id_of(subscription.filter)),
        copies_(id_),
        connection_(subscription.server, hello_of(subscription), start.stop) {
    if (start.again && !subscription.client_id.empty() && !connection_.welcome().has_session)
      warn(start.source, connection_.name() + " has kept no session for '" + subscription.client_id + "'; messages may be lost");
    const auto kept = connection_.welcome().session_seconds;
    if (kept && *kept < hello_of(subscription).session_seconds) {
      warn(start.source, connection_.name() + " keeps the session for only " + std::to_string(*kept) +
                             " s, so a job that is down for longer loses messages; raise the broker's limit, or lower .keep_session (in "
                             "SQL: 'keep-session')");
    }
    // The answer comes behind the messages that the session has kept.
    connection_.send(subscribe_packet(subscription.filter, connection_.welcome().has_subscription_ids ? id_ : 0));
  }

  std::string peer() const override { return connection_.name(); }

  std::vector<QueueMessage> receive() override {
    keep_alive();
    std::vector<QueueMessage> messages;
    for (std::size_t bytes = 0; bytes < kBatchBytes;) {
      const std::optional<Packet> packet = connection_.next(messages.empty() ? kReceiveLimit : Duration(0));
      if (!packet) break;
      bytes += packet->bytes;
      if (packet->type == Type::Subscribed) check(connection_.read(read_receipt, *packet).reason);
      if (packet->type != Type::Publish) continue;
      const Publication publication = connection_.read(read_publication, *packet);
      if (is_wanted(publication)) {
        messages.push_back({std::string(publication.payload), std::string(publication.topic)});
        ++received_;
      }
      if (publication.id != 0) owed_.push_back({received_, publication.id});
    }
    acknowledge(acknowledged_);  // an unwanted message waits only for those before it
    return messages;
  }

  void keep_alive() override { connection_.keep_alive(); }
  void acknowledge(std::uint64_t count) override {
    std::string packets;
    for (; !owed_.empty() && owed_.front().count <= count; owed_.pop_front()) packets += published_packet(owed_.front().id);
    if (!packets.empty()) connection_.send(packets);
    acknowledged_ = count;
  }
  void settle() override {
    connection_.send(empty_packet(Type::Ping));
    while (connection_.expect(kAnswerLimit).type != Type::Pong) continue;
  }

 private:
  struct Owed {
    std::uint64_t count;  // of the messages up to this one
    std::uint16_t id;
  };

  bool is_wanted(const Publication& message) {
    if (!connection_.welcome().has_session) return true;  // it has no other subscription
    const std::vector<std::uint32_t> ids = connection_.read(read_subscription_ids, message);
    const bool is_own = std::ranges::count(ids, id_) > 0;
    const std::uint32_t other_id = ids.empty() ? 0 : ids.front();
    if (is_own || subscription_.other_topics == MqttOtherTopics::Read || filter_matches(subscription_.filter, message.topic))
      return !copies_.is_copy(message, is_own ? id_ : other_id);
    if (subscription_.other_topics == MqttOtherTopics::Discard) return false;
    const std::optional<std::string> filter = find_filter(other_id, message.topic);
    throw PermanentFailure("the session '" + subscription_.client_id + "' of " + peer() + " still has an earlier subscription" +
                           (filter ? " to '" + *filter + "'" : "") + ", which delivers the topic " + quoted_excerpt(message.topic) +
                           " outside '" + subscription_.filter + "'; use a new client ID, or discard such messages with " +
                           ".other_topics = MqttOtherTopics::Discard (in SQL: 'other-topics' = 'discard')");
  }

  void check(std::uint8_t granted) const {
    if (granted >= kFirstError) connection_.refused("the subscription to " + quoted_excerpt(subscription_.filter), granted);
    if (granted == 0)
      throw PermanentFailure(connection_.name() + " grants only QoS 0, which may lose messages, for " +
                             quoted_excerpt(subscription_.filter));
  }

  const Subscription subscription_;
  const std::uint32_t id_;
  SessionCopies copies_;
  Connection connection_;
  std::uint64_t received_ = 0;
  std::uint64_t acknowledged_ = 0;
  std::deque<Owed> owed_;
};

class TopicOutput final : public QueueOutput {
 public:
  TopicOutput(const QueueServer& server, MqttRetain retain, const StopSignal& stop) : connection_(server, {}, stop), retain_(retain) {}

  std::string peer() const override { return connection_.name(); }

  bool has_room() override {
    return unsent_.size() < kBatchBytes && unconfirmed_.size() < std::min(kMostUnconfirmed, connection_.welcome().most_in_flight);
  }

  void send(std::string_view topic, std::string_view payload) override {
    id_ = static_cast<std::uint16_t>(id_ % kMostInFlight + 1);
    const std::size_t most = std::min<std::size_t>(connection_.welcome().most_packet_bytes, kLargestPacket);
    const bool fits = topic.size() <= UINT16_MAX && topic.size() + payload.size() < most;
    const std::string packet = fits ? publish_packet({topic, payload, id_, retain_ == MqttRetain::Last}) : "";
    if (!fits || packet.size() > most) {
      unconfirmed_.push_back({0, connection_.name() + " accepts packets of at most " + std::to_string(most) + " bytes, not a message of " +
                                     std::to_string(topic.size() + payload.size())});
      return;
    }
    unsent_ += packet;
    unconfirmed_.push_back({id_});
  }

  std::size_t await_confirmations() override {
    connection_.send(std::exchange(unsent_, {}));
    if (!unconfirmed_.empty() && unconfirmed_.front().id != 0) hear(next_packet());
    std::size_t settled = 0;
    for (; !unconfirmed_.empty() && unconfirmed_.front().id == 0; ++settled) {
      if (!unconfirmed_.front().refusal.empty()) refused_.push_back({settled, std::move(unconfirmed_.front().refusal)});
      unconfirmed_.pop_front();
    }
    return settled;
  }

  std::vector<RefusedMessage> take_refused() override { return std::exchange(refused_, {}); }
  Duration idle_limit() const override { return connection_.idle_limit(); }

 private:
  struct Unconfirmed {
    std::uint16_t id = 0;  // 0: settled before an older one
    std::string refusal = {};
  };

  Packet next_packet() {
    try {
      return connection_.expect(kAnswerLimit);
    } catch (const PermanentFailure& failure) {
      if (std::ranges::count(kFaultsOfMessages, connection_.farewell()) > 0) throw MessageRefused(failure.what());
      throw;
    }
  }

  void hear(const Packet& packet) {
    if (packet.type != Type::Published) return;
    const Receipt receipt = connection_.read(read_receipt, packet);
    const bool is_refusal = receipt.reason >= kFirstError;
    if (is_refusal && reason_passes(receipt.reason)) connection_.refused("a message", receipt.reason);
    const auto sent = std::ranges::find(unconfirmed_, receipt.id, &Unconfirmed::id);
    if (sent != unconfirmed_.end())
      *sent = {0, is_refusal ? connection_.name() + " refuses a message: " + reason_text(receipt.reason) : ""};
  }

  Connection connection_;
  const MqttRetain retain_;
  std::uint16_t id_ = 0;  // of the last message
  std::string unsent_;
  std::deque<Unconfirmed> unconfirmed_;
  std::vector<RefusedMessage> refused_;
};

}  // namespace

ConnectQueueInput subscriber(Subscription subscription) {
  if (subscription.client_id.empty())
    throw PermanentFailure("MQTT: set .client_id to a name of this source's own, under which the broker keeps its messages");
  const auto check = [server = subscription.server](const StopSignal& stop) { const Connection without_session(server, {}, stop); };
  return ConnectConsumingInput{
      [subscription = std::move(subscription)](const QueueStart& start) { return std::make_unique<Subscriber>(subscription, start); },
      check};
}

ConnectQueueInput browser(const Subscription& subscription) {
  return [subscription](const QueueStart& start) {
    auto input =
        std::make_unique<Subscriber>(Subscription{subscription.server, std::string(without_sharing(subscription.filter)), ""}, start);
    warn(start.source, "a trial reads only retained and new messages, not those that wait in the session '" + subscription.client_id + "'");
    return input;
  };
}

void check_topic(std::string_view topic) {
  if (topic.empty()) throw PermanentFailure("MQTT: a message has no topic; set .topic");
  const auto is_forbidden = [](unsigned char byte) { return byte == '+' || byte == '#' || byte < ' '; };
  if (!is_utf8(topic) || std::ranges::any_of(topic, is_forbidden))
    throw PermanentFailure("an MQTT topic must be text without + and #, not " + quoted_excerpt(topic));
}

ConnectQueueOutput publisher(QueueServer server, MqttRetain retain) {
  return [server = std::move(server), retain](const StopSignal& stop) { return std::make_unique<TopicOutput>(server, retain, stop); };
}

}  // namespace weir::mqtt
