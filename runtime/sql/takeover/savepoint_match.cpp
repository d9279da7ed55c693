#include <weir/sql/savepoint_match.hpp>

#include <algorithm>

namespace weir::sql {
namespace {

constexpr const char* kOtherJobDoubt = "the savepoint may be that of another job, whose offsets would skip or repeat rows: ";

std::set<std::string> topics_among(const LogOffsets& partitions) {
  std::set<std::string> topics;
  for (const auto& [partition, offset] : partitions) topics.insert(partition.substr(0, partition.rfind('/')));
  return topics;
}

}  // namespace

std::vector<std::string> match_savepoint(const FlinkSavepoint& savepoint, const ScriptVersion& job, const LogOffsets& partitions,
                                         TakeoverConsents& consents) {
  const auto require = [&](const std::string& fact) {
    consents.require(TakeoverConsents::Risk::OtherJob, kOtherJobDoubt + fact, "if you have only edited the script");
  };
  std::vector<std::string> warnings;
  const auto warn = [&](const std::string& fact) { warnings.push_back(kOtherJobDoubt + fact); };

  const std::set<std::string> topics = topics_among(partitions);
  for (const LogOffsets& source : savepoint.kafka_sources) {
    for (const std::string& topic : topics_among(source)) {
      if (!topics.contains(topic)) require("the script does not read its topic '" + topic + "'");
    }
  }

  std::set<std::string> unclaimed = savepoint.transaction_prefixes;
  for (const Sink* sink : job.sinks()) {
    const rows::TableOptions& options = sink->table().table.connected.spec().options;
    constexpr const char* kPrefix = "sink.transactional-id-prefix";
    if (!options.has(kPrefix)) continue;
    const std::string prefix = options.required(kPrefix);
    unclaimed.erase(prefix);
    const bool is_transactional =
        is_topic_connector(sink->table().table.connected.connector()) && options.is("sink.delivery-guarantee", "exactly-once");
    if (is_transactional && !savepoint.transaction_prefixes.contains(prefix))
      warn("it lacks the transactional ID prefix of " + title_of(*sink));
  }
  for (const std::string& prefix : unclaimed) require("no sink of the script has its transactional ID prefix '" + prefix + "'");

  const bool has_state = std::ranges::any_of(job.all(), [](const RelationPtr& relation) { return relation->needs_earlier_rows(); });
  if (has_state != savepoint.has_keyed_state) warn(has_state ? "only the script has keyed state" : "only the savepoint has keyed state");
  const auto uses_watermark = [&](const RelationPtr& relation) { return job.uses_watermark(*relation); };
  if (!savepoint.watermarks.empty() && std::ranges::none_of(job.all(), uses_watermark)) warn("only the savepoint has windows");
  return warnings;
}

}  // namespace weir::sql
