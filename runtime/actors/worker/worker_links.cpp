#include <weir/actors/worker_links.hpp>

#include <memory>

#include <caf/all.hpp>

#include <weir/actors/link_actor.hpp>

namespace weir {

void WorkerLinks::open(const wire::Deploy& deploy, std::vector<caf::actor> tasks) {
  const auto shared = std::make_shared<const std::vector<caf::actor>>(std::move(tasks));  // shared by the links
  const auto self = caf::actor_cast<caf::actor>(worker_);
  for (std::uint32_t peer = 0; peer < deploy.workers.size(); ++peer) {
    if (peer == deploy.self) continue;
    links_[peer] = worker_->spawn(link_actor, LinkOptions{options_.job, options_.attempt, deploy.self, shared, self, peer});
    if (deploy.self < peer) options_.network->connect_in_background(self, deploy.workers[peer], peer);
  }
  for (const std::uint32_t worker : deploy.worker_of_task) of_tasks_.push_back(worker == deploy.self ? nullptr : links_.at(worker));
  opened_ = true;
  hand_over_hellos();
}

void WorkerLinks::on_connected(std::uint32_t peer, const caf::actor& other) { worker_->send(links_.at(peer), message::Call{other}); }

void WorkerLinks::on_hello(std::uint32_t peer, caf::actor link) {
  constexpr std::size_t kMostWaiting = 1024;  // bounds the connections that arrive before the attempt is known
  if (hellos_.size() >= kMostWaiting) return;
  hellos_.emplace_back(peer, std::move(link));
  if (opened_) hand_over_hellos();
}

void WorkerLinks::close() {
  for (const auto& [peer, link] : links_) worker_->send_exit(link, caf::exit_reason::kill);
}

void WorkerLinks::hand_over_hellos() {
  for (const auto& [peer, link] : std::exchange(hellos_, {})) {
    const auto found = links_.find(peer);
    if (found != links_.end()) worker_->send(found->second, message::Called{link});
  }
}

}  // namespace weir
