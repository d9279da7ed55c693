// The measurements that a task reports to its meter, in addition to the counters.
#include <weir/dataflow/task_context.hpp>
#include <weir/state/large_tables.hpp>

namespace weir {

void Task::measure() {
  TaskMeasurement measurement;
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    active_ = index;
    nodes_[index].op->show_figures();
    measurement.state_bytes.push_back(bytes_of_state(contexts_[index]->state()));
    if (const LargeTables* large = contexts_[index]->state().large_tables())
      measurement.disks[index] = {large->disk_bytes(), large->why_full()};
  }
  for (std::uint32_t channel = 0; channel < input_specs_.size(); ++channel) {
    const bool bounded = input_specs_[channel].channel.kind != InputChannel::Kind::Feedback;
    const auto queued = static_cast<std::uint32_t>(bounded ? credited_batches(channel) : gate_.queued_batches(channel));
    measurement.queues.push_back({queued, bounded ? std::max(queued, windows_[channel].window()) : 0});
  }
  for (const auto& edge : edges_) edge->want_keys();
  const auto holding = inputs_over_ ? std::nullopt : gate_.holding();
  if (holding) measurement.holding_channel = holding->first;
  if (meter_) meter_->show(std::move(measurement));
}

TimeState Task::waiting_state() const {
  using Kind = TimeState::Kind;
  if (disk_.has_held_back()) return {Kind::Disk};
  for (std::uint32_t output = 0; output < edges_.size(); ++output) {
    if (edges_[output]->blocked()) return {Kind::Backpressured, output, edges_[output]->most_blocked()};
  }
  if (wait_ == TaskWait::Nothing || wait_ == TaskWait::Credit) return {Kind::Ready};
  if (wait_ == TaskWait::Operator && finish_waits_)
    return {.kind = Kind::Server, .node = static_cast<std::uint32_t>(finishing_.value_or(0))};
  // Otherwise an operator that refuses one input waits for its other one.
  const TaskNode& head = nodes_.front();
  if (wait_ == TaskWait::Operator && (writes_records(head) || head.op->capacity_in_use() > 0)) return {Kind::Server};
  if (source_ != nullptr && awaits_server_ && !holds() && !rest_) return {Kind::Server};
  return {snapshotter_.is_writing() && !environment_.may_store() ? Kind::Disk : Kind::Idle};
}

void Task::note_phase(CheckpointId checkpoint, wire::CheckpointPhase phase) {
  if (meter_) meter_->reach(checkpoint, phase, environment_.ticks_ns());
}

}  // namespace weir
