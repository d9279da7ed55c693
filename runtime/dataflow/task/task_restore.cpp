#include <weir/dataflow/task_context.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/in_flight.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/pause_listener.hpp>
#include <weir/dataflow/unclaimed_state.hpp>

namespace weir {

WEIR_RECORD(TaskMeta, watermark, finished);

void Task::make_contexts() {
  source_ = dynamic_cast<SourceOperator*>(nodes_.front().op.get());
  if (nodes_.front().whole_transactions || nodes_.front().whole_updates || options_.flushes)
    transactions_ = std::make_unique<TaskTransactions>(nodes_, options_, environment_, [this](std::uint32_t node) { enter(node); });
  const KeyOwnership ownership{KeyRanges{options_.parallelism, options_.key_groups, options_.cuts}.of(options_.task), options_.key_groups};
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    TaskNode& node = nodes_[index];
    take_in_flight(index, node.restored);
    StateScope scope{node.name, options_.task, options_.parallelism, ownership, options_.checkpointed};
    const bool holds_changes = dynamic_cast<const ChangeHolder*>(node.op.get()) != nullptr;
    if (holds_changes || options_.state.covers(node.name.substr(backfill::prefix_size(node.name)))) scope.disk = options_.disk.get();
    contexts_.push_back(std::make_unique<Context>(*this, index, std::move(scope), std::move(node.restored)));
    disk_.add(contexts_.back()->state());
    snapshotter_.add(contexts_.back()->state());
  }
  if (source_ != nullptr) contexts_.front()->timer_.ignore_steps_back();
  meta_ = &contexts_.front()->state().list<TaskMeta>(kTaskTable, ChunkKind::Union);
  feeds_watermarks_.resize(nodes_.size());
  std::vector<bool> limited(nodes_.size());
  for (auto index = static_cast<std::uint32_t>(nodes_.size()); index-- > 0;) {
    const auto behind = targets(index, PortTarget::Kind::Operator);
    feeds_watermarks_[index] =
        nodes_[index].op->makes_watermarks() || std::ranges::any_of(behind, [&](std::uint32_t child) { return feeds_watermarks_[child]; });
    limited[index] = !feeds_watermarks_[index];
  }
  pace_ = Pace(limited, options_.credit);
  if (options_.memory) memory_claim_ = options_.memory->claim_batches();
  poll_records_ = std::min<std::size_t>(options_.credit.initial_batch(), pace_.left(0));
}

void Task::open(std::uint32_t node) {
  active_ = node;
  const MetricScope scope(nodes_[node].metrics.get());
  environment_.note_opening(nodes_[node].name);
  nodes_[node].op->open(*contexts_[node]);
  environment_.note_opening({});
  SinkCommits& commits = contexts_[node]->commits_;
  if (commits == SinkCommits::None && dynamic_cast<const ChangeHolder*>(nodes_[node].op.get()) != nullptr) commits = SinkCommits::Prompt;
  const bool is_backfill = backfill::prefix_size(nodes_[node].name) > 0;  // whose phases advance with checkpoints
  contexts_[node]->needs_periodic_checkpoints_ = is_backfill || (writes_records(nodes_[node]) && commits == SinkCommits::Periodic);
  if (contexts_[node]->needs_periodic_checkpoints_) raise_demand(CheckpointDemand::Level::Periodic);
  nodes_[node].metrics->check();
  contexts_[node]->hold_late_records();
  refuse_unclaimed(node);
}

void Task::refuse_unclaimed(std::uint32_t node) {
  for (const std::string& state : contexts_[node]->state().unclaimed()) require_dropped(nodes_[node].name, state, options_.drop_state);
  contexts_[node]->state().drop_unclaimed();
}

void Task::restore_late_records() {
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    enter(node);
    if (contexts_[node]->late_ != nullptr) contexts_[node]->late_->load();
  }
}

void Task::restore_channels() {
  // A source with splits is not silent before its first poll. Operators that track splits learn of it before an idle timeout can fire.
  if (dynamic_cast<PauseListener*>(source_) != nullptr) split_time(0, {});
  for (std::uint32_t channel = 0; channel < input_specs_.size(); ++channel) {
    uncredited_[channel] += TaskRestorer(options_).fill_channel(gate_, channel, input_specs_[channel]);
  }
  last_consumed_ns_ = environment_.ticks_ns();
}

/// Records that were in flight to an operator behind the head. Those for operators further down the chain are older.
void Task::take_in_flight(std::uint32_t node, std::vector<StateChunk>& chunks) {
  for (BatchPtr& batch : TaskRestorer(options_).take_in_flight(nodes_[node], chunks)) {
    const auto place = std::ranges::partition_point(postponed_, [&](const Postponed& one) { return one.node >= node; });
    postponed_.insert(place, {node, nodes_[node].input, std::move(batch), {}});
  }
}

void Task::restore_meta() {
  const std::optional<TaskMeta> resumed = TaskRestorer::resume_point(std::exchange(*meta_, {}), nodes_.front());
  if (!resumed) return;
  was_finished_ = resumed->finished;
  const EventTime watermark = resumed->watermark;
  restore_watermark(watermark);
  if (watermark != EventTime::min() && !source_) head_watermark_ = watermark;  // what it had not fired is still to do
}

/// Operators behind one that makes watermarks know nothing of the head's: theirs come from it again.
void Task::restore_watermark(EventTime time) {
  gate_.restore_watermark(time);
  std::vector<bool> behind(nodes_.size());
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    if (!behind[index]) contexts_[index]->watermark_ = time;
    const bool ends = behind[index] || nodes_[index].op->makes_watermarks();
    for (const std::uint32_t child : targets(index, PortTarget::Kind::Operator)) behind[child] = behind[child] || ends;
  }
}

}  // namespace weir
