// Manages a worker's links to the other workers of its attempt, one to each. The worker with the lower number connects, and may do so
// before the other one knows the attempt. Owned by the worker's actor; single-threaded.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <weir/actors/worker_actor.hpp>
#include <weir/wire/worker_messages.hpp>

namespace weir {

class WorkerLinks {
 public:
  /// Borrows both.
  WorkerLinks(caf::event_based_actor* worker, const WorkerOptions& options) : worker_(worker), options_(options) {}

  /// Call it once. `tasks` has an element for each task of the plan, which is null for remote tasks.
  void open(const wire::Deploy& deploy, std::vector<caf::actor> tasks);
  /// Call it when the connection to worker `peer` is established. `other` is that worker's listener.
  void on_connected(std::uint32_t peer, const caf::actor& other);
  /// Call it when worker `peer` has connected. `link` is its end of the link.
  void on_hello(std::uint32_t peer, caf::actor link);
  void on_linked(std::uint32_t peer) { linked_.insert(peer); }
  void close();

  bool all_stand() const { return linked_.size() >= links_.size(); }
  /// Returns the link for each task, or null for local tasks.
  const std::vector<caf::actor>& of_tasks() const { return of_tasks_; }

 private:
  void hand_over_hellos();

  caf::event_based_actor* worker_;
  const WorkerOptions& options_;
  bool opened_ = false;
  std::map<std::uint32_t, caf::actor> links_;  // by the worker at the other end
  std::vector<caf::actor> of_tasks_;
  std::set<std::uint32_t> linked_;                            // workers whose links are established
  std::vector<std::pair<std::uint32_t, caf::actor>> hellos_;  // connections that arrived before open()
};

}  // namespace weir
