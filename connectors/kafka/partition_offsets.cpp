#include <weir/kafka/partition_offsets.hpp>

#include <algorithm>
#include <span>

#include <weir/kafka/library.hpp>

namespace weir::kafka {
namespace {

using OffsetQuestion = rd_kafka_resp_err_t (*)(rd_kafka_t*, rd_kafka_topic_partition_list_t*, int);

/// `asked`: a time in milliseconds, or what librdkafka has a negative number for.
Result<KafkaOffsets> ask_offsets(KafkaClient& client, OffsetQuestion question, const PartitionNames& partitions, std::int64_t asked,
                                 Duration timeout) {
  KafkaOffsets offsets;
  if (partitions.empty()) return offsets;
  const Places places(rd_kafka_topic_partition_list_new(static_cast<int>(partitions.size())));
  for (const std::string& name : partitions)
    rd_kafka_topic_partition_list_add(places.get(), topic_of(name).c_str(), number_in(name))->offset = asked;
  const auto error = question(client.handle(), places.get(), static_cast<int>(timeout.count()));
  for (const rd_kafka_topic_partition_t& place : std::span(places->elems, static_cast<std::size_t>(places->cnt))) {
    const std::string name = std::string(place.topic) + "/" + std::to_string(place.partition);
    if (place.err != RD_KAFKA_RESP_ERR_NO_ERROR) return Error{name + ": " + rd_kafka_err2str(place.err)};
    if (place.offset >= 0) offsets[name] = place.offset;
  }
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return Error{"'" + topic_of(*partitions.begin()) + "': " + rd_kafka_err2str(error)};
  return offsets;
}

}  // namespace

Result<KafkaOffsets> first_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout) {
  return ask_offsets(client, rd_kafka_offsets_for_times, partitions, RD_KAFKA_OFFSET_BEGINNING, timeout);
}

Result<KafkaOffsets> end_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout) {
  return ask_offsets(client, rd_kafka_offsets_for_times, partitions, RD_KAFKA_OFFSET_END, timeout);
}

Result<KafkaOffsets> offsets_at(KafkaClient& client, const PartitionNames& partitions, EventTime time, Duration timeout) {
  return ask_offsets(client, rd_kafka_offsets_for_times, partitions, std::max<std::int64_t>(0, time.ms), timeout);
}

Result<KafkaOffsets> committed_offsets(KafkaClient& client, const PartitionNames& partitions, Duration timeout) {
  return ask_offsets(client, rd_kafka_committed, partitions, RD_KAFKA_OFFSET_INVALID, timeout);
}

}  // namespace weir::kafka
