#include <weir/actors/task_reporter.hpp>

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

namespace weir {
namespace {

constexpr std::uint64_t kReportsPerStateSample = 64;
constexpr Duration kBetweenStateSamples{500};  // the maximum, for a backpressured task that rarely runs

TaskLayout layout_of_task(const TaskActorOptions& options, const Task& task) {
  const Plan& plan = *options.plan;
  const TaskWiring& wiring = plan.tasks[options.number];
  const Wiring& wired = options.exchange->wiring;
  TaskLayout layout{task.operator_metrics(), wired.ends[options.number].input_edges};
  for (const ChannelEnd& sender : wired.ends[options.number].senders) layout.senders.push_back(wired.task_of(sender.task));
  const std::vector<NodeId>& chain = plan.vertices[wiring.vertex].nodes;
  for (std::size_t index = 0; index < wiring.output_edges.size(); ++index) {
    const GraphEdge& edge = plan.graph_edge(plan.edges[wiring.output_edges[index]]);
    TaskLayout::Output& output = layout.outputs.emplace_back();
    output.edge = wiring.output_edges[index];
    output.node = static_cast<std::uint32_t>(std::ranges::find(chain, edge.from) - chain.begin());
    output.port = edge.port;
    for (const ChannelEnd& receiver : wiring.receivers[index]) output.receivers.push_back(receiver.task);
  }
  return layout;
}

}  // namespace

void TaskReporter::open(Task& task, std::function<void()> ask_to_measure) {
  reports_ = 0;
  cell().operators.show(task.operator_metrics());
  cell().meter.open(layout_of_task(options_, task));
  cell().meter.show_stored(stored_sizes_.bytes());
  task.count_in(cell().meter);
  cell().bell.connect(std::move(ask_to_measure));
}

void TaskReporter::start(std::int64_t now_ns) {
  counting_ = true;
  cell().meter.enter(now_ns, {TimeState::Kind::Ready});
}

void TaskReporter::stop(std::int64_t now_ns) {
  if (!std::exchange(counting_, false)) return;
  cell().run.end();
  cell().meter.enter(now_ns, {TimeState::Kind::Idle});
}

void TaskReporter::begin_call(std::int64_t now_ns) {
  if (!counting_) return;
  cell().meter.enter(now_ns, {TimeState::Kind::Running});
  cell().run.begin();
}

void TaskReporter::leave(const Task& task, std::int64_t now_ns, TimeState::Kind otherwise) {
  if (!counting_) return;
  cell().run.end();
  TimeState state = task.waiting_state();
  if (state.kind == TimeState::Kind::Backpressured) {
    const SharedExchange& exchange = *options_.exchange;
    const std::uint32_t end = exchange.wiring.ends[options_.number].receivers[state.output][state.channel].task;
    if (exchange.wiring.is_combiner(end)) state.channel = exchange.blocking_receivers[end].load(std::memory_order_relaxed);
  }
  cell().meter.enter(now_ns, state.kind == TimeState::Kind::Idle ? TimeState{otherwise} : state);
}

void TaskReporter::begin_run(std::int64_t now_ns) {
  run_began_ns_ = now_ns;
  begin_call(now_ns);
  cell().waits.note(now_ns, TaskWait::Nothing, capacity_in_use_);
}

void TaskReporter::end_run(Task& task, std::int64_t now_ns) {
  TaskCell& cell = this->cell();
  capacity_in_use_ = task.capacity_in_use();
  cell.waits.note(now_ns, task.waits_for(), capacity_in_use_);
  cell.meter.end_run(now_ns);
  leave(task, now_ns, TimeState::Kind::Idle);
  const auto busy_ns = static_cast<std::uint64_t>(now_ns - run_began_ns_ - std::exchange(waited_ns_, 0));
  cell.busy_ns.store(cell.busy_ns.load(std::memory_order_relaxed) + busy_ns, std::memory_order_relaxed);
  report(task);
}

void TaskReporter::begin_credit_wait(Task& task, std::int64_t now_ns) {
  report(task);
  credit_wait_began_ns_ = now_ns;
  cell().waits.note(now_ns, TaskWait::Credit, 0);
  leave(task, now_ns, TimeState::Kind::Idle);
}

void TaskReporter::end_credit_wait(std::int64_t now_ns) {
  cell().waits.note(now_ns, TaskWait::Nothing, 0);
  begin_call(now_ns);
  waited_ns_ += now_ns - credit_wait_began_ns_;
}

void TaskReporter::add_chunk(CheckpointId checkpoint, std::uint32_t node, const StateChunk& chunk) {
  cell().meter.stores(checkpoint, chunk.block.size_bytes());
  stored_sizes_.add(checkpoint, node, chunk);
}

void TaskReporter::end_snapshot(const Task& task, CheckpointId checkpoint, SnapshotMode mode) {
  stored_sizes_.finish(checkpoint, mode, task.state_bytes());
  cell().meter.show_stored(stored_sizes_.bytes());
}

void TaskReporter::report(Task& task) {
  TaskCell& cell = this->cell();
  const TaskMetrics& metrics = task.metrics();
  constexpr auto relaxed = std::memory_order_relaxed;
  cell.records_in.store(metrics.records_in, relaxed);
  cell.records_out.store(metrics.records_out, relaxed);
  cell.records_read.store(metrics.records_read, relaxed);
  cell.records_written.store(task.records_written(), relaxed);
  cell.records_dropped.store(metrics.records_dropped, relaxed);
  cell.snapshot_ns.store(metrics.snapshot_ns, relaxed);
  cell.longest_pause_ns.store(metrics.longest_pause_ns, relaxed);
  cell.watermark_ms.store(task.watermark().ms, relaxed);
  cell.blocked.store(task.blocked(), relaxed);
  cell.limited.store(metrics.limited, relaxed);
  if (reports_++ % kReportsPerStateSample == 0 || steady_now() - sampled_at_ >= kBetweenStateSamples) show_state_and_skew(task);
}

void TaskReporter::measure(Task& task) {
  task.measure();
  if (task.blocked()) leave(task, steady_ns(), TimeState::Kind::Idle);  // a combiner may wait for another receiver by now
  show_state_and_skew(task);
}

void TaskReporter::show_state_and_skew(Task& task) {
  sampled_at_ = steady_now();
  TaskCell& cell = this->cell();
  const TaskWiring& wiring = options_.plan->tasks[options_.number];
  const std::uint64_t stored = std::accumulate(stored_sizes_.bytes().begin(), stored_sizes_.bytes().end(), std::uint64_t{0});
  cell.state_bytes.store(std::max<std::uint64_t>(task.state_bytes(), stored), std::memory_order_relaxed);
  std::map<std::uint32_t, wire::HotKey> hot;
  for (std::uint32_t edge = 0; edge < wiring.output_edges.size(); ++edge) {
    const std::uint32_t vertex = options_.plan->edges[wiring.output_edges[edge]].to;
    cell.key_loads.add(vertex, task.take_loads(edge));
    if (auto key = task.frequent_key(edge))
      hot[vertex] = {key_group_of(key->hash, options_.task.key_groups), std::move(key->text), key->share};
  }
  cell.skew.show_keys(std::move(hot));
  if (const auto split = task.position().origin.split; split && wiring.senders.empty()) cell.skew.show_split(*split);
}

}  // namespace weir
