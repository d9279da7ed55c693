#include <weir/dataflow/task_context.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace weir {
namespace {

// Records that one step may emit without room before it waits for credit in the middle of a call. Barriers cannot pass such a wait, so it
// is far more than an ordinary batch becomes.
constexpr std::size_t kOverdraft = 1 << 16;

CheckpointDemand::Level demand_of_records(SinkCommits commits) {
  using enum CheckpointDemand::Level;
  return commits == SinkCommits::Prompt ? Results : commits == SinkCommits::Batched ? Periodic : Changed;
}

}  // namespace

/// From here on, what fails is the operator's, and in no record that it got.
void Task::enter(std::uint32_t node) {
  activate(node);
  origin_ = {};
}

void Task::deliver(std::uint32_t node, BatchPtr batch, std::uint32_t input) {
  if (is_postponed(node)) return postponed_.push_back({node, input, std::move(batch), {}});
  if (batch->size() <= pace_.left(node) || !overdrawn_ || making_room_) return process(node, std::move(batch), input);
  pace_.cut(node);
  if (pace_.left(node) == 0) return postponed_.push_back({node, input, std::move(batch), {}});
  std::vector<BatchPtr> parts = in_growing_parts(std::move(batch), pace_.left(node));
  process(node, std::move(parts.front()), input);
  // Only now: what the call has postponed, here or further down the chain, is older.
  for (std::size_t part = 1; part < parts.size(); ++part) postponed_.push_back({node, input, std::move(parts[part]), {}});
}

void Task::process(std::uint32_t node, BatchPtr batch, std::uint32_t input) {
  const std::size_t records = batch->size();
  call_process(node, std::move(batch), input);
  if (meter_) meter_->offered(node, records);
}

void Task::call_process(std::uint32_t node, BatchPtr batch, std::uint32_t input) {
  activate(node);
  raise_demand(demand_of_records(contexts_[node]->commits_));
  if (overdrawn_) pace_.took(node, batch->size());
  if (LateRecords* late = contexts_[node]->late_; late != nullptr && !late->passes(*batch, input)) {
    late->add(std::move(batch), input);
    while (node > 0 && contexts_[node]->release_due()) {  // the head takes them in steps of their own
    }
    return;
  }
  if (!writes_records(nodes_[node])) return contexts_[node]->call_operator(std::move(batch), input);
  metrics_.records_written += batch->size();
  if (watcher_) watcher_(node, 0, *batch);
  if (meter_ && overdrawn_) meter_->writes(node, batch->size(), batch->origin.read_ns);
  if (!overdrawn_ || !pace_.times_sinks()) return nodes_[node].op->process(std::move(batch), input);
  const std::int64_t start = environment_.ticks_ns();
  nodes_[node].op->process(std::move(batch), input);
  pace_.wrote(environment_.ticks_ns() - start);
}

/// Whether an operator should stop emitting at the next good place.
bool Task::must_pause(std::uint32_t node) {
  if (blocked() || !postponed_.empty()) return true;
  return node == 0 && !consuming_ && overdrawn_ && !pace_.may_fire();
}

void Task::emit(std::uint32_t node, std::uint32_t port, BatchPtr batch) {
  const auto& ports = nodes_[node].ports;
  if (node == 0 && source_) metrics_.records_read += batch->size();
  if (watcher_) watcher_(node, port, *batch);
  if (port >= ports.size() || ports[port].empty()) return count_unread(node, port, *batch);
  if (batch->size() == 0) return;
  raise_demand(CheckpointDemand::Level::Changed);
  if (meter_) meter_->emitted(node, batch->size());
  if (batch->origin.read_ns == 0) batch->origin.read_ns = origin_.read_ns;
  const EventTime split_watermark = std::max(batch->origin.watermark, contexts_[node]->results_watermark_);
  if (!batch->origin.split) batch->origin = origin_;
  else if (node == 0 && source_) origin_ = batch->origin;
  batch->origin.watermark = split_watermark;
  if (source_) was_finished_ = false;
  if (overdrawn_ && (blocked() || !postponed_.empty()) && (*overdrawn_ += batch->size()) > kOverdraft) make_room();
  const auto& targets = ports[port];
  for (std::size_t i = 0; i < targets.size(); ++i) {
    BatchPtr part = i + 1 == targets.size() ? std::move(batch) : batch->type().copy(*batch);
    if (targets[i].kind == PortTarget::Kind::Operator) {
      deliver(targets[i].index, std::move(part), targets[i].input);
    } else {
      metrics_.records_out += part->size();
      activate(node);
      if (meter_) meter_->output(targets[i].index).see(*part);
      if (meter_) meter_->output(targets[i].index).count(part->size());
      if (meter_) step_bytes_ += part->size() * meter_->output(targets[i].index).record_bytes();
      if (!output_specs_[targets[i].index].separates_splits) part->origin.split_number.reset();
      edges_[targets[i].index]->accept(std::move(part));
    }
  }
  activate(node);
}

void Task::count_unread(std::uint32_t node, std::uint32_t port, const AnyBatch& batch) {
  OperatorMetrics& metrics = *nodes_[node].metrics;
  if (!metrics.drop_late(port, batch.size())) metrics_.records_dropped += batch.size();
  else if (!batch.times.empty()) metrics.count_lateness(std::ranges::min(batch.times), contexts_[node]->watermark_);
}

/// Waits until all that was emitted has left, also through operators further down the chain that gave some of it back.
void Task::make_room() {
  const Origin origin = origin_;
  const bool outer = std::exchange(making_room_, true);
  while (blocked() || !postponed_.empty()) {
    overdrawn_ = 0;
    if (!blocked()) resume_postponed();
    else if (!environment_.await_credit()) break;
  }
  making_room_ = outer;
  origin_ = origin;
}

void Task::postpone(std::uint32_t node, BatchPtr batch, std::size_t first, std::uint32_t input) {
  std::vector<std::uint32_t> targets(batch->size(), 1);
  std::fill_n(targets.begin(), first, 0);
  std::vector<BatchPtr> parts(2);
  batch->type().scatter(*batch, targets, parts);
  if (contexts_[node]->releasing_) return contexts_[node]->late_->put_back({std::move(parts[1]), input});
  if (meter_) meter_->gave_back(node, parts[1]->size());
  if (node == 0) put_back(std::move(parts[1]));
  else postponed_.push_back({node, input, std::move(parts[1]), {}});
}

/// Whether an operator gets nothing new yet, since what it gave back must come first.
bool Task::is_postponed(std::uint32_t node) const {
  return !postponed_.empty() && std::ranges::any_of(postponed_, [&](const Postponed& one) { return one.node == node; });
}

/// Gives an operator what is next. What is postponed again meanwhile, there or further down the chain, stays before the rest.
void Task::resume_postponed() {
  std::deque<Postponed> rest = std::exchange(postponed_, {});
  Postponed next = std::move(rest.front());
  rest.pop_front();
  if (next.batch) {
    origin_ = next.batch->origin;
    deliver(next.node, std::move(next.batch), next.input);
  } else {
    next.event();
  }
  std::move(postponed_.rbegin(), postponed_.rend(), std::front_inserter(rest));
  postponed_ = std::move(rest);
}

/// The operators, or the edges, that some port of an operator leads to; each once.
std::vector<std::uint32_t> Task::targets(std::uint32_t node, PortTarget::Kind kind) const {
  std::vector<std::uint32_t> found;
  for (const auto& port : nodes_[node].ports) {
    for (const PortTarget& target : port) {
      if (target.kind == kind && std::find(found.begin(), found.end(), target.index) == found.end()) found.push_back(target.index);
    }
  }
  return found;
}

void Task::forward_watermark(std::uint32_t node, EventTime time) {
  TimeSaid& said = contexts_[node]->said_;
  said.idle = false;
  if (time == EventTime::max()) said.at_end = true;
  else said.watermark = std::max(said.watermark, time);
  const Watermark watermark{time, origin_.read_ns, listing_};
  for (const std::uint32_t edge : targets(node, PortTarget::Kind::Edge)) edges_[edge]->broadcast(watermark);
  for (const std::uint32_t child : targets(node, PortTarget::Kind::Operator)) watermark_reached(child, time);
  activate(node);
}

/// An operator behind another one in the chain: its calls cannot wait for room, and they emit little.
void Task::watermark_reached(std::uint32_t node, EventTime time) {
  if (is_postponed(node)) return postponed_.push_back({node, 0, nullptr, [=, this] { watermark_reached(node, time); }});
  if (time == EventTime::min()) {  // says only that somebody is no longer idle
    if (nodes_[node].op->makes_watermarks()) (void)nodes_[node].op->on_watermark(time);
    else forward_watermark(node, time);
    return;
  }
  if (time < contexts_[node]->watermark_) return;  // a maker of watermarks that was restored starts lower
  const Origin origin = origin_;  // of the batch in which the watermark was made, which goes on afterwards
  enter(node);
  origin_.read_ns = origin.read_ns;
  while (contexts_[node]->advance(time) == Progress::More) {}
  if (!nodes_[node].op->makes_watermarks()) forward_watermark(node, time);
  origin_ = origin;
}

void Task::forward_idle(std::uint32_t node) {
  contexts_[node]->said_.idle = true;
  for (const std::uint32_t edge : targets(node, PortTarget::Kind::Edge)) edges_[edge]->broadcast(Idle{idle_listing_});
  for (const std::uint32_t child : targets(node, PortTarget::Kind::Operator)) idle_reached(child);
}

void Task::idle_reached(std::uint32_t node) {
  if (is_postponed(node)) return postponed_.push_back({node, 0, nullptr, [=, this] { idle_reached(node); }});
  activate(node);
  Operator& op = *nodes_[node].op;
  if (op.makes_watermarks()) return op.on_idle();
  if (!op.drained()) op.on_idle();
  forward_idle(node);
}

/// Operators need not pass on what the source's input is: the task adds that.
void Task::forward_split(std::uint32_t node, const SplitEvent& reported) {
  if (node == 0 && reported.kind == SplitEvent::Kind::Opened) contexts_[0]->input_ = reported.input;
  const SplitEvent event{reported.kind, reported.split, reported.first, contexts_[0]->input_};
  if (event.first) origin_ = event.first->origin;
  for (const std::uint32_t child : targets(node, PortTarget::Kind::Operator)) {
    if (!is_postponed(child)) {
      nodes_[child].op->on_split(event);
      continue;
    }
    const SplitEvent later{event.kind, event.split, nullptr, event.input};
    postponed_.push_back({child, 0, nullptr, [=, this] { nodes_[child].op->on_split(later); }});
  }
}

bool Task::wants_split(std::uint32_t node, const std::string& split) {
  const auto behind = targets(node, PortTarget::Kind::Operator);
  return std::all_of(behind.begin(), behind.end(), [&](std::uint32_t child) { return nodes_[child].op->wants_split(split); });
}

std::optional<EventTime> Task::split_time(std::uint32_t node, const std::string& split) {
  std::optional<EventTime> least;
  for (const std::uint32_t child : targets(node, PortTarget::Kind::Operator)) {
    const auto time = nodes_[child].op->split_time(split);
    if (time && (!least || *time < *least)) least = time;
  }
  return least;
}

}  // namespace weir
