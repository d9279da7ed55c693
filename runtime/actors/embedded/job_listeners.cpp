#include <weir/actors/job_listeners.hpp>

#include <algorithm>
#include <atomic>

#include <weir/graph/job_listener.hpp>

namespace weir {

void JobListeners::start(const JobGraph& graph) {
  const std::lock_guard lock(mutex_);
  for (const GraphNode& node : graph.nodes) {
    if (has_ended_ || !node.listener || std::ranges::count(started_, std::pair(node.name, node.listener)) > 0) continue;
    const auto predecessor = std::ranges::find_if(started_, [&](const auto& one) { return one.first == node.name; });
    node.listener->on_start(predecessor == started_.end() ? nullptr : predecessor->second.get());
    started_.emplace_back(node.name, node.listener);
  }
}

void JobListeners::end(const std::string& reason) {
  const std::lock_guard lock(mutex_);
  has_ended_ = true;
  for (const auto& [name, listener] : std::exchange(started_, {})) {
    if (const std::string warning = listener->on_end(reason); !warning.empty()) warn_(std::string(name).append(": ").append(warning));
  }
}

void notify_removed_listeners(const JobGraph& before, const JobGraph& after) {
  for (const GraphNode& node : before.nodes) {
    if (node.listener && std::ranges::count(after.nodes, node.listener, &GraphNode::listener) == 0) node.listener->on_removed();
  }
}

void prepare_listeners_for_stop(const JobGraph& graph, const std::function<void()>& ready) {
  const auto awaited = std::make_shared<std::atomic<std::size_t>>(1);  // shared by the listeners
  const auto count_down = [awaited, ready] {
    if (--*awaited == 0) ready();
  };
  for (const GraphNode& node : graph.nodes) {
    if (!node.listener) continue;
    ++*awaited;
    node.listener->before_stop(count_down);
  }
  count_down();
}

}  // namespace weir
