#include <weir/state/overflow_entries.hpp>

#include <algorithm>
#include <utility>

#include <weir/state/big_endian.hpp>
#include <weir/state/large_tables.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/overflow_table.hpp>

namespace weir {

StoredEntryKey parse_entry_key(std::string_view stored) {
  constexpr std::size_t kFrameBytes = sizeof(std::uint64_t) + sizeof(std::uint32_t);
  if (stored.size() < kFrameBytes) throw Failure("the state of a large list or map is corrupt");
  std::string_view last = stored.substr(stored.size() - sizeof(std::uint32_t));
  const std::size_t key_bytes = take_big_endian<std::uint32_t>(last);
  if (stored.size() < kFrameBytes + key_bytes) throw Failure("the state of a large list or map is corrupt");
  const std::size_t position_bytes = stored.size() - kFrameBytes - key_bytes;
  const auto hash = take_big_endian<std::uint64_t>(stored);
  return {hash, stored.substr(0, position_bytes), stored.substr(position_bytes, key_bytes)};
}

OverflowEntries::OverflowEntries(OperatorState& state, const std::string& table, const EntryType& type)
    : table_(table), ownership_(state.scope().ownership), packer_(table, type) {
  if (state.large_tables() != nullptr) stored_ = state.large_tables()->add_overflow(overflow_name(table), packer_.row_schema());
  else restored_ = std::make_unique<RestoredOverflow>(ownership_);
}

OverflowEntries::~OverflowEntries() = default;

Table& OverflowEntries::rows() const {
  if (stored_) return *stored_;
  return *restored_;
}

std::string_view OverflowEntries::stored_key(const StateKey& key, std::string_view position) {
  stored_key_.clear();
  append_big_endian(stored_key_, key.group);
  stored_key_.append(position).append(key.bytes);
  append_big_endian(stored_key_, static_cast<std::uint32_t>(key.bytes.size()));
  return stored_key_;
}

bool OverflowEntries::has_store() const { return stored_->store() != nullptr; }

std::string_view OverflowEntries::find(const StateKey& key, std::string_view position) {
  const std::string_view stored = stored_key(key, position);
  stored_->read({&stored, 1}, values_);
  return values_.front();
}

void OverflowEntries::write(const StateKey& key, std::string_view position, std::string_view value) {
  stored_->write(stored_key(key, position), value);
}

/// The prefix is as long as the range allows, so that the store does not skip tombstones far beyond its end.
void OverflowEntries::scan(const StateKey& key, const Range& range, const Visit& visit) {
  std::string first;
  append_big_endian(first, key.group);
  first += range.first;
  const auto common = static_cast<std::size_t>(std::ranges::mismatch(range.first, range.end).in1 - range.first.begin());
  stored_->scan(std::string_view(first).substr(0, sizeof key.group + common), first, [&](std::string_view stored, std::string_view value) {
    const StoredEntryKey found = parse_entry_key(stored);
    if (found.key != key.bytes || found.position < range.first) return true;
    return found.position < range.end && visit(found.position, value);
  });
}

void OverflowEntries::append_row(Columns& rows, std::string_view stored, std::string_view value) {
  const StoredEntryKey found = parse_entry_key(stored);
  key_.group = found.hash;
  key_.bytes = found.key;
  packer_.append_row(rows, key_, value);
}

void OverflowEntries::take_restored(const ChunkSink& sink) {
  constexpr std::uint32_t kRowsPerChunk = 4096;
  while (restored_ && !restored_->rows.empty()) {
    StateChunk chunk = packer_.empty_chunk(table_);
    while (!restored_->rows.empty() && chunk.block.rows < kRowsPerChunk) {
      const auto first = restored_->rows.extract(restored_->rows.begin());
      append_row(chunk.block, first.key(), first.mapped());
    }
    sink(std::move(chunk));
  }
}

void OverflowEntries::freeze(SnapshotMode mode) {
  if (before_freeze) before_freeze();
  rows().freeze(mode);
}

bool OverflowEntries::write_some(std::size_t budget, const ChunkSink& sink) {
  return rows().write_some(budget, [&](StateChunk chunk) {
    if (chunk.kind != ChunkKind::Entries) return sink(std::move(chunk));
    StateChunk typed = packer_.empty_chunk(chunk.table);
    OverflowRows::read(chunk, ownership_, [&](std::string_view stored, std::string_view value) { append_row(typed.block, stored, value); });
    sink(std::move(typed));
  });
}

void OverflowEntries::restore(const StateChunk& chunk) {
  if (chunk.kind != ChunkKind::Entries) return rows().restore(chunk);
  StateChunk packed{chunk.table, chunk.kind, OverflowRows::schema(), Columns(Codec<StateKey>::columns + 1)};
  packer_.for_each_entry(chunk, [&](const StateKey& key, const AnyEntry& entry, std::int64_t expires_ms) {
    if (ownership_.owns(key.group)) OverflowRows::append(packed.block, stored_key(key, entry.position()), packer_.pack(entry, expires_ms));
  });
  rows().restore(packed);
  if (stored_ && chunk.schema != packer_.row_schema()) stored_->break_chain();
}

}  // namespace weir
