#include <weir/kafka/partition_reader.hpp>

#include <algorithm>
#include <span>

#include <weir/connectors/message_format.hpp>
#include <weir/kafka/library.hpp>

namespace weir {
namespace {

constexpr std::size_t kRoomBytes = 1 << 20;  // taken from a queue before the client is told: about one fetch
constexpr std::size_t kMessageBytes = 100;   // counted for each message besides, since a queue also limits their number
constexpr std::size_t kTaken = 48;           // messages at once: taking touches each, and so many are still in the cache when they are read

kafka::Places place_of(const PartitionOptions& options, std::int64_t offset) {
  kafka::Places place(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(place.get(), options.topic.c_str(), options.partition)->offset = offset;
  return place;
}

std::vector<std::pair<std::string, std::string>> headers_of(const rd_kafka_message_t& message) {
  std::vector<std::pair<std::string, std::string>> headers;
  rd_kafka_headers_t* found = nullptr;
  if (rd_kafka_message_headers(&message, &found) != RD_KAFKA_RESP_ERR_NO_ERROR) return headers;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(found, i, &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR; ++i)
    headers.emplace_back(name, std::string(static_cast<const char*>(value), value == nullptr ? 0 : size));
  return headers;
}

/// Another thread made the messages, megabytes ago: their bytes are asked for while those before them are read.
void prefetch(std::span<rd_kafka_message_t* const> coming) {
  constexpr std::size_t kAhead = 4;  // messages
  constexpr std::size_t kLineBytes = 64;
  constexpr std::size_t kMostBytes = 512;  // beyond them the processor sees the pattern
  if (coming.size() <= kAhead) return;
  const rd_kafka_message_t& message = *coming[kAhead];
  for (std::size_t at = 0; at < std::min(message.len, kMostBytes); at += kLineBytes)
    __builtin_prefetch(static_cast<const char*>(message.payload) + at);
}

/// Whether librdkafka goes on by itself.
bool passes(rd_kafka_resp_err_t error) {
  switch (error) {
    case RD_KAFKA_RESP_ERR__PARTITION_EOF:
    case RD_KAFKA_RESP_ERR__TRANSPORT:
    case RD_KAFKA_RESP_ERR__TIMED_OUT:
    case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
    case RD_KAFKA_RESP_ERR__RESOLVE:
    case RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE:
    case RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION:
    case RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT: return true;
    default: return false;
  }
}

}  // namespace

/// The partition's messages as librdkafka fetches them, for as long as this lives.
struct PartitionReader::Queue {
  Queue(PartitionReader& reader, std::int64_t offset)
      : reader(reader),
        handle(rd_kafka_queue_get_partition(reader.client_.handle(), reader.options_.topic.c_str(), reader.options_.partition)) {
    rd_kafka_queue_forward(handle.get(), nullptr);  // not into the client's common queue
    rd_kafka_queue_cb_event_enable(
        handle.get(), [](rd_kafka_t*, void* waker) { (*static_cast<const Waker*>(waker))(); }, &reader.waker_);
    const kafka::Places place = place_of(reader.options_, offset);
    if (const kafka::Fault fault{rd_kafka_incremental_assign(reader.client_.handle(), place.get())})
      throw Failure("cannot read " + reader.name_ + ": " + rd_kafka_error_string(fault.get()));
  }
  ~Queue() {
    rd_kafka_queue_cb_event_enable(handle.get(), nullptr, nullptr);
    const kafka::Places place = place_of(reader.options_, RD_KAFKA_OFFSET_INVALID);
    const kafka::Fault ignored(rd_kafka_incremental_unassign(reader.client_.handle(), place.get()));
  }
  Queue(const Queue&) = delete;
  Queue& operator=(const Queue&) = delete;

  PartitionReader& reader;
  kafka::Queue handle;
};

PartitionReader::PartitionReader(KafkaClient& client, std::string name, PartitionOptions options, const SplitPosition& from,
                                 std::unique_ptr<RowParser> parser, OperatorContext& context)
    : client_(client),
      name_(std::move(name)),
      options_(std::move(options)),
      source_(context.name()),
      parser_(std::move(parser)),
      codec_(dynamic_cast<CodecParser*>(parser_.get())),
      bad_rows_(name_, options_.errors, context),
      next_(from.offset - 1),
      waker_(context.waker()),
      queue_(std::make_unique<Queue>(*this, next_ < 0 ? RD_KAFKA_OFFSET_BEGINNING : next_)) {}

PartitionReader::~PartitionReader() {
  for (rd_kafka_message_t* message : std::span(messages_).subspan(next_message_)) rd_kafka_message_destroy(message);
}

SplitPosition PartitionReader::position() const { return {next_ + 1, std::max<std::int64_t>(next_, 0)}; }

ReadResult PartitionReader::read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) {
  if (at_end()) return ReadResult::end();
  if (next_message_ == messages_.size() && !take_messages()) return {ReadResult::State::Wait, {}};
  for (; max_records > 0 && !at_end() && (next_message_ < messages_.size() || take_messages()); --max_records) {
    if (!can_parse(*messages_[next_message_])) {
      bad_rows_.flush();
      return {ReadResult::State::Wait, {}};
    }
    prefetch(std::span(messages_).subspan(next_message_));
    const kafka::Message message(messages_[next_message_++]);
    room_bytes_ += message->len + kMessageBytes;
    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      take_event(*message);
      continue;
    }
    if (options_.end && message->offset >= *options_.end) {
      next_ = message->offset;
      break;
    }
    if (batch.size() == 0) batch.origin.position = message->offset;
    next_ = message->offset + 1;
    add(*message, type, records);
  }
  bad_rows_.flush();
  return at_end() ? ReadResult::end() : ReadResult::more();
}

bool PartitionReader::take_messages() {
  messages_.resize(kTaken);
  const auto count = rd_kafka_consume_batch_queue(queue_->handle.get(), 0, messages_.data(), kTaken);
  messages_.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
  next_message_ = 0;
  if (room_bytes_ >= kRoomBytes) {
    room_bytes_ = 0;
    client_.fetch_on();
  }
  return count > 0;
}

bool PartitionReader::can_parse(const rd_kafka_message_t& message) {
  return codec_ == nullptr || message.err != RD_KAFKA_RESP_ERR_NO_ERROR ||
         codec_->ready({static_cast<const char*>(message.payload), message.len});
}

void PartitionReader::add(const rd_kafka_message_t& message, const ValueType& type, void* records) {
  const bool deletes = message.payload == nullptr;
  if (deletes && !options_.whole_messages) return;
  const Row row = message_row({static_cast<const char*>(message.payload), message.len}, static_cast<std::uint64_t>(message.offset));
  const auto error = options_.whole_messages ? read_whole(message, row, type, records) : parser_->parse(row, type, records);
  if (error) bad_rows_.handle(row, *error);
}

/// Makes a KafkaMessage of it.
std::optional<FormatError> PartitionReader::read_whole(const rd_kafka_message_t& message, const Row& row, const ValueType& type,
                                                       void* records) {
  std::optional<FormatError> error;
  type.add(records, [&](void* record) {
    const std::vector<ValuePart>& parts = type.element->parts;  // in the order in which KafkaMessage names them
    const auto key = static_cast<const char*>(message.key);
    if (key != nullptr) static_cast<std::optional<std::string>*>(parts[0].of(record))->emplace(key, message.key_len);
    rd_kafka_timestamp_type_t kind = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
    const std::int64_t time = rd_kafka_message_timestamp(&message, &kind);
    if (kind != RD_KAFKA_TIMESTAMP_NOT_AVAILABLE) static_cast<EventTime*>(parts[2].of(record))->ms = time;
    *static_cast<std::vector<std::pair<std::string, std::string>>*>(parts[3].of(record)) = headers_of(message);
    *static_cast<std::int32_t*>(parts[4].of(record)) = message.partition;
    *static_cast<std::int64_t*>(parts[5].of(record)) = message.offset;

    const ValueType& value = *parts[1].type;
    const bool may_be_absent = value.kind == Kind::Optional;
    if (message.payload == nullptr) return may_be_absent;
    error = parser_->parse(row, may_be_absent ? value : slot_of(value), parts[1].of(record));
    return !error;
  });
  return error;
}

void PartitionReader::take_event(const rd_kafka_message_t& event) {
  if (event.err == RD_KAFKA_RESP_ERR__PARTITION_EOF && options_.end) next_ = std::max(next_, event.offset);
  if (passes(event.err)) return;
  if (event.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET) {
    throw PermanentFailure(name_ + ":" + std::to_string(next_) + ": the topic has no such message any more, so some may be lost; " +
                           "start over, or keep messages for longer than the job may stand still");
  }
  throw Failure("cannot read " + name_ + " behind offset " + std::to_string(next_) + ": " + rd_kafka_message_errstr(&event));
}

}  // namespace weir
