#include "worker_pool.hpp"

#include "daemon.hpp"

namespace weir::testing::cluster {

WorkerPool::WorkerPool(Daemon& daemon) : daemon_(daemon), lease_(daemon.now()) {}

void WorkerPool::on_packet(const message::Packet& packet) {
  const Attempt attempt{packet.job, packet.attempt};
  message::on<wire::StartWorker>(packet, [&](const wire::StartWorker& start) {
    if (!entries_.try_emplace(attempt, Entry{start}).second) return;
    kill({packet.job, 0}, {packet.job, packet.attempt - 1});
    start_those_due();
  });
  message::on<wire::KillWorker>(packet, [&](const wire::KillWorker& m) { kill({packet.job, m.first}, attempt); });
  if (const auto found = entries_.find(attempt); found != entries_.end()) {
    if (found->second.worker != nullptr) found->second.worker->deliver(packet);
  } else if (packet.kind == name_of<wire::KillWorker>() || packet.kind == name_of<wire::ReportWorker>()) {
    on_exit(attempt, {"the worker was not found", {}, true});
  }
}

void WorkerPool::from_worker(const message::Packet& packet) {
  const auto found = entries_.find({packet.job, packet.attempt});
  if (found == entries_.end()) return;
  daemon_.to_leader(packet);
  if (std::exchange(found->second.loading_since, std::nullopt)) start_those_due();
}

void WorkerPool::on_exit(const Attempt& attempt, const wire::WorkerGone& gone) {
  entries_.erase(attempt);
  daemon_.to_leader(message::make_packet(attempt.job, attempt.number, gone));
  start_those_due();
}

void WorkerPool::set_lease(std::optional<ProcessingTime> until) {
  lease_ = until;
  start_those_due();
}

void WorkerPool::start_those_due() {
  std::vector<ProcessingTime> loading;
  for (const auto& [attempt, entry] : entries_) {
    if (entry.loading_since) loading.push_back(*entry.loading_since);
  }
  std::size_t room = throttle_.room(loading, lease_, daemon_.now());
  for (auto oldest = entries_.begin(); oldest != entries_.end() && room > 0; oldest = entries_.lower_bound({oldest->first.job + 1, 0})) {
    auto& [attempt, entry] = *oldest;
    if (entry.worker != nullptr) continue;
    entry.worker = daemon_.world.workers.emplace_back(std::make_unique<Worker>(daemon_, attempt, entry.start)).get();
    entry.loading_since = daemon_.now();
    --room;
  }
}

void WorkerPool::kill(const Attempt& first, const Attempt& last) {
  for (auto entry = entries_.lower_bound(first); entry != entries_.end() && entry->first <= last;) {
    if (entry->second.worker == nullptr) entry = entries_.erase(entry);
    else (entry++)->second.worker->kill({"killed by its node", {}, true});
  }
}

void WorkerPool::kill_all() {
  if (!entries_.empty()) kill({}, Attempt(entries_.rbegin()->first));
}

std::vector<Worker*> WorkerPool::running() const {
  std::vector<Worker*> all;
  for (const auto& [attempt, entry] : entries_) {
    if (entry.worker != nullptr) all.push_back(entry.worker);
  }
  return all;
}

}  // namespace weir::testing::cluster
