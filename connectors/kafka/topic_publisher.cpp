#include <weir/kafka/topic_publisher.hpp>

#include <weir/connectors/staged_fields.hpp>
#include <weir/kafka/library.hpp>
#include <weir/kafka/marker_topic.hpp>

namespace weir {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Duration kFirstPatience{8'000};  // a wrong address is told within ten seconds
constexpr Duration kPatience{2'000};       // for a new connection when all are broken
constexpr Duration kSilence{20'000};       // without any progress; then the wait is reported and the transaction is tried anew
constexpr int kStepMs = 200;               // between two looks at the stop signal

bool is_permanent(rd_kafka_resp_err_t error) {
  switch (error) {
    case RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_INVALID_RECORD:
    case RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP:
    case RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT:
    case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION: return true;
    default: return false;
  }
}

struct Outgoing {
  std::optional<std::string_view> key;
  std::optional<std::string_view> value;
  std::int64_t time_ms = 0;
  std::int32_t partition = RD_KAFKA_PARTITION_UA;
  kafka::Headers headers = {};
};

Outgoing next_message(StagedFields& rows) {
  Outgoing message{rows.optional_field(), rows.optional_field()};
  StagedFields extras(rows.field());
  if (extras.empty()) return message;
  message.time_ms = extras.number();
  message.partition = static_cast<std::int32_t>(extras.number());
  if (!extras.empty()) message.headers.reset(rd_kafka_headers_new(1));
  while (!extras.empty()) {
    const std::string_view name = extras.field();
    const std::string_view value = extras.optional_field().value_or(std::string_view());  // absent: a null pointer
    rd_kafka_header_add(message.headers.get(), name.data(), std::ssize(name), value.data(), std::ssize(value));
  }
  return message;
}

/// The holder of a lane's transactional id. Of no use after it has thrown.
class LaneProducer {
 public:
  LaneProducer(const KafkaWriting& writing, const std::string& lane, const StopSignal& stop)
      : writing_(writing),
        stop_(stop),
        client_(KafkaClient::Role::Writer, writing.cluster,
                {{"transactional.id", "weir-" + lane},
                 {"compression.codec", writing.codec},
                 {"partitioner", "murmur2_random"},
                 {"allow.auto.create.topics", "false"},
                 {"socket.nagle.disable", "true"},
                 {"retry.backoff.ms", "20"}}),  // a transaction that follows another at once is refused at first
        rows_(rd_kafka_topic_new(client_.handle(), writing.topic.c_str(), nullptr)),
        markers_(rd_kafka_topic_new(client_.handle(), writing.markers.c_str(), nullptr)) {
    for (const std::string& topic : {writing.topic, writing.markers}) client_.partitions(topic, kFirstPatience).or_throw();
    complete(rd_kafka_init_transactions);
  }
  /// An open transaction would hold up the topic's readers until it times out.
  ~LaneProducer() {
    if (open_) const kafka::Fault ignored(rd_kafka_abort_transaction(client_.handle(), 5 * kStepMs));
  }
  LaneProducer(const LaneProducer&) = delete;
  LaneProducer& operator=(const LaneProducer&) = delete;

  void publish(const Parcel& parcel) {
    complete([](rd_kafka_t* client, int) { return rd_kafka_begin_transaction(client); });
    open_ = true;
    for (StagedFields rows(parcel.rows); !rows.empty();) send(rows_, next_message(rows));
    flush();  // the marker comes last, since other sinks cannot read theirs while it is undecided
    send(markers_, {.key = parcel.lane, .value = std::to_string(parcel.number), .partition = 0});
    flush();
    complete(rd_kafka_commit_transaction);
    open_ = false;
  }

 private:
  void send(const kafka::Topic& topic, Outgoing message) {
    const std::string_view key = message.key.value_or(std::string_view());
    const std::string_view value = message.value.value_or(std::string_view());
    const auto produce = [&] {
      return rd_kafka_producev(client_.handle(), RD_KAFKA_V_RKT(topic.get()), RD_KAFKA_V_PARTITION(message.partition),
                               RD_KAFKA_V_KEY(key.data(), key.size()), RD_KAFKA_V_VALUE(const_cast<char*>(value.data()), value.size()),
                               RD_KAFKA_V_TIMESTAMP(message.time_ms), RD_KAFKA_V_HEADERS(message.headers.get()),
                               RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
    };
    auto error = produce();
    if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL) {
      flush();
      error = produce();
    }
    // The transaction has failed already, and only an attempt to commit it tells why.
    if (error == RD_KAFKA_RESP_ERR__STATE || error == RD_KAFKA_RESP_ERR__FATAL) complete(rd_kafka_commit_transaction);
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) fail(error, rd_kafka_err2str(error));
    std::ignore = message.headers.release();  // librdkafka has them now
  }

  void flush() {
    auto progress = Clock::now();
    for (int waiting = 0; rd_kafka_flush(client_.handle(), kStepMs) != RD_KAFKA_RESP_ERR_NO_ERROR;) {
      if (const int left = rd_kafka_outq_len(client_.handle()); std::exchange(waiting, left) != left) progress = Clock::now();
      require_hope(progress, "it does not take the messages; it may lack replicas or disk space");
    }
  }

  /// Repeats a call of the transaction API, which goes on where it timed out.
  void complete(rd_kafka_error_t* (*call)(rd_kafka_t*, int)) {
    const auto began = Clock::now();
    while (const kafka::Fault fault{call(client_.handle(), kStepMs)}) {
      if (rd_kafka_error_is_retriable(fault.get()) == 0) fail(rd_kafka_error_code(fault.get()), rd_kafka_error_string(fault.get()));
      require_hope(began, std::string("its transaction coordinator does not answer: ") + rd_kafka_error_string(fault.get()));
    }
  }

  void require_hope(Clock::time_point progress, const std::string& otherwise) {
    if (!stop_.sleep(Duration(0)) || Clock::now() > progress + kSilence) fail(RD_KAFKA_RESP_ERR__TIMED_OUT, otherwise);
    if (client_.lost()) client_.partitions(writing_.topic, kPatience).or_throw();
  }

  [[noreturn]] void fail(rd_kafka_resp_err_t error, const std::string& reason) const {
    const std::string text = "cannot write topic '" + writing_.topic + "' of Kafka at " + writing_.cluster.brokers + ": " + reason;
    if (is_permanent(error)) throw PermanentFailure(text);
    throw Failure(text);
  }

  const KafkaWriting& writing_;
  const StopSignal& stop_;
  KafkaClient client_;
  kafka::Topic rows_;
  kafka::Topic markers_;
  bool open_ = false;  // a transaction
};

class TopicPublisher final : public Publisher {
 public:
  TopicPublisher(KafkaWriting writing, const PublisherContext& context)
      : writing_(std::move(writing)), stop_(context.stop), lanes_(context.lanes) {
    KafkaClient client(KafkaClient::Role::Writer, writing_.cluster, {{"allow.auto.create.topics", "false"}});
    if (client.partitions(writing_.topic, kFirstPatience).or_throw() == 0)
      throw Failure("Kafka at " + writing_.cluster.brokers + " has no topic '" + writing_.topic + "'; create it or correct its name");
    require_marker_topic(client, writing_);
  }

  std::uint64_t publish(const Parcel& parcel) override {
    take_lanes();
    // Lanes are published one after the other.
    for (; lanes_.at(0) != parcel.lane; lanes_.erase(lanes_.begin())) producers_.erase(lanes_.front());
    std::uint64_t& marker = markers_[parcel.lane];
    if (marker > parcel.after) return marker;
    producers_.at(parcel.lane).publish(parcel);
    return marker = parcel.number;
  }

  bool has_reached(const std::string& lane, std::uint64_t number) override {
    take_lanes();
    if (markers_[lane] >= number) return true;
    for (const auto& [name, found] : read_markers(writing_, stop_)) markers_[name] = std::max(markers_[name], found);
    return markers_[lane] >= number;
  }

 private:
  /// All of them before any marker is read, since a transaction that was left open in one would halt the reading.
  void take_lanes() {
    if (!producers_.empty()) return;
    for (const std::string& lane : lanes_) producers_.try_emplace(lane, writing_, lane, stop_);
    markers_ = read_markers(writing_, stop_);
  }

  const KafkaWriting writing_;
  const StopSignal& stop_;
  std::vector<std::string> lanes_;
  std::map<std::string, LaneProducer> producers_;
  std::map<std::string, std::uint64_t> markers_;
};

}  // namespace

std::unique_ptr<Publisher> connect_to_topic(const KafkaWriting& writing, const PublisherContext& context) {
  return std::make_unique<TopicPublisher>(writing, context);
}

}  // namespace weir
