#include "coordinator.hpp"

#include <cstring>
#include <limits>

#include <weir/coordination/cluster_view.hpp>
#include <weir/wire/cluster_state_codec.hpp>

#include "daemon.hpp"

namespace weir::testing::cluster {

namespace {

/// Follows the command in an entry of the log.
struct EntryOrigin {
  ClusterNodeId node;
  std::uint64_t number;
};

}  // namespace

Coordinator::Coordinator(Daemon& daemon) : SimulatedCoordinator(daemon.world.time, daemon.host.identity, *this), daemon_(daemon) {
  if (!daemon.host.log_directory.empty()) start_log();
}

void Coordinator::start_log() {
  constexpr auto kNever = std::numeric_limits<std::uint32_t>::max();
  const LogOptions options{
      .directory = daemon_.host.log_directory, .address = self().node.address, .snapshot_every_entries = kNever, .kept_bytes = kNever};
  raft_ = RaftServer::open(options, *this, *this, daemon_.world.time.below(kNever)).or_throw();
  raft_->write_through([this](const DiskWrite& write) {
    Disk& disk = daemon_.host.machine.log_disk;
    disk.sync(daemon_.process.bind([this, write, &disk] { raft_->written(now_ms(), disk.is_full() ? full_disk_error() : write()); }));
  });
  raft_->start(now_ms()).or_throw();
  daemon_.process.every(options.heartbeat, [this] {
    raft_->tick(now_ms());
    if (leads() && votes_.due(now())) change_votes();
  });
}

ProcessingTime Coordinator::now() const { return daemon_.now(); }

std::int64_t Coordinator::wall_clock_ms() const { return daemon_.host.machine.wall_ms(); }

void Coordinator::log(NodeServices::Level, const std::string& text) { daemon_.note(text); }

void Coordinator::after(Duration delay, Action action) { daemon_.process.after(delay, std::move(action)); }

void Coordinator::wrong(const std::string& what) { daemon_.world.journal.violated(Invariant::Protocol, what); }

void Coordinator::to_node(ClusterNodeId node, message::Packet packet) { daemon_.send(node, std::move(packet)); }

// ---- the log ----

void Coordinator::propose(std::uint64_t number, ClusterCommand command) {
  const EntryOrigin origin{daemon_.id, number};
  Bytes entry = wire::encode(command);
  std::ranges::copy(std::as_bytes(std::span(&origin, 1)), std::back_inserter(entry));
  const auto done = [this, number](const Outcome& outcome) {
    if (!outcome.applied()) after(Duration(0), [this, number, outcome] { on_not_logged(number, outcome.why); });
  };
  after(Duration(0), [this, entry = std::move(entry), done] { raft_->propose(now_ms(), {{entry, done}}); });
}

void Coordinator::send(const Voter& to, std::vector<std::byte> message) {
  daemon_.post(std::stoull(to.address),
               [message = std::move(message)](Daemon& peer) { peer.coordinator().raft_->receive(peer.coordinator().now_ms(), message); });
}

void Coordinator::apply(std::uint64_t index, std::span<const std::byte> entry) {
  EntryOrigin origin{};
  std::memcpy(&origin, entry.last(sizeof origin).data(), sizeof origin);
  ClusterCommand command = wire::decode_command(entry.first(entry.size() - sizeof origin)).or_throw();
  daemon_.world.on_committed(index, command);
  after(Duration(0), [this, origin, command = std::move(command)] {
    const std::uint64_t revision = state().entries().revision;
    on_apply(command, origin.node == daemon_.id ? std::optional(origin.number) : std::nullopt);
    if (std::holds_alternative<command::AdmitNode>(command)) daemon_.members().on_admitted(state().nodes());
    if (leads() && state().entries().revision != revision) publish_entries();
  });
}

void Coordinator::leadership(const Leadership& current) {
  after(Duration(0), [this, current] {
    daemon_.members().on_leadership(current);
    if (leads() == (current.standing == Standing::Leader)) return;
    if (!leads()) return take_office(current.term);
    daemon_.note("no longer leads");
    on_leads(false);
  });
}

// ---- the leader ----

void Coordinator::take_office(std::uint64_t term) {
  daemon_.note("leads in term ", term);
  term_ = term;
  if (World& world = daemon_.world; term > world.term) std::tie(world.term, world.last_leader) = std::pair(term, daemon_.id);
  on_members({}, daemon_.members().list());
  publish_entries();
  on_leads(true);
  votes_ = VoteKeeper(VoteKeeperOptions());
  change_votes();
}

void Coordinator::on_view(const std::vector<MembershipEvent>& events) {
  if (!leads()) return;
  on_members(events, daemon_.members().list());
  if (events.empty()) return;
  publish_entries();
  change_votes();
}

void Coordinator::on_verdict(const membership::Propose& verdict) {
  if (leads() && verdict.term == term_) submit(command::ChangeEntries{{verdict.change}});
}

void Coordinator::publish_entries() {
  after(Duration(0), [this, entries = state().entries(), term = term_] { daemon_.members().lead(entries, term); });
  for (const ClusterMember& member : members()) on_entries_held(member.node.node.id, 0);
}

void Coordinator::on_entries_held(ClusterNodeId node, std::uint64_t revision) {
  if (revision < state().entries().revision)
    daemon_.post(node, [entries = state().entries()](Daemon& peer) { peer.members().on_entries(entries); });
}

std::set<VoterId> Coordinator::voters() const {
  std::set<VoterId> ids;
  if (!raft_) return ids;
  for (const Voter& voter : raft_->voters()) ids.insert(voter.id);
  return ids;
}

void Coordinator::change_votes() {
  if (World& world = daemon_.world; world.term == term_) {
    world.voters.clear();
    for (const Voter& voter : raft_->voters()) world.voters.insert(std::stoull(voter.address));
  }
  const std::map<VoterId, NodeAnnouncement> up = may_vote(self(), members());
  VotersInSight seen{self().voter, voters(), {}};
  for (const auto& [voter, node] : up) {
    seen.up.insert(voter);
    seen.zones[voter] = node.zone;
  }
  const auto request = [this](VoterChange::Kind kind, const Voter& voter) {
    if (!changing_.insert(voter.id).second) return;
    raft_->change(now_ms(), {kind, voter, [this, voter](const Outcome& outcome) {
                               changing_.erase(voter.id);
                               if (!outcome.applied()) return;
                               daemon_.note(voter.address.empty() ? "has removed a voter" : "has added voter ", voter.address);
                               after(Duration(0), [this] {
                                 if (leads()) change_votes();
                               });
                             }});
  };
  const VoteChanges changes = votes_.look(seen, now());
  for (const VoterId voter : changes.admit) request(VoterChange::Kind::Add, {voter, up.at(voter).node.address});
  for (const VoterId voter : changes.remove) request(VoterChange::Kind::Remove, {voter, ""});
}

}  // namespace weir::testing::cluster
