// A table that was renamed or dropped may still have unpublished messages in the topic of its former name. This class remembers such topics,
// so that held messages can be attributed to their tables. For the task's thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include <weir/connectors/table_keeper.hpp>

namespace weir::kafka {

struct FormerTopic {
  databases::SchemaVersion table = 0;  // the SourceTable::id
  std::string topic;

  friend auto operator<=>(const FormerTopic&, const FormerTopic&) = default;
};
WEIR_LAZY_RECORD(FormerTopic, table, topic);

class FormerTopics {
 public:
  using Writers = std::multimap<std::string, const databases::SourceTable*>;

  /// Declares state.
  explicit FormerTopics(const databases::TableKeeper::Parts& parts);

  /// Notes that a table no longer has the topic of this definition.
  void add(databases::SchemaVersion table, const databases::TableDefinition& before);
  /// Returns the existing tables whose messages each topic may have.
  Writers writers() const;
  /// Returns the topics that may have messages of this table and of no other, and forgets them.
  std::set<std::string> take_topics_of(const databases::SourceTable& table);

  bool empty() const { return topics_.empty(); }
  /// Call it whenever messages to a former topic may have been staged, or may yet be.
  void postpone_expiry() { staged_until_.reset(); }
  /// Forgets the topics whose messages have all been published.
  void expire(const std::function<bool(const std::string&)>& is_held);

 private:
  const databases::TableKeeper::Parts parts_;
  std::vector<FormerTopic>& topics_;
  std::optional<std::uint64_t> staged_until_;  // the sink's position after the messages to former topics
};

}  // namespace weir::kafka
