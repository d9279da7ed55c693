// How a task delivers the records that are late in their own split: see late_records.hpp.
#include <weir/dataflow/task_context.hpp>

#include <algorithm>
#include <utility>

namespace weir {

void Task::hold_late_records(std::uint32_t node) {
  const std::optional<Duration> horizon = nodes_[node].op->lateness_horizon();
  OperatorState& state = contexts_[node]->state();
  // After an upgrade the operator may no longer have a horizon. It must still get the records that were held for it.
  if (nodes_[node].inputs.empty() || (!horizon && std::ranges::count(state.unclaimed(), kLateTable) == 0)) return;
  auto late = std::make_unique<LateRecords>(state.scope(), nodes_[node].inputs, horizon.value_or(Duration::max()));
  contexts_[node]->late_ = &state.declare(kLateTable, std::move(late));
}

void Task::restore_late_records() {
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    enter(node);
    if (contexts_[node]->late_ != nullptr) contexts_[node]->late_->load();
  }
}

/// The results of a late record are late by the same watermark, so that later operators treat them deterministically too. An operator
/// that still holds earlier records might emit those now, and its results get no watermark from here.
void Task::call_operator(std::uint32_t node, BatchPtr batch, std::uint32_t input) {
  Operator& op = *nodes_[node].op;
  if (batch->origin.watermark == EventTime::min()) [[likely]]
    return op.process(std::move(batch), input);
  Context& context = *contexts_[node];
  if (context.late_ != nullptr && op.makes_watermarks()) {
    context.results_watermark_ = context.said_.watermark;  // it holds the watermark back by as much as its results may lag
  } else if (context.late_ == nullptr && nodes_[node].assigns_times) {
    batch->origin.watermark = EventTime::min();
  } else if (op.drained()) {
    context.results_watermark_ = batch->origin.watermark;
  }
  op.process(std::move(batch), input);
  context.results_watermark_ = EventTime::min();
}

/// Gives the operator the next held batch whose watermark it has reached. False if there is none.
bool Task::release_due(std::uint32_t node) {
  Context& context = *contexts_[node];
  if (context.late_ == nullptr || !context.late_->has_due()) return false;
  LateRecords::Held held = context.late_->take();
  const Origin outer = std::exchange(origin_, held.batch->origin);
  activate(node);
  context.releasing_ = true;
  call_operator(node, std::move(held.batch), held.input);
  context.releasing_ = false;
  origin_ = outer;
  return true;
}

/// Takes one step towards a watermark, which stops at the watermark of each held batch on the way.
Progress Task::advance(std::uint32_t node, EventTime watermark) {
  Context& context = *contexts_[node];
  LateRecords* const late = context.late_;
  if (late != nullptr) late->aim_at(watermark);
  if (release_due(node)) return Progress::More;
  const EventTime stop = late != nullptr ? std::min(watermark, late->next_watermark()) : watermark;
  context.watermark_ = stop;
  if (nodes_[node].op->on_watermark(stop) == Progress::More) return Progress::More;
  if (late == nullptr) return Progress::Done;
  late->reach(stop);
  return stop < watermark || late->has_due() ? Progress::More : Progress::Done;
}

}  // namespace weir
