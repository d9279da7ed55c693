#include <weir/actors/node_members.hpp>

#include <caf/all.hpp>

#include <weir/actors/quorum_recovery.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/text.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/wire/control.hpp>
#include <weir/wire/lease_messages.hpp>
#include <weir/wire/recovery_messages.hpp>

namespace weir {
namespace {

using Level = NodeServices::Level;

constexpr std::int64_t kHeartbeatsPerCall = 5;  // of the node that waits to be called

wire::NodeHello to_hello(const NodeAnnouncement& node, const std::string& cluster) {
  return {.cluster = cluster,
          .node = node.node.id,
          .incarnation = node.incarnation,
          .name = node.node.name,
          .address = node.node.address,
          .http = node.node.http,
          .slots = node.slots,
          .eligible = node.node.role == ClusterNode::Role::Eligible,
          .voter = node.voter,
          .version = announced_version(node),
          .zone = node.zone,
          .lease_ms = node.lease_ms};
}

NodeAnnouncement from_hello(const wire::NodeHello& hello) {
  const auto role = hello.eligible ? ClusterNode::Role::Eligible : ClusterNode::Role::WorkerOnly;
  const ClusterNode node{hello.node, hello.name, hello.address, hello.http, role};
  return with_announced_version({node, hello.incarnation, hello.slots, "", hello.voter, {}, hello.zone, hello.lease_ms}, hello.version);
}

wire::Heartbeat to_heartbeat(const membership::Beat& beat, const Membership& view) {
  wire::Heartbeat sent{beat.incarnation, beat.leader, beat.term, {{view.self().node.id, view.self().node.address}}, beat.draining};
  for (const ClusterNodeId node : beat.heard) {
    if (const ClusterMember* member = view.member(node)) sent.members.push_back({node, member->node.node.address});
  }
  return sent;
}

/// Like message::on, and returns whether the packet was of that kind.
template <NamedRecord M, class Act>
bool handle_member_packet(const message::Packet& packet, const Act& act) {
  message::on<M>(packet, act);
  return packet.kind == name_of<M>();
}

std::string rejoin_advice(const wire::ClusterRecovered& recovered) {
  return "its cluster was recovered without it; run 'weir recover --data DIR --rejoin " + recovered.cluster +
         " --force', then start it again";
}

}  // namespace

NodeMembers::NodeMembers(caf::event_based_actor* node, const NodeActorOptions& options, Callbacks callbacks)
    : node_(node),
      options_(options),
      callbacks_(std::move(callbacks)),
      cluster_(options.cluster),
      protocol_(options.self, options.membership, steady_now()),
      book_(options.data, *options.disk),
      peers_(node, {options.self.node, seeds(), options.heartbeat * kHeartbeatsPerCall, options.network, options.membership.grace / 2}),
      founders_(options.self.node.address, options.seeds) {}

/// The configured seeds, and for a node that belongs to a cluster also the members that it has seen.
std::vector<std::string> NodeMembers::seeds() const {
  std::vector<std::string> all = options_.seeds;
  if (cluster_.empty()) return all;
  const std::vector<std::string> known = book_.addresses();
  all.insert(all.end(), known.begin(), known.end());
  return all;
}

void NodeMembers::start() const {
  if (!cluster_.empty() || !founders_.begins_here()) return;
  options_.services->log(Level::Info,
                         "waiting to create a cluster until " + joined(founders_.awaited(), ", ") + " answer and are not in a cluster");
}

void NodeMembers::tick() {
  hear_voters();
  protocol_.tick(steady_now());
  if (steady_now() < probe_until_) call();
}

void NodeMembers::leave() {
  leaving_ = true;
  protocol_.leave();
}

// ---- connections ----

void NodeMembers::call() {
  if (!leaving_) peers_.call();
}

void NodeMembers::on_connected(const message::Connected& connected) {
  const std::string address = peers_.on_connected(connected);
  if (connected.peer) return introduce(connected.peer, address);
  protocol_.on_call_failed(address, connected.refused ? CallFailure::Refused : CallFailure::Other);
  const auto [logged, is_first] = silent_.try_emplace(address);
  if (!connected.refused && logged->second.insert(connected.error).second) options_.services->log(Level::Warning, connected.error);
  if (!is_first) return;
  options_.services->log(
      Level::Warning,
      "no node answers at " + address +
          "; trying again. Check that a node is running there, and that this is its --listen address, not its --http address");
}

void NodeMembers::on_down(const caf::node_id& process) {
  const auto node = peers_.node_of(process);
  if (!node) return;
  protocol_.on_connection_lost(*node, steady_now());
  forget(*node);
  probe_until_ = steady_now() + options_.membership.grace;
  call();
}

void NodeMembers::forget(ClusterNodeId node) {
  if (!peers_.forget(node)) return;
  founders_.lost(node);
  callbacks_.disconnected(node);
}

// ---- messages from peers ----

bool NodeMembers::on_packet(const message::Packet& packet, const caf::strong_actor_ptr& sender) {
  const auto from = [&] { return peers_.node_of(sender->node()).value_or(0); };
  const auto other = [&] { return caf::actor_cast<caf::actor>(sender); };
  return handle_member_packet<wire::NodeHello>(packet, [&](const auto& m) { on_hello(m, other()); }) ||
         handle_member_packet<wire::Refused>(packet, [&](const auto& m) { on_refused(from(), m, other()); }) ||
         handle_member_packet<wire::ClusterRecovered>(packet, [&](const auto& m) { options_.services->fail_node(rejoin_advice(m)); }) ||
         handle_member_packet<wire::Heartbeat>(packet, [&](const auto& m) { on_heartbeat(from(), m); }) ||
         handle_member_packet<wire::Leaving>(packet, [&](const auto& m) { protocol_.on_goodbye(from(), {m.incarnation}, steady_now()); }) ||
         handle_member_packet<LeaseMessage>(packet, [&](const auto& m) { protocol_.on_lease(from(), m, steady_now()); });
}

void NodeMembers::on_hello(const wire::NodeHello& hello, const caf::actor& other) {
  if (leaving_) return;
  if (!cluster_.empty() && !hello.cluster.empty() && hello.cluster != cluster_) {
    if (std::ranges::count(former_cluster_ids(*options_.entries->get(), cluster_), hello.cluster) != 0)
      node_->send(other, message::make_packet(0, 0, wire::ClusterRecovered{cluster_}));
    return tell(other, membership::Refusal{"node '" + options_.self.node.name +
                                           "' belongs to another cluster than the connecting node; to add the connecting node, start it "
                                           "with an empty --data and --join"});
  }
  const NodeAnnouncement peer = from_hello(hello);
  if (const auto refusal = admit(peer)) {
    options_.services->log(Level::Warning, refusal->why);
    return tell(other, *refusal);
  }
  silent_.erase(hello.address);
  book_.note(hello.node, hello.address);
  if (cluster_.empty() && !hello.cluster.empty()) belong_to(hello.cluster);
  if (const caf::actor* before = peers_.find(hello.node); before != nullptr && *before != other) forget(hello.node);
  const bool is_new = peers_.take(peer.node, other);
  if (is_new || hello.answer) tell(other, membership::Hello{protocol_.hello_for(hello.address)});
  if (is_new) {
    hear_log();
    callbacks_.connected();
  }
  founders_.heard(hello.node, hello.address, hello.cluster);
  begin_if_due();
}

std::optional<membership::Refusal> NodeMembers::admit(const NodeAnnouncement& node) {
  const bool is_too_old = node.protocols.newest < protocol_of_log(*options_.entries->get());
  if (!is_too_old || !check_releases(node, options_.self)) return protocol_.on_hello(node, steady_now());
  return membership::Refusal{"node '" + node.node.name + "' runs Weir " + node.version +
                             ", but this cluster's log has commands of a later release; upgrade the node"};
}

void NodeMembers::on_refused(ClusterNodeId from, const wire::Refused& refused, const caf::actor& other) {
  if (leaving_) return;
  protocol_.on_refusal(from, {refused.why, refused.over, refused.binding}, steady_now());
  if (refused.over == 0 && std::exchange(last_refusal_, refused.why) != refused.why)
    options_.services->log(Level::Warning, "cannot join the cluster: " + refused.why);
  if (refused.over == 0 || !refused.binding || from != 0) return;
  settle();  // the workers are killed before the new incarnation is announced
  introduce(other, "");
}

void NodeMembers::on_heartbeat(ClusterNodeId from, const wire::Heartbeat& beat) {
  if (protocol_.view().member(from) == nullptr) return;
  membership::Beat received{beat.incarnation, beat.leader, beat.term, {}, beat.draining};
  bool has_new_address = false;
  for (const wire::Member& member : beat.members) {
    received.heard.push_back(member.node);
    has_new_address |= peers_.hear_of(member.node, member.address);
  }
  protocol_.on_beat(from, received, steady_now());
  if (has_new_address) call();
}

// ---- the log ----

void NodeMembers::begin_if_due() {
  if (!cluster_.empty() || !founders_.may_begin()) return;
  const auto begun = options_.begin();
  if (!begun) return options_.services->log(Level::Error, "cannot create a cluster: " + begun.error().message);
  options_.services->log(Level::Info, "created cluster " + *begun);
  belong_to(*begun);
}

/// The peers are told at once, because they know this node as one without a cluster.
void NodeMembers::belong_to(const std::string& cluster) {
  cluster_ = cluster;
  options_.joined(cluster);
  peers_.tell_all(to_hello(protocol_.view().self(), cluster));
}

void NodeMembers::on_leads(const message::Leads& leads) {
  log_says_ = leads;
  hear_log();
}

/// The log has the address at which the leader became a voter, and the node may have moved since.
void NodeMembers::hear_log() {
  const ClusterMember* moved = member_with(log_says_.voter);
  const std::string& address = log_says_.self     ? options_.self.node.address
                               : moved != nullptr ? moved->node.node.address
                                                  : log_says_.address;
  protocol_.on_leader(address, log_says_.term, log_says_.self ? KnownLeader::Standing::Leads : KnownLeader::Standing::Follows,
                      steady_now());
}

void NodeMembers::hear_voters() {
  const ProcessingTime before = steady_now();
  std::set<std::uint64_t> voters;
  for (const auto& [voter, address] : options_.voters()) voters.insert(voter);
  protocol_.on_voters(std::move(voters), before);
}

const ClusterMember* NodeMembers::member_with(std::uint64_t voter) const {
  for (const auto& [node, member] : protocol_.view().members()) {
    if (voter != 0 && member.node.voter == voter) return &member;
  }
  return nullptr;
}

void NodeMembers::on_known_nodes(const std::vector<ClusterNode>& nodes) {
  std::map<ClusterNodeId, ClusterNode> admitted;
  for (const ClusterNode& node : nodes) {
    peers_.hear_of(node.id, node.address);
    admitted.emplace(node.id, node);
  }
  protocol_.on_admitted(std::move(admitted));
  call();
}

void NodeMembers::on_entries() { protocol_.on_entries(*options_.entries->get(), steady_now()); }

void NodeMembers::on_leader_state(const message::LeaderState& state) {
  hear_voters();
  on_entries();
  protocol_.lead(state.term, steady_now());
}

// ---- effects ----

void NodeMembers::settle() {
  for (const MemberEffect& effect : protocol_.take_effects()) std::visit([this](const auto& one) { carry_out(one); }, effect);
  if (auto events = protocol_.take_events()) report(std::move(*events));
}

void NodeMembers::report(std::vector<MembershipEvent> events) {
  const Membership& view = protocol_.view();
  const auto named = [](const ClusterNode& node) { return "node '" + node.name + "' at " + node.address; };
  for (const MembershipEvent& event : events) {
    if (const auto* dead = std::get_if<membership::NodeDead>(&event)) {
      options_.services->log(Level::Warning, dead->why);
      if (view.member(dead->id) == nullptr) forget(dead->id);  // otherwise it is back as a newer incarnation
    } else if (const auto* up = std::get_if<membership::NodeUp>(&event)) {
      options_.services->log(Level::Info, named(up->node.node) + " is up");
    } else if (const auto* left = std::get_if<membership::NodeLeft>(&event)) {
      options_.services->log(Level::Info, named(left->node) + " has left");
      silent_.try_emplace(left->node.address);  // it is still called, but its silence needs no warning
    }
  }
  std::vector<ClusterMember> members;
  std::set<std::uint64_t> staying;
  for (const auto& [node, member] : view.members()) {
    members.push_back(member);
    if (member.status == ClusterMember::Status::Up && member.intent == ClusterMember::Intent::Stay) staying.insert(member.node.voter);
  }
  options_.staying(std::move(staying));
  node_->send(options_.coordinator, message::MembersChanged{std::move(events), std::move(members)});
}

void NodeMembers::carry_out(const membership::Send& send) const {
  const message::Packet packet = to_packet(send.message);
  for (const ClusterNodeId node : send.to) {
    if (const caf::actor* other = peers_.find(node)) node_->send(*other, packet);
  }
}

void NodeMembers::carry_out(const membership::Propose& propose) const {
  node_->send(options_.coordinator, message::ProposeVerdict{propose.change, propose.term});
}

void NodeMembers::carry_out(const membership::Rejoin&) const {
  options_.services->log(Level::Warning, "declared dead by the cluster: stopping all workers and rejoining");
  callbacks_.declared_dead();
}

void NodeMembers::carry_out(const membership::HandOver& hand_over) const {
  options_.services->log(Level::Warning,
                         "transferring the leadership to node '" + hand_over.successor.node.name + "', which reaches more nodes");
  options_.hand_over(hand_over.successor.voter);
}

message::Packet NodeMembers::to_packet(const MemberMessage& content) const {
  const auto packet = [](const auto& record) { return message::make_packet(0, 0, record); };
  if (const auto* hello = std::get_if<membership::Hello>(&content)) return packet(to_hello(hello->node, cluster_));
  if (const auto* refusal = std::get_if<membership::Refusal>(&content))
    return packet(wire::Refused{refusal->why, refusal->over, refusal->binding});
  if (const auto* beat = std::get_if<membership::Beat>(&content)) return packet(to_heartbeat(*beat, protocol_.view()));
  if (const auto* goodbye = std::get_if<membership::Goodbye>(&content)) return packet(wire::Leaving{goodbye->incarnation});
  return packet(std::get<LeaseMessage>(content));
}

void NodeMembers::tell(const caf::actor& other, const MemberMessage& content) const { node_->send(other, to_packet(content)); }

/// Says hello, and asks for the peer's hello.
void NodeMembers::introduce(const caf::actor& other, const std::string& address) const {
  wire::NodeHello hello = to_hello(protocol_.hello_for(address), cluster_);
  hello.answer = true;
  node_->send(other, message::make_packet(0, 0, hello));
}

}  // namespace weir
