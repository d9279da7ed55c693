#include "sim/timed_job.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

#include <weir/dataflow/task.hpp>

namespace weir::sim {
namespace {

constexpr std::chrono::microseconds kMessageTakes(100);
constexpr std::chrono::milliseconds kDiskTakes(10);
constexpr std::chrono::nanoseconds kReadingTakes(100);  // of the clock

}  // namespace

/// A task with its mailbox and its thread.
class TimedJob::Seat final : public TaskEnvironment, public std::enable_shared_from_this<Seat> {
 public:
  explicit Seat(TimedJob& job) : job_(job) {}

  void follow(const Plan& plan, std::uint32_t number, TaskChunks lists) {
    if (!task) {
      task = std::make_unique<Task>(options(plan, number), nodes(plan, number, std::move(lists)), *this);
      return;
    }
    task->begin_round();
    task->restore(std::move(lists));
  }

  void connect(std::uint32_t number, RestoredTask restored) {
    const Plan& plan = *job_.plan_;
    auto inputs = plan.make_inputs(number);
    restore_inputs(restored, inputs);
    auto outputs = plan.make_outputs(number);
    if (number_) task->rewire(plan.make_ports(number), std::move(inputs), std::move(outputs));
    else if (task) task->take_over(std::move(restored.nodes), std::move(inputs), std::move(outputs));
    else
      task = std::make_unique<Task>(options(plan, number), nodes(plan, number, std::move(restored.nodes)), std::move(inputs),
                                    std::move(outputs), *this);
    number_ = number;
  }

  void post(std::chrono::nanoseconds delay, std::function<void(Seat&)> message) {
    job_.after(delay, [self = shared_from_this(), message = std::move(message)] {
      self->mailbox_.push_back(message);
      if (!std::exchange(self->working_, true)) self->work();
    });
  }

  void publish(CheckpointId checkpoint) {
    task->on_complete(checkpoint);
    job_.tell_after(kMessageTakes,
                    [&job = job_, number = *number_, checkpoint] { job.supervisor_->published(number, checkpoint, job.now()); });
  }

  // TaskEnvironment
  void send(std::uint32_t edge, std::uint32_t channel, Element element) override {
    if (!running) return;  // its attempt is over
    const ChannelEnd end = job_.plan_->tasks[*number_].receivers[edge][channel];
    const auto shared = std::make_shared<Element>(std::move(element));  // a std::function must be copyable
    job_.seats_[end.task]->post(kMessageTakes, [end, shared](Seat& seat) { seat.task->on_element(end.channel, std::move(*shared)); });
  }
  void grant(std::uint32_t channel, const Grant& grant) override {
    if (!running) return;
    const ChannelEnd end = job_.plan_->tasks[*number_].senders[channel];
    job_.seats_[end.task]->post(kMessageTakes, [end, grant](Seat& seat) { seat.task->on_grant(end.edge, end.channel, grant); });
  }
  void store(CheckpointId checkpoint, std::uint32_t node, StateChunk chunk) override {
    job_.store_.add(*job_.plan_, *number_, checkpoint, node, std::move(chunk));
  }
  void snapshot_done(CheckpointId checkpoint, SnapshotMode mode) override {
    job_.tell_after(kDiskTakes, [&job = job_, number = *number_, checkpoint, mode] {
      job.supervisor_->stored(number, checkpoint, job.store_.take_parts(number, checkpoint, mode), job.now());
    });
  }
  void finished() override {
    job_.tell_after(kMessageTakes, [&job = job_, number = *number_] { job.supervisor_->finished(number, job.now()); });
  }
  ProcessingTime now() const override { return job_.now(); }
  std::int64_t ticks_ns() const override { return (job_.time_.now += kReadingTakes).count(); }
  void wake_at(ProcessingTime time) override {
    if (!alarms_.insert(time).second) return;
    post(std::max<std::chrono::nanoseconds>(kMessageTakes, Duration(time.ms) - job_.time_.now), [time](Seat& seat) {
      seat.alarms_.erase(time);
      seat.task->on_time();
    });
  }
  Waker waker() override {
    return [this] { post(kMessageTakes, [](Seat& seat) { seat.task->on_wake(); }); };
  }

  std::unique_ptr<Task> task;
  bool running = false;

 private:
  static TaskOptions options(const Plan& plan, std::uint32_t number) {
    TaskOptions options;
    options.task = plan.tasks[number].index;
    options.parallelism = plan.vertices[plan.tasks[number].vertex].parallelism;
    options.checkpointed = true;
    return options;
  }

  static std::vector<TaskNode> nodes(const Plan& plan, std::uint32_t number, TaskChunks restored) {
    auto nodes = plan.make_nodes(number);
    for (std::size_t i = 0; i < restored.size(); ++i) nodes[i].restored = std::move(restored[i]);
    return nodes;
  }

  /// One turn: all that is in the mailbox, then a run.
  void work() {
    working_ = more_ || !mailbox_.empty();
    if (!working_) return;
    const Duration start = job_.time_.elapsed();
    for (; !mailbox_.empty(); mailbox_.pop_front()) mailbox_.front()(*this);
    more_ = running && task->run(16);
    job_.longest_turn_ = std::max(job_.longest_turn_, job_.time_.elapsed() - start);
    job_.after({}, [self = shared_from_this()] { self->work(); });
  }

  TimedJob& job_;
  std::optional<std::uint32_t> number_;  // once it is connected
  std::deque<std::function<void(Seat&)>> mailbox_;
  std::set<ProcessingTime> alarms_;
  bool working_ = false;
  bool more_ = false;
};

TimedJob::TimedJob(JobGraph graph, std::uint32_t parallelism, VirtualTime& time, Ledger& ledger)
    : graph_(std::move(graph)), time_(time), ledger_(ledger) {
  plan_ = plans_.emplace_back(std::make_unique<Plan>(Plan::make(graph_, {.parallelism = parallelism}))).get();
  resume();
}

TimedJob::~TimedJob() = default;

void TimedJob::resume() {
  SupervisorOptions options;
  options.checkpoint.interval = Duration(2000);
  supervisor_.emplace(JobShape::of(*plan_), options, "test");
  change_.emplace(*supervisor_, static_cast<ChangeEnvironment&>(*this));
  tell_after({}, [this] { supervisor_->start(0, now()); });
  run_until([this] { return supervisor_->phase() == JobSupervisor::Phase::Running; });
}

void TimedJob::run_for(Duration time) {
  run_until([this, end = time_.now + time] { return events_.begin()->first >= end; });
}

void TimedJob::run_to_end() {
  run_until([this] { return supervisor_->phase() == JobSupervisor::Phase::Ended; });
}

Duration TimedJob::change(std::uint32_t parallelism, const WantedChange& wanted) {
  const Duration start = time_.elapsed();
  plans_.push_back(std::make_unique<Plan>(Plan::make(graph_, {.parallelism = parallelism})));
  tell_after({}, [this, wanted] { change_->begin(wanted); });
  run_until([this] { return plan_ == plans_.back().get() && change_->stage() == ChangeDriver::Stage::Idle; });
  return time_.elapsed() - start;
}

/// For each task of the wanted plan, the running one that it is.
std::vector<std::optional<std::uint32_t>> TimedJob::staying() const {
  const Plan& wanted = *plans_.back();
  return change_->wanted().new_code ? std::vector<std::optional<std::uint32_t>>(wanted.tasks.size()) : wanted.same_tasks(*plan_);
}

Duration TimedJob::stop() {
  const Duration start = time_.elapsed();
  tell_after({}, [this] { supervisor_->stop(now()); });
  run_to_end();
  return time_.elapsed() - start;
}

void TimedJob::run_until(const std::function<bool()>& done) {
  while (events_.empty() || !done()) {
    if (events_.empty() && supervisor_->phase() == JobSupervisor::Phase::Ended) return;
    WEIR_CHECK(!events_.empty() && time_.now < std::chrono::hours(1), "the job does not get on:\n", plan_->to_text());
    const auto event = events_.extract(events_.begin());
    time_.now = event.key();
    event.mapped()();
  }
}

void TimedJob::after(std::chrono::nanoseconds delay, std::function<void()> event) { events_.emplace(time_.now + delay, std::move(event)); }

void TimedJob::tell_after(std::chrono::nanoseconds delay, std::function<void()> event) {
  after(delay, [this, event = std::move(event)] {
    event();
    for (int round = 0; round < 2; ++round) {
      if (round > 0) change_->pursue(newest_ ? &*newest_ : nullptr, now());
      for (const JobEffect& effect : supervisor_->take_effects()) carry_out(effect);
    }
    const auto next = earliest({supervisor_->next_event(), change_->next_event()});
    if (!next || std::exchange(alarm_, next) == next) return;
    tell_after(std::max<std::chrono::nanoseconds>(Duration(0), Duration(next->ms) - time_.now), [this] { supervisor_->tick(now()); });
  });
}

void TimedJob::tell_tasks(const std::function<void(Seat&)>& message) {
  for (const auto& seat : seats_) seat->post(kMessageTakes, message);
}

Result<std::uint64_t> TimedJob::prepare(Handover::Copying) {
  rounds_ = {};
  for (const auto& same : staying()) successors_.push_back(same ? nullptr : std::make_shared<Seat>(*this));
  tell_after(kDiskTakes, [this] { change_->prepared(); });
  return supervisor_->reserve_attempt();
}

void TimedJob::copy(const Manifest& checkpoint) {
  const Plan& plan = *plans_.back();
  const std::deque<Manifest> pieces = rounds_.round(checkpoint);
  for (const Manifest& piece : pieces) {
    auto restored = store_.restored(plan, &piece);
    for (std::uint32_t number = 0; number < successors_.size(); ++number) {
      Seat* const seat = successors_[number].get();
      if (seat == nullptr) continue;
      if (&piece == &pieces.front()) seat->follow(plan, number, std::move(restored[number].nodes));
      else seat->task->restore(std::move(restored[number].nodes));
      if (&piece == &pieces.back()) seat->task->catch_up();
    }
  }
  tell_after(kDiskTakes, [this] { change_->copied(0, now()); });
}

void TimedJob::release(CheckpointId hold) {
  tell_tasks([hold](Seat& seat) { seat.task->release(hold); });
}

void TimedJob::carry_out(const JobEffect& effect) {
  change_->observe(effect, now());
  if (std::holds_alternative<effect::Begin>(effect)) {
    tell_after(kDiskTakes, [this] { begin(); });
  } else if (const auto* go = std::get_if<effect::Go>(&effect)) {
    tell_tasks([restored_from = go->restored_from](Seat& seat) {
      if (restored_from != 0) seat.publish(restored_from);
      seat.running = true;
    });
  } else if (const auto* trigger = std::get_if<effect::Trigger>(&effect)) {
    tell_tasks([barrier = trigger->barrier](Seat& seat) { seat.task->on_trigger(barrier); });
  } else if (const auto* wanted = std::get_if<effect::Commit>(&effect)) {
    tell_after(kDiskTakes, [this, manifest = wanted->manifest] { commit(manifest); });
  } else if (const auto* complete = std::get_if<effect::Complete>(&effect)) {
    longest_checkpoint_ = std::max(longest_checkpoint_, complete->took);
    tell_tasks([checkpoint = complete->checkpoint](Seat& seat) { seat.publish(checkpoint); });
  } else if (std::holds_alternative<effect::Kill>(effect)) {
    for (const auto& seat : seats_) seat->running = false;
    tell_after(kDiskTakes, [this] { supervisor_->gone(now()); });
  }
}

void TimedJob::commit(const Manifest& manifest) {
  newest_ = manifest;
  ledger_.complete = manifest.checkpoint;
  if (change_->stage() == ChangeDriver::Stage::Settling) change_->finish();
  supervisor_->committed(manifest.checkpoint, now());
}

void TimedJob::begin() {
  std::optional<Manifest> manifest = newest_;
  const Seats before = std::exchange(seats_, std::exchange(successors_, {}));
  if (change_->stage() == ChangeDriver::Stage::Switching) {
    change_->settle();
    manifest = rounds_.rest(*newest_);
    const auto same = staying();
    for (std::size_t number = 0; number < same.size(); ++number) {
      if (same[number]) seats_[number] = before[*same[number]];
    }
    plan_ = plans_.back().get();
  }
  while (seats_.size() < plan_->tasks.size()) seats_.push_back(std::make_shared<Seat>(*this));
  auto restored = store_.restored(*plan_, manifest ? &*manifest : nullptr);
  supervisor_->take_shape(JobShape::of(*plan_));
  supervisor_->restored(ledger_.complete);
  for (std::uint32_t number = 0; number < seats_.size(); ++number) {
    seats_[number]->connect(number, std::move(restored[number]));
    supervisor_->ready(number, now());
  }
}

}  // namespace weir::sim
