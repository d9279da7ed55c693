#include <weir/kafka/topic_publisher.hpp>

#include <algorithm>
#include <charconv>
#include <set>

#include <weir/connectors/warning.hpp>
#include <weir/kafka/deferred_heads.hpp>
#include <weir/kafka/direct_choice.hpp>
#include <weir/kafka/direct_producer.hpp>
#include <weir/kafka/halted_topics.hpp>
#include <weir/kafka/marker_topic.hpp>
#include <weir/kafka/message_producer.hpp>
#include <weir/kafka/prefetch_ahead.hpp>
#include <weir/kafka/producer_fence.hpp>
#include <weir/kafka/topic_rules.hpp>

namespace weir {
namespace {

using StagedMessages = std::vector<StagedKafkaMessage>;

constexpr std::size_t kDefaultBatchBytes = 1'000'000;  // librdkafka's default
constexpr std::size_t kLeastBatchBytes = 64;           // less than a batch of one empty message
constexpr std::size_t kBatchOverhead = 128;            // bytes that a batch of one message has beside the staged ones, at the most

// For fenced sinks.
constexpr Duration kTransactionPace{20};              // between small transactions, each of which costs the brokers several writes
constexpr std::size_t kSmallParcelBytes = 256 << 10;  // larger ones are not paced

class TopicPublisher final : public Publisher {
 public:
  TopicPublisher(KafkaWriting writing, PublisherContext context)
      : writing_(std::move(writing)),
        context_(std::move(context)),
        client_(KafkaClient::Role::Writer, writing_.cluster, {{"allow.auto.create.topics", "false"}}),
        heads_(writing_.topic, writing_.value_codec, writing_.key_codec, context_.stop) {
    if (writing_.fencing) fence_.emplace(writing_, context_);
    if (const auto size = writing_.cluster.settings.find("batch.size"); size != writing_.cluster.settings.end())
      std::from_chars(size->second.data(), size->second.data() + size->second.size(), batch_bytes_);
    if (!writing_.by_record) look_at("");
    else if (!has_markers()) read_topic_rules(client_, writing_.cluster.brokers, "weir");  // any answer shows that the cluster is there
    if (has_markers()) require_marker_topic(client_, writing_, context_.sink);
    // Now, so that a missing right shows before a checkpoint has rows.
    require_right_to_write(writing_.cluster, fixed_topics());
    take_lanes();
  }

  std::uint64_t publish(const Parcel& parcel) override {
    if (!writing_.halted) return write(parcel);
    halted_from_.clear();
    for (const std::string& topic : writing_.halted->all()) halted_from_[topic] = 0;
    const std::uint64_t marker = write(parcel);
    for (const Refusal& refusal : refusals_) {
      if (refusal.after >= parcel.after) writing_.halted->halt(refusal.column);
    }
    return marker;
  }

  std::vector<Refusal> take_refusals() override { return std::exchange(refusals_, {}); }
  std::string peer() const override { return "Kafka at " + writing_.cluster.brokers; }

  bool has_reached(const std::string& lane, std::uint64_t number) override {
    if (!has_markers() || fence_) return true;  // a fenced task does not mark its own lane
    std::uint64_t& known = markers_.numbers[lane];
    if (known < number) known = std::max(known, read_markers(writing_, {lane}, context_.stop).numbers[lane]);
    return known >= number;
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::uint64_t write(const Parcel& parcel) {
    client_.hear();
    // Lanes are published one after the other.
    for (auto& lanes = context_.lanes; lanes.at(0) != parcel.lane; lanes.erase(lanes.begin())) {
      producers_.erase(lanes.front());
      direct_.erase(lanes.front());
    }
    if (direct_.empty() && may_go_direct()) drop_producers();
    refusals_.clear();
    messages_.clear();
    const std::string_view rows = heads_.open(parcel);
    for (std::size_t at = 0; at < rows.size(); at += messages_.back().bytes)
      kafka::prefetch_ahead(rows.substr(at), messages_.emplace_back(staged_message_at(rows, at, parcel.layout)).bytes);
    if (!has_markers()) {
      send_unmarked(parcel, messages_);
      return parcel.number;
    }
    const Clock::time_point began = Clock::now();
    while (!is_published(parcel)) {
      if (!transact(parcel, messages_)) continue;
      if (fence_ && rows.size() < kSmallParcelBytes) pause_until(began + kTransactionPace);
      return markers_.numbers[parcel.lane] = parcel.number;
    }
    refusals_ = markers_.refusals_of(parcel.lane);
    return markers_.numbers[parcel.lane];
  }

  void refuse(const Parcel& parcel, const StagedKafkaMessage& message, RowFault fault) {
    if (writing_.halted) {
      if (message.topic.empty()) throw Failure(fault.reason);  // all other topics depend on this one
      fault.column = message.topic;
      if (!is_halted(message)) halted_from_[fault.column] = message.offset;
    }
    refusals_.push_back(leave_out(parcel, message.offset, std::move(fault)));
  }

  bool is_halted(const StagedKafkaMessage& message) const {
    const auto halted = halted_from_.find(message.topic);
    return halted != halted_from_.end() && message.offset >= halted->second;
  }

  bool has_markers() const { return !writing_.markers.empty(); }
  bool is_marked(const std::string& lane) const { return !fence_ || lane != context_.lanes.back(); }
  /// The transactional id of a lane, without the prefix.
  std::string producer_name(const std::string& lane) const { return fence_ ? fence_->name() : lane; }
  ProducerOptions options_of(const std::string& name) const { return {writing_.transactional_prefix + name, batch_bytes_}; }

  void pause_until(Clock::time_point time) const {
    context_.stop.sleep(std::max(Duration(0), std::chrono::duration_cast<Duration>(time - Clock::now())));
  }

  std::vector<std::string> fixed_topics() const {
    std::vector<std::string> topics;
    if (!writing_.by_record) topics.push_back(writing_.topic);
    if (has_markers()) topics.push_back(writing_.markers);
    return topics;
  }

  /// All of them before any marker is read, since a transaction that was left open in one would halt the reading.
  void take_lanes() {
    if (has_producers() || !has_markers()) return;
    const auto take_all = [&](auto& producers, auto&... more) {
      for (const std::string& lane : context_.lanes)
        producers.try_emplace(producer_name(lane), writing_, options_of(producer_name(lane)), context_, more...);
    };
    if (!may_go_direct() || !try_direct([&] { take_all(direct_, client_); })) take_all(producers_);
    enter_fence();
    if (is_marked(context_.lanes.front())) markers_ = read_markers(writing_, context_.lanes, context_.stop);
  }

  void enter_fence() {
    if (fence_) fence_->enter([this](const std::string& name) { fence_producer(name); });
  }

  void fence_producer(const std::string& name) {
    try {
      if (may_go_direct()) {
        const kafka::DirectProducer successor(writing_, options_of(name), context_, client_);
        return;
      }
    } catch (const Failure&) {
      if (!context_.stop.sleep(Duration(0))) throw;
    }
    const MessageProducer successor(writing_, options_of(name), context_);
  }

  bool has_producers() const { return !producers_.empty() || !direct_.empty(); }
  bool may_go_direct() const { return direct_retry_.is_due() && kafka::DirectProducer::suits(writing_); }

  /// New producers initialize their ids again, after which the markers must be read again.
  void drop_producers() {
    producers_.clear();
    direct_.clear();
  }

  /// False when the direct path has given up. Then librdkafka goes on, and explains the trouble if it meets it too.
  bool try_direct(const std::function<void()>& step) {
    try {
      step();
      return true;
    } catch (const Failure& failure) {
      // Taking the id back at once would shut out a successor again and again.
      const auto* error = dynamic_cast<const kafka::BrokerError*>(&failure);
      if (has_markers() && error != nullptr && kafka::says_fenced(*error)) {
        throw Failure("cannot write topic '" + writing_.topic + "' of Kafka at " + writing_.cluster.brokers +
                      ": the transaction has timed out, or another producer has taken its id");
      }
      if (!context_.stop.sleep(Duration(0))) throw;
    }
    direct_retry_.give_up();
    drop_producers();
    return false;
  }

  bool is_published(const Parcel& parcel) {
    take_lanes();
    return markers_.numbers[parcel.lane] > parcel.after;
  }

  void limit_batches(std::size_t bytes) {
    if (bytes >= batch_bytes_) return;
    batch_bytes_ = std::max(bytes, kLeastBatchBytes);
    drop_producers();
  }

  /// `topic`: as a staged message has it.
  const TopicRules& look_at(std::string_view topic) {
    const std::string name = writing_.topic + std::string(topic);
    TopicRules rules = read_topic_rules(client_, writing_.cluster.brokers, name);
    if (name == writing_.markers) rules.unusable = rules.title + " is that of the markers";
    if (!writing_.by_record && topic.empty() && !rules.unusable.empty()) throw Failure(rules.unusable);
    if (writing_.known) writing_.known->set(topic, rules);
    limit_batches(rules.batch_bytes);
    return rules_.insert_or_assign(std::string(topic), std::move(rules)).first->second;
  }

  /// The settings may have changed, so they are read again before they refuse a message.
  void apply_rules(const Parcel& parcel, StagedMessages& messages) {
    std::set<std::string_view> fresh;
    std::erase_if(messages, [&](const StagedKafkaMessage& message) {
      const auto known = rules_.find(message.topic);
      std::optional<RowFault> fault;
      if (is_halted(message)) fault.emplace();
      else if (known == rules_.end() || known->second.fault_of(message))
        fault = (fresh.insert(message.topic).second ? look_at(message.topic) : known->second).fault_of(message);
      if (!fault) fault = heads_.complete(message);  // only now, so that no schema is registered for a topic that is not there
      if (!fault) return false;
      refuse(parcel, message, *std::move(fault));
      return true;
    });
    std::erase_if(rules_, [](const auto& entry) { return !entry.second.unusable.empty(); });  // records may name any number of those
  }

  /// Whether it is too large unless it compresses well.
  bool is_oversized(const StagedKafkaMessage& message) const {
    const auto rules = rules_.find(message.topic);
    return message.bytes + kBatchOverhead > std::min(kDefaultBatchBytes, rules == rules_.end() ? SIZE_MAX : rules->second.batch_bytes);
  }

  /// False when it must be tried again, with fewer messages or smaller batches.
  bool transact(const Parcel& parcel, StagedMessages& messages) {
    apply_rules(parcel, messages);
    if (!has_producers()) return false;
    const bool went_back = markers_.numbers[parcel.lane] < parcel.after && !parcel.layout.ends_with(kLayoutUnmarked);
    // The marker comes last, since other sinks cannot read theirs while it is undecided. Without a commit the markers are read again.
    const std::vector<MarkerEntry> entries = is_marked(parcel.lane) ? markers_.advance(parcel, refusals_) : std::vector<MarkerEntry>();
    if (messages.empty() && entries.empty()) return true;
    StagedMessages marks;
    marks.reserve(entries.size());
    for (const MarkerEntry& entry : entries) marks.push_back({.key = entry.key, .value = entry.value, .partition = 0});
    const bool committed = direct_.empty() ? transact_by_library(parcel, messages, marks)
                                           : try_direct([&] { direct_.at(producer_name(parcel.lane)).transact(messages, marks); });
    if (!committed) return false;
    direct_retry_.count(messages.size());
    if (went_back) warn_of_lost_rows(context_.sink, "Kafka at " + writing_.cluster.brokers);
    return true;
  }

  bool transact_by_library(const Parcel& parcel, StagedMessages& messages, const StagedMessages& marks) {
    MessageProducer& producer = producers_.at(producer_name(parcel.lane));
    producer.begin();
    if (const auto refusal = producer.send(messages)) {
      drop_producers();  // aborts the transaction
      find_cause(parcel, messages, *refusal);
      return false;
    }
    producer.send_markers(marks);
    producer.commit();
    return true;
  }

  /// Tries the cheap explanations first. Leaves messages out or makes batches smaller, or throws.
  void find_cause(const Parcel& parcel, StagedMessages& messages, const SendRefusal& refusal) {
    const std::size_t before = messages.size();
    const auto is_explained = [&, batch_bytes = batch_bytes_] { return messages.size() < before || batch_bytes_ < batch_bytes; };
    rules_.clear();
    apply_rules(parcel, messages);
    if (is_explained()) return;
    const std::size_t largest = std::ranges::max(messages, {}, &StagedKafkaMessage::bytes).bytes;
    if (refusal.too_large && 2 * (largest + kBatchOverhead) <= batch_bytes_) return limit_batches(batch_bytes_ / 2);
    StagedMessages oversized;
    std::ranges::copy_if(messages, std::back_inserter(oversized), [&](const StagedKafkaMessage& message) { return is_oversized(message); });
    remove_refused(parcel, oversized, messages);
    if (!is_explained()) remove_refused(parcel, messages, messages);
    if (is_explained()) return;
    if (!refusal.too_large || batch_bytes_ <= kLeastBatchBytes) throw Failure(refusal.fault.reason);
    limit_batches(batch_bytes_ / 2);
  }

  /// Finds the refused ones among the suspects by transactions that it aborts.
  void remove_refused(const Parcel& parcel, std::span<const StagedKafkaMessage> suspects, StagedMessages& messages) {
    std::optional<MessageProducer> producer;
    const auto try_messages = [&](std::size_t first, std::size_t end) -> std::optional<RowFault> {
      StagedMessages tried(suspects.begin() + static_cast<std::ptrdiff_t>(first), suspects.begin() + static_cast<std::ptrdiff_t>(end));
      std::erase_if(tried, [&](const StagedKafkaMessage& message) { return is_halted(message); });  // apply_rules() removes these
      if (!producer) {
        producer.emplace(writing_, options_of(producer_name(parcel.lane)), context_);
        enter_fence();
      }
      producer->begin();
      const auto refusal = producer->send(tried);
      if (refusal) producer.reset();
      else producer->abort();
      return refusal ? std::optional(refusal->fault) : std::nullopt;
    };
    std::set<std::size_t> refused;  // offsets
    sift_rows(suspects.size(), try_messages, [&](std::size_t index, RowFault fault) {
      refuse(parcel, suspects[index], std::move(fault));
      refused.insert(suspects[index].offset);
    });
    std::erase_if(messages, [&](const StagedKafkaMessage& message) { return refused.contains(message.offset); });
  }

  /// A message that may be too large goes by itself, so that no others are sent again on its account.
  void send_unmarked(const Parcel& parcel, StagedMessages& messages) {
    apply_rules(parcel, messages);
    for (std::span<const StagedKafkaMessage> rest = messages; !rest.empty();) {
      const auto fitting =
          std::ranges::find_if(rest, [&](const StagedKafkaMessage& message) { return is_oversized(message); }) - rest.begin();
      const auto some = rest.first(std::max<std::size_t>(1, static_cast<std::size_t>(fitting)));
      rest = rest.subspan(some.size());
      const auto try_messages = [&](std::size_t first, std::size_t end) {
        return try_unmarked(parcel.lane, some.subspan(first, end - first));
      };
      sift_rows(some.size(), try_messages,
                [&](std::size_t index, RowFault fault) { refusals_.push_back(leave_out(parcel, some[index].offset, std::move(fault))); });
    }
    if (!refusals_.empty()) rules_.clear();  // they may have changed, and explain the next refusal
  }

  std::optional<RowFault> try_unmarked(const std::string& lane, std::span<const StagedKafkaMessage> messages) {
    const ProducerOptions options{"", batch_bytes_};
    const auto send_directly = [&] { direct_.try_emplace(lane, writing_, options, context_, client_).first->second.send(messages); };
    const bool is_sent = producers_.empty() && may_go_direct() && try_direct(send_directly);
    const auto refusal = is_sent ? std::nullopt : producers_.try_emplace(lane, writing_, options, context_).first->second.send(messages);
    direct_retry_.count(messages.size());
    if (!refusal) return std::nullopt;
    const std::size_t largest = std::ranges::max(messages, {}, &StagedKafkaMessage::bytes).bytes;
    if (refusal->too_large && messages.size() > 1 && 2 * (largest + kBatchOverhead) <= batch_bytes_) limit_batches(batch_bytes_ / 2);
    return refusal->fault;
  }

  const KafkaWriting writing_;
  PublisherContext context_;  // without the lanes that are done
  KafkaClient client_;        // for questions about topics
  DeferredHeads heads_;
  std::optional<kafka::ProducerFence> fence_;
  std::map<std::string, TopicRules, std::less<>> rules_;
  std::size_t batch_bytes_ = kDefaultBatchBytes;
  std::map<std::string, MessageProducer> producers_;     // by producer_name()
  std::map<std::string, kafka::DirectProducer> direct_;  // in their place
  kafka::DirectRetry direct_retry_;
  StagedMessages messages_;  // of the parcel; kept for its capacity
  Markers markers_;
  std::vector<Refusal> refusals_;
  std::map<std::string, std::size_t, std::less<>> halted_from_;  // by topic, an offset in the parcel
};

}  // namespace

std::unique_ptr<Publisher> connect_to_topic(const KafkaWriting& writing, const PublisherContext& context) {
  if (!writing.fencing) return std::make_unique<TopicPublisher>(writing, context);
  KafkaWriting plain = writing;
  plain.markers.clear();
  plain.fencing = nullptr;
  // This one comes first, so that an outage or a missing topic is not mistaken for a cluster without transactions.
  auto unfenced = std::make_unique<TopicPublisher>(std::move(plain), context);
  if (!context.generation.is_known()) return unfenced;
  try {
    return std::make_unique<TopicPublisher>(writing, context);
  } catch (const Failure& failure) {
    const bool may_pass = dynamic_cast<const PermanentFailure*>(&failure) == nullptr;
    if (!context.stop.sleep(Duration(0)) || (may_pass && !kafka::ProducerFence(writing, context).has_never_worked())) throw;
    warn(context.sink,
         std::string("the sink writes without fencing, so a node that was frozen or cut off could overwrite newer messages: ") +
             failure.what());
    return unfenced;
  }
}

}  // namespace weir
