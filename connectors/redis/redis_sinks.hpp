// Writes to Redis: entries of a stream, hashes, plain keys, or messages to a channel.
//
//   totals.sink("totals", RedisHashes{.server = {.address = "localhost:6379"}, .prefix = "total:", .key = {"day", "shop"}});
//
// Guarantee: exactly once. Records are staged as commands (staged_sink.hpp), which one script runs together with their marker. Markers are
// the fields of the hash "weir:markers".
//
//   row := (word:field+ absent:field)+        see staged_fields.hpp
#pragma once

#include <weir/queues/queue_output.hpp>
#include <weir/redis/connection.hpp>

namespace weir {

template <class T>
struct Change;

/// Adds an entry for each record.
struct RedisStream {
  static constexpr bool may_refuse = true;

  QueueServer server = {};
  int database = 0;
  std::string stream = {};
  std::string field = {};                   // the one that gets the whole record; empty: the record's fields are an entry's
  std::optional<RowFormat> format = {};     // of that field; empty: text for std::string, otherwise JSON
  std::uint64_t keep_entries = 0;           // at least so many stay when old ones are trimmed; 0: all
  std::size_t buffer_bytes = kStagedBytes;  // per task; see staged_sink.hpp

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging(value_type<T>(), format.value_or(kUsualFormat<T>)));
  }

 private:
  StagingOptions staging(const ValueType& record, RowFormat chosen) const;
};

/// Publishes each record to those who are subscribed at that moment.
struct RedisChannel {
  static constexpr bool may_refuse = true;

  QueueServer server = {};
  std::string channel = {};                 // the topic of a TopicMessage is appended to it
  std::optional<RowFormat> format = {};     // empty: text for std::string, otherwise JSON
  std::size_t buffer_bytes = kStagedBytes;  // per task; see staged_sink.hpp

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging(queue_record<T>(format)));
  }

 private:
  StagingOptions staging(const QueueRecord& record) const;
};

namespace redis {

/// How to find the row in a record, which may be a Change of it.
struct RowAccess {
  const ValueType* type;
  const void* (*row)(const void* record);
  bool (*is_removed)(const void* record);
};

template <class T>
RowAccess row_access(const T*) {
  return {&value_type<T>(), [](const void* record) { return record; }, [](const void*) { return false; }};
}
template <class T>
RowAccess row_access(const Change<T>*) {
  return {&value_type<T>(), [](const void* record) -> const void* { return &static_cast<const Change<T>*>(record)->row(); },
          [](const void* record) { return !static_cast<const Change<T>*>(record)->after; }};
}

}  // namespace redis

/// Keeps a hash for each key, with the fields of the key's last record. A Change that removes a row deletes its hash.
struct RedisHashes {
  static constexpr bool may_refuse = true;

  QueueServer server = {};
  int database = 0;
  std::string prefix = {};
  std::vector<std::string> key = {};          // the fields whose values follow the prefix, with colons between them
  std::optional<Duration> expire_after = {};  // since it was last written
  std::size_t buffer_bytes = kStagedBytes;    // per task; see staged_sink.hpp

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging(redis::row_access(static_cast<const T*>(nullptr))));
  }

 private:
  StagingOptions staging(const redis::RowAccess& access) const;
};

/// The same with a string for each key.
struct RedisKeys {
  static constexpr bool may_refuse = true;

  QueueServer server = {};
  int database = 0;
  std::string prefix = {};
  std::vector<std::string> key = {};
  std::string value = {};              // the field that is stored; empty: the whole record
  RowFormat format = RowFormat::Json;  // of a whole record
  std::optional<Duration> expire_after = {};
  std::size_t buffer_bytes = kStagedBytes;

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging(redis::row_access(static_cast<const T*>(nullptr))));
  }

 private:
  StagingOptions staging(const redis::RowAccess& access) const;
};

}  // namespace weir
