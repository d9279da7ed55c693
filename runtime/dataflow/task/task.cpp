#include <weir/dataflow/task_context.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/dataflow/in_flight.hpp>
#include <weir/dataflow/pause_listener.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {
namespace {

constexpr std::int64_t kLongestRunNs = 2'000'000;         // then barriers and credits that arrived meanwhile are looked at
constexpr std::int64_t kLongestUnflushedNs = 50'000'000;  // well below the time in flight, and few small batches a second
constexpr std::int64_t kLongWorkNs = 50'000'000;          // that a switch should not have to wait for

}  // namespace

TaskNode make_node(std::string name, const OperatorFactory& make) {
  TaskNode node{.name = std::move(name)};
  const MetricScope scope(node.metrics.get());
  node.op = make();
  return node;
}

Task::Task(TaskOptions options, std::vector<TaskNode> nodes, std::vector<TaskInput> inputs, std::vector<TaskOutput> outputs,
           TaskEnvironment& environment)
    : options_(std::move(options)), environment_(environment), nodes_(std::move(nodes)) {
  connect_inputs(std::move(inputs));
  connect_outputs(std::move(outputs));
  make_contexts();
  restore_meta();
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) open(index);
  restore_late_records();
  restore_channels();
}

void Task::connect_outputs(std::vector<TaskOutput> outputs) {
  output_specs_ = std::move(outputs);
  edges_.clear();
  CreditOptions sending = options_.credit;
  if (options_.isolating) sending.first_batch = 1;  // until receivers grant more
  for (std::uint32_t index = 0; index < output_specs_.size(); ++index) {
    TaskOutput& output = output_specs_[index];
    CreditOptions credit = sending;
    if (output.kind == InputChannel::Kind::Feedback) credit.window = kUnlimitedWindow;
    if (output.kind == InputChannel::Kind::Feedback && options_.isolating) credit.batch_records = 1;  // nobody grants a size
    edges_.push_back(std::make_unique<OutputEdge>(
        std::move(output.partitioner), output.channels, credit,
        [this, index](std::uint32_t channel, Element element) { environment_.send(index, channel, std::move(element)); }));
    if (output.combined_receivers > 0) edges_.back()->route_for(output.combined_receivers);
  }
}

void Task::connect_inputs(std::vector<TaskInput> inputs) {
  input_specs_ = std::move(inputs);
  auto channels = mapped(input_specs_, &TaskInput::channel);
  InputGate gate(std::move(channels), [this](std::uint32_t channel, const Element& element, InputGate::Age age) {
    if (!options_.checkpointed || !belongs_to_state(element)) return;
    const bool is_repartitioned = age == InputGate::Age::Dealt || input_specs_[channel].combined;
    if (is_repartitioned && !is_batch(element)) return;
    snapshotter_.record((is_repartitioned ? "dealt:" : "in:") + input_specs_[channel].label, element);
  });
  gate.continue_from(gate_);
  gate_ = std::move(gate);
  windows_.clear();
  const auto remote = static_cast<std::uint32_t>(std::ranges::count(input_specs_, true, &TaskInput::remote));
  for (const TaskInput& input : input_specs_) {
    if (input.combined) gate_.let_watermark_fall(static_cast<std::uint32_t>(windows_.size()));
    CreditOptions credit = options_.credit;
    if (input.channel.kind == InputChannel::Kind::Feedback) {
      credit.window = kUnlimitedWindow;
      loop_.emplace();
    }
    const std::uint32_t largest = input.remote ? std::max(credit.window, credit.remote_window / remote) : credit.window;
    windows_.emplace_back(credit, largest, static_cast<std::uint32_t>(input_specs_.size()));
  }
  uncredited_.assign(input_specs_.size(), 0);
}

Task::~Task() = default;

void Task::on_element(std::uint32_t channel, Element element) {
  if (inputs_over_ && is_batch(element)) throw Failure("an input that had already ended produced more records after the job was changed");
  if (inputs_over_) return;
  if (finished_ && !gate_.recording()) return;  // a barrier that goes round a loop which has ended
  const auto* barrier = std::get_if<Barrier>(&element);
  const bool cuts = barrier != nullptr || std::holds_alternative<End>(element);
  if (barrier != nullptr) await(*barrier);
  gate_.enqueue(channel, std::move(element));
  if (snapshot_) snapshotter_.store_recorded();
  if (!cuts) return;
  overtake_if_due();
  check_snapshot_done();
}

void Task::on_grant(std::uint32_t edge, std::uint32_t channel, const Grant& grant) {
  edges_[edge]->grant(channel, grant);
  check_snapshot_done();
}

void Task::on_time() {
  const ProcessingTime now = environment_.now();
  if (rest_ && rest_->until) {
    if (*rest_->until > now) environment_.wake_at(*rest_->until);
    else rest_.reset();
  }
  if (transactions_ || source_) act_on_trigger();
  overtake_if_due();
  overtake_downstream_if_due();
  for (const auto& context : contexts_) {
    if (context->timer_.on_alarm()) time_due_ = true;
  }
  source_waits_ = false;
  finish_waits_ = false;
}

/// Calls the next operator whose time has come; those whose finish() is done emit nothing more.
bool Task::step_time() {
  if (!time_due_) return false;
  for (auto index = static_cast<std::uint32_t>(finishing_.value_or(0)); index < nodes_.size(); ++index) {
    OperatorTimer& timer = contexts_[index]->timer_;
    const std::optional<ProcessingTime> now = timer.take_due();
    if (!now) continue;
    enter(index);
    if (nodes_[index].op->on_processing_time(*now) == Progress::More) timer.repeat();
    return true;
  }
  time_due_ = false;
  return false;
}

void Task::on_wake() {
  source_waits_ = false;
  finish_waits_ = false;
  woken_ = true;
}

bool Task::run(std::size_t steps) {
  greet_receivers();
  const std::int64_t start = lap_ns_ = environment_.ticks_ns();
  environment_.take_preempted_ns(start);
  if (wait_ == TaskWait::Operator) refused_ns_ = start;
  if (std::exchange(wait_, TaskWait::Nothing) == TaskWait::Input) busy_since_ns_ = last_consumed_ns_ = start;
  for (std::size_t taken = 0; taken < steps; ++taken) {
    const std::int64_t before = lap_ns_;
    const bool more = disk_.is_used() ? step_on_disk() : step();
    if (lap_ns_ == before && (more || pace_.used())) lap();
    end_step(std::exchange(step_ns_, 0));
    if (meter_) meter_->end_step(lap_ns_);
    if (!more) {
      flush();
      wait_ = find_wait();
      return false;
    }
    if (lap_ns_ - start > kLongestRunNs) break;
  }
  if (lap_ns_ - flushed_ns_ > kLongestUnflushedNs) flush();
  return true;
}

/// Steps, batches and windows are sized by time. Under a memory limit bytes count as time too: the task's share as the time in flight.
std::int64_t Task::time_or_bytes(std::int64_t spent_ns, std::uint64_t bytes) const {
  if (!options_.memory) return spent_ns;
  const double share = static_cast<double>(bytes) / static_cast<double>(options_.memory->batches_share_bytes());
  return std::max(spent_ns, static_cast<std::int64_t>(share * 1e6 * static_cast<double>(options_.credit.in_flight.count())));
}

void Task::end_step(std::int64_t spent_ns) {
  pace_.end_step(time_or_bytes(spent_ns, std::exchange(step_bytes_, 0)));
  unbroken_ns_ += spent_ns;
  if (unbroken_ns_ > kLongWorkNs) long_work_before_ns_ = std::exchange(long_work_ns_, lap_ns_);
  if (postponed_.empty()) unbroken_ns_ = 0;
}

/// Nanoseconds since the last lap of this run, without preemption. Reading a clock costs as much as many records, so a step does it once.
std::int64_t Task::lap() {
  const std::int64_t now = environment_.ticks_ns();
  const std::int64_t elapsed = now - std::exchange(lap_ns_, now);
  const std::int64_t preempted = std::min(elapsed, environment_.take_preempted_ns(now));
  last_consumed_ns_ += preempted;
  step_ns_ += elapsed - preempted;
  return elapsed - preempted;
}

/// Sends what was collected, as far as there is credit.
void Task::flush() {
  for (auto& edge : edges_) edge->flush();
  flushed_ns_ = lap_ns_;
}

/// A barrier finds no flush under way, which it would have to finish in one step.
bool Task::step_on_disk() {
  constexpr Duration kLookAgain{50};
  if (disk_.holds_back()) {
    environment_.wake_at(environment_.now() + kLookAgain);
    return false;
  }
  if (options_.memory) {
    options_.memory->look(lap_ns_);
    options_.disk->memory.adapt(options_.memory->spare_bytes());
  }
  const bool was_flushing = disk_.is_flushing();
  const Relief relief = disk_.relieve();
  if (was_flushing && !disk_.is_flushing()) {
    act_on_trigger();
    overtake_if_due();
  }
  if (relief == Relief::Urgent || (awaited_ && disk_.is_flushing())) return true;
  if (relief == Relief::AfterSnapshot) return step_snapshot();
  return step() || relief == Relief::Busy;
}

bool Task::step() {
  const bool wrote = snapshotter_.has_priority(lap_ns_) && step_snapshot();
  overdrawn_ = 0;
  const bool worked = step_work();
  overdrawn_.reset();
  if (worked) return true;
  if (snapshot_) flush();  // results do not wait for it
  return wrote || step_snapshot();
}

bool Task::step_work() {
  if (finished_ || holds() || rest_) return false;
  if (!postponed_.empty()) return step_postponed();
  if (blocked()) return false;
  if (std::exchange(woken_, false)) {
    for (auto index = static_cast<std::uint32_t>(finishing_.value_or(0)); index < nodes_.size(); ++index) {
      enter(index);
      nodes_[index].op->on_wake();
    }
    return true;
  }
  if (step_time() || contexts_[0]->release_due()) return true;
  if (head_watermark_) {
    enter(0);
    origin_.read_ns = watermark_read_ns_;
    const EventTime time = *head_watermark_;
    const bool withheld = time == EventTime::max() && nodes_[0].keeps_time_open && !nodes_[0].op->makes_watermarks();
    if (withheld || contexts_[0]->advance(time) == Progress::Done) {
      head_watermark_.reset();
      if (!nodes_[0].op->makes_watermarks()) forward_watermark(0, time);
    }
    return true;
  }
  if (held_probe_ && send_probe()) return true;
  const bool worked = finishing_ ? step_finish() : source_ ? step_source() : step_gate();
  if (source_ && trigger_) act_on_trigger();
  return worked || !postponed_.empty();
}

bool Task::step_postponed() {
  if (blocked() && !overdraws()) return false;
  const bool due = awaited_ && awaited_->overdrawn_from;
  if (due && !blocked()) awaited_->overdrawn_from = metrics_.records_out;
  resume_postponed();
  if (!postponed_.empty()) return true;
  act_on_trigger();
  if (due) overtake_if_due();
  return true;
}

void Task::limit_source(std::optional<double> rate) {
  if (source_ == nullptr) return;
  if (!rate) limit_.reset();
  else if (limit_) limit_->set_rate(*rate);
  else limit_.emplace(*rate, contexts_[0]->now());
  source_waits_ = false;
}

bool Task::lacks_memory() {
  if (!options_.memory) return false;
  options_.memory->look(lap_ns_);
  return options_.memory->holds_sources();
}

void Task::wait_for_memory() {
  constexpr Duration kLookAgain{10};
  MetricFigures counter;
  counter.name = kMemoryWaitsMetric;
  ++nodes_[0].metrics->metric(counter)->count;
  poll_records_ = 1;
  pace_.limit_poll(1);
  source_waits_ = true;
  environment_.wake_at(environment_.now() + kLookAgain);
}

bool Task::step_source() {
  if (!source_waits_ && lacks_memory()) wait_for_memory();
  if (source_waits_ || (transactions_ && transactions_->source_awaits_trigger())) return false;
  std::size_t records = std::min(batch_records(), poll_records_);
  // A pause takes effect at the end of a transaction, so that all rows before it are published.
  const bool is_limited =
      limit_ && (limit_->next() || !transactions_ || transactions_->source_consistency() != SourceConsistency::InsideTransaction);
  if (is_limited) records = limit_->allowed(records, contexts_[0]->now());
  awaits_server_ = false;
  if (records == 0) {
    source_waits_ = true;
    if (const auto next = limit_->next()) {
      ++metrics_.limited;
      contexts_[0]->wake_at(*next);
    } else if (auto* listener = dynamic_cast<PauseListener*>(source_)) {
      enter(0);
      listener->on_paused();
    }
    return false;
  }
  enter(0);
  origin_.read_ns = lap_ns_;
  const std::uint64_t read_before = metrics_.records_read;
  const std::size_t split_events_before = contexts_[0]->split_events_;
  const SourceOperator::Poll poll = source_->poll(records);
  if (is_limited) limit_->read(metrics_.records_read - read_before);
  if (postponed_.empty()) {
    const std::int64_t spent_ns = time_or_bytes(lap(), step_bytes_);
    // An idle source polls quickly too. If its polls grew, it would read a whole backlog before its receivers have reported their speed.
    const bool was_filled = poll.state == SourceOperator::Poll::State::More && contexts_[0]->split_events_ == split_events_before;
    const std::size_t used = was_filled ? records : metrics_.records_read - read_before;
    const std::size_t proven = std::max(poll_records_, 2 * std::max<std::size_t>(used, options_.credit.initial_batch()));
    adapt_poll(spent_ns);
    if (!edges_.empty()) poll_records_ = std::min(poll_records_, proven);
    const std::size_t least = pace_.polled(metrics_.records_read - read_before, spent_ns);
    poll_records_ = std::max(poll_records_, std::min<std::size_t>(least, options_.credit.batch_records));
  } else {
    poll_records_ = std::max<std::size_t>(1, poll_records_ / 2);  // barriers wait for what is postponed, too
    pace_.limit_poll(poll_records_);
  }
  switch (poll.state) {
    case SourceOperator::Poll::State::More: return true;
    case SourceOperator::Poll::State::Wait:
      source_waits_ = true;
      awaits_server_ = poll.awaits_server;
      if (poll.wake_at) contexts_[0]->wake_at(*poll.wake_at);
      return false;
    case SourceOperator::Poll::State::End: break;
  }
  head_watermark_ = EventTime::max();
  finishing_ = 0;
  if (transactions_) transactions_->on_source_end();
  return true;
}

/// Everything fused with a source runs within its poll, so a slow chain must poll less at a time: barriers wait for the poll.
void Task::adapt_poll(std::int64_t spent_ns) {
  constexpr std::int64_t kLongest = 10'000'000;
  if (spent_ns > kLongest) poll_records_ = std::max<std::size_t>(1, poll_records_ / 2);
  else if (spent_ns < kLongest / 4) poll_records_ = std::min(std::size_t{options_.credit.batch_records}, poll_records_ * 2);
}

bool Task::blocked() const {
  return std::any_of(edges_.begin(), edges_.end(), [](const auto& edge) { return edge->blocked(); });
}

TaskWait Task::find_wait() const {
  if (blocked()) return TaskWait::Credit;
  if (finish_waits_) return TaskWait::Operator;
  for (std::uint32_t channel = 0; channel < input_specs_.size(); ++channel) {
    if (gate_.queued_batches(channel) > 0 && !nodes_[0].op->accepts(input_specs_[channel].channel.input)) return TaskWait::Operator;
  }
  return TaskWait::Input;
}

double Task::capacity_in_use() const {
  const double share = nodes_[0].op->capacity_in_use();
  return share > 0 && blocked() ? 0 : share;
}

std::size_t Task::batch_records() const {
  if (options_.isolating) return 1;
  std::size_t records = options_.credit.batch_records;
  for (const auto& edge : edges_) records = std::min(records, edge->batch_records());
  return records;
}

std::size_t Task::state_bytes() const {
  std::size_t bytes = 0;
  for (const auto& context : contexts_) bytes += bytes_of_state(context->state());
  return bytes;
}

EventTime Task::watermark() const {
  const bool made = std::any_of(nodes_.begin(), nodes_.end(), [](const TaskNode& node) { return node.op->makes_watermarks(); });
  return made ? made_watermark_.value_or(EventTime::min()) : gate_.watermark();
}

std::string Task::watermark_holder() const {
  for (const TaskNode& node : nodes_) {
    if (std::string holder = node.op->watermark_holder(); !holder.empty()) return holder;
  }
  const auto holding = gate_.holding();
  return holding ? input_specs_[holding->first].sender : std::string();
}

std::vector<std::shared_ptr<const OperatorMetrics>> Task::operator_metrics() const {
  return mapped(nodes_, [](const TaskNode& node) -> std::shared_ptr<const OperatorMetrics> { return node.metrics; });
}

TaskPosition Task::position() const { return {nodes_[active_].name, origin_}; }

}  // namespace weir
