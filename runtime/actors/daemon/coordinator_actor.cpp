#include <weir/actors/coordinator_actor.hpp>

#include <algorithm>
#include <map>
#include <set>

#include <caf/all.hpp>

#include <weir/actors/alarms.hpp>
#include <weir/actors/cluster_backup.hpp>
#include <weir/actors/cluster_monitor.hpp>
#include <weir/actors/guarded_handlers.hpp>
#include <weir/actors/job_leader.hpp>
#include <weir/actors/quorum_recovery.hpp>
#include <weir/base/bytes.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/coordination/cluster_view.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/wire/cluster_state_codec.hpp>
#include <weir/wire/entry_messages.hpp>

namespace weir {
namespace {

struct CoordinatorTick {
  ProcessingTime due;
};

}  // namespace
}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::CoordinatorTick)

namespace weir {
namespace {

using Level = NodeServices::Level;

class Coordinator final : public ChangeControl, public LeaderSurroundings {
 public:
  Coordinator(caf::event_based_actor* self, CoordinatorOptions options) : self_(self), options_(std::move(options)) {}

  /// The one catch site of the coordinator's own work: what one message brings about must not end the daemon.
  template <class Act>
  void guarded(Act&& act) {
    try {
      act();
      if (backup_) backup_->settle();
    } catch (...) {
      options_.services->log(Level::Error, "a message was dropped: " + current_exception_text());
    }
    if (leading_) leading_->settle();
    arm();
  }

  void on_meet(const message::Meet& meet) { node_ = meet.node; }

  void on_apply(const message::Apply& apply) {
    const LoggedCommand& logged = *apply.logged;
    const std::uint64_t revision = state_.entries().revision;
    const Result<Applied> applied = state_.apply(logged.command);
    if (leading_ && state_.entries().revision != revision) publish_entries();
    if (backup_ && applied) backup_->on_applied(logged.command, *applied);
    if (logged.proposer == options_.self.node.id) answer(logged.number, to_logged(applied));
    if (!applied) return;
    const auto* drop = std::get_if<command::DropObjects>(&logged.command);
    if (drop == nullptr) return act_on(logged.command, *applied);
    for (const JobId job : drop->jobs) {
      if (state_.job(job) == nullptr) act_on(command::ForgetJob{job}, {.job = job});
      else act_on(command::Wish{job, JobWish::Cancel, ""}, {.job = job});
    }
  }

  void on_restored(const message::Restored& restored) {
    state_ = *restored.state;
    tell_known_nodes();
  }

  void on_not_logged(const message::NotLogged& lost) { answer(lost.number, NotApplied{{lost.why}, lost.fate, NotApplied::By::Log}); }

  void on_leads(const message::Leads& leads) {
    if (leads.self == leading_.has_value()) return;
    if (!leads.self) {
      options_.services->log(Level::Info, "no longer the leader");
      monitor_.on_follows();
      backup_.reset();
      return leading_.reset();
    }
    options_.services->log(Level::Info, "leading the cluster (term " + std::to_string(leads.term) + ")");
    term_ = leads.term;
    if (state_.nodes().empty()) record_founding();
    publish_entries();
    start_backup(leads.term);
    leading_.emplace(static_cast<LeaderSurroundings&>(*this), LeaderOptions{options_.lease, began_ + options_.patience, options_.kept});
    votes_ = VoteKeeper(options_.votes);
    change_votes();
    monitor_.on_leads(moment());
  }

  void on_from_node(const message::FromNode& from) {
    if (from.packet->kind == name_of<wire::EntriesHeld>()) {
      const std::uint64_t held = wire::decode<wire::EntriesHeld>(from.packet->bytes).or_throw().revision;
      if (leading_ && held < state_.entries().revision) send(from.node, entries_copy());
      return;
    }
    if (backup_ && backup_->on_packet(from.node, *from.packet)) return;
    if (!monitor_.on_packet(from.node, *from.packet, moment()) && leading_) leading_->on_packet(from.node, *from.packet);
  }

  void on_members(const message::MembersChanged& changed) {
    for (const MembershipEvent& event : changed.events) note_left(event);
    members_ = changed.members;
    if (changed.events.empty()) return;
    monitor_.on_members(changed.events, moment());
    if (!leading_) return;
    publish_entries();  // before a node that has just come up starts workers that need secrets
    backup_->on_members(changed.events);
    leading_->on_members(changed.events);
    change_votes();
  }

  void on_verdict(const message::ProposeVerdict& verdict) {
    if (leading_ && verdict.term == term_) log_command(command::ChangeEntries{{verdict.change}}, [](const Logged&) {});
  }

  void on_ends_soon(const message::EndsSoon&) {
    ends_soon_ = true;
    if (leading_) change_votes();
  }

  void on_votes_changed(const message::VotesChanged&) {
    if (leading_) change_votes();
  }

  void on_ask(const message::Ask& ask) { options_.answer(ask.call, *this); }

  void on_visit(const message::Visit& visit) { visit.work(*this); }

  void on_tick(const CoordinatorTick& tick) {
    alarms_.rang(tick.due);
    if (!leading_) return;
    leading_->tick();
    if (votes_.due(now()) || unable_to_vote() != unable_to_vote_) change_votes();
    monitor_.tick(moment());
  }

  // ChangeControl, LeaderSurroundings
  const ClusterState& state() const override { return state_; }
  const NodeAnnouncement& self() const override { return options_.self; }
  const std::vector<ClusterMember>& members() const override { return members_; }
  bool has_left(ClusterNodeId node) const override { return left_.contains(node); }
  std::size_t voters() const override { return options_.voters().size(); }
  LogStatus log_status() const override { return options_.log_status(); }
  std::map<VoterId, std::string> voter_addresses() const override { return options_.voters(); }
  bool vote_is_needed(const NodeAnnouncement& node) const override { return votes_.needs(node.voter, voters_in_sight()); }
  const LiveJob* live(JobId job) const override {
    const LiveJob* live = leading_ ? leading_->live(job) : nullptr;
    const auto ended = last_seen_.find(job);
    return live || ended == last_seen_.end() ? live : &ended->second;
  }
  const ClusterMonitor* monitor() const override { return &monitor_; }
  ClusterBackup* backup() override { return backup_.get(); }
  const Quarantine* quarantine() const override { return leading_ ? &leading_->quarantine() : nullptr; }
  std::optional<UploadProgress> upload_progress(JobId job) const override { return backup_ ? backup_->progress(job) : std::nullopt; }
  bool leads() const override { return leading_.has_value(); }
  AdminService& admin() override { return *options_.admin; }
  void propose(ClusterCommand command, Done done) override {
    if (const auto* change = std::get_if<command::ChangeJob>(&command)) ask_admin(*change, std::move(done));
    else log_command(std::move(command), std::move(done));
  }
  void log_command(ClusterCommand command, Done done) override {
    const std::uint64_t number = ++last_proposal_;
    proposed_.emplace(number, std::move(done));
    options_.propose({options_.self.node.id, number, std::move(command)});
  }
  Result<void> withdraw(JobId job) override { return leading_ ? leading_->withdraw(job) : Error{"this node is not the leader"}; }
  void tap(JobId job, const std::string& stream, double rate) override {
    if (leading_) leading_->tap(job, stream, rate);
  }
  Result<std::vector<ClusterNodeId>> would_take(JobId job, const PlanStep& step) const override {
    return leading_ ? leading_->would_take(job, step) : Error{"this node is not the leader"};
  }
  void end_node(ClusterNodeId node) override { send(node, message::make_packet(0, 0, wire::EndNode{})); }
  void set_log_level(const std::string& level) override {
    for (const ClusterNodeId node : nodes_up(options_.self.node.id, members_))
      send(node, message::make_packet(0, 0, wire::SetLogLevel{level}));
  }
  void export_savepoint(JobId job, const std::string& directory, Written done) override {
    if (leading_) leading_->export_savepoint(job, directory, std::move(done));
    else done(Error{"this node is no longer the leader; try again"});
  }
  void send(ClusterNodeId node, message::Packet packet) override {
    self_->send(node_, message::ToNode{node, std::make_shared<message::Packet>(std::move(packet))});
  }
  ProcessingTime now() const override { return steady_now(); }
  std::int64_t wall_clock_ms() const override { return options_.clock->now().ms; }
  void log(Level level, const std::string& text) override { options_.services->log(level, text); }
  void log_job(Level level, const JobLogLine& line) override { options_.services->log_job(level, line); }
  std::string against_scaling(JobId job) const override {
    const WatchedJob* watched = monitor_.job(job);
    return watched != nullptr ? watched->monitor().against_scaling() : "";
  }
  /// It stays to be looked at.
  void last_seen(JobId job, const LiveJob& live) override {
    constexpr std::size_t kMost = 100;
    last_seen_[job] = live;
    if (last_seen_.size() > kMost) last_seen_.erase(last_seen_.begin());
  }

 private:
  Moment moment() const { return {now(), wall_clock_ms()}; }

  void start_backup(std::uint64_t term) {
    const auto post = [address = self_->address()](std::function<void()> work) {
      if (const auto self = caf::actor_cast<caf::actor>(address))
        caf::anon_send(self, message::Visit{[work = std::move(work)](ChangeControl&) { work(); }});
    };
    const auto live = [this](JobId job) { return leading_ ? leading_->live(job) : nullptr; };
    const auto changed = [this](JobId job) {
      if (leading_) leading_->on_upload_progress(job);
      const auto ended = last_seen_.find(job);
      if (const auto progress = upload_progress(job); progress && ended != last_seen_.end()) ended->second.upload = progress->status;
    };
    backup_ = std::make_unique<ClusterBackup>(backup::BackupContext{*this, *options_.services, post, options_.backup.storage, cipher_,
                                                                    first_cluster_id(state_.entries(), options_.cluster()), term,
                                                                    options_.patience, options_.backup.deletion_delay},
                                              ClusterBackup::Jobs{live, changed});
  }

  void act_on(const ClusterCommand& logged, const Applied& applied) {
    const bool forgets_node = std::holds_alternative<command::ForgetNode>(logged);
    if (forgets_node || std::holds_alternative<command::AdmitNode>(logged)) tell_known_nodes();
    if (const auto* forget = std::get_if<command::ForgetJob>(&logged)) last_seen_.erase(forget->job);
    if (leading_) leading_->on_applied(logged, applied);
    if (leading_ && forgets_node) change_votes();
    if (applied.job != 0) options_.admin->changed(applied.job);
    if (applied.job != 0) monitor_.on_applied(applied.job, moment());
  }

  void answer(std::uint64_t proposal, const Logged& logged) {
    if (const auto mine = proposed_.extract(proposal)) mine.mapped()(logged);
  }

  /// For the autoscaler, and for a job that moves off a node that drains.
  void ask_admin(const command::ChangeJob& change, Done done) {
    const auto self = caf::actor_cast<caf::actor>(self_);
    options_.admin->propose(change, [self, job = change.job, done = std::move(done)](const AdminResult<api::ChangeInfo>& accepted) {
      const bool unknown = !accepted && accepted.error().kind == admin::Refusal::Kind::Unknown;
      const Logged logged = accepted ? Logged(Applied{.job = job, .change = accepted->id})
                                     : NotApplied{{accepted.error().message, accepted.error().details},
                                                  unknown ? NotApplied::Fate::Unknown : NotApplied::Fate::Refused};
      caf::anon_send(self, message::Visit{[done, logged](ChangeControl&) { done(logged); }});
    });
  }

  /// Before the members change. One that was to end and is dead did so without a goodbye.
  void note_left(const MembershipEvent& event) {
    const auto as_it_was = [&](ClusterNodeId node) {
      const auto found = std::ranges::find(members_, node, [](const ClusterMember& member) { return member.node.node.id; });
      return found == members_.end() ? ClusterMember{} : *found;
    };
    if (const auto* up = std::get_if<membership::NodeUp>(&event)) left_.erase(up->node.node.id);
    if (const auto* left = std::get_if<membership::NodeLeft>(&event)) left_[left->node.id] = as_it_was(left->node.id).node.voter;
    if (const auto* dead = std::get_if<membership::NodeDead>(&event)) {
      const ClusterMember before = as_it_was(dead->id);
      if (before.intent == ClusterMember::Intent::Leave) left_[dead->id] = before.node.voter;
    }
  }

  /// Voters at whose address the cluster remembers no node.
  std::set<VoterId> voters_forgotten(const std::map<VoterId, std::string>& voters) const {
    if (!state_.nodes().contains(options_.self.node.id)) return {};  // the cluster has not admitted its nodes yet
    std::set<VoterId> forgotten;
    for (const auto& voter : voters) {
      const auto is_there = [&](const auto& node) { return node.second.address == voter.second; };
      if (std::ranges::none_of(state_.nodes(), is_there)) forgotten.insert(voter.first);
    }
    return forgotten;
  }

  /// Other nodes that cannot write the log. They count as down, although they may send heartbeats.
  std::set<VoterId> unable_to_vote() const {
    std::set<VoterId> unable;
    for (const VoterProgress& progress : options_.log_status().voters) {
      if (!progress.replicating) unable.insert(progress.voter.id);
    }
    for (const ClusterMember& member : members_) {  // an idle log reveals no bad disk
      const auto fault = leading_ ? leading_->quarantine().fault_of(member.node.node.id) : std::nullopt;
      if (fault && fault->is_present && fault->is_of_disk() && fault->kind != NodeFault::Kind::SlowDisk) unable.insert(member.node.voter);
    }
    unable.erase(options_.self.voter);
    return unable;
  }

  VotersInSight voters_in_sight() const {
    const std::map<VoterId, std::string> log = options_.voters();
    const std::map<VoterId, NodeAnnouncement> up = may_vote(options_.self, members_);
    const auto ids = [](const auto& by_id) {
      std::set<VoterId> all;
      for (const auto& entry : by_id) all.insert(entry.first);
      return all;
    };
    VotersInSight seen{options_.self.voter, ids(log), ids(up), voters_draining(members_), voters_replaced(log, up)};
    for (const auto& [voter, node] : up) seen.zones[voter] = node.zone;
    for (const VoterId voter : unable_to_vote()) seen.up.erase(voter);
    seen.replaced.merge(voters_forgotten(log));
    for (const auto& [node, voter] : left_) seen.leaving.insert(voter);
    if (ends_soon_) seen.leaving.insert(options_.self.voter);
    return seen;
  }

  void change_votes() {
    unable_to_vote_ = unable_to_vote();
    const VotersInSight seen = voters_in_sight();
    const VoteChanges changes = votes_.look(seen, now());
    const std::map<VoterId, NodeAnnouncement> up = may_vote(options_.self, members_);
    for (const VoterId voter : changes.admit) options_.admit(up.at(voter));
    for (const VoterId voter : changes.remove) options_.remove(voter);
  }

  void record_founding() {
    const auto is_older = [](const ClusterMember& member) { return member.node.protocols.newest < kProtocolOfEntries; };
    if (options_.self.protocols.newest < kProtocolOfEntries || std::ranges::any_of(members_, is_older)) return;
    log_command(command::ChangeEntries{{{kClusterEntries, kFoundedByEntry, options_.self.version, 0}}}, [](const Logged&) {});
  }

  message::Packet entries_copy() const {
    return message::make_packet(0, 0, wire::EntriesCopy{std::string(as_text(wire::encode(state_.entries())))});
  }

  void publish_entries() {
    options_.entries->update(state_.entries());
    self_->send(node_, message::LeaderState{term_});
    if (state_.entries().revision == 0) return;
    const message::Packet copy = entries_copy();
    for (const ClusterMember& member : members_) send(member.node.node.id, copy);
  }

  void tell_known_nodes() {
    message::KnownNodes known;
    for (const auto& [id, node] : state_.nodes()) known.nodes.push_back(node);
    self_->send(node_, std::move(known));
  }

  void arm() {
    if (!leading_) return;
    const auto next = earliest({leading_->next_event(), votes_.next_event(), backup_->next_event(), monitor_.next_event()});
    if (!next || !alarms_.set(*next)) return;
    self_->delayed_send(self_, delay_until(*next, now()), CoordinatorTick{*next});
  }

  caf::event_based_actor* self_;
  CoordinatorOptions options_;
  caf::actor node_;
  ClusterState state_;
  std::vector<ClusterMember> members_;
  std::map<ClusterNodeId, VoterId> left_;  // said goodbye, or were to end, when they were last heard
  bool ends_soon_ = false;                 // this node
  std::uint64_t term_ = 0;                 // in which this node last led
  const ProcessingTime began_ = now();
  std::optional<JobLeader> leading_;       // while this node leads
  std::unique_ptr<ClusterBackup> backup_;  // likewise
  const BackupCipher cipher_{options_.backup.key};
  VoteKeeper votes_{options_.votes};    // of this time of leading
  std::set<VoterId> unable_to_vote_;    // when the votes were last reviewed
  std::map<JobId, LiveJob> last_seen_;  // of jobs that have ended
  std::uint64_t last_proposal_ = 0;
  std::map<std::uint64_t, Done> proposed_;
  Alarms alarms_;
  ClusterMonitor monitor_{*this,
                          {with_lease_margin(node_lease({.timeout = options_.patience})),
                           [this](ClusterNodeId node, message::Packet packet) { send(node, std::move(packet)); }}};
};

}  // namespace

caf::behavior coordinator_actor(caf::event_based_actor* self, CoordinatorOptions options) {
  const auto coordinator = std::make_shared<Coordinator>(self, std::move(options));
  return guarded_handlers(coordinator, &Coordinator::on_meet, &Coordinator::on_apply, &Coordinator::on_not_logged, &Coordinator::on_leads,
                          &Coordinator::on_from_node, &Coordinator::on_members, &Coordinator::on_ask, &Coordinator::on_tick,
                          &Coordinator::on_restored, &Coordinator::on_ends_soon, &Coordinator::on_votes_changed, &Coordinator::on_visit,
                          &Coordinator::on_verdict);
}

}  // namespace weir
