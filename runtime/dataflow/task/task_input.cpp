// How a task takes the events of its gate, and grants credit for its batches.
#include <algorithm>

#include <weir/dataflow/fragments.hpp>
#include <weir/dataflow/task_context.hpp>

namespace weir {

bool Task::step_gate() {
  if (transactions_ && transactions_->held_barrier()) return step_held_barrier();
  if (awaited_ && switch_awaits_calls()) return false;
  if (mini_batches_ && step_mini_batches()) return true;
  GateEvent event = gate_.next([this](std::uint32_t input) { return nodes_[0].op->accepts(input); });
  if (event.kind == GateEvent::Kind::None && mini_batches_ && mini_batches_->due()) {
    if (gate_.awaits_release()) return true;
    environment_.wake_at(*mini_batches_->due());
  }
  if (event.kind == GateEvent::Kind::None) return false;
  switch (event.kind) {
    case GateEvent::Kind::Batch: consume(std::move(event)); break;
    case GateEvent::Kind::Watermark:
      watermark_read_ns_ = event.read_ns;
      listing_ = gate_.listing();
      idle_listing_ = {};
      on_watermark_event(event.time);
      break;
    case GateEvent::Kind::Idle:
      idle_listing_ = gate_.idle_listing();
      idle_reached(0);
      break;
    case GateEvent::Kind::Barrier:
      if (transactions_) transactions_->hold_barrier(event.barrier);
      else snapshot(event.barrier);
      break;
    case GateEvent::Kind::InputEnded: on_input_end(event.input, event.time); break;
    case GateEvent::Kind::Probe: on_probe(event.probe); break;
    case GateEvent::Kind::Ended: on_ended(); break;
    case GateEvent::Kind::None: break;
  }
  return true;
}

/// True if it has passed a delayed watermark to the head.
bool Task::step_mini_batches() {
  if (const auto due = mini_batches_->due(); due && (gate_.awaits_release() || environment_.now() >= *due)) release_mini_batches();
  if (!mini_batches_->delayed_watermark || mini_batches_->due() || gate_.has_repartitioned()) return false;
  head_watermark_ = std::exchange(mini_batches_->delayed_watermark, std::nullopt);
  return true;
}

void Task::release_mini_batches() {
  if (!mini_batches_) return;
  gate_.end_collecting();
  mini_batches_->release([this](std::uint32_t channel, BatchPtr batch) {
    ++uncredited_[channel];
    gate_.release(channel, std::move(batch));
  });
}

/// False if the batch is not added to a mini-batch.
bool Task::collect(GateEvent& event) {
  const TaskInput& input = input_specs_[event.channel];
  if (gate_.took_restored() || options_.isolating || loop_) return false;
  const std::size_t records = event.batch->size();
  const auto cost_ns = mini_batches_->take(event, {event.channel - input.edge_position, environment_.now(), pace_.turn_size().least});
  if (!cost_ns) return false;
  gate_.begin_collecting();
  grant_credit(event.channel, records, *cost_ns + lap());
  last_consumed_ns_ = lap_ns_;
  return true;
}

/// Returns the channels of the fragments, or nothing if the batch stays as it is.
std::vector<std::uint32_t> Task::merge_fragments(GateEvent& event) {
  constexpr std::uint32_t kLeastChannels = 4;  // fewer senders fill their batches themselves
  const TaskInput& input = input_specs_[event.channel];
  if (input.edge_channels < kLeastChannels || event.batch->size() >= kFragmentRecords || options_.isolating || loop_) return {};
  if (input.channel.kind != InputChannel::Kind::Ordinary || !input.channel.dealable) return {};
  const std::uint32_t first = event.channel - input.edge_position;
  return gate_.merge_fragments(event, {first, first + input.edge_channels},
                               std::min<std::size_t>(pace_.left(0), options_.credit.batch_records));
}

void Task::consume(GateEvent event) {
  if (mini_batches_ && collect(event)) return;
  const std::vector<std::uint32_t> merged = merge_fragments(event);
  const std::uint64_t records_before = metrics_.records_in;
  metrics_.records_in += event.batch->size();
  consuming_ = event.channel;
  const std::size_t allowed = mini_batches_ ? mini_batches_->cut_at(event, pace_.left(0)) : pace_.left(0);
  if (event.batch->size() > allowed) {
    std::vector<BatchPtr> parts = in_growing_parts(std::move(event.batch), allowed);
    for (; parts.size() > 1; parts.pop_back()) put_back(std::move(parts.back()));
    event.batch = std::move(parts.front());
  }
  if (input_specs_[event.channel].channel.kind != InputChannel::Kind::Table) was_finished_ = false;
  ++metrics_.batches_in;
  origin_ = event.batch->origin;
  if (input_specs_[event.channel].channel.kind == InputChannel::Kind::Feedback) loop_->on_batch();
  if (meter_) meter_->input(event.channel).see(*event.batch);
  process(0, std::move(event.batch), event.input);
  if (meter_) meter_->input(event.channel).count(metrics_.records_in - records_before);
  const std::uint64_t bytes = meter_ ? (metrics_.records_in - records_before) * meter_->input(event.channel).record_bytes() : 0;
  step_bytes_ += bytes;
  consuming_.reset();
  lap();
  const std::int64_t spent = time_or_bytes(lap_ns_ - std::exchange(last_consumed_ns_, lap_ns_), bytes);
  if (mini_batches_) mini_batches_->on_processed(event.input, metrics_.records_in - records_before, spent);
  if (merged.empty()) grant_credit(event.channel, metrics_.records_in - records_before, spent);
  for (const std::uint32_t channel : merged) grant_credit(channel, metrics_.records_in - records_before, spent);
}

/// The size of batch that this task and its receivers can process in one step each. With many more tasks than threads, a task mostly waits
/// for the others. If that made its batches smaller, all would become slower still.
std::uint32_t Task::affordable_batch() const {
  constexpr std::int64_t kRefusalRememberedNs = 1'000'000'000;  // the steps of an operator that waits for a server do not show its speed
  if (refused_ns_ && lap_ns_ - *refused_ns_ < kRefusalRememberedNs) return 1;
  const std::uint64_t for_receivers =
      batch_records() * (metrics_.records_in + 1) / (std::max(metrics_.records_in, metrics_.records_out) + 1);
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(pace_.turn_size().most, for_receivers));
}

void Task::grant_credit(std::uint32_t channel, std::size_t records, std::int64_t spent_ns) {
  if (uncredited_[channel] > 0) {
    --uncredited_[channel];
    return;
  }
  Grant grant = windows_[channel].consumed(records, spent_ns, pace_.turn_size());
  if (grant.credits == 0) return;
  if (input_specs_[channel].combined) grant.batch_records = std::max(grant.batch_records, affordable_batch());
  if (options_.isolating) grant.batch_records = 1;
  environment_.grant(channel, grant);
}

/// Of the batch that is being consumed. Credit is granted for its last part.
void Task::put_back(BatchPtr batch) {
  metrics_.records_in -= batch->size();
  ++uncredited_[*consuming_];
  gate_.put_back(std::move(batch));
}

}  // namespace weir
