#include "referee.hpp"

#include <weir/base/text.hpp>

#include "daemon.hpp"

namespace weir::testing::cluster {

namespace {

constexpr Duration kSingleFaultLimit{30'000};
constexpr Duration kRecoveryLimit{90'000};  // after several faults; the delay before a restart alone can reach 30 s
constexpr Duration kAftermath{12'000};      // timeouts and leases that began during a fault can expire this long after it

}  // namespace

Referee::Referee(World& world) : world_(world), changed_(world.time.now()), term_(world.term) {
  world.before_attempt = [this](const command::BeginAttempt& begin) { check_restart(begin); };
}

void Referee::on_fault(const Fault& fault) {
  if (is_calm()) faults_.clear();
  const bool is_one = faults_.empty() && fault.kind != Fault::Kind::SlowDisks;
  single_ = is_one && (fault.is_of_link() || world_.has_quorum_without(fault.nodes)) ? &fault : nullptr;
  faults_[&fault] = std::nullopt;
  began_ = changed_ = world_.time.now();
  for (auto& [id, job] : jobs_) job.waits_since = changed_;
  note_disturbances();
}

void Referee::on_healed(const Fault& fault) { faults_[&fault] = changed_ = world_.time.now(); }

bool Referee::is_calm() const {
  const ProcessingTime settled = faults_.empty() ? changed_ : changed_ + kAftermath;
  return !jobs_.empty() && std::ranges::all_of(faults_, [](const auto& fault) { return fault.second.has_value(); }) &&
         std::ranges::all_of(jobs_, [&](const auto& job) { return !job.second.disturbed && job.second.published_until > settled; });
}

void Referee::check() {
  note_disturbances();
  for (const auto& [id, job] : world_.committed.jobs()) check_progress(job);
  check_leases();
}

void Referee::violated(Invariant invariant, const std::string& text) {
  world_.journal.violated(invariant, single_ != nullptr ? text + ", after " + single_->text : text);
}

// ---- restarts ----

/// A link affects a job only if the job uses both of its ends, for tasks or as the leader.
bool Referee::affects(const Fault& fault, const JobRecord& job) const {
  const auto has_task = [&](ClusterNodeId node) { return std::ranges::count(job.slots, node) > 0; };
  if (fault.nodes.contains(world_.last_leader) && std::ranges::any_of(fault.far_side, has_task)) return true;
  if (!fault.is_of_link()) return std::ranges::any_of(fault.nodes, has_task);
  return std::ranges::all_of(fault.nodes, [&](ClusterNodeId node) { return has_task(node) || node == world_.last_leader; });
}

void Referee::note_disturbances() {
  const ProcessingTime now = world_.time.now();
  const bool leader_changes = std::exchange(term_, world_.term) != world_.term || world_.leader() == nullptr;
  for (const auto& [id, job] : world_.committed.jobs()) {
    JobWatch& watch = jobs_.try_emplace(id, JobWatch{{}, now, {}}).first->second;
    if (leader_changes) watch.disturbed = now;
    for (const auto& [fault, healed] : faults_) {
      if ((healed && now - *healed > kAftermath) || !affects(*fault, job)) continue;
      watch.disturbed = std::max(watch.disturbed, std::optional(healed.value_or(now)));
    }
  }
}

void Referee::check_restart(const command::BeginAttempt& begin) {
  std::string nodes;
  for (const ClusterNodeId node : begin.slots) nodes += " " + std::to_string(node);
  world_.journal.note("log: job ", begin.job, " begins attempt ", begin.attempt, " on nodes", nodes);
  note_disturbances();
  if (begin.attempt > 1 && !jobs_.at(begin.job).disturbed)
    violated(Invariant::NoNeedlessRestart, "job " + std::to_string(begin.job) + " restarts although no fault affects it");
}

// ---- progress ----

Nodes Referee::harmed() const {
  Nodes nodes;
  for (const auto& [fault, healed] : faults_) {
    if (!healed) nodes.insert(fault->nodes.begin(), fault->nodes.end());
  }
  return nodes;
}

/// Every cluster has room for the loss of one node, so a single fault of a node or a link excuses nothing.
bool Referee::can_progress(const JobRecord& job) const {
  if (single_ != nullptr && (single_->is_of_link() || single_->nodes.size() <= 1)) return true;
  const Nodes lost = harmed();
  if (lost.empty()) return true;
  std::size_t needed = 0;
  for (const auto& [id, other] : world_.committed.jobs()) needed += other.spec.parallelism;
  if (!world_.has_quorum_without(lost) || needed > (world_.options.nodes - lost.size()) * world_.options.slots) return false;
  const std::string& zone = world_.host(*lost.begin()).identity.zone;
  const bool is_one_zone =
      !zone.empty() && std::ranges::all_of(lost, [&](ClusterNodeId node) { return world_.host(node).identity.zone == zone; });
  if (job.manifests.empty() || (single_ != nullptr && is_one_zone)) return true;  // replicas must survive a zone
  return std::ranges::all_of(chunks_of({job.manifests.data(), 1}), [&](const ChunkId& part) {
    return std::ranges::any_of(world_.hosts,
                               [&](Host& host) { return !lost.contains(host.machine.id) && host.jobs[job.id].parts.contains(part); });
  });
}

void Referee::check_progress(const JobRecord& job) {
  const ProcessingTime now = world_.time.now();
  JobWatch& watch = jobs_.at(job.id);
  ProcessingTime published = now;
  for (std::uint32_t task = 0; task < job.spec.parallelism; ++task)
    published = std::min(published, world_.sink(job.id, task).published_until());
  if (watch.disturbed && published > *watch.disturbed + kAftermath) watch.disturbed.reset();
  const bool has_advanced = std::exchange(watch.published_until, published) < published;
  const bool is_excused = !can_progress(job);
  if (is_excused) single_ = nullptr;
  if ((has_advanced && published > began_) || is_excused) watch.waits_since = now;
  const Duration stall = now - watch.waits_since;
  if (single_ != nullptr) longest_stall_ = std::max(longest_stall_, stall);
  if (stall <= (single_ != nullptr ? kSingleFaultLimit : kRecoveryLimit)) return;
  const LiveJob* live = world_.leader() != nullptr ? world_.leader()->coordinator().live(job.id) : nullptr;
  const std::string state = live != nullptr ? to_text(live->phase) + ": " + live->why : "no leader runs it";
  violated(Invariant::Progress, "job " + std::to_string(job.id) + " has published nothing for " + to_text(stall) + " (" + state + ")");
}

// ---- leases ----

void Referee::check_leases() {
  if (single_ == nullptr) return;
  for (const Host& host : world_.hosts) {
    if (single_->nodes.contains(host.machine.id) || single_->far_side.contains(host.machine.id)) continue;
    const auto lease = host.daemon->workers().lease();
    if (lease && *lease <= host.daemon->now())
      violated(Invariant::LeaseContinuity, "the lease of healthy node " + host.identity.node.name + " ends");
  }
}

}  // namespace weir::testing::cluster
