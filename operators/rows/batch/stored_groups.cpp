#include <weir/rows/stored_groups.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/vector_codec.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kBlockIdColumns = 2;

std::uint64_t id_of_block(std::uint32_t task, std::uint64_t block) { return std::uint64_t{task} << 32U | block; }

Schema schema_of_blocks(const Fields& fields) {
  const Schema number{Kind::UInt32, {}, {}};
  Schema row{Kind::Tuple, {}, {}};
  for (const Field& field : fields) row.fields.emplace_back("", schema_of(field.type));
  return {Kind::Tuple, {}, {{"", number}, {"", number}, {"", row}}};
}

}  // namespace

StoredGroups& StoredGroups::declare(OperatorState& state, const std::string& name, const AggregateSpec& spec) {
  std::vector<Listed>& listed = state.list<Listed>(name + ", blocks", ChunkKind::Union);
  return state.declare(name, std::unique_ptr<StoredGroups>(new StoredGroups(state.scope(), name, spec, listed)));
}

StoredGroups::StoredGroups(const StateScope& scope, std::string name, const AggregateSpec& spec, std::vector<Listed>& listed)
    : scope_(scope),
      name_(std::move(name)),
      partitioned_by_(spec.key.partitioned_by),
      groups_(spec),
      schema_(schema_of_blocks(groups_.partial_fields())),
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
  Columns block(column_count(schema_));
  block.rows = static_cast<std::uint32_t>(columns.back()->size());
  for (std::size_t row = 0; row < block.rows; ++row) {
    block.columns[0].data.append(scope_.task);
    block.columns[1].data.append(number);
  }
  for (std::size_t i = 0, at = kBlockIdColumns; i < columns.size(); ++i)
    at = write_vector(*columns[i], groups_.partial_fields()[i].type, block, at);
  sink({name_, ChunkKind::Entries, to_text(schema_), std::move(block)});
  unwritten_.pop_front();
  return unwritten_.empty();
}

Cursors StoredGroups::cursors_of(const StateChunk& chunk) const {
  auto bound = bind(schema_, parse_schema(chunk.schema).or_throw());
  if (!bound) throw Failure("state '" + name_ + "' cannot be restored: " + bound.error().message);
  return {chunk.block, std::move(bound).or_throw()};
}

void StoredGroups::restore(const StateChunk& chunk) {
  if (!restored_) restored_ = std::make_unique<StagedChunks>(scope_);
  Cursors in = cursors_of(chunk);
  const auto task = in.next<std::uint32_t>(0, Kind::UInt32);
  restored_->add(id_of_block(task, in.next<std::uint32_t>(1, Kind::UInt32)), chunk);
}

Vectors StoredGroups::columns_of(const StateChunk& chunk) const {
  Cursors in = cursors_of(chunk);
  Vectors columns;
  std::size_t at = kBlockIdColumns;
  for (const Field& field : groups_.partial_fields()) {
    columns.push_back(share(read_vector(field.type, chunk.block.rows, in, at)));
    at += column_count(schema_of(field.type));
  }
  return columns;
}

void StoredGroups::take_restored(const std::function<void(const Vectors&, std::size_t)>& visit) {
  const std::unique_ptr<StagedChunks> restored = std::move(restored_);
  std::vector<std::uint64_t> hashes;
  for (const auto& [task, first_key_group, end_key_group, first, end] : std::exchange(listed_, {})) {
    if (end_key_group <= scope_.ownership.range.first || first_key_group >= scope_.ownership.range.end) continue;
    for (std::uint64_t next = first; next < end; next += HashGroups::kBlockGroups - next % HashGroups::kBlockGroups) {
      const auto chunk = restored ? restored->take(id_of_block(task, next / HashGroups::kBlockGroups)) : std::nullopt;
      if (!chunk) throw PermanentFailure("state '" + name_ + "' cannot be restored: some of its groups are missing");
      const Vectors columns = columns_of(*chunk);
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
