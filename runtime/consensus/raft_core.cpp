#include <weir/consensus/raft_core.hpp>

#include <algorithm>

#include <weir/consensus/raft_structs.hpp>

namespace weir {
namespace {

constexpr unsigned kInstallTimeouts = 5;       // election timeouts until an unacknowledged snapshot is sent again
constexpr std::uint64_t kQuorumTimeouts = 2;   // election timeouts without a quorum until a leader steps down
constexpr unsigned kMaxInflightEntries = 512;  // per follower; also the most that it can store with one sync

unsigned as_ms(Duration duration) { return static_cast<unsigned>(duration.count()); }

void check_raft(int code) {
  if (code != 0) throw Failure(std::string("the cluster's log: ") + raft_strerror(code));
}

void destroy_raft(::raft* server) {
  raft_close(server, nullptr);
  delete server;
}

raft_event event_of(raft_event_type type) { return {0, type, 0, 0, {}, {}}; }

/// libraft frees the batch of the entries that it ignores, and returns that of the others. It gets a placeholder, to avoid a copy.
std::vector<raft_entry> batch_of(std::span<const LogEntry> entries) {
  std::vector<raft_entry> converted = to_raft_entries(entries);
  void* const batch = converted.empty() ? nullptr : raft_malloc(1);
  for (raft_entry& entry : converted) entry.batch = batch;
  return converted;
}

}  // namespace

RaftCore::RaftCore(const LogOptions& options, Start start)
    : options_(options),
      self_(start.self),
      seed_(start.seed),
      now_ms_(start.now_ms),
      log_(std::move(start.log)),
      raft_(nullptr, destroy_raft) {
  // libraft: the only voter elects itself in its current term, in which another member may have led.
  const auto newest = log_.configuration_at(log_.last_index());
  if (!newest.members.empty() && is_only_voter(decode_configuration(newest.members).or_throw())) log_.vote = {term() + 1, self_};
  this->start();
}

void RaftCore::start() {
  auto server = std::make_unique<::raft>();
  check_raft(raft_init(server.get(), nullptr, nullptr, self_, options_.address.c_str()));
  raft_.reset(server.release());
  raft_seed(raft_.get(), seed_);
  raft_set_election_timeout(raft_.get(), as_ms(options_.election_timeout));
  raft_set_heartbeat_timeout(raft_.get(), as_ms(options_.heartbeat));
  raft_set_install_snapshot_timeout(raft_.get(), kInstallTimeouts * as_ms(options_.election_timeout));
  raft_set_max_catch_up_round_duration(raft_.get(), as_ms(options_.catch_up));
  raft_set_max_inflight_entries(raft_.get(), kMaxInflightEntries);
  raft_set_pre_vote(raft_.get(), true);
  raft_snapshot_metadata snapshot = log_.snapshot ? to_raft_metadata(*log_.snapshot) : raft_snapshot_metadata{};
  std::vector<raft_entry> entries = to_raft_entries(log_.entries);
  raft_event event = event_of(RAFT_START);
  event.start = {term(),           log_.vote.candidate, log_.snapshot ? &snapshot : nullptr,
                 log_.first_index, entries.data(),      static_cast<unsigned>(entries.size())};
  step(event);
}

void RaftCore::step(raft_event& event) {
  event.time = now_ms_;
  raft_update update{};
  check_raft(raft_step(raft_.get(), &event, &update));
  if (raft_->current_term != term() || !is_candidate()) grants_.clear();
  if (is_candidate() && !raft_->candidate_state.in_pre_vote) grants_.insert(self_);
  log_.vote = {raft_->current_term, raft_->voted_for};
  if ((update.flags & RAFT_UPDATE_STATE) != 0) state_since_ms_ = now_ms_;
  if ((update.flags & RAFT_UPDATE_SNAPSHOT) != 0) raft_configuration_close(&update.snapshot.metadata.configuration);
  if ((update.flags & RAFT_UPDATE_ENTRIES) != 0) take_entries(update);
  for (const raft_message& message : std::span(update.messages.batch, update.messages.n)) {
    output_.messages.push_back(
        {{message.server_id, message.server_address}, from_raft_message(message, log_, options_.entries_per_message_bytes)});
  }
  if ((update.flags & RAFT_UPDATE_ENTRIES) != 0 && raft_->configuration_uncommitted_index >= update.entries.index) {
    // libraft: a new configuration gets the index of its message's first entry, and its predecessor is forgotten unless it is known to be
    // committed. The predecessor is committed, because a leader makes one change at a time.
    const std::uint64_t newest = log_.configuration_at(log_.last_index()).index;
    commit_configuration(log_.configuration_at(newest - 1));
    raft_->configuration_uncommitted_index = newest;
  }
  const std::uint64_t uncommitted = raft_->configuration_uncommitted_index;
  if (uncommitted != 0 && uncommitted <= commit_index()) commit_configuration({uncommitted, log_.at(uncommitted).content});
}

void RaftCore::take_entries(const raft_update& update) {
  const std::uint64_t index = update.entries.index;
  log_.entries.resize(index - log_.first_index);
  for (const raft_entry& entry : std::span(update.entries.batch, update.entries.n)) log_.entries.push_back(from_raft_entry(entry));
  raft_free(update.entries.batch->batch);
  output_.changed_from = std::min(output_.changed_from.value_or(index), index);
}

void RaftCore::commit_configuration(const StoredLog::Configuration& configuration) {
  if (configuration.index == 0) return;
  raft_->configuration_uncommitted_index = configuration.index;
  raft_event event = event_of(RAFT_CONFIGURATION);
  event.configuration = {configuration.index, to_raft_configuration(configuration.members)};
  step(event);
}

void RaftCore::tick(Campaign campaign) {
  if (is_leader()) {
    // libraft: a follower counts as lost unless it has responded since the previous tick, and then gets entries only with heartbeats.
    const std::uint64_t window = kQuorumTimeouts * as_ms(options_.election_timeout);
    raft_->election_timer_start = now_ms_ - std::min(window, now_ms_ - state_since_ms_);
  } else {
    if (now_ms_ < raft_timeout(raft_.get())) return;
    // libraft: a follower that cannot campaign keeps its silent leader, and therefore denies all votes.
    if (!is_candidate()) raft_->follower_state.current_leader.id = 0;
    if (campaign == Campaign::Postponed) {
      raft_->election_timer_start = now_ms_;
      return;
    }
    if (is_candidate()) {
      // libraft: a candidate retries without a pre-vote, so it raises its term for as long as it is partitioned.
      raft_->candidate_state.in_pre_vote = true;
      raft_->candidate_state.disrupt_leader = false;
    } else if (is_only_voter(members())) {  // as in the constructor
      ++raft_->current_term;
      raft_->voted_for = self_;
    }
  }
  raft_event event = event_of(RAFT_TIMEOUT);
  step(event);
}

bool RaftCore::receive(LogMessage message) {
  return message.term != 0 && std::visit([&](auto& body) { return on(message, body); }, message.body);
}

void RaftCore::deliver(const LogMessage& message) {
  raft_message converted = to_raft_message(message);
  std::vector<raft_entry> entries;
  if (const auto* append = std::get_if<AppendEntries>(&message.body)) {
    entries = batch_of(append->entries);
    converted.append_entries.entries = entries.data();
    converted.append_entries.n_entries = static_cast<unsigned>(entries.size());
  }
  raft_event event = event_of(RAFT_RECEIVE);
  event.receive = {&converted};
  step(event);
}

bool RaftCore::on(LogMessage& message, const RequestVote&) {
  const std::uint64_t term_before = term();
  // libraft: a member denies its vote until it learns of its promotion, although the candidate may need it (Ongaro's thesis, section 4.1).
  raft_configuration as_voter = to_raft_configuration(encode_configuration({{self_, options_.address, Role::Voter}}));
  std::swap(raft_->configuration, as_voter);
  deliver(message);
  std::swap(raft_->configuration, as_voter);
  raft_configuration_close(&as_voter);
  // libraft: a follower keeps the leader of the previous term, and a denied pre-vote does not tell the candidate of a newer term.
  if (term() != term_before) raft_->follower_state.current_leader.id = 0;
  LogMessage& reply = output_.messages.back().message;
  reply.term = std::max(reply.term, term());
  return true;
}

bool RaftCore::on(LogMessage& message, const VoteResult& result) {
  if (!is_candidate() || (result.granted && message.term > term() + 1)) return false;
  auto& candidate = raft_->candidate_state;
  if (result.pre_vote && !candidate.in_pre_vote) return false;
  if (result.granted && !result.pre_vote && log_.vote == Vote{message.term, self_}) {
    // A member that has won this election, possibly before a restart, must not lead again in its term: it may have lost entries that
    // it had sent, and would give their indexes to other commands.
    if (!grants_.contains(self_)) return false;
    // A voter with a slow disk responds after the election timeout. The next pre-vote has not changed the term, so the election resumes.
    grants_.insert(message.from);
    candidate.in_pre_vote = false;
    std::size_t voter = 0;
    for (const Member& member : members()) {
      if (member.role == Role::Voter) candidate.votes[voter++].grant = grants_.contains(member.id);
    }
  }
  deliver(message);
  return true;
}

bool RaftCore::on(LogMessage& message, AppendEntries& append) {
  if (message.term < term()) return reject_former_leader(message, append.previous_index);
  if ((is_leader() && message.term == term()) || contradicts_committed(append.previous_index, append.previous_term)) return false;
  // libraft: a late message lowers the commit index, and its entries from before the snapshot are appended to the log.
  if (append.previous_index < commit_index()) {
    const std::size_t known = std::min<std::size_t>(commit_index() - append.previous_index, append.entries.size());
    for (std::size_t i = 0; i < known; ++i) {
      if (contradicts_committed(append.previous_index + 1 + i, append.entries[i].term)) return false;
    }
    append.entries.erase(append.entries.begin(), append.entries.begin() + static_cast<std::ptrdiff_t>(known));
    append.previous_index = commit_index();
    append.previous_term = log_.term_of(commit_index());
  }
  deliver(message);
  return true;
}

bool RaftCore::on(LogMessage& message, AppendResult& result) {
  if (is_leader() && message.term == term()) {
    // libraft: a late rejection of entries that the follower has stored since then stops the replication to it.
    const std::uint64_t match = match_index(message.from);
    if (result.rejected != 0 && result.rejected <= match) return false;
    result.last_index = std::max(result.last_index, match);
    // libraft: TimeoutNow is sent only once, possibly before the successor has stored the whole log.
    raft_->leader_state.transferring = false;
    // A new member that makes progress is fast enough, even if each of its syncs exceeds the election timeout.
    if (message.from == raft_->leader_state.promotee_id && result.rejected == 0 && result.last_index > match)
      raft_->leader_state.round_start = now_ms_;
  }
  deliver(message);
  return true;
}

bool RaftCore::on(LogMessage& message, const InstallSnapshot& install) {
  const LogSnapshot& snapshot = install.snapshot;
  if (message.term < term()) return reject_former_leader(message, snapshot.index);
  if ((is_leader() && message.term == term()) || contradicts_committed(snapshot.index, snapshot.term)) return false;
  deliver(message);
  if (!raft_->snapshot.installing) return true;
  // The snapshot takes effect in memory at once. The caller does not acknowledge it before it is on disk.
  log_ = {log_.vote, snapshot, snapshot.index + 1, {}};
  output_.changed_from = 1;
  raft_event event = event_of(RAFT_PERSISTED_SNAPSHOT);
  event.persisted_snapshot = {to_raft_metadata(snapshot), 0, true};
  step(event);
  return true;
}

bool RaftCore::on(LogMessage& message, const TimeoutNow&) {
  if (message.term != term() || is_only_voter(members())) return false;
  deliver(message);
  return true;
}

/// libraft: its own rejection has an uninitialized index.
bool RaftCore::reject_former_leader(const LogMessage& message, std::uint64_t index) {
  output_.messages.push_back({{message.from, message.from_address}, {.from_address = {}, .term = term(), .body = AppendResult{index, 0}}});
  return true;
}

bool RaftCore::contradicts_committed(std::uint64_t index, std::uint64_t term) const {
  return index <= commit_index() && log_.term_of(index) != 0 && log_.term_of(index) != term;
}

void RaftCore::persisted(std::uint64_t index) {
  if (index <= raft_->last_stored) return;
  raft_event event = event_of(RAFT_PERSISTED_ENTRIES);
  event.persisted_entries = {index};
  step(event);
}

void RaftCore::compact(std::uint64_t index, Bytes state, std::uint64_t kept) {
  if (index > raft_->last_stored) kept += index - raft_->last_stored;  // these have yet to be written
  auto configuration = log_.configuration_at(index);
  log_.snapshot = LogSnapshot{index, log_.term_of(index), configuration.index, std::move(configuration.members), std::move(state)};
  raft_event event = event_of(RAFT_SNAPSHOT);
  event.snapshot = {to_raft_metadata(*log_.snapshot), static_cast<unsigned>(kept)};
  step(event);
  if (index < log_.first_index + kept) return;
  const std::uint64_t removed = index - kept + 1 - log_.first_index;
  log_.entries.erase(log_.entries.begin(), log_.entries.begin() + static_cast<std::ptrdiff_t>(removed));
  log_.first_index += removed;
}

void RaftCore::submit(const std::vector<LogEntry>& entries) {
  std::vector<raft_entry> batch = batch_of(entries);
  raft_event event = event_of(RAFT_SUBMIT);
  event.submit = {batch.data(), static_cast<unsigned>(batch.size())};
  step(event);
}

void RaftCore::catch_up(std::uint64_t id) {
  raft_event event = event_of(RAFT_CATCH_UP);
  event.catch_up = {id};
  step(event);
}

void RaftCore::transfer(std::uint64_t id) {
  const auto may_lead = [&](const Member& member) {
    return member.role == Role::Voter && member.id != self_ && (id == 0 || member.id == id);
  };
  if (std::ranges::none_of(members(), may_lead)) return;
  raft_event event = event_of(RAFT_TRANSFER);
  event.transfer = {id};
  step(event);
}

bool RaftCore::discard_unpersisted() {
  if (raft_->configuration.n != 1 || is_changing_members()) return false;
  log_.entries.resize(raft_->last_stored + 1 - log_.first_index);
  start();  // the only member leads again at once, in the same term
  return true;
}

std::uint64_t RaftCore::commit_index() const { return raft_commit_index(raft_.get()); }

std::vector<Member> RaftCore::members() const {
  std::vector<Member> members;
  for (const raft_server& server : std::span(raft_->configuration.servers, raft_->configuration.n))
    members.push_back({server.id, server.address, static_cast<Role>(server.role)});
  return members;
}

bool RaftCore::is_only_voter(const std::vector<Member>& members) const {
  return std::ranges::count(members, Role::Voter, &Member::role) == 1 &&
         std::ranges::find(members, Role::Voter, &Member::role)->id == self_;
}

std::optional<Voter> RaftCore::leader() const {
  if (is_leader()) return Voter{self_, options_.address};
  raft_id id = 0;
  const char* address = nullptr;
  raft_leader(raft_.get(), &id, &address);
  return id == 0 ? std::nullopt : std::optional(Voter{id, address});
}

bool RaftCore::is_leader() const { return raft_->state == RAFT_LEADER; }

bool RaftCore::is_candidate() const { return raft_->state == RAFT_CANDIDATE; }

bool RaftCore::is_transferring() const { return raft_transferee(raft_.get()) != 0; }

bool RaftCore::is_changing_members() const { return raft_->configuration_uncommitted_index != 0 || raft_->leader_state.promotee_id != 0; }

bool RaftCore::has_caught_up(std::uint64_t id) const {
  int status = RAFT_CATCH_UP_NONE;
  return match_index(id) == log_.last_index() || (raft_catch_up(raft_.get(), id, &status) == 0 && status == RAFT_CATCH_UP_FINISHED);
}

std::uint64_t RaftCore::match_index(std::uint64_t id) const {
  raft_index index = 0;
  return raft_match_index(raft_.get(), id, &index) == 0 ? index : 0;
}

}  // namespace weir
