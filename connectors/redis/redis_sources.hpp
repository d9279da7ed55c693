// Reads a stream of Redis, or what is published to its channels:
//
//   pipeline.source("bids", RedisEntries<Bid>{.server = {.address = "localhost:6379"}, .stream = "bids"})
#pragma once

#include <weir/queues/queue_source.hpp>
#include <weir/redis/connection.hpp>

namespace weir {

/// Where a job begins to read a stream; one that continues from a checkpoint or savepoint goes on from there.
enum class RedisStart : std::uint8_t { Beginning, End };

namespace redis {

struct StreamOptions {
  Database database;
  std::string stream;
  std::string field;
  RedisStart start = RedisStart::Beginning;
};

QueueReading stream_reading(const StreamOptions& options, QueueRecord record, BadRowOptions errors);
/// Without a `field`, a message is the names and values of its entry in turn, as staged fields (staged_fields.hpp).
ConnectQueueInput entry_reader(StreamOptions options);
ConnectQueueInput subscriber(QueueServer server, std::string pattern);

}  // namespace redis

/// Guarantee: exactly once. Checkpoints keep the ID of the last entry; no consumer group is used. The job fails when the stream was trimmed
/// beyond that entry.
template <class T>
struct RedisEntries {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  QueueServer server = {};
  int database = 0;
  std::string stream = {};
  std::string field = {};                // the one that has the whole record; empty: an entry's fields are the record's
  std::optional<RowFormat> format = {};  // of that field; empty: text for std::string, otherwise JSON
  RedisStart start = RedisStart::Beginning;
  BadRowOptions errors = {};
  std::optional<TimeUnit> time_unit = {};  // of times that are numbers: milliseconds, unless it is given
  Notation notation = {};                  // names of fields, formats and zones of times; see connectors/notation.hpp
  SharedCodec codec = {};                  // in place of a format: avro(…), protobuf(…) and others

  std::unique_ptr<Source<T>> make() const {
    return std::make_unique<QueueSource<T>>(
        redis::stream_reading({{server, database}, stream, field, start}, queue_record<T>(format, time_unit, notation, codec), errors));
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
};

/// Guarantee: at most once. Redis keeps nothing for a subscriber that is away. Records are T, or TopicMessage<T> with their channel.
template <class T>
struct RedisMessages {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  QueueServer server = {};
  std::string channels = {};             // a name, or a pattern as in a shell: "sensors.*"
  std::optional<RowFormat> format = {};  // empty: text for std::string, otherwise JSON
  BadRowOptions errors = {};
  std::optional<TimeUnit> time_unit = {};  // of times that are numbers: milliseconds, unless it is given
  Notation notation = {};                  // names of fields, formats and zones of times; see connectors/notation.hpp
  SharedCodec codec = {};                  // in place of a format: avro(…), protobuf(…) and others

  std::unique_ptr<Source<T>> make() const {
    return std::make_unique<QueueSource<T>>(
        QueueReading{channels, redis::subscriber(server, channels), queue_record<T>(format, time_unit, notation, codec), errors});
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
};

}  // namespace weir
