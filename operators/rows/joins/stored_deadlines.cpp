#include <weir/rows/stored_deadlines.hpp>

#include <cstddef>
#include <cstring>

#include <weir/rows/counted_rows.hpp>
#include <weir/rows/entry_chunks.hpp>
#include <weir/rows/large_log_keys.hpp>
#include <weir/rows/log_entries.hpp>
#include <weir/rows/row_bucket.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/snapshot_rows.hpp>

namespace weir::rows {
namespace {

/// A value that is too short to have a deadline, such as the mark of a logged row, is left unchanged.
void move_entry_deadlines(const StateChunk& chunk, std::size_t offset, const TimeToLiveChange& change, const ChunkSink& sink) {
  if (chunk.kind != ChunkKind::Entries) return sink({chunk.table, chunk.kind, chunk.schema, chunk.block.copy()});
  EntryChunks entries(chunk.table, RowTable::entry_schema(), Codec<StateKey>::columns + 1);
  const auto move = [&](const StateKey& key, std::string value) {
    if (std::int64_t deadline = 0; value.size() >= offset + sizeof deadline) {
      std::memcpy(&deadline, value.data() + offset, sizeof deadline);
      deadline = change.moved(deadline);
      std::memcpy(value.data() + offset, &deadline, sizeof deadline);
    }
    entries.add(key.group, std::string_view(key.bytes), std::string_view(value));
  };
  SnapshotRows<StateKey, std::string>(chunk.table).read(chunk, move, [](const StateKey&) {});
  entries.send_all(sink);
}

/// Expired rows must stay expired, so the removal time moves together with the deadlines.
void move_expired_until(const StateChunk& chunk, const TimeToLiveChange& change, const ChunkSink& sink) {
  ListState<GoneUntil> gone(chunk.table, ChunkKind::Union, 0, 1);
  gone.restore(chunk);
  for (auto& [first, end, time] : gone.items) {
    if (time != kEarliestTime) time = change.moved(time);
  }
  gone.freeze(SnapshotMode::Full);
  gone.write_some(gone.items.size(), sink);
}

void move_log_deadlines(const StateChunk& chunk, const TimeToLiveChange& change, const ChunkSink& sink) {
  if (chunk.kind == ChunkKind::Union) return move_expired_until(chunk, change, sink);
  if (chunk.kind == ChunkKind::Tombstones || chunk.schema == RowTable::entry_schema()) return move_entry_deadlines(chunk, 0, change, sink);
  EntryChunks entries(chunk.table, LogEntry::schema(), LogEntry::kColumns);
  LogEntry::read_all(chunk, [&](const LogEntry& entry) {
    entries.add(entry.key.hash, entry.number, change.moved(entry.time), static_cast<std::uint8_t>(entry.state), entry.key.bytes, entry.row);
  });
  entries.send_all(sink);
}

void move_large_log_heads(const StateChunk& chunk, const TimeToLiveChange& change, const ChunkSink& sink) {
  move_entry_deadlines(chunk, offsetof(LargeLogKeys::Head, first_time), change,
                       [&](const StateChunk& moved) { move_entry_deadlines(moved, offsetof(LargeLogKeys::Head, erase_at), change, sink); });
}

/// The deadline is part of a row's key, so tombstones are converted too.
void move_large_log_rows(const StateChunk& chunk, const TimeToLiveChange& change, const ChunkSink& sink) {
  StateChunk moved{chunk.table, chunk.kind, chunk.schema, Columns(chunk.block.columns.size())};
  OverflowRows::read(chunk, KeyOwnership(), [&](std::string_view key, std::string_view value) {
    OverflowRows::append(moved.block, LargeLogKeys::with_moved_time(key, change), value);
  });
  sink(std::move(moved));
}

}  // namespace

void declare_entry_deadlines(OperatorContext& context, const std::string& table, std::optional<Duration> time_to_live,
                             std::size_t offset_bytes) {
  const auto convert = [offset_bytes](const StateChunk& chunk, const TimeToLiveChange& change, const ChunkSink& sink) {
    move_entry_deadlines(chunk, offset_bytes, change, sink);
  };
  StoredTimeToLive::declare(context.state(), table, {time_to_live, [&context] { return context.now(); }, convert});
}

void declare_counted_deadlines(OperatorContext& context, const std::string& table, std::optional<Duration> time_to_live) {
  declare_entry_deadlines(context, table, time_to_live, CountedRows::kDeadlineOffset);
  declare_entry_deadlines(context, overflow_name(table), time_to_live, CountedRows::kDeadlineOffset);
  if (context.state().scope().disk != nullptr) declare_entry_deadlines(context, LargeKeys::name_of_heads(table), time_to_live, 0);
}

void declare_log_deadlines(OperatorContext& context, const std::string& log, std::optional<Duration> time_to_live) {
  OperatorState& state = context.state();
  const auto clock = [&context] { return context.now(); };
  StoredTimeToLive::declare(state, log, {time_to_live, clock, move_log_deadlines});
  StoredTimeToLive::declare(state, overflow_name(log), {time_to_live, clock, move_large_log_rows});
  if (state.scope().disk != nullptr)
    StoredTimeToLive::declare(state, LargeKeys::name_of_heads(log), {time_to_live, clock, move_large_log_heads});
}

}  // namespace weir::rows
