#include "members.hpp"

#include "daemon.hpp"

namespace weir::testing::cluster {

Members::Members(Daemon& daemon)
    : daemon_(daemon), protocol_(daemon.host.identity, {}, daemon.now()), peers_(daemon.world.options.nodes + 1) {}

void Members::tick() {
  protocol_.on_voters(daemon_.coordinator().voters(), daemon_.now());
  protocol_.tick(daemon_.now());
  if (daemon_.now() < probe_until_) call();
  settle();
}

std::vector<ClusterMember> Members::list() const {
  std::vector<ClusterMember> all;
  all.reserve(peers_.size());
  for (const auto& [id, member] : protocol_.view().members()) all.push_back(member);
  return all;
}

// ---- connections ----

void Members::call() {
  for (ClusterNodeId node = 1; node < peers_.size(); ++node) {
    Peer& other = peers_[node];
    if (node == daemon_.id || other.daemon != nullptr || (node < daemon_.id && daemon_.now() < other.next_call)) continue;
    other.next_call = daemon_.now() + 5 * kHeartbeat;
    if (std::exchange(other.is_called, true)) continue;
    const auto listener = [&host = daemon_.world.host(node)] { return host.daemon != nullptr ? &host.daemon->process : nullptr; };
    daemon_.world.network.connect(daemon_.process, {node, listener, [this, node](auto failure) { on_called(node, failure); }});
  }
}

/// Two processes have one connection. A second one is rejected while only one end knows that the first has closed.
void Members::on_called(ClusterNodeId node, std::optional<CallFailure> failure) {
  peers_[node].is_called = false;
  Daemon* other = daemon_.world.host(node).daemon;
  if (failure || connections_.contains(other) != other->members().connections_.contains(&daemon_))
    return protocol_.on_call_failed(std::to_string(node), failure.value_or(CallFailure::Other));
  if (!connections_.contains(other)) {
    Connection& connection = daemon_.world.network.open(daemon_.process, other->process);
    adopt(connection, *other);
    other->members().adopt(connection, daemon_);
  }
  introduce(*other);
}

void Members::adopt(Connection& connection, Daemon& other) {
  connections_[&other] = &connection;
  connection.on_closed(daemon_.process, [this, &other] {
    connections_.erase(&other);
    if (peer(other.id) != &other) return;
    protocol_.on_connection_lost(other.id, daemon_.now());
    forget(other.id);
    probe_until_ = daemon_.now() + protocol_.view().options().grace;
    call();
    settle();
  });
}

void Members::forget(ClusterNodeId node) {
  if (std::exchange(peers_[node].daemon, nullptr) == nullptr) return;
  peers_[node].next_call = daemon_.now() + protocol_.view().options().grace / 2;
  daemon_.on_disconnected(node);
}

void Members::transmit(const Daemon& to, Action arrival) {
  if (const auto found = connections_.find(&to); found != connections_.end()) found->second->send(daemon_.process, std::move(arrival));
}

// ---- messages ----

void Members::introduce(Daemon& to) {
  transmit(to, [&from = daemon_, &other = to.members(), hello = protocol_.view().self()] {
    if (other.on_hello(from, hello)) other.tell(from, membership::Hello{other.protocol_.view().self()});
    other.settle();
  });
}

void Members::tell(Daemon& to, const MemberMessage& message) {
  transmit(to, [this, &to, message] { to.members().receive(daemon_, message); });
}

void Members::receive(Daemon& sender, const MemberMessage& message) {
  const ClusterNodeId from = peer(sender.id) == &sender ? sender.id : 0;
  const auto* refusal = std::get_if<membership::Refusal>(&message);
  if (refusal != nullptr) protocol_.on_refusal(from, *refusal, daemon_.now());
  if (const auto* hello = std::get_if<membership::Hello>(&message)) on_hello(sender, hello->node);
  if (const auto* beat = std::get_if<membership::Beat>(&message)) protocol_.on_beat(from, *beat, daemon_.now());
  if (const auto* lease = std::get_if<LeaseMessage>(&message)) protocol_.on_lease(from, *lease, daemon_.now());
  settle();
  if (refusal != nullptr && refusal->over != 0 && from == 0) introduce(sender);
}

bool Members::on_hello(Daemon& sender, const NodeAnnouncement& hello) {
  if (const ClusterMember* known = protocol_.view().member(sender.id);
      known != nullptr && daemon_.world.options.flaw == Flaw::AnyPeerDeclaresDeath) {
    if (known->status == ClusterMember::Status::Suspect) tell(sender, membership::Refusal{"it was silent", known->node.incarnation});
  }
  if (const auto refusal = protocol_.on_hello(hello, daemon_.now())) {
    tell(sender, *refusal);
    return false;
  }
  if (peer(sender.id) == &sender) return true;
  forget(sender.id);
  peers_[sender.id].daemon = &sender;
  tell(sender, membership::Hello{protocol_.view().self()});
  return false;
}

// ---- the log ----

void Members::on_leadership(const Leadership& leadership) {
  const auto standing = leadership.standing == Standing::Leader ? KnownLeader::Standing::Leads : KnownLeader::Standing::Follows;
  protocol_.on_leader(leadership.leader ? leadership.leader->address : "", leadership.term, standing, daemon_.now());
  settle();
}

void Members::on_entries(const StoredEntries& entries) {
  revision_ = std::max(revision_, entries.revision);
  protocol_.on_entries(entries, daemon_.now());
  settle();
}

void Members::lead(const StoredEntries& entries, std::uint64_t term) {
  protocol_.on_voters(daemon_.coordinator().voters(), daemon_.now());
  on_entries(entries);
  protocol_.lead(term, daemon_.now());
  settle();
}

// ---- effects ----

void Members::settle() {
  for (const MemberEffect& effect : protocol_.take_effects()) carry_out(effect);
  const auto events = protocol_.take_events();
  if (!events) return;
  for (const MembershipEvent& event : *events) {
    const auto* dead = std::get_if<membership::NodeDead>(&event);
    if (dead != nullptr && protocol_.view().member(dead->id) == nullptr) forget(dead->id);
  }
  daemon_.coordinator().on_view(*events);
}

void Members::carry_out(const MemberEffect& effect) {
  if (const auto* send = std::get_if<membership::Send>(&effect)) {
    for (const ClusterNodeId node : send->to) {
      if (Daemon* other = peer(node)) tell(*other, send->message);
    }
  } else if (const auto* verdict = std::get_if<membership::Propose>(&effect)) {
    daemon_.coordinator().on_verdict(*verdict);
  } else if (const auto* lease = std::get_if<membership::Lease>(&effect)) {
    daemon_.workers().set_lease(lease->until);
  } else if (const auto* hand_over = std::get_if<membership::HandOver>(&effect)) {
    daemon_.note("transfers the leadership to node ", hand_over->successor.node.id);
    daemon_.coordinator().step_down(hand_over->successor.voter);
  } else {
    daemon_.note("was declared dead, and rejoins");
    daemon_.workers().kill_all();
  }
}

}  // namespace weir::testing::cluster
