// Random graphs with several sources, branches, unions and loops. Each runs at ease, and then one task of one operator is slowed.
#include <doctest/doctest.h>

#include <array>
#include <random>

#include "support/effort.hpp"
#include "unit/coordination/queued_job.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

class RandomGraph {
 public:
  std::vector<QueuedVertex> vertices;
  std::vector<ShapeEdge> edges;

  explicit RandomGraph(std::uint64_t seed) : random_(seed) {
    const std::uint32_t sources = 1 + below(3);
    const std::uint32_t count = sources + below(6);
    for (std::uint32_t id = 0; id < count; ++id) {
      QueuedVertex& vertex = vertices.emplace_back(QueuedVertex{{}, 1 + below(4)});
      for (std::uint32_t length = 1 + below(3); length > 0; --length) {
        vertex.chain.push_back({.name = std::to_string(id) + "." + std::to_string(length), .cost_s = 1e-6 * (1 + below(15))});
      }
      if (id < sources) read(vertex);
      else connect(id, sources);
    }
    for (std::uint32_t id = 0; id < count; ++id) {
      if (std::ranges::count(edges, id, &ShapeEdge::from) == 0) vertices[id].chain.push_back(queued_sink("out " + std::to_string(id)));
    }
  }

  std::uint32_t below(std::size_t end) { return static_cast<std::uint32_t>(random_() % end); }

 private:
  void read(QueuedVertex& vertex) {
    vertex.chain.insert(vertex.chain.begin(), queued_source("in " + std::to_string(vertices.size())));
    vertex.arrivals_per_s = 200 + below(800);
    vertex.input = below(3) == 0 ? QueuedVertex::Input::Untold : QueuedVertex::Input::Arrives;
  }

  void connect(std::uint32_t id, std::uint32_t sources) {
    edges.push_back({below(id), id, Routing::Kind::Key});
    if (below(3) == 0) edges.push_back({below(id), id, Routing::Kind::Rebalance});
    if (below(5) == 0) edges.push_back({id, sources + below(id - sources + 1), Routing::Kind::Key});
  }

  std::mt19937_64 random_;
};

}  // namespace

TEST_CASE("in a random job the one task that was slowed is named, with its operator and what it waits for") {
  for (std::uint64_t seed = 1; seed <= weir::testing::effort(80, 300); ++seed) {
    CAPTURE(seed);
    RandomGraph graph(seed);
    QueuedJob job(graph.vertices, graph.edges);
    REQUIRE(job.run(8).level == "ok");

    const std::uint32_t task = graph.below(job.shape.tasks.size());
    const auto [vertex, index] = job.shape.tasks[task];
    std::vector<QueuedOperator>& chain = job.vertices[vertex].chain;
    const std::size_t first = chain.front().kind == GraphNode::Kind::Source ? 1 : 0;
    QueuedOperator& slowed = chain[first + graph.below(chain.size() - first)];
    const std::uint32_t how = graph.below(3);
    slowed.spends = std::array{&StateTimes::busy_ns, &StateTimes::blocking_ns, &StateTimes::disk_ns}[how];
    // Tasks of the model's source share one backlog, so each of them must be too slow for the job to fall behind.
    const double cost_s = (2 + graph.below(20)) / *job.monitor.task(task).in_per_s;
    if (first == 1) slowed.cost_s = cost_s;
    else slowed.costs[index] = cost_s;

    const api::HealthInfo& health = job.run(20);
    CAPTURE(health.sentence);
    const bool sinks = slowed.kind == GraphNode::Kind::Sink;
    const std::string cause = how == 2 ? "slow_disk" : sinks ? "slow_sink" : how == 1 ? "blocking_code" : "heavy_code";
    CHECK(job.causes == std::vector{cause});
    CHECK(health.vertex == vertex);
    CHECK(health.operator_name == slowed.name);
    if (first == 0 && job.vertices[vertex].parallelism > 1) CHECK(health.task == task);
  }
}
