#include <weir/graph/wiring.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>

namespace weir {
namespace {

using EndList = std::vector<std::uint32_t>;

/// A receiver tracks the idleness of a sender across all edges between them, so these are combined only together.
bool can_combine(const Plan& plan, const PlanEdge& edge) {
  return std::ranges::all_of(plan.edges, [&](const PlanEdge& other) {
    if (other.from != edge.from || other.to != edge.to) return true;
    const GraphEdge& written = plan.graph_edge(other);
    return plan.is_dealable(other) && written.channel == InputChannel::Kind::Ordinary && !written.in_loop;
  });
}

EndList tasks_of_vertex(const Plan& plan, std::uint32_t vertex) {
  EndList tasks(plan.vertices[vertex].parallelism);
  std::iota(tasks.begin(), tasks.end(), plan.first_task(vertex));
  return tasks;
}

std::vector<EndList> sender_groups(const EndList& senders, const std::vector<std::uint32_t>& worker_of_task, std::size_t receivers) {
  std::map<std::uint32_t, EndList> by_worker;
  for (const std::uint32_t task : senders) by_worker[worker_of_task.empty() ? 0 : worker_of_task[task]].push_back(task);
  const auto most = static_cast<std::size_t>(std::ceil(std::sqrt(receivers)));
  std::vector<EndList> groups;
  for (const auto& [worker, tasks] : by_worker) {
    const std::size_t first = groups.size();
    const std::size_t count = (tasks.size() + most - 1) / most;
    groups.resize(first + count);
    for (std::size_t i = 0; i < tasks.size(); ++i) groups[first + i % count].push_back(tasks[i]);
  }
  return groups;
}

void add_output(std::vector<TaskWiring>& ends, std::uint32_t from, const EndList& receivers, std::uint32_t edge) {
  const auto output = static_cast<std::uint32_t>(ends[from].output_edges.size());
  ends[from].output_edges.push_back(edge);
  std::vector<ChannelEnd>& channels = ends[from].receivers.emplace_back();
  for (const std::uint32_t to : receivers) {
    const auto input = static_cast<std::uint32_t>(ends[to].senders.size());
    ends[to].senders.push_back({from, output, static_cast<std::uint32_t>(channels.size())});
    ends[to].input_edges.push_back(edge);
    channels.push_back({to, 0, input});
  }
}

}  // namespace

Wiring Wiring::make(const Plan& plan, const std::vector<std::uint32_t>& worker_of_task, std::uint32_t most_direct) {
  std::vector<TaskWiring> ends;
  for (std::uint32_t vertex = 0; vertex < plan.vertices.size(); ++vertex) {
    for (std::uint32_t index = 0; index < plan.vertices[vertex].parallelism; ++index) ends.push_back({vertex, index, {}, {}, {}, {}});
  }
  const auto tasks = static_cast<std::uint32_t>(ends.size());
  for (std::uint32_t number = 0; number < plan.edges.size(); ++number) {
    const PlanEdge& edge = plan.edges[number];
    const EndList senders = tasks_of_vertex(plan, edge.from);
    const EndList receivers = tasks_of_vertex(plan, edge.to);
    if (receivers.size() <= most_direct || !can_combine(plan, edge)) {
      for (std::size_t i = 0; i < senders.size(); ++i)
        add_output(ends, senders[i], edge.one_to_one ? EndList{receivers[i]} : receivers, number);
      continue;
    }
    for (const EndList& group : sender_groups(senders, worker_of_task, receivers.size())) {
      const auto combiner = static_cast<std::uint32_t>(ends.size());
      ends.push_back({edge.from, ends[group.front()].index, {}, {}, {}, {}});
      for (const std::uint32_t sender : group) add_output(ends, sender, {combiner}, number);
      add_output(ends, combiner, receivers, number);
    }
  }
  return {std::move(ends), tasks};
}

}  // namespace weir
