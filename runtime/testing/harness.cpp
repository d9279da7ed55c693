#include <weir/testing/harness.hpp>

#include <algorithm>

#include <weir/operators/timer_service.hpp>
#include <weir/testing/plan_runner.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kSeed = 1;  // of the order between tasks: the same in every run
constexpr Duration kPatience = 1min;
// A step that waits for another input, such as a lookup for its table, must not keep records of the test from others.
constexpr CreditOptions kNoPressure{.window = 1 << 20, .smallest_window = 1 << 20, .first_batch = 64, .turn = Duration(0)};

}  // namespace

/// How far an input had got; a job that goes on says so again.
struct Told {
  EventTime watermark = EventTime::min();
  bool idle = false;
};
WEIR_RECORD(Told, watermark, idle);

/// Says what the test has told it to.
class Harness::FedSource final : public SourceOperator {
 public:
  explicit FedSource(std::shared_ptr<Feed> feed) : feed_(std::move(feed)) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    told_ = &context.state().list<Told>("told", ChunkKind::Union);
    if (told_->empty()) told_->emplace_back();
    if (told().idle) feed_->waiting.push_front(Idle{});
    if (told().watermark != EventTime::min()) feed_->waiting.push_front(Watermark{told().watermark});
  }

  Poll poll(std::size_t) override {
    if (feed_->waiting.empty()) return {feed_->ended ? Poll::State::End : Poll::State::Wait, {}};
    Element element = std::move(feed_->waiting.front());
    feed_->waiting.pop_front();
    told().idle = std::holds_alternative<Idle>(element);
    if (is_batch(element)) {
      context_->emit(0, take_batch(element));
    } else if (told().idle) {
      context_->emit_idle();
    } else {
      told().watermark = std::max(told().watermark, std::get<Watermark>(element).time);
      context_->emit_watermark(told().watermark);
    }
    return {};
  }

 private:
  Told& told() { return told_->front(); }

  std::shared_ptr<Feed> feed_;  // with the input
  OperatorContext* context_ = nullptr;
  std::vector<Told>* told_ = nullptr;
};

class Harness::Runner final : public testing::PlanRunner {
 public:
  using PlanRunner::PlanRunner;
};

Harness::Harness(std::uint32_t parallelism) : parallelism_(parallelism) { graph_.name = "harness"; }

Harness::~Harness() = default;

NodeId Harness::add_input(std::shared_ptr<Feed> feed) {
  require_unstarted();
  feeds_.push_back(feed);
  return add_node(graph_, GraphNode::Kind::Source, "input", {.parallelism = 1}, [feed] { return std::make_unique<FedSource>(feed); });
}

NodeId Harness::add_output(NodeId from, OperatorFactory make) {
  require_unstarted();
  // In the task that makes the records, where they are in order.
  return add_node(graph_, GraphNode::Kind::Sink, "output", {.parallelism = graph_.nodes[from].parallelism}, std::move(make));
}

void Harness::require_unstarted() const {
  if (runner_) throw Failure("the harness is already running; name all inputs and outputs before the first record, watermark or tick");
}

void Harness::start(const StoredJob* stored) {
  runner_.reset();
  ++run_;
  refused_ = true;
  // A snapshot cannot wait for asynchronous calls here: the test answers them, and moves the clock, on this thread.
  JobGraph graph = graph_;
  for (GraphEdge& edge : graph.edges) edge.inherits_key_order = false;
  runner_ = std::make_unique<Runner>(std::move(graph), PlanOptions{.parallelism = parallelism_}, kSeed, stored, kNoPressure);
  refused_ = false;
  runner_->hold_clock(clock_);
  runner_->run();
}

void Harness::run() {
  if (refused_) throw Failure("the harness cannot continue, because its last restore failed; restore another snapshot");
  if (!runner_) start(nullptr);
  runner_->wake_all();
  runner_->run();
}

void Harness::await() {
  if (!runner_) start(nullptr);  // a run would take the wake that is waited for
  if (!runner_->await_wake(kPatience)) throw Failure("the harness timed out after waiting a minute for the job to make progress");
  run();
}

void Harness::say(Feed& feed, Element element) {
  if (feed.ended) throw Failure("the input has ended; nothing can follow");
  if (std::holds_alternative<End>(element)) feed.ended = true;
  else feed.waiting.push_back(std::move(element));
  run();
}

void Harness::advance_watermark(EventTime time) {
  for (const auto& feed : feeds_) {
    if (!feed->ended) feed->waiting.push_back(Watermark{time});
  }
  run();
}

void Harness::advance_clock(Duration by) {
  run();
  runner_->advance(by);
  clock_ = clock_ + by;
}

void Harness::end() {
  for (const auto& feed : feeds_) feed->ended = true;
  run();
}

Harness::Snapshot Harness::snapshot() {
  run();
  runner_->trigger(Barrier::Mode::Savepoint);
  runner_->run([&] { return runner_->checkpoint() != nullptr; });
  WEIR_CHECK(runner_->checkpoint() != nullptr, "the snapshot is not complete, and nothing can go on");
  Snapshot snapshot;
  snapshot.stored_ = runner_->take_checkpoint();
  for (const auto& feed : feeds_) snapshot.ended_.push_back(feed->ended);
  runner_->publish();
  run();
  return snapshot;
}

Harness::Counts Harness::counts(const std::string& name) {
  if (std::ranges::count(graph_.nodes, name, &GraphNode::name) == 0) throw Failure("the pipeline has no operator '" + name + "'");
  const Snapshot taken = snapshot();
  const auto stored = taken.stored_->operators.find(name);
  Counts found;
  if (stored == taken.stored_->operators.end()) return found;
  for (const StoredTask& task : stored->second.tasks) {
    for (const StateChunk& chunk : task.chunks) {
      if (chunk.kind != ChunkKind::Entries || chunk.table.starts_with(kOnlyOnDisk)) continue;
      if (chunk.table == kEventTimersTable) found.event_timers += chunk.block.rows;
      else if (chunk.table == kProcessingTimersTable) found.processing_timers += chunk.block.rows;
      else found.entries += chunk.block.rows;
    }
  }
  return found;
}

void Harness::restore(const Snapshot& snapshot, std::optional<std::uint32_t> parallelism) {
  parallelism_ = parallelism.value_or(parallelism_);
  for (std::size_t input = 0; input < feeds_.size(); ++input) {
    *feeds_[input] = {.waiting = {}, .ended = input < snapshot.ended_.size() && snapshot.ended_[input]};
  }
  start(snapshot.stored_.get());
}

}  // namespace weir
