#include <weir/consensus/raft_server.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

#include <weir/base/check.hpp>
#include <weir/base/exception_text.hpp>

namespace weir {
namespace {

constexpr double kCommandsInMean = 32;
constexpr std::size_t kBarrierBytes = 8;  // as in libraft's own barriers

Result<void> check_options(const LogOptions& options) {
  const auto wrong = [](const char* what) { return Error{std::string("the cluster's log cannot start: ") + what}; };
  if (options.address.empty() || options.address.size() > kLongestAddress || options.address.find('\0') != std::string::npos)
    return wrong("its address must have 1 to 512 bytes, none of them 0");
  if (options.heartbeat.count() < 1 || options.heartbeat >= options.election_timeout)
    return wrong("the heartbeat must be shorter than the election timeout, and at least 1 ms");
  if (options.election_timeout > std::chrono::hours(1) || options.catch_up.count() < 1)
    return wrong("the election timeout must not exceed an hour, and the time to catch up must be at least 1 ms");
  if (options.snapshot_every_entries < 1 || options.kept_entries < 1)
    return wrong("snapshot_every_entries and kept_entries must be at least 1");
  if (options.max_command_bytes > options.max_message_bytes / 2)
    return wrong("max_message_bytes must be at least twice max_command_bytes");
  return {};
}

}  // namespace

RaftServer::RaftServer(LogOptions options, LogTransport& transport, LogObserver& observer, std::uint64_t seed,
                       std::unique_ptr<LogStorage> storage)
    : options_(std::move(options)), transport_(transport), observer_(observer), seed_(seed), storage_(std::move(storage)) {}

RaftServer::~RaftServer() = default;

Result<std::unique_ptr<RaftServer>> RaftServer::open(const LogOptions& options, LogTransport& transport,
                                                     LogObserver& observer, std::uint64_t seed) {
  if (auto checked = check_options(options); !checked.ok()) return checked.error();
  auto storage = LogStorage::open(options.directory);
  if (!storage.ok()) return storage.error();
  return std::unique_ptr<RaftServer>(new RaftServer(options, transport, observer, seed, std::move(storage).value()));
}

Result<void> RaftServer::bootstrap() {
  auto pristine = storage_->pristine();
  if (!pristine.ok()) return pristine.error();
  if (identity().cluster != 0 || !*pristine)
    return Error{options_.directory.string() + " belongs to a cluster already: start it, or use an empty directory"};
  return storage_->begin(draw_id(), encode_configuration({{identity().self, options_.address, Role::Voter}}));
}

Result<void> RaftServer::join(std::uint64_t cluster) {
  if (cluster == 0) return Error{"0 is not a valid cluster id"};
  if (identity().cluster == cluster) return {};
  if (identity().cluster != 0)
    return Error{options_.directory.string() + " belongs to cluster " + std::to_string(identity().cluster) + ", not to " +
                 std::to_string(cluster) + ": use an empty directory"};
  return storage_->join(cluster);
}

Result<void> RaftServer::start(std::uint64_t now_ms) {
  WEIR_CHECK(!running(), "a log is started once");
  if (identity().cluster == 0) return Error{options_.directory.string() + " does not belong to a cluster yet: bootstrap one, or join one"};
  auto log = storage_->load();
  if (!log.ok()) return log.error();
  writer_ = LogWriter(*log, options_.election_timeout);
  core_ =
      std::make_unique<RaftCore>(options_, RaftCore::Start{identity().self, std::move(log).value(), now_ms, static_cast<unsigned>(seed_)});
  step(now_ms, [] {});
  return running() ? Result<void>() : Error{stopped_};
}

void RaftServer::step(std::uint64_t now_ms, const std::function<void()>& event) {
  if (!running()) return;
  now_ms_ = std::max(now_ms_, now_ms);
  core_->set_time(now_ms_);
  try {
    event();
    settle();
  } catch (...) {
    stop(current_exception_text());
    observer_.failed(stopped_);
  }
}

void RaftServer::settle() {
  do {
    // This comes first, because another leader's entries may have replaced the proposed ones.
    if (!core_->is_leader())
      answer_open_proposals({Fate::Unknown, "this member lost the leadership before it knew that the command is committed"});
    // A leader learns what is committed by committing an entry of its own term (the Raft paper, section 8).
    if (core_->is_leader() && core_->log().term_of(core_->log().last_index()) != core_->term())
      core_->submit({{core_->term(), EntryKind::Barrier, Bytes(kBarrierBytes)}});
    apply_committed();
    compact_if_due();
    std::ranges::move(changes_.advance(*core_, standing()), std::back_inserter(answers_));
    RaftCore::Output output = core_->take_output();
    if (output.changed_from) writer_.changed_from(*output.changed_from);
    for (RaftCore::Outgoing& outgoing : output.messages) send(std::move(outgoing));
  } while (write());
  if (Leadership now{core_->term(), core_->leader(), standing()}; now != reported_) {
    reported_ = std::move(now);
    watch_.update(*core_, now_ms_);
    observer_.leadership(reported_);
  }
  give_answers();
}

void RaftServer::receive(std::uint64_t now_ms, std::span<const std::byte> message) {
  step(now_ms, [&] {
    if (message.size() <= options_.max_message_bytes) {
      auto decoded = decode_log_message(message);
      if (decoded.ok() && accept(std::move(*decoded))) return;
    }
    ++dropped_messages_;
  });
}

bool RaftServer::accept(LogMessage message) {
  if (message.cluster != identity().cluster || message.to != identity().self || message.from == identity().self) return false;
  if (std::holds_alternative<AppendResult>(message.body)) watch_.heard(message.from, Duration(message.sync_ms), now_ms_);
  if (std::holds_alternative<TimeoutNow>(message.body) && !writer_.is_durable(core_->log())) return false;
  if (!is_vote_durable()) {
    // A member that is still writing its vote supports no further election, so elections last as long as the disks need.
    if (const auto* request = std::get_if<RequestVote>(&message.body); request != nullptr && request->pre_vote) return true;
    const auto* result = std::get_if<VoteResult>(&message.body);
    if (result != nullptr && result->granted && !result->pre_vote && message.term == core_->term()) {
      uncounted_votes_[message.from_address] = message;
      return true;
    }
  }
  return core_->receive(std::move(message));
}

void RaftServer::send(RaftCore::Outgoing outgoing) {
  LogMessage& message = outgoing.message;
  if (const auto* vote = std::get_if<VoteResult>(&message.body);
      vote != nullptr && vote->granted && !vote->pre_vote && !is_vote_durable()) {
    unsent_vote_ = std::move(outgoing);
    return;
  }
  if (auto* result = std::get_if<AppendResult>(&message.body); result != nullptr && result->rejected == 0) {
    const std::uint64_t durable = writer_.durable_vote().term == message.term ? writer_.durable_index() : 0;
    if (result->last_index > durable) unsent_acknowledgment_ = outgoing;
    result->last_index = std::min(result->last_index, durable);
  }
  message.cluster = identity().cluster;
  message.from = identity().self;
  message.to = outgoing.to.id;
  message.from_address = options_.address;
  message.sync_ms = static_cast<std::uint32_t>(sync_time().count());
  transport_.send(outgoing.to, encode(message));
}

/// Begins the next write. Returns true if it has also finished.
bool RaftServer::write() {
  std::optional<LogWrite> next = writer_.begin(core_->log(), now_ms_);
  if (!next) return false;
  if (disk_) disk_([storage = storage_.get(), change = std::move(*next)] { return storage->save(change); });
  else finish_write(storage_->save(*next));
  return !disk_;
}

void RaftServer::written(std::uint64_t now_ms, const Result<Saved>& saved) {
  step(now_ms, [&] { finish_write(saved); });
}

void RaftServer::finish_write(const Result<Saved>& saved) {
  writer_.finish(saved, now_ms_);
  if (!saved.ok()) {
    if (standing() == Standing::Leader && core_->discard_unpersisted()) answer_open_proposals({Fate::Refused, writer_.failure()});
    return;
  }
  core_->persisted(writer_.durable_index());
  if (!is_vote_durable()) return;
  for (auto* unsent : {&unsent_vote_, &unsent_acknowledgment_}) {
    if (auto reply = std::exchange(*unsent, std::nullopt); reply && reply->message.term == core_->term()) send(std::move(*reply));
  }
  for (auto& [address, vote] : std::exchange(uncounted_votes_, {})) core_->receive(std::move(vote));
}

void RaftServer::apply_committed() {
  const StoredLog& log = core_->log();
  if (log.snapshot && applied_ < log.snapshot->index) {
    observer_.restore(log.snapshot->content);
    applied_ = log.snapshot->index;
  }
  while (applied_ < core_->commit_index()) {
    const LogEntry& entry = log.at(++applied_);
    if (entry.kind != EntryKind::Command) continue;
    observer_.apply(applied_, entry.content);
    mean_command_bytes_ += (static_cast<double>(entry.content.size()) - mean_command_bytes_) / kCommandsInMean;
    if (auto open = open_proposals_.extract(applied_)) answers_.emplace_back(std::move(open.mapped()), Outcome());
  }
}

void RaftServer::compact_if_due() {
  const double fitting = std::max(1.0, static_cast<double>(options_.kept_bytes) / std::max(1.0, mean_command_bytes_));
  const auto at_most = [&](std::uint32_t entries) { return static_cast<std::uint64_t>(std::min<double>(entries, fitting)); };
  if (applied_ - core_->log().snapshot_index() >= at_most(options_.snapshot_every_entries))
    core_->compact(applied_, observer_.snapshot(), at_most(options_.kept_entries));
}

void RaftServer::tick(std::uint64_t now_ms) {
  step(now_ms, [&] {
    core_->tick(writer_.is_durable(core_->log()) ? RaftCore::Campaign::Allowed : RaftCore::Campaign::Postponed);
    watch_.heard(identity().self, sync_time(), now_ms_);
    watch_.update(*core_, now_ms_);
    const bool should_resign = !writer_.failure().empty() || watch_.is_leader_stalled();
    if (const auto successor = watch_.ahead_of_leader(); successor && should_resign && !core_->is_transferring())
      core_->transfer(*successor);
  });
}

bool RaftServer::is_quiescent() const {
  if (!running() || standing() != Standing::Leader || core_->members().size() != 1) return false;
  return writer_.is_durable(core_->log()) && !writer_.is_writing() && writer_.failure().empty();
}

/// Empty if the proposal can be appended.
std::string RaftServer::refusal_of(const Proposal& proposal) const {
  if (!running()) return stopped_;
  if (standing() == Standing::Follower) return "this member is not the leader";
  if (standing() == Standing::Elected) return "this member was just elected and has not caught up with the log yet";
  if (core_->is_transferring()) return "the cluster is changing its leader; try again";
  if (proposal.command.size() > options_.max_command_bytes)
    return "the command has " + std::to_string(proposal.command.size()) + " bytes, at most " + std::to_string(options_.max_command_bytes) +
           " are allowed";
  return writer_.is_durable(core_->log()) ? "" : writer_.failure();
}

void RaftServer::propose(std::uint64_t now_ms, std::vector<Proposal> proposals) {
  std::vector<LogEntry> commands;
  for (Proposal& proposal : proposals) {
    if (std::string why = refusal_of(proposal); !why.empty()) {
      answers_.emplace_back(std::move(proposal.done), Outcome{Fate::Refused, std::move(why)});
      continue;
    }
    commands.push_back({core_->term(), EntryKind::Command, std::move(proposal.command)});
    open_proposals_.emplace(core_->log().last_index() + commands.size(), std::move(proposal.done));
  }
  if (commands.empty()) return give_answers();
  writer_.skip_retry_delay();
  step(now_ms, [&] { core_->submit(commands); });
}

void RaftServer::change(std::uint64_t now_ms, VoterChange wanted) {
  if (running()) step(now_ms, [&] { changes_.add(std::move(wanted)); });
  else if (wanted.done) wanted.done({Fate::Refused, stopped_});
}

void RaftServer::step_down(std::uint64_t now_ms, std::uint64_t successor) {
  step(now_ms, [&] {
    if (core_->is_leader() && !core_->is_transferring()) core_->transfer(successor);
  });
}

void RaftServer::stop(const std::string& why) {
  if (!running()) return;
  stopped_ = why;
  core_.reset();
  answer_open_proposals({Fate::Unknown, why});
  std::ranges::move(changes_.abandon(why), std::back_inserter(answers_));
  give_answers();
}

void RaftServer::answer_open_proposals(const Outcome& outcome) {
  for (auto& [index, done] : std::exchange(open_proposals_, {})) answers_.emplace_back(std::move(done), outcome);
}

void RaftServer::give_answers() {
  for (auto& [done, outcome] : answers_) {
    if (done) std::exchange(done, nullptr)(std::move(outcome));  // if one throws, stop() gives the others
  }
  answers_.clear();
}

Standing RaftServer::standing() const {
  if (!core_->is_leader()) return Standing::Follower;
  return core_->log().term_of(applied_) == core_->term() ? Standing::Leader : Standing::Elected;
}

std::vector<Voter> RaftServer::voters() const {
  std::vector<Voter> voters;
  if (!running()) return voters;
  for (const Member& member : core_->members()) {
    if (member.role == Role::Voter) voters.push_back({member.id, member.address});
  }
  return voters;
}

Duration RaftServer::sync_time() const {
  const LogStatus disk = writer_.status(now_ms_);
  return std::max(disk.last_sync_time, disk.pending_sync_age);
}

LogStatus RaftServer::status() const {
  using State = LogStatus::State;
  if (!running()) return {};
  LogStatus status = writer_.status(now_ms_);
  if (!status.failure.empty()) status.state = State::Failed;
  else if (core_->is_leader()) status.state = State::Leader;
  else status.state = core_->is_candidate() ? State::Candidate : State::Follower;
  status.term = core_->term();
  status.leader = core_->leader();
  status.last_index = core_->log().last_index();
  status.commit_index = core_->commit_index();
  status.applied_index = applied_;
  status.voters = watch_.progress();
  return status;
}

}  // namespace weir
