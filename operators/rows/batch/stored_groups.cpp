#include <weir/rows/stored_groups.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

std::uint64_t id_of_block(std::uint32_t task, std::uint64_t block) { return std::uint64_t{task} << 32U | block; }

}  // namespace

StoredGroups& StoredGroups::declare(OperatorState& state, const std::string& name, const AggregateSpec& spec) {
  std::vector<Listed>& listed = state.list<Listed>(name + ", blocks", ChunkKind::Union);
  return state.declare(name, std::unique_ptr<StoredGroups>(new StoredGroups(state.scope(), name, spec, listed)));
}

StoredGroups::StoredGroups(const StateScope& scope, std::string name, const AggregateSpec& spec, std::vector<Listed>& listed)
    : scope_(scope),
      partitioned_by_(spec.key.partitioned_by),
      groups_(spec),
      format_{std::move(name), groups_.partial_fields()},
      listed_(listed) {}

void StoredGroups::add(const Vectors& columns, std::size_t rows) {
  const std::span<const std::uint32_t> numbers = groups_.add(columns, rows);
  if (!scope_.checkpointed) return;
  changed_.resize((groups_.size() + HashGroups::kBlockGroups - 1) / HashGroups::kBlockGroups, 1);
  std::uint8_t* const changed = changed_.data();
  for (const std::uint32_t number : numbers) changed[number / HashGroups::kBlockGroups] = 1;
}

void StoredGroups::drop(std::size_t count) {
  dropped_ += count;
  if (dropped_ < groups_.size()) return;
  groups_.clear();
  changed_.clear();
  dropped_ = 0;
}

void StoredGroups::before_snapshot() {
  listed_ = {{scope_.task, scope_.ownership.range.first, scope_.ownership.range.end, dropped_, groups_.size()}};
}

void StoredGroups::freeze(SnapshotMode mode) {
  for (std::size_t block = dropped_ / HashGroups::kBlockGroups; block * HashGroups::kBlockGroups < groups_.size(); ++block) {
    if (mode == SnapshotMode::Delta && scope_.checkpointed && changed_[block] == 0) continue;
    const std::size_t first = block * HashGroups::kBlockGroups;
    unwritten_.push_back(
        {static_cast<std::uint32_t>(block), groups_.partial_rows(first, std::min(HashGroups::kBlockGroups, groups_.size() - first))});
  }
  std::ranges::fill(changed_, 0);
}

bool StoredGroups::write_some(std::size_t /*budget*/, const ChunkSink& sink) {
  if (unwritten_.empty()) return true;
  const auto& [number, columns] = unwritten_.front();
  sink(format_.encode(id_of_block(scope_.task, number), columns, columns.back()->size()));
  unwritten_.pop_front();
  return unwritten_.empty();
}

void StoredGroups::restore(const StateChunk& chunk) {
  if (!restored_) restored_ = std::make_unique<StagedChunks>(scope_);
  restored_->add(format_.id_of(chunk), chunk);
}

void StoredGroups::take_restored(const std::function<void(const Vectors&, std::size_t)>& visit) {
  const std::unique_ptr<StagedChunks> restored = std::move(restored_);
  std::vector<std::uint64_t> hashes;
  for (const auto& [task, first_key_group, end_key_group, first, end] : std::exchange(listed_, {})) {
    if (end_key_group <= scope_.ownership.range.first || first_key_group >= scope_.ownership.range.end) continue;
    for (std::uint64_t next = first; next < end; next += HashGroups::kBlockGroups - next % HashGroups::kBlockGroups) {
      const auto chunk = restored ? restored->take(id_of_block(task, next / HashGroups::kBlockGroups)) : std::nullopt;
      if (!chunk) throw PermanentFailure("state '" + format_.table + "' cannot be restored: some of its groups are missing");
      const Vectors columns = format_.decode(*chunk);
      hash_rows(items_at(columns, partitioned_by_), chunk->block.rows, hashes);
      RowNumbers own;
      for (auto row = static_cast<std::uint32_t>(next % HashGroups::kBlockGroups); row < hashes.size(); ++row) {
        if (scope_.ownership.owns(hashes[row])) own.push_back(row);
      }
      if (!own.empty()) visit(gather(columns, own), own.size());
    }
  }
}

}  // namespace weir::rows
