#include <weir/kafka/marker_topic.hpp>

#include <algorithm>
#include <charconv>

#include <weir/base/error_codes.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/kafka/library.hpp>
#include <weir/kafka/new_topic.hpp>
#include <weir/kafka/topic_rules.hpp>

namespace weir {
namespace {

constexpr int kAnswerMs = 8'000;  // of a cluster that has just answered
constexpr int kStepMs = 100;      // between two looks at the stop signal

constexpr int kDefaultReplicas = 3;           // where the sink has no one topic to go by
constexpr std::size_t kNoteBytes = 32 << 10;  // of one message, about: far below any limit that is in use

std::string about(const KafkaWriting& writing) {
  return "Kafka at " + writing.cluster.brokers + ": topic '" + writing.markers + "' for markers: ";
}

int replicas_of_rows(KafkaClient& client, const KafkaWriting& writing) {
  const kafka::Topic topic(rd_kafka_topic_new(client.handle(), (writing.by_record ? writing.markers : writing.topic).c_str(), nullptr));
  const struct rd_kafka_metadata* found = nullptr;
  if (rd_kafka_metadata(client.handle(), 0, topic.get(), &found, kAnswerMs) != RD_KAFKA_RESP_ERR_NO_ERROR) throw Failure(client.problem());
  const kafka::Metadata owned(found);
  if (writing.by_record) return std::min(kDefaultReplicas, found->broker_cnt);
  if (found->topic_cnt != 1 || found->topics[0].partition_cnt == 0) throw Failure(client.problem());
  return found->topics[0].partitions[0].replica_cnt;
}

void create(KafkaClient& client, const KafkaWriting& writing) {
  // The newest segment is never compacted, and every start reads it.
  const kafka::NewTopic topic{
      writing.markers, 1, replicas_of_rows(client, writing), {{"cleanup.policy", "compact"}, {"segment.ms", "3600000"}}};
  if (const Result<void> created = kafka::create_topic(client, topic); !created)
    throw Failure(about(writing) + "cannot be created; create it with cleanup.policy=compact: " + created.error().message);
}

void require_kept_for_ever(KafkaClient& client, const KafkaWriting& writing, const std::string& sink) {
  std::map<std::string, std::string> settings = topic_settings(client, writing.markers);
  if (settings.empty()) {
    return warn(sink, about(writing) + "its settings cannot be read; allow DescribeConfigs, or make sure that it has " +
                          "cleanup.policy=compact, since rows whose marker is deleted are published again");
  }
  const bool expires = !settings["retention.ms"].starts_with('-') || !settings["retention.bytes"].starts_with('-');
  if (!expires || settings["cleanup.policy"].find("delete") == std::string::npos) return;
  throw PermanentFailure(about(writing) + "it deletes old messages, and rows whose marker is gone are published again; give it " +
                         "cleanup.policy=compact: it has " + settings["cleanup.policy"]);
}

/// Reads the topic from an offset on.
class MarkerReader {
 public:
  MarkerReader(const KafkaWriting& writing, const char* isolation, std::int64_t offset)
      : writing_(writing),
        client_(KafkaClient::Role::Reader, writing.cluster,
                {{"group.id", "weir"},
                 {"isolation.level", isolation},
                 {"enable.auto.commit", "false"},
                 {"enable.partition.eof", "true"},
                 {"auto.offset.reset", "earliest"},
                 {"fetch.wait.max.ms", "10"}}) {
    client_.partitions(writing.markers, Duration(kAnswerMs)).or_throw();
    topic_.reset(rd_kafka_topic_new(client_.handle(), writing.markers.c_str(), nullptr));
    const kafka::Places places(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(places.get(), writing.markers.c_str(), 0)->offset = offset;
    rd_kafka_assign(client_.handle(), places.get());
  }

  /// Gives `take` the messages of these lanes, up to where reading halts for now. Returns that offset.
  std::int64_t read_on(const std::vector<std::string>& lanes, const StopSignal& stop,
                       const std::function<void(const std::string& key, const rd_kafka_message_t&)>& take) {
    for (int silent_ms = 0; silent_ms < kAnswerMs && stop.sleep(Duration(0)); silent_ms += kStepMs) {
      const kafka::Message message(rd_kafka_consumer_poll(client_.handle(), kStepMs));
      if (!message || message->err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED) continue;
      halted_ = halted_ || message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
      if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return message->offset;
      if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
        throw Failure(about(writing_) + rd_kafka_message_errstr(message.get()),
                      message->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ? error_codes::kAccessDenied : ErrorCode());
      }
      const std::string key = message->key == nullptr ? "" : std::string(static_cast<const char*>(message->key), message->key_len);
      if (std::ranges::count(lanes, key.substr(0, key.find('/'))) > 0) take(key, *message);
      silent_ms = 0;
    }
    throw Failure(!halted_ || client_.lost() ? client_.problem() : about(writing_) + "another writer has left a transaction open");
  }

  /// As the last fetch reported it; negative before the first.
  std::int64_t end() const {
    std::int64_t first = 0;
    std::int64_t end = -1;
    rd_kafka_get_watermark_offsets(client_.handle(), writing_.markers.c_str(), 0, &first, &end);
    return end;
  }

 private:
  const KafkaWriting& writing_;
  KafkaClient client_;
  kafka::Topic topic_;
  bool halted_ = false;  // once at least
};

}  // namespace

std::vector<Refusal> Markers::refusals_of(const std::string& lane) const {
  std::string lines;
  for (const auto& [key, note] : notes) {
    if (key.starts_with(lane + "/")) lines += note;
  }
  return refusals_in(lines);
}

std::vector<MarkerEntry> Markers::advance(const Parcel& parcel, const std::vector<Refusal>& refusals) {
  std::vector<MarkerEntry> entries;
  for (const std::uint64_t after : parcel.settled) {
    const std::string name = note_name(parcel.lane, after) + "/";
    for (auto note = notes.lower_bound(name); note != notes.end() && note->first.starts_with(name); note = notes.erase(note))
      entries.push_back({note->first, std::nullopt});
  }
  const std::string note = note_of(refusals);
  for (std::size_t at = 0, part = 0; at < note.size(); ++part) {
    const std::size_t end = note.find('\n', std::min(at + kNoteBytes, note.size() - 1)) + 1;
    entries.push_back({note_name(parcel.lane, parcel.after) + "/" + std::to_string(part), note.substr(at, end - at)});
    notes[entries.back().key] = *entries.back().value;
    at = end;
  }
  entries.push_back({parcel.lane, std::to_string(numbers[parcel.lane] = parcel.number)});
  return entries;
}

void require_marker_topic(KafkaClient& client, const KafkaWriting& writing, const std::string& sink) {
  if (kafka::has_topic(client, writing.markers)) require_kept_for_ever(client, writing, sink);
  else create(client, writing);
}

Markers read_markers(const KafkaWriting& writing, const std::vector<std::string>& lanes, const StopSignal& stop) {
  Markers markers;
  const auto take = [&](const std::string& key, const rd_kafka_message_t& message) {
    const std::string_view value(static_cast<const char*>(message.payload), message.len);
    if (key.find('/') == std::string::npos) std::from_chars(value.data(), value.data() + value.size(), markers.numbers[key]);
    else if (value.empty()) markers.notes.erase(key);
    else markers.notes[key] = value;
  };
  MarkerReader committed(writing, "read_committed", 0);
  std::int64_t reached = committed.read_on(lanes, stop, take);
  if (const std::int64_t end = committed.end(); end >= 0 && reached >= end) return markers;
  // Reading halts at an open transaction of any sink. It is waited for only if something of these lanes lies behind it.
  std::int64_t needed = 0;
  MarkerReader(writing, "read_uncommitted", reached).read_on(lanes, stop, [&](const std::string&, const rd_kafka_message_t& message) {
    needed = message.offset + 1;
  });
  while (reached < needed) reached = committed.read_on(lanes, stop, take);
  return markers;
}

std::set<std::string> read_marker_keys(const KafkaWriting& writing, const std::string& scope, const StopSignal& stop) {
  std::set<std::string> keys;
  MarkerReader(writing, "read_uncommitted", 0).read_on({scope}, stop, [&](const std::string& key, const rd_kafka_message_t& message) {
    if (message.payload == nullptr) keys.erase(key);
    else keys.insert(key);
  });
  return keys;
}

}  // namespace weir
