#include <weir/actors/node_actor.hpp>

#include <algorithm>
#include <map>
#include <set>

#include <caf/all.hpp>

#include <weir/actors/admin_relay.hpp>
#include <weir/actors/bundle_handover.hpp>
#include <weir/actors/code_copies.hpp>
#include <weir/actors/guarded_handlers.hpp>
#include <weir/actors/log_relay.hpp>
#include <weir/actors/mount_probes.hpp>
#include <weir/actors/node_bundles.hpp>
#include <weir/actors/node_members.hpp>
#include <weir/actors/node_messages.hpp>
#include <weir/actors/node_stores.hpp>
#include <weir/actors/node_workers.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/actors/view_relay.hpp>
#include <weir/base/bytes.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/mapped.hpp>
#include <weir/coordination/silent_voters.hpp>
#include <weir/wire/cluster_state_codec.hpp>
#include <weir/wire/control.hpp>
#include <weir/wire/entry_messages.hpp>
#include <weir/wire/routes.hpp>

namespace weir {
namespace {

struct NodeTick {};

}  // namespace
}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::NodeTick)

namespace weir {
namespace {

using message::Packet;
using Level = NodeServices::Level;

class Node {
 public:
  Node(caf::event_based_actor* self, NodeActorOptions options)
      : self_(self),
        options_(std::move(options)),
        members_(self, options_, member_callbacks()),
        stores_(self, {options_.self.node.id, options_.data / "jobs", options_.store_bytes, options_.disk, options_.savepoints,
                       options_.remote_folder}),
        workers_(self, *options_.services, options_.self.node, options_.data / "jobs"),
        bundles_(self, bundles_options()),
        logs_(self, {options_.services, options_.disk, &peers_, &membership_}),
        views_(self, {&peers_, &membership_, &workers_}),
        asked_(self, [this] { return who_is_missing(); }) {}

  void on_start(const message::Start&) {
    members_.start();
    on_tick({});
  }

  /// The one catch site of the node's own work: what one message brings about must not end the daemon.
  template <class Act>
  void guarded(Act&& act) {
    try {
      act();
      members_.settle();
      if (drained_ && is_drained()) std::exchange(drained_, nullptr)->set_value();
    } catch (...) {
      options_.services->log(Level::Error, "a message was dropped: " + current_exception_text());
    }
  }

  void on_packet(const Packet& packet) {
    const caf::strong_actor_ptr& sender = self_->current_sender();
    if (!sender) return;
    if (packet.kind == name_of<wire::WorkerHello>()) return workers_.on_hello(packet, caf::actor_cast<caf::actor>(sender));
    if (members_.on_packet(packet, sender)) return;
    const auto node = peers_.node_of(sender->node());
    const bool member = node && (*node == id() || membership_.member(*node) != nullptr);
    if (!member && packet.kind == name_of<wire::AdminRequest>()) return refuse_request(packet, caf::actor_cast<caf::actor>(sender));
    if (node) return from_node(*node, packet, sender);
    const bool from_here = sender->node() == self_->node();  // a store's answer to the leader, which is this node
    if (from_here || workers_.hear(packet, sender->node())) return from_worker(packet, sender);
  }

  void on_connected(const message::Connected& connected) { members_.on_connected(connected); }

  void on_worker_ended(const message::WorkerEnded& ended) {
    for (Packet& gone : workers_.on_ended(ended.end)) to_leader(std::make_shared<Packet>(std::move(gone)));
  }

  void on_to_node(const message::ToNode& to) {
    if (to.node == id()) return from_node(id(), *to.packet, caf::actor_cast<caf::strong_actor_ptr>(self_));
    if (const caf::actor* other = peers_.find(to.node)) self_->send(*other, *to.packet);
  }

  void on_leads(const message::Leads& leads) { members_.on_leads(leads); }
  void on_leader_state(const message::LeaderState& state) { members_.on_leader_state(state); }

  void on_known_nodes(const message::KnownNodes& known) {
    members_.on_known_nodes(known.nodes);
    logs_.remember(known.nodes);
    names_.clear();
    for (const ClusterNode& node : known.nodes) names_[node.address] = node.name;
  }

  /// The leader hears it with the next heartbeat, which is now: it moves what runs here, after a checkpoint of which no copy is here.
  /// Should this node lead, its coordinator sees to it that there is another one that can.
  void on_drain(const message::Drain& drain) {
    drained_ = drain.drained;
    workers_.end_ahead();
    self_->send(options_.coordinator, message::EndsSoon{});
    members_.drain();
  }

  /// Nobody has to wait until this node is taken for dead.
  void on_leave(const message::Leave&) {
    workers_.end_all();
    members_.leave();
  }

  void on_log_post(const message::LogPost& post) {
    const ClusterMember* member = members_.member_with(post.voter);
    const caf::actor* other = member != nullptr ? peers_.find(member->node.node.id) : peers_.find_at(post.address);
    if (other != nullptr) tell(*other, wire::LogMessage{post.bytes});
  }

  void on_ask(const message::Ask& ask) {
    asked_.hold(ask.call, steady_now());
    pass_requests();
  }

  void on_gather_logs(const message::GatherLogs& gather) { logs_.gather(gather.call); }
  void on_gather_views(const message::GatherViews& gather) { views_.gather(gather.call); }
  void on_logs_due(const message::LogsDue& due) { logs_.on_due(due.request); }

  void on_down(const caf::down_msg& down) {
    members_.on_down(down.source.node());
    workers_.on_down(down.source.node());
  }

  void on_want_bundle(const message::WantBundle& want) {
    if (want.call->everywhere) code_.await(*want.call, map_keys(peers_.actors()), steady_now());
    else bundles_.fetch(*want.call);
  }
  void on_bundle_kept(const message::BundleKept& kept) { bundles_.on_kept(kept); }

  void on_tick(const NodeTick&) {
    self_->delayed_send(self_, options_.heartbeat / kTicksPerHeartbeat, NodeTick{});  // first: the next one comes whatever this one brings
    members_.tick();
    workers_.tick(steady_now());
    pass_requests();
    asked_.tick(steady_now());
    views_.tick(steady_now());
    code_.tick(steady_now());
    if (options_.local_view != nullptr) options_.local_view->publish(local_view());
    stores_.tick(steady_now());
    if (++ticks_ % kTicksPerHeartbeat == 1) {
      tell_machine();
      to_leader(std::make_shared<Packet>(message::make_packet(0, 0, wire::EntriesHeld{options_.entries->get()->revision})));
      to_leader(std::make_shared<Packet>(message::make_packet(0, 0, stores_.disk_report())));
      bundles_.tick();
      handover_.ask(staying_nodes());
      members_.call();
    }
  }

 private:
  static constexpr std::uint64_t kTicksPerHeartbeat = MemberProtocol::kTicksPerHeartbeat;

  ClusterNodeId id() const { return options_.self.node.id; }

  template <NamedRecord M>
  void tell(const caf::actor& whom, const M& content) {
    self_->send(whom, message::make_packet(0, 0, content));
  }

  template <NamedRecord M>
  M content(const Packet& packet) const {
    return wire::decode<M>(packet.bytes).or_throw();
  }

  // ---- other nodes ----

  NodeMembers::Callbacks member_callbacks() {
    return {.connected = [this] { stores_.meet(peers_.actors()); },
            .disconnected = [this](ClusterNodeId node) { on_disconnected(node); },
            .lease = [this](std::optional<ProcessingTime> until) { workers_.extend_lease(until); },
            .declared_dead = [this] { on_declared_dead(); }};
  }

  void on_declared_dead() {
    workers_.end_all();
    may_leave_ = false;  // the permission was for the previous incarnation
  }

  void on_entries(const wire::EntriesCopy& copy) {
    options_.entries->update(wire::decode_entries(as_span(copy.entries)).or_throw());
    members_.on_entries();
  }

  /// Whether nobody waits for anything of this node, which is to end: no node stays, or none that could take the lead that it has, or
  /// the leader has let it go.
  bool is_drained() const {
    const auto stays = [&](const auto& member) {
      const bool is_there =
          member.second.status == ClusterMember::Status::Up || steady_now() - member.second.lost < options_.membership.grace;
      return is_there && member.second.intent == ClusterMember::Intent::Stay;
    };
    const auto could_lead = [&](const auto& member) { return stays(member) && member.second.node.voter != 0; };
    const auto& others = membership_.members();
    if (std::none_of(others.begin(), others.end(), stays)) return true;
    if (leader_.here()) return std::none_of(others.begin(), others.end(), could_lead);
    return workers_.empty() && may_leave_ && handover_.is_done() && steady_now() >= serves_bundle_until_;
  }

  bool is_draining(ClusterNodeId node) const {
    const ClusterMember* member = membership_.member(node);
    return member != nullptr && member->intent == ClusterMember::Intent::Leave;
  }

  /// The connected members that are not draining.
  std::vector<ClusterNodeId> staying_nodes() const {
    std::vector<ClusterNodeId> nodes = map_keys(membership_.members());
    std::erase_if(nodes, [&](ClusterNodeId node) { return is_draining(node) || peers_.find(node) == nullptr; });
    return nodes;
  }

  /// To all nodes, so that a new leader has these figures at once.
  void tell_machine() {
    const auto machine = options_.services->machine();
    if (!machine || members_.is_leaving()) return;
    peers_.tell_all(*machine);
    to_coordinator(id(), message::make_packet(0, 0, *machine));
  }

  void to_coordinator(ClusterNodeId from, const Packet& packet) {
    self_->send(options_.coordinator, message::FromNode{from, std::make_shared<Packet>(packet)});
  }

  void on_disconnected(ClusterNodeId node) {
    stores_.meet(peers_.actors());
    bundles_.on_gone(node);
    asked_.on_gone(node);
    logs_.on_gone(node);
  }

  // ---- what comes in ----

  void from_node(ClusterNodeId node, const Packet& packet, const caf::strong_actor_ptr& sender) {
    if (node != id() && !membership_.member(node)) return;
    const bool is_handover = packet.kind == name_of<wire::KeepBundle>() && is_draining(node);
    if (wire::is_from_leader(packet.kind) && !is_handover && !members_.protocol().leads(node)) return;
    if (wire::is_for_worker(packet.kind)) return workers_.pass_on(packet);
    if (wire::is_for_leader(packet.kind) || wire::is_for_monitor(packet.kind)) return to_coordinator(node, packet);
    if (wire::is_for_store(packet.kind)) return stores_.pass_on(packet, sender);
    if (packet.kind == name_of<wire::EntriesHeld>()) return to_coordinator(node, packet);
    if (packet.kind == name_of<wire::EntriesCopy>()) return on_entries(content<wire::EntriesCopy>(packet));
    if (packet.kind == name_of<wire::StartWorker>()) return on_start_worker(packet);
    if (packet.kind == name_of<wire::MayLeave>()) return on_may_leave(node, content<wire::MayLeave>(packet));
    if (packet.kind == name_of<wire::EndNode>()) return options_.services->end_node();
    if (packet.kind == name_of<wire::SetLogLevel>()) return options_.services->set_log_level(content<wire::SetLogLevel>(packet).level);
    if (packet.kind == name_of<wire::KeepBundle>()) return bundles_.copy(content<wire::KeepBundle>(packet));
    if (packet.kind == name_of<wire::KnownJobs>()) return on_known_jobs(content<wire::KnownJobs>(packet));
    if (packet.kind == name_of<wire::ReportWorker>()) return on_report_worker(packet);
    if (packet.kind == name_of<wire::ProbeMount>()) return on_probe_mount(packet);
    if (packet.kind == name_of<wire::LogMessage>()) return options_.log_message(content<wire::LogMessage>(packet).bytes);
    if (packet.kind == name_of<wire::KillWorker>()) return on_kill_worker(packet);
    if (packet.kind == name_of<wire::FetchBundle>()) return on_fetch(node, content<wire::FetchBundle>(packet));
    if (packet.kind == name_of<wire::BundlePiece>()) return on_piece(node, content<wire::BundlePiece>(packet));
    if (packet.kind == name_of<wire::ReadWorkerLogs>()) return logs_.on_wanted(node, packet);
    if (packet.kind == name_of<wire::WorkerLogs>()) return logs_.on_logs(node, packet);
    if (packet.kind == name_of<wire::ViewQuestion>()) return views_.on_wanted(packet);
    if (packet.kind == name_of<wire::ViewAnswers>()) return views_.on_read(packet);
    if (packet.kind == name_of<wire::AdminRequest>()) return on_admin_request(node, content<wire::AdminRequest>(packet));
    if (packet.kind == name_of<wire::AdminReply>()) return asked_.on_reply(content<wire::AdminReply>(packet));
  }

  void from_worker(const Packet& packet, const caf::strong_actor_ptr& sender) {
    if (wire::is_for_store(packet.kind)) return stores_.pass_on(packet, sender);
    if (wire::is_for_leader(packet.kind)) return to_leader(std::make_shared<Packet>(packet));
    if (packet.kind == name_of<wire::ViewAnswers>()) return views_.on_read(packet);
    if (packet.kind == name_of<wire::Retired>() && workers_.has(packet) && workers_.on_retired(packet)) gone(packet);
  }

  void to_leader(std::shared_ptr<Packet> packet) {
    if (leader_.here()) return self_->send(options_.coordinator, message::FromNode{id(), std::move(packet)});
    if (const caf::actor* leader = peers_.find_at(leader_.address())) self_->send(*leader, *packet);
  }

  // ---- workers and their bundles ----

  void on_start_worker(const Packet& packet) {
    auto start = content<wire::StartWorker>(packet);
    if (start.ahead && drained_) return gone(packet);  // nobody is to wait here any more
    bundles_.want({packet.job, packet.attempt, std::move(start)});
  }

  /// A draining node stays while another one fetches from it.
  void on_fetch(ClusterNodeId node, const wire::FetchBundle& fetch) {
    constexpr Duration kBetweenPieces{500};  // far more than a round trip
    if (fetch.offset != BundleFetches::kProbedOffset) serves_bundle_until_ = steady_now() + kBetweenPieces;
    bundles_.on_fetch(node, fetch);
  }

  void on_piece(ClusterNodeId node, const wire::BundlePiece& piece) {
    bundles_.on_piece(node, piece);
    code_.on_piece(node, piece);
    if (!is_draining(node)) handover_.on_piece(piece);
  }

  void on_known_jobs(const wire::KnownJobs& known) {
    stores_.forget_others(known);
    bundles_.forget_others(known, code_.needed());
  }

  void on_may_leave(ClusterNodeId leader, const wire::MayLeave& told) {
    if (told.incarnation != members_.protocol().incarnation_for(leader)) return;
    std::set<std::string> bundles(told.bundles.begin(), told.bundles.end());
    std::erase_if(bundles, [&](const std::string& bundle) { return !options_.services->has_bundle(bundle); });
    handover_.begin(std::move(bundles), staying_nodes());
    may_leave_ = true;
  }

  void on_report_worker(const Packet& packet) {
    if (workers_.has(packet)) return workers_.pass_on(packet);
    gone(packet);
  }

  void on_probe_mount(const Packet& packet) {
    if (mounts_.still_fails(packet.job, content<wire::ProbeMount>(packet)))
      to_leader(std::make_shared<Packet>(message::make_packet(packet.job, 0, wire::MountFailed{})));
  }

  void gone(const Packet& packet) {
    const wire::WorkerGone gone{"the worker was not found", {}, true, false};
    to_leader(std::make_shared<Packet>(message::make_packet(packet.job, packet.attempt, gone)));
  }

  void on_kill_worker(const Packet& packet) {
    bundles_.forget(packet.job, packet.attempt);
    if (!workers_.kill(packet, content<wire::KillWorker>(packet))) gone(packet);  // otherwise its end will be told
  }

  NodeBundlesOptions bundles_options() {
    return {
        .services = options_.services,
        .disk = options_.disk,
        .peers = &peers_,
        .there = [this](BundleFetches::Start start) { workers_.start(start.job, start.attempt, std::move(start.worker)); },
        .nowhere = [this](const BundleFetches::Start& start,
                          const std::string& why) { on_worker_ended({{.job = start.job, .attempt = start.attempt, .how = why}}); },
    };
  }

  /// A node that was taken for dead, and does not know it yet, must not wait for an answer.
  void refuse_request(const Packet& packet, const caf::actor& stranger) {
    asked_.no_leader(*asked_.call_of(content<wire::AdminRequest>(packet), stranger));
  }

  /// Where the votes are not known here, since this node has none, it is who led last.
  std::string who_is_missing() const {
    std::map<std::string, VoterId> up{{options_.self.node.address, options_.self.voter}};
    for (const auto& [node, member] : membership_.members()) {
      if (member.status == ClusterMember::Status::Up) up.emplace(member.node.node.address, member.node.voter);
    }
    const auto voters = options_.voters();
    const std::string missing = missing_voters(voters, up, names_);
    const std::string disk = options_.log_problem();
    if (!voters.empty()) return missing + (missing.empty() || disk.empty() ? "" : "; ") + disk;
    const bool known = !leader_.address().empty() && !leader_.here() && peers_.find_at(leader_.address()) == nullptr;
    return known
               ? "the last leader, " + name_at(leader_.address(), names_) + ", does not answer; start the nodes that are down, or try again"
               : "";
  }

  LocalView local_view() const {
    LocalView view{.lease = workers_.lease(), .is_disk_hung = stores_.is_disk_hung()};
    for (const auto& [address, name] : names_) view.peers[address] = {name};
    for (const auto& [node, member] : membership_.members())
      view.peers[member.node.node.address] = {member.node.node.name, member.node.voter};
    view.peers[options_.self.node.address].voter = options_.self.voter;
    for (auto& [address, peer] : view.peers) peer.connected = peers_.find_at(address) != nullptr;
    const bool has_lease = !view.lease || *view.lease > steady_now();  // a node without a vote is not told that its leader has stepped down
    if (leader_.here() || (has_lease && peers_.find_at(leader_.address()) != nullptr)) view.leader = leader_.address();
    return view;
  }

  /// What people ask, to whoever leads now, if anyone does.
  void pass_requests() {
    if (leader_.here()) {
      asked_.on_leader(id());
      for (auto& call : asked_.take_held()) self_->send(options_.coordinator, message::Ask{std::move(call)});
    } else if (const caf::actor* leader = peers_.find_at(leader_.address())) {
      asked_.on_leader(*peers_.node_of(leader->node()));
      asked_.pass_to(*peers_.node_of(leader->node()), *leader, steady_now());
    }
  }

  void on_admin_request(ClusterNodeId node, const wire::AdminRequest& request) {
    const auto call = asked_.call_of(request, *peers_.find(node));
    if (!leader_.here()) return asked_.no_leader(*call);
    self_->send(options_.coordinator, message::Ask{call});
  }

  caf::event_based_actor* self_;
  NodeActorOptions options_;
  NodeMembers members_;
  const Membership& membership_ = members_.protocol().view();
  const KnownLeader& leader_ = members_.protocol().leader();
  const NodePeers& peers_ = members_.peers();
  NodeStores stores_;
  MountProbes mounts_;
  NodeWorkers workers_;
  NodeBundles bundles_;
  CodeCopies code_{bundles_, *options_.entries};
  BundleHandover handover_{id(), [this](ClusterNodeId node, const Packet& packet) { self_->send(*peers_.find(node), packet); }};
  LogRelay logs_;
  ViewRelay views_;
  std::map<std::string, std::string> names_;  // of nodes that the cluster knows, by address
  AdminRelay asked_;
  std::shared_ptr<std::promise<void>> drained_;  // while it drains
  bool may_leave_ = false;                       // the leader said so
  ProcessingTime serves_bundle_until_ = {};
  std::uint64_t ticks_ = 0;
};

}  // namespace

caf::behavior node_actor(caf::event_based_actor* self, NodeActorOptions options) {
  const auto node = std::make_shared<Node>(self, std::move(options));
  self->set_down_handler(guarded_handler(node, &Node::on_down));
  return guarded_handlers(node, &Node::on_start, &Node::on_bundle_kept, &Node::on_packet, &Node::on_connected, &Node::on_worker_ended,
                          &Node::on_to_node, &Node::on_leads, &Node::on_ask, &Node::on_known_nodes, &Node::on_log_post, &Node::on_leave,
                          &Node::on_drain, &Node::on_gather_logs, &Node::on_logs_due, &Node::on_gather_views, &Node::on_want_bundle,
                          &Node::on_leader_state, &Node::on_tick);
}

}  // namespace weir
