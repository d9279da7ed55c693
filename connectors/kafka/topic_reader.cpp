#include <weir/kafka/topic_reader.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>

#include <weir/kafka/library.hpp>
#include <weir/kafka/partition_reader.hpp>

namespace weir {
namespace {

constexpr Duration kFirstPatience{8'000};  // who starts a job with a wrong address hears of it within ten seconds
constexpr Duration kPatience{2'000};       // of a job that will wait anyway
constexpr Duration kPause{1'000};          // between looks at a cluster that is away
constexpr int kAnswerMs = 10'000;          // for offsets, of a cluster that has just answered

KafkaClient::Settings reader_settings(const KafkaReading& reading) {
  return {
      {"group.id", reading.group.empty() ? "weir" : reading.group},  // wanted by librdkafka, though no group is joined
      {"enable.auto.commit", "false"},
      {"enable.auto.offset.store", "false"},
      {"auto.offset.reset", "error"},  // else a place that retention has deleted becomes the end, and what is between is lost
      {"enable.partition.eof", reading.end == KafkaEnd::Now ? "true" : "false"},
      {"queued.max.messages.kbytes", "8192"},  // of each partition
      {"fetch.wait.max.ms", "100"},
  };
}

kafka::Places places_of(const std::string& topic, std::int32_t partitions, std::int64_t offset) {
  kafka::Places places(rd_kafka_topic_partition_list_new(partitions));
  for (std::int32_t partition = 0; partition < partitions; ++partition)
    rd_kafka_topic_partition_list_add(places.get(), topic.c_str(), partition)->offset = offset;
  return places;
}

}  // namespace

TopicReader::TopicReader(KafkaReading reading) : reading_(std::move(reading)) {
  if (reading_.topic.empty()) throw PermanentFailure("Kafka: no topic is named; set .topic");
  if (reading_.start.kind() == KafkaStart::Kind::Committed && reading_.group.empty())
    throw PermanentFailure("Kafka: whose committed offsets? set .group");
}

TopicReader::~TopicReader() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  stop_.notify_all();
  if (watch_.joinable()) watch_.join();
}

void TopicReader::begin(OperatorContext& context, std::vector<std::string> known) {
  const bool continued = !known.empty();
  client_ = std::make_unique<KafkaClient>(KafkaClient::Role::Reader, reading_.cluster, reader_settings(reading_));
  std::int32_t partitions = ask_partitions(continued);
  if (partitions > 0 && !continued) starts_ = start_offsets(partitions);
  if (partitions > 0 && reading_.end == KafkaEnd::Now) ends_ = offsets_at(partitions, RD_KAFKA_OFFSET_END);
  ServerWait wait(context);
  if (partitions < 0) {
    wait.begin(client_->problem());
    for (const std::string& split : known) partitions = std::max(partitions, static_cast<std::int32_t>(number_of(split)) + 1);
  }
  partitions_ = partitions;
  watch_ = std::thread([this, wait] { watch(wait); });
}

/// Less than 0: the cluster is away, and the job can wait.
std::int32_t TopicReader::ask_partitions(bool continued) {
  const bool waits = continued && reading_.end == KafkaEnd::Never;
  const auto partitions = client_->partitions(reading_.topic, continued ? kPatience : kFirstPatience);
  if (!partitions && waits && !client_->refused()) return -1;
  if (!partitions && continued) throw Failure(partitions.error().message);
  if (!partitions) throw PermanentFailure(partitions.error().message);
  if (*partitions == 0 && !continued)
    throw PermanentFailure("Kafka at " + reading_.cluster.brokers + " has no topic '" + reading_.topic +
                           "'; create it or correct its name");
  return *partitions;
}

TopicReader::Offsets TopicReader::start_offsets(std::int32_t partitions) const {
  switch (reading_.start.kind()) {
    case KafkaStart::Kind::Beginning: break;
    case KafkaStart::Kind::End: return offsets_at(partitions, RD_KAFKA_OFFSET_END);
    case KafkaStart::Kind::Committed: return committed_offsets(partitions);
    case KafkaStart::Kind::Time: {
      Offsets ends = offsets_at(partitions, RD_KAFKA_OFFSET_END);
      // Later than all messages is the end, as it was before the question.
      for (const auto& [partition, offset] : offsets_at(partitions, std::max<std::int64_t>(0, reading_.start.time().ms)))
        if (offset >= 0) ends[partition] = offset;
      return ends;
    }
  }
  return {};
}

/// Of the first messages that are not older than `time`, in milliseconds, or of what librdkafka has a negative number for.
TopicReader::Offsets TopicReader::offsets_at(std::int32_t partitions, std::int64_t time) const {
  const kafka::Places places = places_of(reading_.topic, partitions, time);
  const auto error = rd_kafka_offsets_for_times(client_->handle(), places.get(), kAnswerMs);
  Offsets offsets;
  for (const auto* place = places->elems; place != places->elems + places->cnt; ++place) {
    const auto fault = error != RD_KAFKA_RESP_ERR_NO_ERROR ? error : place->err;
    if (fault != RD_KAFKA_RESP_ERR_NO_ERROR)
      throw Failure("Kafka does not tell the offsets of " + split_name(place->partition) + ": " + rd_kafka_err2str(fault));
    offsets[place->partition] = place->offset;
  }
  return offsets;
}

TopicReader::Offsets TopicReader::committed_offsets(std::int32_t partitions) const {
  const kafka::Places places = places_of(reading_.topic, partitions, RD_KAFKA_OFFSET_INVALID);
  if (const auto error = rd_kafka_committed(client_->handle(), places.get(), kAnswerMs); error != RD_KAFKA_RESP_ERR_NO_ERROR)
    throw Failure("Kafka does not tell the offsets of group '" + reading_.group + "': " + rd_kafka_err2str(error));
  Offsets offsets;
  for (const auto* place = places->elems; place != places->elems + places->cnt; ++place)
    if (place->offset >= 0) offsets[place->partition] = place->offset;
  return offsets;
}

std::string TopicReader::split_name(std::int32_t partition) const { return reading_.topic + "/" + std::to_string(partition); }

std::uint64_t TopicReader::number_of(const std::string& split) const {
  std::uint64_t number = 0;
  std::from_chars(split.data() + split.rfind('/') + 1, split.data() + split.size(), number);
  return number;
}

SplitPosition TopicReader::start_of(const std::string& split) const {
  const auto start = starts_.find(static_cast<std::int32_t>(number_of(split)));
  return start == starts_.end() ? SplitPosition{} : SplitPosition{start->second + 1, start->second};
}

std::vector<std::string> TopicReader::find_partitions() const {
  std::vector<std::string> names;
  for (std::int32_t partition = 0; partition < partitions_; ++partition) names.push_back(split_name(partition));
  return names;
}

std::unique_ptr<PartitionReader> TopicReader::open_partition(const std::string& split, const SplitPosition& from,
                                                             std::unique_ptr<RowParser> parser, OperatorContext& context) {
  PartitionOptions options{.topic = reading_.topic,
                           .partition = static_cast<std::int32_t>(number_of(split)),
                           .end = {},
                           .errors = reading_.errors,
                           .whole_messages = reading_.whole_messages};
  if (const auto end = ends_.find(options.partition); end != ends_.end()) options.end = end->second;
  return std::make_unique<PartitionReader>(*client_, split, std::move(options), from, std::move(parser), context);
}

void TopicReader::watch(ServerWait wait) {
  const auto now = std::chrono::steady_clock::now;
  auto next_look = now();
  std::unique_lock lock(mutex_);
  while (!stop_.wait_for(lock, kPause, [&] { return stopping_; })) {
    lock.unlock();
    if (wait.waiting() || client_->lost() || now() >= next_look) {
      const auto partitions = client_->partitions(reading_.topic, kPatience);
      if (partitions && *partitions > partitions_) partitions_ = *partitions;
      if (partitions) wait.end();
      else wait.begin(partitions.error().message);
      next_look = now() + reading_.look_every;
    }
    lock.lock();
  }
}

}  // namespace weir
