#include <weir/actors/idle_repairs.hpp>

namespace weir {

void IdleRepairs::doubt_all() {
  repairs_.clear();
  for (const auto& [job, record] : leader_.state().jobs()) doubted_.insert(job);
}

void IdleRepairs::restart() {
  for (const auto& [job, repair] : repairs_) doubted_.insert(job);
  repairs_.clear();
}

void IdleRepairs::pursue() {
  end_repairs();
  start_repairs();
}

void IdleRepairs::on_packet(ClusterNodeId from, const message::Packet& packet) {
  if (const auto repair = repairs_.find(packet.job); repair != repairs_.end()) repair->second.copies.take(from, packet);
}

void IdleRepairs::tick() {
  for (auto& [job, repair] : repairs_) repair.job.tick();
}

std::optional<ProcessingTime> IdleRepairs::next_event() const {
  std::optional<ProcessingTime> next;
  for (const auto& [job, repair] : repairs_) next = earliest({next, repair.job.next_event()});
  return next;
}

bool IdleRepairs::is_idle(const JobRecord& job) const {
  return job.ended() ? job.outcome->state != JobOutcome::State::Finished : questions_.waits_for_slots(job.id);
}

void IdleRepairs::end_repairs() {
  for (auto next = repairs_.begin(); next != repairs_.end();) {
    const auto current = next++;
    auto& [job, repair] = *current;
    const JobRecord* record = leader_.state().job(job);
    if (record == nullptr || !is_idle(*record) || record->attempt != repair.job.attempt) {
      doubted_.insert(job);
    } else if (repair.copies.is_at_work()) {
      continue;
    } else if (record->ended()) {
      repair.job.spread_bundle(record->plan.bundle);  // again, in case a node did not know this leader yet
      if (!questions_.is_exporting(job)) repair.job.tell_nodes(wire::CloseParts{});
    }
    repairs_.erase(current);
  }
}

void IdleRepairs::start_repairs() {
  constexpr std::size_t kAtOnce = 8;          // each opens a store on every node
  constexpr std::uint64_t kRoundsEach = 100;  // more than one repair uses
  if (questions_.is_alone()) return doubted_.clear();
  for (auto next = doubted_.begin(); next != doubted_.end() && repairs_.size() < kAtOnce;) {
    const JobId job = *next++;
    const JobRecord* record = leader_.state().job(job);
    if (record != nullptr && !record->ended() && !is_idle(*record)) continue;  // its run keeps the replicas for now
    doubted_.erase(job);
    if (record == nullptr || !is_idle(*record)) continue;
    repairs_.erase(job);
    Repair& repair = repairs_.try_emplace(job, job, leader_).first->second;
    repair.job.attempt = record->attempt;
    if (record->ended()) repair.job.spread_bundle(record->plan.bundle);
    repair.copies.repair_idle_job(round_ += kRoundsEach);
    if (!repair.copies.is_at_work()) repairs_.erase(job);
  }
}

}  // namespace weir
