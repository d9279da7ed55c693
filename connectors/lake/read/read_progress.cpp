#include <weir/lake/read_progress.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>

namespace weir::lake {

std::string bounds_of(const ReadOptions& options) {
  if (options.monitor_interval) return {};
  std::string text = std::to_string(static_cast<int>(options.start));
  for (const VersionChoice& choice : {options.version, options.end})
    text += ";" + std::to_string(static_cast<int>(choice.kind)) + "," + std::to_string(choice.number) + "," + choice.reference;
  return text;
}

ReadOrigin choose_origin(TableScan& scan, const ReadOptions& options) {
  const TableIdentity table = scan.refresh();
  VersionId first = scan.resolve(options.version);
  if (options.start == ReadOptions::Start::WithCommit && first != kNoVersion)
    first = scan.resolve({VersionChoice::Kind::BeforeId, first, options.version.reference});
  return {.uuid = table.uuid,
          .revision = table.revision,
          .first = first,
          .last = options.reads_commits() && !options.monitor_interval ? scan.resolve(options.end) : first,
          .has_snapshot = options.start == ReadOptions::Start::Snapshot,
          .split_bytes = std::max<std::int64_t>(options.split_bytes, 1),
          .bounds = bounds_of(options),
          .first_sequence = scan.sequence_of(first)};
}

ReadProgress::ReadProgress(const std::vector<ShardPositions>& restored, std::uint32_t task, std::uint32_t tasks) {
  for (std::uint32_t shard = 0; shard < kShards; ++shard) {
    if (shard % tasks == task) restored_.emplace(shard, ReadPosition());
  }
  for (const ShardPositions& group : restored) {
    for (const std::uint32_t shard : group.shards) {
      if (restored_.contains(shard)) restored_[shard] = group.position;
    }
  }
  if (has_shards()) position_ = stored().front().position;
}

void ReadProgress::advance(const ReadPosition& position) {
  if (position > position_) position_ = position;
}

std::optional<std::int64_t> ReadProgress::first_unread(const ReadPosition& part) const {
  const auto shard = restored_.find((hash_bytes(part.path) + part.part) % kShards);
  if (shard == restored_.end()) return std::nullopt;
  const ReadPosition& reached = std::max(position_, shard->second);
  const auto key = [](const ReadPosition& position) { return std::tie(position.step, position.sequence, position.path, position.part); };
  if (key(reached) < key(part)) return 0;
  return key(reached) == key(part) && reached.row != ReadPosition::kAllRows ? std::optional(reached.row) : std::nullopt;
}

void ReadProgress::require_next_commit(std::optional<VersionId> commit) const {
  for (const auto& [shard, restored] : restored_) {
    const ReadPosition& reached = restored.step < position_.step ? position_ : restored;
    const auto has_this_commit = [&](const ReadPosition& position) { return position.is_between_steps() || position.commit == commit; };
    const bool fits = reached.step > position_.step ? commit.has_value() : reached.base == position_.base && has_this_commit(reached);
    if (!fits || !has_this_commit(position_))
      throw PermanentFailure("it was rolled back, and the job has read rows of a commit that is no longer in its history; start over");
  }
}

std::vector<ShardPositions> ReadProgress::stored() const {
  std::map<ReadPosition, std::vector<std::uint32_t>> groups;
  for (const auto& [shard, restored] : restored_) groups[std::max(position_, restored)].push_back(shard);
  return mapped(groups, [](const auto& group) { return ShardPositions{group.second, group.first}; });
}

}  // namespace weir::lake
