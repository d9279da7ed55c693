// A real task whose wall clock steps.
#include <doctest/doctest.h>

#include <set>

#include <weir/dataflow/clock_steps.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/task.hpp>

using namespace weir;

namespace {

/// Runs a task of one operator, and rings its alarms by the steady clock.
class SteppedTask final : public TaskEnvironment, public TaskClocks {
 public:
  explicit SteppedTask(std::unique_ptr<Operator> op, std::size_t input_count = 1) {
    std::vector<TaskNode> nodes;
    nodes.push_back({.name = "timed", .op = std::move(op), .ports = {{{PortTarget::Kind::Edge, 0, 0}}}});
    std::vector<TaskOutput> outputs;
    outputs.push_back({global_partitioner()(0), 1, {"timed.0>next.0:0:0"}});
    task_ = std::make_unique<Task>(TaskOptions(), std::move(nodes), std::vector<TaskInput>(input_count), std::move(outputs), *this);
    task_->run(100);
  }

  void step(Duration by) { steps_.observe(offset_ += by); }
  void run_for(Duration length) {
    const ProcessingTime end = steady_ + length;
    while (!alarms_.empty() && *alarms_.begin() <= end) {
      steady_ = std::max(steady_, alarms_.extract(alarms_.begin()).value());
      task_->on_time();
      task_->run(100);
    }
    steady_ = end;
  }

 private:
  TaskTime time() const override { return steps_.time_at(steady_ + offset_); }
  ProcessingTime now() const override { return time().monotonic; }
  void wake_at(ProcessingTime due) override { alarms_.insert(due); }
  std::int64_t ticks_ns() const override { return 0; }
  void send(std::uint32_t, std::uint32_t, Element) override {}
  void grant(std::uint32_t, const Grant&) override {}
  void store(CheckpointId, std::uint32_t, StateChunk) override {}
  void snapshot_done(CheckpointId, SnapshotMode) override {}
  void finished() override {}
  Waker waker() override {
    return [] {};
  }

  ProcessingTime steady_;
  Duration offset_{0};
  ClockSteps steps_{offset_};
  std::set<ProcessingTime> alarms_;
  std::unique_ptr<Task> task_;
};

using WakeSeconds = std::vector<std::int64_t>;

/// Asks to be woken after ten seconds, and notes the time of each call.
struct TenSecondSleeper final : Operator {
  enum class Mode : std::uint8_t { Once, Periodic, Monotonic };

  TenSecondSleeper(Mode mode, WakeSeconds& woken) : mode(mode), woken(woken) {}
  void open(OperatorContext& opened) override {
    context = &opened;
    if (mode == Mode::Monotonic) use_monotonic_clock(opened);
    opened.wake_at(opened.now() + 10s);
  }
  Progress on_processing_time(ProcessingTime now) override {
    woken.push_back(now.ms / 1000);
    if (mode == Mode::Periodic) context->wake_at(now + 10s);
    return Progress::Done;
  }
  void process(BatchPtr, std::uint32_t) override {}
  void on_split(const SplitEvent&) override {}

  Mode mode;
  WakeSeconds& woken;
  OperatorContext* context = nullptr;
};

WakeSeconds wakes_after_step(TenSecondSleeper::Mode mode, Duration step, Duration length) {
  WakeSeconds woken;
  SteppedTask task(std::make_unique<TenSecondSleeper>(mode, woken));
  task.step(step);
  task.run_for(length);
  return woken;
}

struct SecondlyPolls {
  WakeSeconds wall_times;
  WakeSeconds own_times;
  std::size_t max_records = 0;
};

/// Looks for records once a second, and finds none.
struct SecondlySource final : SourceOperator {
  explicit SecondlySource(SecondlyPolls& polls) : polls(polls) {}
  void open(OperatorContext& opened) override { context = &opened; }
  Poll poll(std::size_t max_records) override {
    polls.max_records = max_records;
    if (due <= context->now()) {
      due = context->now() + 1s;
      polls.own_times.push_back(context->now().ms / 1000);
      polls.wall_times.push_back(wall_time(*context).ms / 1000);
    }
    return {Poll::State::Wait, due};
  }

  SecondlyPolls& polls;
  ProcessingTime due;
  OperatorContext* context = nullptr;
};

}  // namespace

TEST_CASE("a source keeps its pace after a step back, and its clock is never behind the wall clock") {
  SecondlyPolls polls;
  SteppedTask task(std::make_unique<SecondlySource>(polls), 0);
  task.step(-600s);
  task.run_for(2s);
  task.step(100s);
  task.run_for(1s);
  task.step(1500s);
  task.run_for(2s);
  CHECK(polls.wall_times == WakeSeconds{0, -599, -598, -497, 1004, 1005});
  CHECK(polls.own_times == WakeSeconds{0, 1, 2, 3, 1004, 1005});
}

TEST_CASE("the polls of an idle source stay small") {
  SecondlyPolls polls;
  SteppedTask(std::make_unique<SecondlySource>(polls), 0).run_for(100s);
  CHECK(polls.max_records == 8);
}

TEST_CASE("a timeout on the monotonic clock ignores steps") {
  for (const Duration step : {-600s, 600s}) {
    CHECK(wakes_after_step(TenSecondSleeper::Mode::Monotonic, step, 9s).empty());
    CHECK(wakes_after_step(TenSecondSleeper::Mode::Monotonic, step, 10s) == WakeSeconds{10});
  }
}

TEST_CASE("an operator on the wall clock is woken after its delay and at its time") {
  using enum TenSecondSleeper::Mode;
  CHECK(wakes_after_step(Once, 0s, 1h) == WakeSeconds{10});
  CHECK(wakes_after_step(Once, 600s, 1h) == WakeSeconds{601});
  CHECK(wakes_after_step(Once, -600s, 1h) == WakeSeconds{-590, 10});
  CHECK(wakes_after_step(Periodic, -600s, 30s) == WakeSeconds{-590, -580, -570});
}

TEST_CASE("rounding errors between the clocks are not steps") {
  ClockSteps steps(1000ms);
  CHECK(steps.observe(1001ms).count() == 0);
  CHECK(steps.time_at({5000}).monotonic.ms == 5000);
}
