#include <weir/state/stored_time_to_live.hpp>

#include <algorithm>
#include <memory>
#include <utility>

#include <weir/record/value_type.hpp>
#include <weir/state/annotations.hpp>
#include <weir/state/time_to_live.hpp>

namespace weir {
namespace {

/// Converts rows that end in a Kept. Other rows pass unchanged, and the table rejects them.
void convert_kept_rows(const StateChunk& chunk, const TimeToLiveChange& change, const ChunkSink& sink) {
  StateChunk converted{chunk.table, chunk.kind, chunk.schema, chunk.block.copy()};
  const bool has_deadlines = chunk.kind == ChunkKind::Entries && !chunk.block.columns.empty() &&
                             chunk.block.columns.back().data.size() == chunk.block.rows * sizeof(std::int64_t);
  if (has_deadlines) {
    const std::byte* const stored = chunk.block.columns.back().data.data();
    ByteBuffer& deadlines = converted.block.columns.back().data;
    deadlines.clear();
    for (std::size_t row = 0; row < chunk.block.rows; ++row) {
      const auto deadline = load<std::int64_t>(stored + row * sizeof(std::int64_t));
      // Without a time to live, a write does not read the clock, so the time of the last write would become outdated.
      deadlines.append(change.wanted ? change.moved(deadline) : Kept<Nothing>::kForEver);
    }
  }
  sink(std::move(converted));
}

}  // namespace

std::int64_t TimeToLiveChange::moved(std::int64_t deadline_ms) const {
  const Duration life = wanted.value_or(kEndlessLife);
  if (deadline_ms == ProcessingTime::max().ms) return (now + life).ms;
  if (!stored && !is_endless(deadline_ms)) return std::min(deadline_ms, (now + life).ms);
  const ProcessingTime written = ProcessingTime{deadline_ms} + -stored.value_or(kEndlessLife);
  return (written + life).ms;
}

StoredTimeToLive& StoredTimeToLive::declare(OperatorState& state, const std::string& table, Options options) {
  auto& made = state.declare(name_for(table), std::make_unique<StoredTimeToLive>(table, state.scope(), std::move(options)));
  // During a rolling upgrade, some tasks may have run on a release that stores none.
  const auto& rows = made.list_.items;
  if (!rows.empty() && rows.size() >= std::get<1>(rows.front())) made.stored_ = Duration(std::get<0>(rows.front()));
  return made;
}

std::string StoredTimeToLive::name_for(const std::string& table) { return annotation_name("time to live of " + table); }

StoredTimeToLive::StoredTimeToLive(const std::string& table, const StateScope& scope, Options options)
    : options_(std::move(options)), tasks_(scope.parallelism), list_(name_for(table), ChunkKind::Union, scope.task, scope.parallelism) {}

std::string StoredTimeToLive::form() const {
  return options_.time_to_live ? ", time to live " + std::to_string(options_.time_to_live->count()) : "";
}

bool StoredTimeToLive::convert(const StateChunk& chunk, const ChunkSink& sink) {
  if (!has_changed() || std::exchange(is_converting_, true)) return false;
  options_.convert(chunk, {stored_, options_.time_to_live, options_.clock()}, sink);
  is_converting_ = false;
  return true;
}

void StoredTimeToLive::freeze(SnapshotMode mode) {
  if (!options_.time_to_live) return;
  list_.items = {{options_.time_to_live->count(), tasks_}};
  list_.freeze(mode);
}

bool StoredTimeToLive::write_some(std::size_t budget, const ChunkSink& sink) { return list_.write_some(budget, sink); }

void declare_time_to_live(OperatorState& state, const std::string& table, const StateOptions& options,
                          std::function<ProcessingTime()> clock) {
  StoredTimeToLive::declare(state, table, {options.time_to_live, std::move(clock), convert_kept_rows});
}

}  // namespace weir
