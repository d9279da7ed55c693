#include <weir/coordination/member_protocol.hpp>

#include <algorithm>

namespace weir {
namespace {

NodeAnnouncement with_lease_length(NodeAnnouncement node, const MembershipOptions& options) {
  node.lease_ms = node_lease(options).count();
  return node;
}

}  // namespace

MemberProtocol::MemberProtocol(NodeAnnouncement self, MembershipOptions options, ProcessingTime now)
    : view_(with_lease_length(std::move(self), options), options, now), leader_(view_.self().node.address) {
  set_lease(now);
}

// ---- peers ----

NodeAnnouncement MemberProtocol::hello_for(const std::string& address) const {
  NodeAnnouncement hello = self();
  if (const ClusterMember* peer = view_.member_at(address)) hello.incarnation = incarnation_for(peer->node.node.id);
  return hello;
}

std::optional<membership::Refusal> MemberProtocol::on_hello(const NodeAnnouncement& node, ProcessingTime now) {
  if (const auto joined = view_.join(node, now); !joined) {
    const std::uint64_t newest = view_.newest_incarnation(node.node.id);
    return membership::Refusal{joined.error().message, node.incarnation <= newest ? newest : 0};
  }
  if (view_.has_changed()) send_beat();  // to all, so that they connect to each other at once
  judge(now);
  return std::nullopt;
}

void MemberProtocol::on_refusal(ClusterNodeId from, const membership::Refusal& refusal, ProcessingTime now) {
  if (leaving_ || refusal.over < incarnation_for(from)) return;
  if (refusal.binding) rejoin(refusal.over, now);
  else on_legacy_refusal(from, refusal.over, now);
}

void MemberProtocol::on_beat(ClusterNodeId from, const membership::Beat& beat, ProcessingTime now) {
  if (!view_.heartbeat(from, beat.incarnation, now)) return;
  view_.peer_hears(from, beat.heard, now);
  if (beat.draining) view_.drain(from, beat.incarnation);
  leader_.heard(beat.leader, beat.term);
  follow_leader(now);
  if (const NodeAnnouncement& peer = view_.member(from)->node; peer.lease_ms == 0) on_legacy_beat(peer, beat, now);
  else compare_reach(peer, beat, now);
}

void MemberProtocol::on_goodbye(ClusterNodeId from, const membership::Goodbye& goodbye, ProcessingTime now) {
  view_.leave(from, goodbye.incarnation, now);
  judge(now);
}

void MemberProtocol::on_connection_lost(ClusterNodeId peer, ProcessingTime now) {
  view_.connection_lost(peer, view_.newest_incarnation(peer), now);
  aliases_.erase(peer);  // it may come back upgraded
  beat_is_due_ = true;
}

void MemberProtocol::send(ClusterNodeId to, MemberMessage message) { effects_.emplace_back(membership::Send{{to}, std::move(message)}); }

membership::Beat MemberProtocol::beat_for(ClusterNodeId peer) const {
  membership::Beat beat{incarnation_for(peer), leader_.address(), leader_.term(), {self().node.id}, draining_};
  for (const auto& [id, member] : view_.members()) {
    if (member.status == ClusterMember::Status::Up) beat.heard.push_back(id);
  }
  return beat;
}

void MemberProtocol::send_beat() {
  beat_is_due_ = false;
  membership::Send to_all{{}, beat_for(0)};
  for (const auto& [id, member] : view_.members()) {
    if (aliases_.contains(id)) send(id, beat_for(id));
    else to_all.to.push_back(id);
  }
  if (!to_all.to.empty()) effects_.emplace_back(std::move(to_all));
}

// ---- the log ----

void MemberProtocol::on_leader(const std::string& address, std::uint64_t term, KnownLeader::Standing standing, ProcessingTime now) {
  const auto before = std::pair(leader_.address(), leader_.term());
  log_term_ = term;
  leader_.log_says(address, term, standing);
  if (before != std::pair(leader_.address(), leader_.term())) send_beat();
  follow_leader(now);
}

void MemberProtocol::follow_leader(ProcessingTime now) {
  if (term_ && term_->number < leader_.term()) term_.reset();
  if (std::exchange(followed_term_, leader_.term()) != leader_.term()) request_lease(now);
}

/// No other node can become the leader while this one is the only voter.
void MemberProtocol::on_voters(std::set<std::uint64_t> voters, ProcessingTime now) {
  voters_ = std::move(voters);
  const bool is_only_voter = voters_.size() == 1 && voters_.contains(self().voter);
  if (is_only_voter) {
    only_voter_at_ = now;
    set_lease(std::nullopt);
  } else if (!lease_) {
    set_lease(only_voter_at_ + Duration(self().lease_ms));
  }
}

void MemberProtocol::on_entries(const StoredEntries& entries, ProcessingTime now) {
  if (entries.revision <= revision_) return;
  revision_ = entries.revision;
  verdicts_ = node_verdicts(entries);
  for (const auto& [node, verdict] : verdicts_) {
    if (node == self().node.id) on_refusal(0, {verdict.why, verdict.incarnation}, now);
    else if (view_.declare_dead(node, verdict.incarnation, verdict.why)) send(node, membership::Refusal{verdict.why, verdict.incarnation});
  }
  judge(now);
}

void MemberProtocol::lead(std::uint64_t term, ProcessingTime now) {
  if (term < std::max(leader_.term(), confirmed_term_) || (term_ && term_->number == term)) return;
  confirmed_term_ = term;
  term_ = Term{term};
  check_quorum(now);
  judge(now);
}

void MemberProtocol::judge(ProcessingTime now) {
  if (!term_ || !leader_.here()) return;
  for (EntryChange& change : term_->judge.review({view_, term_->leases, verdicts_, admitted_}, now))
    effects_.emplace_back(membership::Propose{std::move(change), term_->number});
}

void MemberProtocol::compare_reach(const NodeAnnouncement& peer, const membership::Beat& beat, ProcessingTime now) {
  if (!term_ || !leader_.here() || !voters_.contains(peer.voter) || beat.draining) return;
  const auto reach = [&](const membership::Beat& of) {
    return std::ranges::count_if(of.heard, [&](ClusterNodeId node) { return admitted_.contains(node); });
  };
  if (term_->reach.prefers(peer.node.id, reach(beat) - reach(beat_for(0)), now)) effects_.emplace_back(membership::HandOver{peer});
}

bool MemberProtocol::leads(ClusterNodeId node) const {
  if (node == self().node.id) return leader_.here();
  const ClusterMember* member = view_.member(node);
  return member != nullptr && member->node.node.address == leader_.address();
}

// ---- this node ----

void MemberProtocol::tick(ProcessingTime now) {
  view_.tick(now);
  const bool is_heartbeat = ticks_++ % kTicksPerHeartbeat == 0;
  if (is_heartbeat || beat_is_due_) send_beat();
  if (is_heartbeat || awaits_grant_) request_lease(now);
  if (term_ && (is_heartbeat || !term_->leases.is_confirmed())) check_quorum(now);
  judge(now);
}

void MemberProtocol::drain() {
  draining_ = true;
  send_beat();
}

void MemberProtocol::leave() {
  leaving_ = true;
  for (const auto& [id, member] : view_.members()) send(id, membership::Goodbye{incarnation_for(id)});
}

void MemberProtocol::rejoin(std::uint64_t over, ProcessingTime now) {
  for (const auto& [peer, alias] : std::exchange(aliases_, {})) over = std::max(over, alias);
  view_.renew(over + 1);
  effects_.emplace_back(membership::Rejoin{});
  if (lease_) set_lease(now);
  awaits_grant_ = true;
  for (const auto& [id, member] : view_.members()) send(id, membership::Hello{self()});
}

std::optional<std::vector<MembershipEvent>> MemberProtocol::take_events() {
  if (!view_.has_changed()) return std::nullopt;
  return view_.take_events();
}

// ---- leases ----

void MemberProtocol::on_lease(ClusterNodeId from, const LeaseMessage& message, ProcessingTime now) {
  const ClusterMember* peer = view_.member(from);
  if (peer == nullptr) return;
  const ProcessingTime asked{message.asked_ms};
  switch (message.step) {
    case LeaseStep::Request:
      if (message.epoch != peer->node.incarnation) return;
      if (const auto length = grant(peer->node, now)) send(from, LeaseMessage{LeaseStep::Grant, message.epoch, asked.ms, length->count()});
      return;
    case LeaseStep::Grant:
      if (message.epoch == self().incarnation) extend_lease(asked + Duration(message.length_ms));
      return;
    case LeaseStep::Check: return on_check(from, message);
    case LeaseStep::Confirm: return confirm(message.epoch, peer->node.voter, asked, now);
    case LeaseStep::Unknown: return;
  }
}

void MemberProtocol::request_lease(ProcessingTime now) {
  awaits_grant_ = true;
  const ClusterMember* leader = view_.member_at(leader_.address());
  if (leader != nullptr) send(leader->node.node.id, LeaseMessage{LeaseStep::Request, self().incarnation, now.ms});
}

void MemberProtocol::check_quorum(ProcessingTime now) {
  if (!term_) return;
  const LeaseMessage check{LeaseStep::Check, term_->number, now.ms};
  for (const auto& [id, member] : view_.members()) {
    if (voters_.contains(member.node.voter)) send(id, check);
  }
  confirm(check.epoch, self().voter, now, now);
}

/// A term is first confirmed while it is the log's term, and only until a later leader is known. A leader sends checks only after a quorum
/// has stored its term, so its predecessor finds no quorum again even if voters restart.
void MemberProtocol::on_check(ClusterNodeId from, const LeaseMessage& check) {
  if (check.epoch == log_term_) confirmed_term_ = std::max(confirmed_term_, log_term_);
  if (check.epoch != confirmed_term_ || check.epoch < leader_.term()) return;
  if (term_ && term_->number < confirmed_term_) term_.reset();
  send(from, LeaseMessage{LeaseStep::Confirm, check.epoch, check.asked_ms});
}

void MemberProtocol::confirm(std::uint64_t term, std::uint64_t voter, ProcessingTime asked, ProcessingTime now) {
  if (!term_ || term_->number != term) return;
  term_->leases.confirm(voter, asked, voters_, now);
  if (const auto length = grant(self(), now)) extend_lease(now + *length);
}

std::optional<Duration> MemberProtocol::grant(const NodeAnnouncement& to, ProcessingTime now) {
  if (!term_ || verdicts_.contains(to.node.id) || term_->judge.is_pending(to.node.id)) return std::nullopt;
  return term_->leases.grant(to.node.id, Duration(to.lease_ms), now);
}

void MemberProtocol::extend_lease(ProcessingTime until) {
  awaits_grant_ = false;
  if (lease_ && *lease_ < until) set_lease(until);
}

void MemberProtocol::set_lease(std::optional<ProcessingTime> until) {
  if (std::exchange(lease_, until) != until) effects_.emplace_back(membership::Lease{until});
}

}  // namespace weir
