// Reads messages that name their schema. A schema is fetched when its id is first met, by a thread that the partitions of a task share,
// and once for all tasks of a process. Meanwhile the partitions that need it wait, and the others are read on.
//
// A new job fails when the registry cannot be reached in its first seconds, since the address is probably wrong. Otherwise it waits.
#pragma once

#include <atomic>
#include <map>
#include <mutex>

#include <weir/registry/schema_format.hpp>
#include <weir/registry/schema_registry.hpp>

namespace weir {

/// The schemas that a codec has fetched. Any thread.
class FetchedSchemas {
 public:
  /// Blocks and throws as the registry does. One thread asks at a time, so that the others find its answer.
  Result<RegisteredSchema> get(const SchemaKey& key, SchemaRegistry& registry, const StopSignal& stop);

 private:
  std::optional<RegisteredSchema> find(const SchemaKey& key);

  std::atomic<bool> asking_{false};
  std::mutex mutex_;
  std::map<SchemaKey, RegisteredSchema> schemas_;
};

inline constexpr std::string_view kTopicInSubject = "{topic}";

/// What the parsers and encoders of one codec share.
struct CodecSetup {
  CodecSetup(SchemaOptions given, const SchemaFormat& its_format) : options(std::move(given)), format(its_format) {}

  const SchemaOptions options;
  const SchemaFormat format;
  FetchedSchemas fetched;

  std::string subject(const std::string& topic, MessagePart part) const;
  /// An error if it is a schema of another format.
  Result<void> check_type(const RegisteredSchema& schema) const;
};

MakeCodecParser schema_parsers(std::shared_ptr<CodecSetup> setup, const CodecReading& reading, OperatorContext& context);

}  // namespace weir
