#include "sim/scheduler/sim_tasks.hpp"

#include <algorithm>
#include <atomic>
#include <memory>
#include <sstream>
#include <utility>

#include <weir/dataflow/combiner.hpp>

namespace weir::sim {

/// One task, its world, and what is on its way to it.
class SimTask final : public TaskEnvironment {
 public:
  SimTask(Attempt& attempt, std::uint32_t number) : attempt_(&attempt), number_(number), slow_(attempt.random_() % 5 == 0) {}

  void start(RestoredTask restored) {
    auto inputs = connect(restored);
    auto outputs = attempt_->plan_.make_outputs(number_, attempt_->wiring_.ends);
    if (task_) task_->take_over(std::move(restored.nodes), std::move(inputs), std::move(outputs));
    else task_ = std::make_unique<Task>(options(), nodes(std::move(restored.nodes)), std::move(inputs), std::move(outputs), *this);
  }
  void begin_round(TaskChunks lists) {
    if (!task_) return void(task_ = std::make_unique<Task>(options(), nodes(std::move(lists)), *this));
    task_->begin_round();
    task_->restore(std::move(lists));
  }
  /// As that task of the next attempt. Orders come before the switch does; grants that are on their way are lost.
  void stay(Attempt& attempt, std::uint32_t number, RestoredTask restored) {
    while (deliver_order()) {}
    attempt_ = &attempt;
    number_ = number;
    scheduled_ = true;
    task_->rewire(attempt.plan_.make_ports(number), connect(restored), attempt.plan_.make_outputs(number, attempt.wiring_.ends));
  }

  // What arrives: one thing of the kind chosen by `turn`. False when there is none.
  bool deliver_element(std::size_t turn) {
    for (std::size_t i = 0; i < arriving_.size(); ++i) {
      const auto channel = static_cast<std::uint32_t>((turn + i) % arriving_.size());
      auto& queue = arriving_[channel];
      if (queue.empty()) continue;
      Element element = std::move(queue.front());
      queue.pop_front();
      task_->on_element(channel, std::move(element));
      scheduled_ = true;
      return true;
    }
    return false;
  }
  bool deliver_grant(std::size_t turn) {
    for (std::size_t i = 0; i < granted_.size(); ++i) {
      const auto edge = static_cast<std::uint32_t>((turn + i) % granted_.size());
      for (std::size_t k = 0; k < granted_[edge].size(); ++k) {
        const auto channel = static_cast<std::uint32_t>((turn / 7 + k) % granted_[edge].size());
        auto& queue = granted_[edge][channel];
        if (queue.empty()) continue;
        const Grant grant = queue.front();
        queue.pop_front();
        task_->on_grant(edge, channel, grant);
        scheduled_ = true;
        return true;
      }
    }
    return false;
  }
  bool deliver_order() {
    if (orders_.empty()) return false;
    const Order order = orders_.front();
    orders_.pop_front();
    if (const auto* barrier = std::get_if<Barrier>(&order)) task_->on_trigger(*barrier);
    if (const auto* abandon = std::get_if<Abandon>(&order)) task_->on_abandoned(abandon->checkpoint);
    if (const auto* release = std::get_if<Release>(&order)) task_->release(release->checkpoint);
    if (const auto* complete = std::get_if<Complete>(&order)) {
      task_->on_complete(complete->checkpoint);
      attempt_->job_.on_completed(number_, complete->checkpoint);
    }
    scheduled_ = true;
    return true;
  }
  bool run(Hurry hurry) {
    if (woken_->exchange(false)) {
      task_->on_wake();
      scheduled_ = true;
    }
    if (!scheduled_ || (hurry == Hurry::No && slow_ && attempt_->random_() % 32 != 0)) return false;
    const bool more = task_->run(1 + attempt_->random_() % 8);
    scheduled_ = std::exchange(may_not_store_, false) || more;
    return true;
  }
  bool tick() {
    if (!alarm_ || *alarm_ > attempt_->clock_) return false;
    alarm_.reset();
    task_->on_time();
    scheduled_ = true;
    return true;
  }

  // TaskEnvironment
  void send(std::uint32_t edge, std::uint32_t channel, Element element) override {
    attempt_->send(wiring().receivers[edge][channel], std::move(element));
  }
  void grant(std::uint32_t channel, const Grant& grant) override { attempt_->grant(wiring().senders[channel], grant); }
  void store(CheckpointId checkpoint, std::uint32_t node, StateChunk chunk) override {
    attempt_->job_.on_store(number_, checkpoint, node, std::move(chunk));
  }
  /// Now and then the writer has enough to do; the task runs again soon.
  bool may_store() const override {
    may_not_store_ = attempt_->random_() % 4 == 0;
    return !may_not_store_;
  }
  void snapshot_done(CheckpointId checkpoint, SnapshotMode mode) override { attempt_->job_.on_snapshot_done(number_, checkpoint, mode); }
  void finished() override {}
  ProcessingTime now() const override { return attempt_->clock_; }
  std::int64_t ticks_ns() const override { return ticks_ += static_cast<std::int64_t>(attempt_->random_() % 3'000'000); }
  /// Like a task's actor: the earliest alarm only; what asked for a later one must ask again.
  void wake_at(ProcessingTime time) override {
    if (!alarm_ || time < *alarm_) alarm_ = time;
  }
  Waker waker() override {
    return [woken = woken_] { *woken = true; };
  }

  bool finished_() const { return task_->finished(); }
  const std::optional<ProcessingTime>& alarm() const { return alarm_; }

  std::size_t in_transit() const {
    std::size_t elements = 0;
    for (const auto& channel : arriving_) elements += channel.size();
    return elements;
  }

  std::string describe() const {
    std::ostringstream text;
    text << attempt_->plan_.task_name(number_) << (task_->finished() ? " finished" : "") << (task_->blocked() ? " blocked" : "")
         << " watermark " << task_->watermark().ms << " queued";
    for (std::uint32_t channel = 0; channel < std::min(arriving_.size(), task_->gate().channels()); ++channel) {
      text << ' ' << task_->gate().queued_batches(channel) << '+' << arriving_[channel].size();
    }
    return text.str();
  }

 private:
  const TaskWiring& wiring() const { return attempt_->wiring_.ends[number_]; }

  TaskOptions options() const {
    TaskOptions options;
    options.task = wiring().index;
    options.parallelism = attempt_->plan_.vertices[wiring().vertex].parallelism;
    options.key_groups = attempt_->plan_.options.key_groups;
    options.cuts = attempt_->plan_.ranges(wiring().vertex).cuts;
    options.checkpointed = true;
    options.isolating = attempt_->options_.isolating;
    options.alignment_limit = attempt_->options_.alignment_limit;
    options.credit = attempt_->options_.credit;
    options.disk = attempt_->options_.disk;
    options.state.uses_disk = options.disk != nullptr;
    return options;
  }

  std::vector<TaskNode> nodes(TaskChunks restored) const {
    auto nodes = attempt_->plan_.make_nodes(number_);
    for (std::size_t i = 0; i < restored.size(); ++i) nodes[i].restored = std::move(restored[i]);
    return nodes;
  }

  std::vector<TaskInput> connect(RestoredTask& restored) {
    arriving_ = std::vector<std::deque<Element>>(wiring().senders.size());
    granted_.clear();
    for (const auto& receivers : wiring().receivers) granted_.emplace_back(receivers.size());
    auto inputs = attempt_->plan_.make_inputs(number_, attempt_->wiring_.ends);
    combine_inputs(restored, attempt_->plan_.tasks[number_], attempt_->wiring_, number_);
    restore_inputs(restored, inputs);
    return inputs;
  }

  /// Something is sent to this task: it will get it some time. What is on its way is within the window (I3).
  void arrive(std::uint32_t channel, Element element) {
    WEIR_CHECK(!ended(channel), "something was sent behind the end of channel", channel, attempt_->plan_.task_name(number_));
    const bool batch = is_batch(element);
    arriving_[channel].push_back(std::move(element));
    const PlanEdge& edge = attempt_->plan_.edges[wiring().input_edges[channel]];
    if (!batch || attempt_->plan_.graph_edge(edge).channel == InputChannel::Kind::Feedback) return;
    if (attempt_->wiring_.is_combiner(wiring().senders[channel].task)) return;  // it overdraws before a barrier
    const auto under_way = static_cast<std::size_t>(std::count_if(arriving_[channel].begin(), arriving_[channel].end(), is_batch));
    const std::size_t queued = task_->credited_batches(channel);
    WEIR_CHECK(under_way + queued <= attempt_->options_.credit.window, "more batches are under way than the window allows:", under_way,
               queued);
  }

  bool ended(std::uint32_t channel) const {
    return !arriving_[channel].empty() && std::holds_alternative<End>(arriving_[channel].back());
  }

  Attempt* attempt_;
  std::uint32_t number_;
  bool slow_;  // so that those before it run out of credit
  std::vector<std::deque<Element>> arriving_;             // by channel
  std::vector<std::vector<std::deque<Grant>>> granted_;   // by edge and channel
  std::deque<Order> orders_;
  std::unique_ptr<Task> task_;
  bool scheduled_ = true;
  const std::shared_ptr<std::atomic<bool>> woken_ = std::make_shared<std::atomic<bool>>(false);  // a waker may outlive its task
  mutable bool may_not_store_ = false;  // was the last answer
  std::optional<ProcessingTime> alarm_;
  mutable std::int64_t ticks_ = 0;

  friend class Attempt;
};

/// A combiner, and the calls that are on their way to it.
class SimCombiner {
 public:
  using Call = std::function<void(Combiner&)>;

  SimCombiner(Attempt& attempt, const TaskWiring& wiring)
      : attempt_(attempt),
        combiner_({static_cast<std::uint32_t>(wiring.senders.size()), static_cast<std::uint32_t>(wiring.receivers[0].size()),
                   attempt.plan_.vertices[wiring.vertex].idle_together},
                  {.isolating = attempt.options_.isolating, .credit = attempt.options_.credit},
                  {[&](std::uint32_t receiver, Element element) { attempt.send(wiring.receivers[0][receiver], std::move(element)); },
                   [&](std::uint32_t sender, const Grant& grant) { attempt.grant(wiring.senders[sender], grant); }}) {}

  enum class From : std::uint8_t { Sender, Receiver, Job };
  void post(From from, std::uint32_t channel, Call call) { calls_[{from, channel}].push_back(std::move(call)); }

  /// Delivers one call, or runs. False if there is nothing to do.
  bool step() {
    if (is_due_ && (calls_.empty() || attempt_.random_() % 3 == 0)) {
      is_due_ = combiner_.run(ticks_ += static_cast<std::int64_t>(attempt_.random_() % 500'000)).has_value();
      return true;
    }
    if (calls_.empty()) return false;
    const auto queue = std::next(calls_.begin(), static_cast<std::ptrdiff_t>(attempt_.random_() % calls_.size()));
    queue->second.front()(combiner_);
    queue->second.pop_front();
    if (queue->second.empty()) calls_.erase(queue);
    is_due_ = true;
    return true;
  }

 private:
  Attempt& attempt_;
  Combiner combiner_;
  std::map<std::pair<From, std::uint32_t>, std::deque<Call>> calls_;
  std::int64_t ticks_ = 0;
  bool is_due_ = false;
};

void Attempt::send(const ChannelEnd& to, Element element) {
  if (!wiring_.is_combiner(to.task)) return tasks_[to.task]->arrive(to.channel, std::move(element));
  const auto call = [to, sent = std::make_shared<Element>(std::move(element))](Combiner& combiner) {
    combiner.on_element(to.channel, std::move(*sent));
  };
  combiners_[to.task - wiring_.tasks]->post(SimCombiner::From::Sender, to.channel, call);
}

void Attempt::grant(const ChannelEnd& to, const Grant& grant) {
  if (!wiring_.is_combiner(to.task)) return tasks_[to.task]->granted_[to.edge][to.channel].push_back(grant);
  combiners_[to.task - wiring_.tasks]->post(SimCombiner::From::Receiver, to.channel,
                                            [=](Combiner& combiner) { combiner.on_grant(to.channel, grant); });
}

Attempt::Attempt(const Plan& plan, const AttemptOptions& options, Attempt* before, JobSide& job, const ProcessingTime& clock,
                 std::mt19937_64& random)
    : plan_(plan), options_(options), job_(job), clock_(clock), random_(random), before_(before) {
  std::vector<std::uint32_t> workers(options.combines ? plan.tasks.size() : 0);
  for (std::uint32_t& worker : workers) worker = random() % 4 == 0 ? 1 : 0;
  wiring_ = Wiring::make(plan, workers, options.combines && random() % 4 != 0 ? 1 : kMostDirectReceivers);
  for (std::uint32_t end = wiring_.tasks; end < wiring_.ends.size(); ++end)
    combiners_.push_back(std::make_unique<SimCombiner>(*this, wiring_.ends[end]));
  if (before != nullptr) stays_ = plan.same_tasks(before->plan_);
  stays_.resize(plan.tasks.size());
  for (std::uint32_t number = 0; number < plan.tasks.size(); ++number) {
    if (stays_[number] && random() % 3 == 0) stays_[number].reset();  // it moves to another node
    tasks_.push_back(stays_[number] ? nullptr : std::make_unique<SimTask>(*this, number));
  }
}

void Attempt::follow(std::vector<std::vector<RestoredTask>> pieces) {
  for (std::uint32_t number = 0; number < tasks_.size(); ++number) {
    if (stays_[number]) continue;
    SimTask& successor = *tasks_[number];
    successor.begin_round(std::move(pieces.front()[number].nodes));
    for (std::size_t piece = 1; piece < pieces.size(); ++piece) successor.task_->restore(std::move(pieces[piece][number].nodes));
    successor.task_->catch_up();
  }
}

std::size_t Attempt::start(std::vector<RestoredTask> restored) {
  std::size_t stayed = 0;
  for (std::uint32_t number = 0; number < tasks_.size(); ++number) {
    if (!stays_[number]) {
      tasks_[number]->start(std::move(restored[number]));
      continue;
    }
    tasks_[number] = std::move(before_->tasks_[*stays_[number]]);
    tasks_[number]->stay(*this, number, std::move(restored[number]));
    ++stayed;
  }
  return stayed;
}

Attempt::~Attempt() = default;

bool Attempt::deliver_something() {
  const std::size_t start = random_();
  for (std::size_t i = 0; i < wiring_.ends.size(); ++i) {
    const std::size_t end = (start + i) % wiring_.ends.size();
    if (end >= tasks_.size()) {
      if (combiners_[end - tasks_.size()]->step()) return true;
      continue;
    }
    SimTask& task = *tasks_[end];
    const std::size_t turn = random_() >> 8;
    switch (turn % 3) {
      case 0:
        if (task.deliver_order() || task.deliver_grant(turn) || task.deliver_element(turn)) return true;
        break;
      case 1:
        if (task.deliver_grant(turn) || task.deliver_element(turn) || task.deliver_order()) return true;
        break;
      default:
        if (task.deliver_element(turn) || task.deliver_grant(turn) || task.deliver_order()) return true;
    }
  }
  return false;
}

bool Attempt::run_something(Hurry hurry) {
  const std::size_t start = random_();
  for (std::size_t i = 0; i < tasks_.size(); ++i) {
    if (tasks_[(start + i) % tasks_.size()]->run(hurry)) return true;
  }
  return false;
}

bool Attempt::tick_something() {
  const std::size_t start = random_();
  for (std::size_t i = 0; i < tasks_.size(); ++i) {
    if (tasks_[(start + i) % tasks_.size()]->tick()) return true;
  }
  return false;
}

void Attempt::order(std::uint32_t task, Order order) { tasks_[task]->orders_.push_back(std::move(order)); }

void Attempt::order_all(const Order& each) {
  for (std::uint32_t task = 0; task < tasks_.size(); ++task) order(task, each);
  const auto* abandon = std::get_if<Abandon>(&each);
  if (abandon == nullptr) return;
  for (const auto& one : combiners_)
    one->post(SimCombiner::From::Job, 0, [id = abandon->checkpoint](Combiner& combiner) { combiner.on_abandoned(id); });
}

std::size_t Attempt::in_transit() const {
  std::size_t elements = 0;
  for (const auto& task : tasks_) elements += task->in_transit();
  return elements;
}

bool Attempt::all_finished() const {
  return std::all_of(tasks_.begin(), tasks_.end(), [](const auto& task) { return task->finished_(); });
}

std::optional<ProcessingTime> Attempt::next_alarm() const {
  std::optional<ProcessingTime> next;
  for (const auto& task : tasks_) {
    if (task->alarm() && (!next || *task->alarm() < *next)) next = task->alarm();
  }
  return next;
}

std::string Attempt::describe() const {
  std::string text;
  for (const auto& task : tasks_) text += "  " + task->describe() + "\n";
  return text;
}

}  // namespace weir::sim
