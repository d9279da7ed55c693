#include "support/operator_driver.hpp"

#include <map>

#include <weir/state/large_tables.hpp>

namespace weir::testing {
namespace {

StateScope scope_of(const DriverOptions& options, StateDisk* disk) {
  return {"operator",
          options.task,
          options.parallelism,
          {groups_of_task(options.task, options.parallelism, kDefaultKeyGroups), kDefaultKeyGroups},
          true,
          disk};
}

/// A table that goes to disk begins its chain anew, as PartChains has it.
bool is_replaced(const TaskSnapshot& snapshot, const std::string& table, std::span<const TaskSnapshot> all) {
  return std::ranges::any_of(all, [&](const TaskSnapshot& later) {
    const auto has = [&](ChunkKind mark) {
      return std::ranges::any_of(later.chunks, [&](const StateChunk& chunk) { return chunk.kind == mark && chunk.table == table; });
    };
    return &later > &snapshot && later.task == snapshot.task && has(ChunkKind::RoundBegins) && !has(ChunkKind::Continues);
  });
}

/// Of some of `all`. Lists hold no deltas: the last one of each old task counts.
std::vector<StateChunk> restored_chunks(std::span<const TaskSnapshot> stored, std::span<const TaskSnapshot> all) {
  std::map<std::pair<std::uint32_t, std::string>, const TaskSnapshot*> last;
  for (const TaskSnapshot& snapshot : stored) {
    for (const StateChunk& chunk : snapshot.chunks) last[{snapshot.task, chunk.table}] = &snapshot;
  }
  std::vector<StateChunk> chunks;
  for (const TaskSnapshot& snapshot : stored) {
    for (const StateChunk& chunk : snapshot.chunks) {
      const bool list = chunk.kind == ChunkKind::Split || chunk.kind == ChunkKind::Union;
      if (list && last[{snapshot.task, chunk.table}] != &snapshot) continue;
      if (is_keyed(chunk.kind) && is_replaced(snapshot, chunk.table, all)) continue;
      chunks.push_back({chunk.table, chunk.kind, chunk.schema, chunk.block.copy()});
    }
  }
  return chunks;
}

}  // namespace

OperatorDriver::OperatorDriver(const OperatorFactory& make, const DriverOptions& options, const std::vector<TaskSnapshot>& stored)
    : options_(options),
      disk_(options.disk),
      random_(options.seed),
      state_(scope_of(options, disk_.get())),
      operator_(make()),
      watermark_(options.watermark),
      now_{options.now_ms} {
  if (stored.empty() || options.seed % 2 != 0 || !operator_->opens_ahead()) {
    for (StateChunk& chunk : restored_chunks(stored, stored)) state_.restore(std::move(chunk));
    operator_->open(*this);
    return;
  }
  for (auto first = stored.begin(), end = first; first != stored.end(); first = end) {
    end = std::find_if(first + 1, stored.end(), [](const TaskSnapshot& snapshot) { return snapshot.task == 0; });
    std::vector<StateChunk> chunks = restored_chunks({first, end}, stored);
    const auto keyed = std::stable_partition(chunks.begin(), chunks.end(), [](const StateChunk& chunk) { return !is_keyed(chunk.kind); });
    const auto restore = [&](StateChunk& chunk) { state_.restore(std::move(chunk)); };
    state_.begin_round();
    std::for_each(chunks.begin(), keyed, restore);
    if (first == stored.begin()) operator_->open(*this);
    std::for_each(keyed, chunks.end(), restore);
    state_.end_round();
    operator_->catch_up();
  }
}

void OperatorDriver::relieve() {
  for (std::uint64_t steps = disk_ ? random_() % 8 : 0; steps > 0; --steps) state_.large_tables()->relieve();
}

Progress OperatorDriver::step_watermark(EventTime time) {
  relieve();
  watermark_ = time;
  return operator_->on_watermark(time);
}

Progress OperatorDriver::step_clock(std::int64_t now_ms) {
  now_ = {now_ms};
  if (!wake_ || *wake_ > now_) return Progress::Done;
  wake_.reset();
  relieve();
  const Progress progress = operator_->on_processing_time(now_);
  if (progress == Progress::More) wake_ = now_;
  return progress;
}

TaskSnapshot OperatorDriver::snapshot(SnapshotMode mode) {
  TaskSnapshot snapshot{options_.task, options_.parallelism, {}};
  operator_->before_snapshot(1);
  state_.freeze(mode, {.checkpoint = checkpoint_ + 1, .base = mode == SnapshotMode::Delta ? checkpoint_ : 0, .complete = checkpoint_});
  ++checkpoint_;
  while (!state_.write_some(7, [&](StateChunk chunk) { snapshot.chunks.push_back(std::move(chunk)); })) {
  }
  return snapshot;
}

}  // namespace weir::testing
