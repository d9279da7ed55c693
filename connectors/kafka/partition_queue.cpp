#include <weir/kafka/partition_queue.hpp>

#include <algorithm>
#include <array>
#include <span>

#include <weir/kafka/direct_choice.hpp>
#include <weir/kafka/direct_fetcher.hpp>
#include <weir/kafka/topic_choice.hpp>

namespace weir::kafka {
namespace {

constexpr std::size_t kMessageCost = 320;  // bytes that librdkafka needs for a message beside its content
constexpr std::size_t kTaken = 48;         // messages at once: taking touches each, and so many are still in the cache when they are read
constexpr std::size_t kFetchGrowth = 64;   // how much larger small, compressed messages are in memory than in a fetch
constexpr std::size_t kLargestQueue = 8 << 20;  // bytes of content; a longer one makes reading no faster
constexpr std::size_t kLargestFetch = 1 << 20;  // bytes; Kafka's default

/// A partition is not fetched while its queue has this many bytes of content, or as many of librdkafka's own. So the queue takes half of
/// the partition's share, and the last fetch has the other half.
std::size_t queue_limit(std::size_t prefetch_bytes) { return std::clamp<std::size_t>(prefetch_bytes / 4, 1'000, 4 * kLargestQueue); }

/// Another thread made the messages, megabytes ago: their bytes are asked for before they are read.
void prefetch(const rd_kafka_message_t& message) {
  constexpr std::size_t kLineBytes = 64;
  constexpr std::size_t kMostBytes = 512;  // beyond them the processor sees the pattern
  for (std::size_t at = 0; at < std::min(message.len, kMostBytes); at += kLineBytes)
    __builtin_prefetch(static_cast<const char*>(message.payload) + at);
}

void read_library_headers(const messaging::Headers& headers, const messaging::Headers::Visit& visit) {
  rd_kafka_headers_t* found = nullptr;
  if (rd_kafka_message_headers(static_cast<const rd_kafka_message_t*>(headers.encoded), &found) != RD_KAFKA_RESP_ERR_NO_ERROR) return;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(found, i, &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR; ++i)
    visit(name, bytes_if_any(value, size));
}

messaging::Message entry_of(const rd_kafka_message_t& message) {
  using Clock = messaging::Timestamp::Clock;
  if (message.err != RD_KAFKA_RESP_ERR_NO_ERROR) return {.value = rd_kafka_message_errstr(&message), .offset = message.offset};
  rd_kafka_timestamp_type_t kind = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  messaging::Timestamp time{rd_kafka_message_timestamp(&message, &kind), Clock::None};
  if (kind == RD_KAFKA_TIMESTAMP_CREATE_TIME) time.clock = Clock::Writer;
  if (kind == RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME) time.clock = Clock::Broker;
  return {.key = bytes_if_any(message.key, message.key_len),
          .value = bytes_if_any(message.payload, message.len),
          .offset = message.offset,
          .time = time,
          .headers = {.encoded = &message, .read = read_library_headers}};
}

KafkaClient::Settings fetcher_settings(const std::string& group, std::size_t bytes) {
  const std::size_t limit = queue_limit(bytes);
  return {
      {"group.id", group.empty() ? "weir" : group},  // wanted by librdkafka, though no group is joined
      {"enable.auto.commit", "false"},
      {"enable.auto.offset.store", "false"},
      {"auto.offset.reset", "error"},
      {"enable.partition.eof", "true"},
      {"check.crcs", "true"},
      {"queued.max.messages.kbytes", std::to_string(std::min(limit, kLargestQueue) / 1'000)},
      {"queued.min.messages", std::to_string(limit / kMessageCost)},
      {"max.partition.fetch.bytes", std::to_string(std::clamp<std::size_t>(bytes / 2 / kFetchGrowth, 1'000, kLargestFetch))},
      // A queue that was full is filled again only when the fetch for the empty ones has returned.
      {"fetch.wait.max.ms", limit < kLargestQueue ? "25" : "100"},
  };
}

class LibraryQueue final : public PartitionQueue {
 public:
  LibraryQueue(const std::shared_ptr<Fetcher>& fetcher, Start start)
      : PartitionQueue(fetcher),
        client_(fetcher->client),
        share_bytes_(fetcher->share_bytes),
        start_(std::move(start)),
        handle_(rd_kafka_queue_get_partition(client_.handle(), topic_of(start_.partition).c_str(), number_in(start_.partition))) {
    rd_kafka_queue_forward(handle_.get(), nullptr);  // not into the client's common queue
    const Places from = place(start_.offset < 0 ? RD_KAFKA_OFFSET_BEGINNING : start_.offset);
    rd_kafka_queue_cb_event_enable(handle_.get(), [](rd_kafka_t*, void* waker) { (*static_cast<const Waker*>(waker))(); }, &start_.waker);
    if (const Fault fault{rd_kafka_incremental_assign(client_.handle(), from.get())}) {
      rd_kafka_queue_cb_event_enable(handle_.get(), nullptr, nullptr);
      throw Failure("cannot read " + start_.partition + ": " + rd_kafka_error_string(fault.get()));
    }
  }

  ~LibraryQueue() override {
    taken_.clear();
    rd_kafka_queue_cb_event_enable(handle_.get(), nullptr, nullptr);
    const Fault ignored(rd_kafka_incremental_unassign(client_.handle(), place(RD_KAFKA_OFFSET_INVALID).get()));
    // Stopping leaves events in the queue, which refer to their partition. If that is deleted, librdkafka 2.0 no longer finds them, and its
    // client never ends. The same thread answers this question when it has stopped, and a destroyed queue drops all that it gets.
    rd_kafka_topic_partition_list_t* assigned = nullptr;
    rd_kafka_assignment(client_.handle(), &assigned);
    const Places answer(assigned);
    rd_kafka_queue_forward(handle_.get(), Queue(rd_kafka_queue_new(client_.handle())).get());
  }

  LibraryQueue(const LibraryQueue&) = delete;
  LibraryQueue& operator=(const LibraryQueue&) = delete;

  std::int64_t passed() const override {
    const Places asked = place(RD_KAFKA_OFFSET_INVALID);
    rd_kafka_position(client_.handle(), asked.get());
    return asked->elems[0].offset;
  }

 private:
  void take() override {
    taken_.clear();
    std::array<rd_kafka_message_t*, kTaken> messages{};
    const auto count = std::max<ssize_t>(0, rd_kafka_consume_batch_queue(handle_.get(), 0, messages.data(), kTaken));
    for (rd_kafka_message_t* message : std::span(messages).first(static_cast<std::size_t>(count))) {
      prefetch(*message);
      add(entry_of(*taken_.emplace_back(message)), message->err);
      room_bytes_ += std::max(message->len, kMessageCost);
    }
    if (room_bytes_ >= std::min(queue_limit(share_bytes_), kLargestQueue) / 4) {
      room_bytes_ = 0;
      client_.fetch_on();
    }
  }

  Places place(std::int64_t offset) const {
    Places places(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(places.get(), topic_of(start_.partition).c_str(), number_in(start_.partition))->offset = offset;
    return places;
  }

  KafkaClient& client_;
  const std::size_t share_bytes_;
  Start start_;
  Queue handle_;
  std::vector<Message> taken_;
  std::size_t room_bytes_ = 0;  // consumed since the last fetch_on()
};

}  // namespace

Fetcher::Fetcher(const KafkaCluster& cluster, const std::string& group, std::size_t share)
    : share_bytes(share),
      client(KafkaClient::Role::Reader, cluster, fetcher_settings(group, share)),
      direct(suits_direct_path(cluster) ? std::make_unique<DirectFetcher>(cluster, client, share) : nullptr) {}

Fetcher::~Fetcher() = default;

std::unique_ptr<PartitionQueue> open_library_queue(const std::shared_ptr<Fetcher>& fetcher, PartitionQueue::Start start) {
  return std::make_unique<LibraryQueue>(fetcher, std::move(start));
}

}  // namespace weir::kafka
