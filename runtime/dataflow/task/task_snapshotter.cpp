#include <weir/dataflow/task_snapshotter.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/in_flight.hpp>

namespace weir {
namespace {

constexpr std::size_t kSnapshotBudget = 2048;  // entries per step: some tens of microseconds
constexpr std::int64_t kWorkPerSnapshot = 3;   // while there is other work, a snapshot gets a quarter of the task's time

}  // namespace

void TaskSnapshotter::begin(const Barrier& barrier, CheckpointId previous) {
  const bool is_delta = barrier.mode != Barrier::Mode::Savepoint && barrier.parent != 0 && barrier.parent == previous;
  barrier_ = barrier;
  mode_ = is_delta ? SnapshotMode::Delta : SnapshotMode::Full;
}

void TaskSnapshotter::freeze(CheckpointId last_complete) {
  const bool changes_job = barrier_.mode == Barrier::Mode::Switching || barrier_.mode == Barrier::Mode::Draining;
  const SnapshotTerms terms{barrier_.checkpoint, barrier_.base, std::max(last_complete, barrier_.base), !changes_job};
  for (OperatorState* state : states_) state->freeze(mode_, terms);
  is_writing_ = true;
}

std::int64_t TaskSnapshotter::write_some(const std::function<void(std::uint32_t)>& on_operator) {
  const std::int64_t start = environment_.ticks_ns();
  bool written = true;
  for (std::uint32_t index = 0; index < states_.size() && written; ++index) {
    on_operator(index);
    const auto store_chunk = [&](StateChunk chunk) { environment_.store(barrier_.checkpoint, index, std::move(chunk)); };
    written = states_[index]->write_some(kSnapshotBudget, store_chunk);
  }
  const std::int64_t spent = environment_.ticks_ns() - start;
  is_writing_ = !written;
  next_write_ns_ = written || spent == 0 ? 0 : start + (1 + kWorkPerSnapshot) * spent;
  return spent;
}

void TaskSnapshotter::discard() {
  for (OperatorState* state : states_) state->discard();
  is_writing_ = false;
}

void TaskSnapshotter::store(std::string table, const Element& element) {
  environment_.store(barrier_.checkpoint, 0, in_flight_chunk(std::move(table), element));
}

void TaskSnapshotter::record(std::string table, const Element& element) { recorded_.push_back(in_flight_chunk(std::move(table), element)); }

void TaskSnapshotter::store_recorded() {
  for (StateChunk& chunk : recorded_) environment_.store(barrier_.checkpoint, 0, std::move(chunk));
  recorded_.clear();
}

}  // namespace weir
