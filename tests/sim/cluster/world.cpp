#include "world.hpp"

#include <weir/base/version.hpp>
#include <weir/coordination/protocol.hpp>

#include "daemon.hpp"

namespace weir::testing::cluster {

World::World(const WorldOptions& chosen) : options(chosen) {
  constexpr Duration kWallClock{1'800'000'000'000};
  for (ClusterNodeId id = 1; id <= options.nodes; ++id) {
    const std::string name = std::to_string(id);
    const auto role = id <= options.eligible ? ClusterNode::Role::Eligible : ClusterNode::Role::WorkerOnly;
    const std::string zone = options.zones == 0 ? "" : std::to_string(id % options.zones);
    hosts.push_back({{.id = id, .time = time, .wall_offset = kWallClock + time.between(0, 5000)},
                     {{id, name, name, name, role}, 0, options.slots, kVersion, 0, kProtocols, zone}});
  }
  create_logs();
  for (ClusterNodeId id = 1; id <= options.nodes; ++id) boot(id);
}

World::~World() = default;

/// A new log draws a random id. The directories are assigned in the order of these ids, so that only the seed decides a run.
void World::create_logs() {
  constexpr std::uint64_t kCluster = 1;
  std::map<std::uint64_t, std::pair<std::filesystem::path, std::unique_ptr<LogStorage>>> logs;
  while (logs.size() < options.eligible) {
    const std::filesystem::path path = directory_ / std::to_string(logs.size());
    auto storage = LogStorage::open(path).or_throw();
    const std::uint64_t voter = storage->identity().self;
    logs.try_emplace(voter, path, std::move(storage));
  }
  const ClusterNodeId founder = 1 + time.below(options.eligible);
  ClusterNodeId id = 0;
  for (const auto& [voter, log] : logs) {
    host(++id).identity.voter = voter;
    host(id).log_directory = log.first;
    if (id == founder) log.second->begin(kCluster, encode_configuration({{voter, std::to_string(id), Role::Voter}})).or_throw();
    else log.second->join(kCluster).or_throw();
  }
}

void World::boot(ClusterNodeId id) {
  Host& booted = host(id);
  if (booted.daemon != nullptr) return;
  booted.machine.steady_offset = time.between(1000, time.one_in(2) ? 60'000 : 10'000'000'000) - Duration(time.now().ms);
  booted.identity.incarnation = std::max(booted.identity.incarnation + 1, static_cast<std::uint64_t>(booted.machine.wall_ms()));
  booted.daemon = daemons_.emplace_back(std::make_unique<Daemon>(*this, booted)).get();
}

void World::crash(ClusterNodeId id) {
  if (Daemon* daemon = std::exchange(host(id).daemon, nullptr)) daemon->crash();
}

Sink& World::sink(JobId job, std::uint32_t task) {
  if (const auto found = sinks_.find({job, task}); found != sinks_.end()) return found->second;
  return sinks_.try_emplace({job, task}, journal, "task " + std::to_string(task) + " of job " + std::to_string(job)).first->second;
}

Daemon* World::leader() {
  Daemon* daemon = last_leader == 0 ? nullptr : host(last_leader).daemon;
  return daemon != nullptr && daemon->coordinator().leads() ? daemon : nullptr;
}

bool World::has_quorum_without(const std::set<ClusterNodeId>& nodes) const {
  return 2 * std::ranges::count_if(voters, [&](ClusterNodeId node) { return nodes.contains(node); }) < std::ssize(voters);
}

void World::on_committed(std::uint64_t index, const ClusterCommand& command) {
  const auto [known, is_new] = commands_.try_emplace(index, command);
  if (known->second != command) journal.violated(Invariant::Protocol, "the logs differ at index " + std::to_string(index));
  if (!is_new) return;
  const auto* begin = std::get_if<command::BeginAttempt>(&command);
  if (begin != nullptr && before_attempt) before_attempt(*begin);
  if (!committed.apply(command)) return;
  if (const auto* commit = std::get_if<command::CommitCheckpoint>(&command))
    journal.note("log: job ", commit->job, " completes checkpoint ", commit->manifest.checkpoint);
  if (const auto* entries = std::get_if<command::ChangeEntries>(&command)) {
    for (const EntryChange& change : entries->changes)
      journal.note("log: ", change.kind, " ", change.name, ": ", change.value.value_or("erased"));
  }
}

}  // namespace weir::testing::cluster
