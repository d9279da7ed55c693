#include <weir/dataflow/task_context.hpp>

#include <algorithm>
#include <utility>

namespace weir {

void Task::Context::collect(const MiniBatchInput& input) {
  const auto declare_as = [&](std::uint32_t of_head) {
    MiniBatchInput declared = input;
    declared.input = of_head;
    if (!task_.mini_batches_) task_.mini_batches_ = std::make_unique<MiniBatches>(task_.options_.credit.in_flight);
    task_.mini_batches_->declare(std::move(declared));
  };
  if (node_ == 0) return declare_as(input.input);
  if (task_.nodes_[node_].inputs.size() < 2) return;
  const TaskPorts::value_type& ports = task_.nodes_.front().ports;
  for (std::uint32_t relayed = 1; relay_port(relayed) < ports.size(); ++relayed) {
    const PortTarget& target = ports[relay_port(relayed)].front();
    if (target.index == node_ && target.input == input.input) declare_as(relayed);
  }
}

void Task::Context::hold_late_records() {
  const TaskNode& node = task_.nodes_[node_];
  const std::optional<Duration> horizon = node.op->lateness_horizon();
  // After an upgrade the operator may no longer have a horizon. It must still get the records that were held for it.
  if (node.inputs.empty() || (!horizon && std::ranges::count(state_.unclaimed(), kLateTable) == 0)) return;
  auto late = std::make_unique<LateRecords>(state_.scope(), node.inputs, horizon.value_or(Duration::max()));
  late_ = &state_.declare(kLateTable, std::move(late));
}

/// The results of a late record are late by the same watermark, so that later operators treat them deterministically too. An operator
/// that still holds earlier records might emit those now, and its results get no watermark from here.
void Task::Context::call_operator(BatchPtr batch, std::uint32_t input) {
  Operator& op = *task_.nodes_[node_].op;
  if (batch->origin.watermark == EventTime::min()) [[likely]]
    return op.process(std::move(batch), input);
  if (late_ != nullptr && op.makes_watermarks()) {
    results_watermark_ = said_.watermark;  // it holds the watermark back by as much as its results may lag
  } else if (late_ == nullptr && task_.nodes_[node_].assigns_times) {
    batch->origin.watermark = EventTime::min();
  } else if (op.drained()) {
    results_watermark_ = batch->origin.watermark;
  }
  op.process(std::move(batch), input);
  results_watermark_ = EventTime::min();
}

/// Gives the operator the next held batch whose watermark it has reached. False if there is none.
bool Task::Context::release_due() {
  if (late_ == nullptr || !late_->has_due()) return false;
  LateRecords::Held held = late_->take();
  const Origin outer = std::exchange(task_.origin_, held.batch->origin);
  task_.activate(node_);
  releasing_ = true;
  call_operator(std::move(held.batch), held.input);
  releasing_ = false;
  task_.origin_ = outer;
  return true;
}

/// Takes one step towards a watermark, which stops at the watermark of each held batch on the way.
Progress Task::Context::advance(EventTime watermark) {
  if (late_ != nullptr) late_->aim_at(watermark);
  if (release_due()) return Progress::More;
  const EventTime stop = late_ != nullptr ? std::min(watermark, late_->next_watermark()) : watermark;
  watermark_ = stop;
  if (task_.nodes_[node_].op->on_watermark(stop) == Progress::More) return Progress::More;
  if (late_ == nullptr) return Progress::Done;
  late_->reach(stop);
  return stop < watermark || late_->has_due() ? Progress::More : Progress::Done;
}

bool Task::Context::port_accepts(std::uint32_t port) {
  return std::ranges::all_of(task_.nodes_[node_].ports[port], [&](const PortTarget& target) {
    if (target.kind != PortTarget::Kind::Operator) return true;
    task_.enter(target.index);
    return task_.nodes_[target.index].op->accepts(target.input);
  });
}

void Task::Context::end_port(std::uint32_t port, EventTime reached) {
  for (const PortTarget& target : task_.nodes_[node_].ports[port]) {
    if (target.kind != PortTarget::Kind::Operator) continue;
    task_.enter(target.index);
    task_.nodes_[target.index].op->on_input_end(target.input, reached);
  }
}

}  // namespace weir
