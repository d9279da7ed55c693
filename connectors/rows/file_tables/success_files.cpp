#include <weir/tables/success_files.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/operator_clock.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

std::optional<SuccessFiles> SuccessFiles::of(const FileTable& table) {
  const bool is_wanted = table.spec().options.is("sink.partition-commit.policy.kind", "success-file");
  return is_wanted && !table.spec().partition_keys.empty() ? std::optional(SuccessFiles(table)) : std::nullopt;
}

SuccessFiles::SuccessFiles(const FileTable& table) : table_(table) {
  const TableOptions commit = table.spec().options.under("sink.partition-commit.");
  const TableOptions extractor = table.spec().options.under("partition.time-extractor.");
  name_ = commit.required("success-file.name");
  if (name_.empty() || name_.find('/') != std::string::npos) commit.refuse("success-file.name", "must be the name of a file");
  delay_ = *commit.duration("delay");
  goes_by_watermark_ = commit.is("trigger", "partition-time");
  const auto zone = TimeZone::named(commit.required("watermark-time-zone"));
  if (!zone) commit.refuse("watermark-time-zone", "must be a time zone such as 'Europe/Berlin' or 'GMT+08:00'");
  zone_ = *zone;
  extractor.choice("kind");
  pattern_ = extractor.text("timestamp-pattern").value_or("$" + table.spec().columns[table.spec().partition_keys.front()].name);
  try {
    if (const auto formatter = extractor.text("timestamp-formatter")) formatter_.emplace(*formatter, DatePattern::Dialect::Formatter);
  } catch (const PermanentFailure& failure) {
    extractor.refuse("timestamp-formatter", std::string("cannot be used: ") + failure.what());
  }
}

void SuccessFiles::open(OperatorContext& context) {
  context_ = &context;
  // All tasks look after all partitions, since any of them may be the last to publish what it has restored.
  stored_ = &context.state().list<BegunPartition>("partitions", ChunkKind::Union);
  for (BegunPartition& partition : *stored_) {
    if (partition.checkpoint == 0) begun_.emplace(partition.folder, partition.due_ms);
    else partition.checkpoint = 1;  // it stays due, also in a job whose checkpoints are numbered from the start
  }
}

void SuccessFiles::on_rows(const std::string& folder) {
  if (!begun_.contains(folder)) begun_.emplace(folder, (goes_by_watermark_ ? time_of(folder) : wall_time(*context_).ms) + delay_.count());
}

bool SuccessFiles::before_snapshot(CheckpointId checkpoint) {
  const std::int64_t now = goes_by_watermark_ ? context_->watermark().ms : wall_time(*context_).ms + 1;
  std::erase_if(*stored_, [](const BegunPartition& partition) { return partition.checkpoint == 0; });
  const auto is_due = [&](const auto& partition) { return has_ended_ || now > partition.second; };
  for (const auto& partition : begun_) stored_->push_back({partition.first, partition.second, is_due(partition) ? checkpoint : 0});
  return std::erase_if(begun_, is_due) > 0;
}

std::set<std::string> SuccessFiles::due(CheckpointId checkpoint) const {
  std::set<std::string> folders;
  for (const BegunPartition& partition : *stored_) {
    if (partition.is_due_by(checkpoint)) folders.insert(partition.folder);
  }
  return folders;
}

void SuccessFiles::on_written(CheckpointId checkpoint) {
  std::erase_if(*stored_, [&](const BegunPartition& partition) { return partition.is_due_by(checkpoint); });
}

std::int64_t SuccessFiles::time_of(const std::string& folder) const {
  const TableSpec& table = table_.spec();
  const std::vector<std::string> texts = table_.partition_texts(folder).value();
  std::string text = pattern_;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const std::string name = "$" + table.columns[table.partition_keys[i]].name;
    for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name, at + texts[i].size()))
      text.replace(at, name.size(), texts[i]);
  }
  const auto parsed = formatter_ ? formatter_->parse(text) : std::nullopt;
  const auto moment = parsed ? std::optional(parsed->local) : formatter_ ? std::nullopt : timestamp_from(text);
  if (!moment) {
    throw PermanentFailure("the partition " + folder + " of " + table.name + " has no time: " + quoted_excerpt(text) +
                           "; correct 'partition.time-extractor.timestamp-pattern'");
  }
  return zone_.to_instant(moment->ms);
}

}  // namespace weir::rows
