#include "sink.hpp"

#include <algorithm>

namespace weir::testing::cluster {

void Sink::open(std::uint64_t attempt, const TaskState& restored) {
  upsert(attempt);
  newest_attempt_ = attempt;
  for (std::size_t id = 0; id < transactions_.size(); ++id) {
    Transaction::State& state = transactions_[id].state;
    if (state == Transaction::State::Prepared && std::ranges::count(restored.prepared, id) == 0) state = Transaction::State::Aborted;
  }
}

void Sink::upsert(std::uint64_t attempt) {
  if (attempt >= newest_attempt_) return;
  journal_.violated(Invariant::SingleWriter, name_ + " writes in attempt " + std::to_string(attempt) + " after attempt " +
                                                 std::to_string(newest_attempt_) + " has opened");
}

void Sink::prepare(TaskState& state, std::uint64_t checkpoint, ProcessingTime now) {
  state.prepared.push_back(transactions_.size());
  transactions_.push_back({checkpoint, state.rows, state.rows + transactions_.size() + 1, now});  // no two have the same size
  state.rows = transactions_.back().end_row;
}

void Sink::commit(TaskState& state, std::uint64_t checkpoint) {
  while (!state.prepared.empty() && transactions_[state.prepared.front()].checkpoint <= checkpoint) {
    Transaction& transaction = transactions_[state.prepared.front()];
    state.prepared.erase(state.prepared.begin());
    const Transaction::State before = std::exchange(transaction.state, Transaction::State::Committed);
    if (before == Transaction::State::Committed) continue;
    if (before == Transaction::State::Aborted || transaction.first_row > rows_)
      journal_.violated(Invariant::ExactRows, name_ + " loses rows");
    if (transaction.first_row < rows_) journal_.violated(Invariant::ExactRows, name_ + " repeats rows");
    rows_ = transaction.end_row;
    published_until_ = transaction.prepared_at;
  }
}

}  // namespace weir::testing::cluster
