// What a leader spends on a large cluster: its real classes, in one thread, without a network. Each row has ten times the nodes, jobs or
// tasks of the row before, so a cost that grows much more than tenfold grows faster than the work.
//
// `deploy/build growth && build/bin/growth` prints CPU times, as medians of five rounds.
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <functional>

#include <weir/coordination/membership.hpp>
#include <weir/coordination/placement.hpp>
#include <weir/wire/cluster_state_codec.hpp>

#include "unit/coordination/queued_job.hpp"

namespace {

using namespace weir;
using namespace weir::testing;

constexpr std::uint32_t kSlotsOfNode = 16;
constexpr std::uint32_t kPartsOfTask = 8;  // in a manifest: a base and its increments

double median_ms(const std::function<void()>& work) {
  std::vector<double> turns;
  for (int turn = 0; turn < 5; ++turn) {
    const std::clock_t start = std::clock();
    work();
    turns.push_back(1e3 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC);
  }
  std::ranges::sort(turns);
  return turns[2];
}

void show(const char* what, double figure, const char* unit = "ms") { std::printf("  %-60s %10.3f %s\n", what, figure, unit); }

void show_placement(std::uint32_t node_count, std::uint32_t slots) {
  std::vector<PlacementNode> nodes;
  std::set<ClusterNodeId> alive;
  for (ClusterNodeId id = 1; id <= node_count; ++id) {
    nodes.push_back({id, "node", kSlotsOfNode});
    alive.insert(id);
  }
  PlacementRequest request{.job = 1, .name = "job", .slots = slots};
  std::vector<ClusterNodeId> placed;
  show("placing a job with a slot for each task", median_ms([&] { placed = place(request, nodes).or_throw(); }));
  request.former = placed;
  for (const ClusterNodeId node : placed) request.holders.push_back({node, node % node_count + 1});
  nodes.resize(node_count - node_count / 10);
  show("again after a tenth of the nodes is lost", median_ms([&] { placed = place(request, nodes).or_throw(); }));
  show("choosing the replicas of a checkpoint", median_ms([&] {
         for (const ClusterNodeId node : alive) keepers(1, node, alive, 2);
       }));
}

void show_heartbeats(std::uint32_t nodes) {
  const auto announced = [](ClusterNodeId id) { return NodeAnnouncement{{id, "node", "host:" + std::to_string(id)}, 1, 1, "1.0.0"}; };
  const ProcessingTime now;
  Membership members(announced(1), {}, now);
  for (ClusterNodeId id = 2; id <= nodes; ++id) members.join(announced(id), now).or_throw();
  show("a second of heartbeats, on each node", median_ms([&] {
         for (ClusterNodeId id = 2; id <= nodes; ++id) members.heartbeat(id, 1, now).or_throw();
         for (int tick = 0; tick < 4; ++tick) members.tick(now);
       }));
}

Manifest manifest_of(std::uint64_t checkpoint, std::uint32_t tasks) {
  Manifest manifest{.checkpoint = checkpoint, .job = "job", .attempt = 1, .operators = {{"sum", 0, tasks, {}}}};
  for (std::uint32_t part = 0; part < tasks * kPartsOfTask; ++part)
    manifest.operators[0].parts.push_back({.chunk = {1, 0, part / kPartsOfTask, part}, .table = "sums", .groups = {0, 1}});
  return manifest;
}

/// The first job has `tasks` tasks, and the others ten.
void show_log(std::uint32_t jobs, std::uint32_t tasks) {
  ClusterState state;
  const auto log = [&](const ClusterCommand& command) { state.apply(wire::decode_command(wire::encode(command)).or_throw()).or_throw(); };
  log(command::AdmitNode{{1, "node", "host:1"}});
  for (JobId job = 1; job <= jobs; ++job) {
    log(command::Submit{{.name = "job", .bundle = std::string(64, 'a')}, std::to_string(job)});
    log(command::BeginAttempt{job, 1, {1}});
  }
  std::uint64_t checkpoint = 0;
  show("logging a checkpoint of the large job", median_ms([&] { log(command::CommitCheckpoint{1, manifest_of(++checkpoint, tasks)}); }));
  show("its entry", static_cast<double>(wire::encode(command::CommitCheckpoint{1, manifest_of(1, tasks)}).size()) / 1e6, "MB");
  show("logging one of each other job", median_ms([&] {
         ++checkpoint;
         for (JobId job = 2; job <= jobs; ++job) log(command::CommitCheckpoint{job, manifest_of(checkpoint, 10)});
       }));
  std::size_t bytes = 0;
  show("the log's snapshot", median_ms([&] { bytes = wire::encode(state).size(); }));
  show("its size", static_cast<double>(bytes) / 1e6, "MB");
}

/// A line of keyed steps, with fifty tasks each.
void show_monitor(std::uint32_t nodes, std::uint32_t tasks) {
  constexpr std::uint32_t kParallelism = 50;
  std::vector<QueuedVertex> vertices{{{queued_source("source")}, kParallelism, 100'000}};
  std::vector<ShapeEdge> edges;
  for (std::uint32_t id = 1; id < tasks / kParallelism; ++id) {
    vertices.push_back({{{"step " + std::to_string(id)}}, kParallelism});
    edges.push_back({id - 1, id, Routing::Kind::Key});
  }
  QueuedJob job(vertices, edges);
  for (std::uint32_t task = 0; task < tasks; ++task) job.seen.node_of_task[task] = std::to_string(task % nodes);
  for (std::uint32_t node = 0; node < nodes; ++node) job.seen.workers.push_back({std::to_string(node), 1 << 20, 1 << 30});
  job.run(12);
  show("a second of the large job's diagnosis", median_ms([&] { job.monitor.observe(job.seen); }));
  show("its graph for the dashboard", median_ms([&] { job.monitor.flow(); }));
}

}  // namespace

int main() try {
  for (const std::uint32_t count : {10U, 100U, 1000U}) {
    std::printf("%u nodes, %u jobs, one of them with %u tasks\n", count, count, 10 * count);
    show_placement(count, 10 * count);
    show_heartbeats(count);
    show_log(count, 10 * count);
    show_monitor(count, 10 * count);
  }
  return 0;
} catch (const std::exception& failure) {
  std::fprintf(stderr, "%s\n", failure.what());
  return 1;
}
