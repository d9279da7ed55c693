#include <weir/kafka/former_topics.hpp>

#include <algorithm>

#include <weir/kafka/mirror_messages.hpp>

namespace weir::kafka {

FormerTopics::FormerTopics(const databases::TableKeeper::Parts& parts)
    : parts_(parts), topics_(parts.context.state().list<FormerTopic>("former topics", ChunkKind::Union)) {}

void FormerTopics::add(databases::SchemaVersion table, const databases::TableDefinition& before) {
  const FormerTopic former{table, topic_suffix(before)};
  if (std::ranges::count(topics_, former) == 0) topics_.push_back(former);
  postpone_expiry();
}

FormerTopics::Writers FormerTopics::writers() const {
  Writers writers;
  for (const databases::SourceTable* table : parts_.schema.tables()) writers.emplace(topic_suffix(table->definition), table);
  for (const FormerTopic& former : topics_) {
    const databases::SourceTable* const table = parts_.schema.find(former.table);
    if (table != nullptr && topic_suffix(table->definition) != former.topic) writers.emplace(former.topic, table);
  }
  return writers;
}

std::set<std::string> FormerTopics::take_topics_of(const databases::SourceTable& table) {
  std::set<std::string> own{topic_suffix(table.definition)};
  for (const FormerTopic& former : topics_) {
    if (former.table == table.id) own.insert(former.topic);
  }
  std::erase_if(topics_, [&](const FormerTopic& former) { return former.table == table.id; });
  for (const FormerTopic& former : topics_) own.erase(former.topic);
  for (const auto& [topic, writer] : writers()) {
    if (writer->id != table.id) own.erase(topic);
  }
  return own;
}

void FormerTopics::expire(const std::function<bool(const std::string&)>& is_held) {
  if (!staged_until_) staged_until_ = parts_.sink.position();
  if (parts_.sink.is_settled(*staged_until_)) std::erase_if(topics_, [&](const FormerTopic& former) { return !is_held(former.topic); });
}

}  // namespace weir::kafka
