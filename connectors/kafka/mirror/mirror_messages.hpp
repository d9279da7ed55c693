// Encodes the rows and schema events of a mirror as staged messages (staged_message.hpp). The manual's page on mirroring shows their JSON.
// For the task's thread.
#pragma once

#include <set>

#include <weir/kafka/kafka_mirror.hpp>
#include <weir/kafka/staged_message.hpp>

namespace weir::kafka {

bool is_topic_prefix(std::string_view name);
/// What follows the prefix in the name of the table's topic.
std::string topic_suffix(const databases::TableDefinition& table);

/// What the publisher needs to know of a message to the topic of schema changes. It travels in the message's headers.
struct SchemaHeaders {
  databases::SchemaChange change;
  std::string topic;  // of the table
  bool has_key = false;
};
SchemaHeaders schema_headers_of(const StagedKafkaMessage& message);

class MirrorMessages {
 public:
  MirrorMessages(std::string prefix, KafkaMirror::Format format) : prefix_(std::move(prefix)), format_(format) {}

  void stage(std::string& rows, const databases::MirroredChange& change);

 private:
  using Values = std::vector<databases::PackedValue>;

  void stage_event(std::string& rows, const databases::SchemaEvent& event);
  void stage_row(std::string& rows, const databases::MirroredChange& change, const Values& before, const Values& after) const;
  void warn_once(const databases::TableDefinition& table, const std::string& problem);

  std::string prefix_;
  KafkaMirror::Format format_;
  std::set<std::string> warned_;
};

}  // namespace weir::kafka
