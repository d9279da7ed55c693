#include <weir/node/change_desk.hpp>

#include <utility>

#include <weir/base/exception_text.hpp>
#include <weir/coordination/change_history.hpp>
#include <weir/dataflow/state_effects.hpp>
#include <weir/node/job_changes.hpp>

namespace weir {
namespace {

/// Finds the change to withdraw. An already undone change is not an error, so that the request is idempotent.
Result<api::ChangeInfo> change_to_withdraw(const JobSight& job, std::uint64_t change) {
  const auto& pending = job.record.pending;
  if (change == 0 && pending.empty()) return Error{"no change of " + job.name + " is in progress"};
  auto found = find_change(job.record, change == 0 ? pending.front().id : change);
  if (!found) return Error{job.name + " has no change " + std::to_string(change)};
  if (found->status == "done")
    return Error{"change " + std::to_string(change) + " (" + found->what + ") is already done; make a new change to revert it"};
  return std::move(*found);
}

}  // namespace

void ChangeDesk::change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) {
  queue(change.job, {[this, change](const AdminReply<api::ChangeInfo>& done) { check(change, done); }, std::move(reply)});
}

void ChangeDesk::propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) {
  queue(change.job, {[this, change](AdminReply<api::ChangeInfo> done) { host_->accept(change, std::move(done)); }, std::move(reply)});
}

/// Bypasses the queue, because the request at its head may be waiting for the very change that is being withdrawn.
void ChangeDesk::withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) {
  host_->look(withdraw.job, [this, withdraw, reply = std::move(reply)](const AdminResult<JobSight>& job) {
    if (!job) return reply(job.error());
    const auto meant = change_to_withdraw(*job, withdraw.change);
    if (!meant) return reply(admin::Refusal{meant.error()});
    if (meant->ended_ms) reply(*meant);
    else host_->withdraw(withdraw.job, meant->id, reply);
  });
}

void ChangeDesk::list(const admin::List& list, AdminReply<api::ChangeList> reply) {
  host_->look(list.job, [reply = std::move(reply)](const AdminResult<JobSight>& job) {
    if (job) reply(change_list(job->record));
    else reply(job.error());
  });
}

void ChangeDesk::queue(JobId job, Turn turn) {
  std::deque<Turn>& turns = turns_[job];
  turns.push_back(std::move(turn));
  if (turns.size() == 1) begin_turn(job);
}

void ChangeDesk::begin_turn(JobId job) {
  const auto act = std::move(turns_.at(job).front().act);  // the turn may be over before this returns
  act([this, job](AdminResult<api::ChangeInfo> result) {
    std::deque<Turn>& turns = turns_.at(job);
    turns.front().reply(std::move(result));
    turns.pop_front();
    if (turns.empty()) turns_.erase(job);
    else begin_turn(job);
  });
}

void ChangeDesk::check(const admin::Change& asked, const AdminReply<api::ChangeInfo>& reply) {
  host_->look(asked.job, [this, asked, reply](const AdminResult<JobSight>& job) {
    if (job) decide(asked, *job, reply);
    else reply(job.error());
  });
}

void ChangeDesk::decide(const admin::Change& asked, const JobSight& job, const AdminReply<api::ChangeInfo>& reply) {
  const api::ChangeRequest& request = asked.request;
  const auto known = request.dry_run ? std::nullopt : change_with_token(job.record, request.token.value_or(""));
  if (auto before = known ? find_change(job.record, *known) : std::nullopt) return reply(std::move(*before));
  auto change = command_for(request, job);
  if (!change) return reply(change.error());
  change->asked_ms = job.now_ms;
  const AdminReply<command::ChangeJob> go_on = [this, asked, job, reply](const AdminResult<command::ChangeJob>& whole) {
    if (!whole) reply(whole.error());
    else if (asked.request.dry_run) try_out(*whole, job, reply);
    else if (const auto given = check_consent(whole->step.details, asked.request.accept.value_or(std::vector<std::string>())); !given)
      reply(admin::Refusal{given.error()});  // to effects that the host has found
    else if (!host_->defer(*whole, [this, asked, reply] { check(asked, reply); })) host_->accept(*whole, reply);
  };
  if (change->step.is_upgrade()) host_->examine(*change, go_on);
  else go_on(std::move(change));
}

AdminResult<command::ChangeJob> ChangeDesk::command_for(const api::ChangeRequest& request, const JobSight& job) const {
  const bool revivable = job.record.outcome && job.record.outcome->state != JobOutcome::State::Finished && host_->revives();
  if (job.record.ended() && !(revivable && (request.bundle || request.restart))) {
    return admin::Refusal{
        {job.name + " has ended" + (revivable ? "; 'weir start' or an upgrade restarts it from its newest checkpoint" : "")}};
  }
  if (const auto supported = host_->supports(request); !supported) return admin::Refusal{supported.error()};
  try {
    return change_of(request, job.record, job.live ? &*job.live : nullptr, job.nodes);
  } catch (...) {  // the job's later requests wait for the reply to this one
    return admin::Refusal{{current_exception_text()}, admin::Refusal::Kind::Fault};
  }
}

void ChangeDesk::try_out(const command::ChangeJob& change, const JobSight& job, const AdminReply<api::ChangeInfo>& reply) {
  api::ChangeInfo info{.what = change.what, .status = "possible", .asked_ms = job.now_ms, .notes = change.step.notes};
  if (!change.step.details.empty()) {
    info.details = change.step.details;
    info.controls = note_controls(change.step.details);
  }
  if (job.live && change.step.autoscale.value_or(0) > 0) {
    info.message = job.live->advice.empty() ? "the job has too few metrics so far; try again in ten seconds" : job.live->advice;
  }
  host_->try_out(change, [info, reply](const AdminResult<std::vector<std::string>>& nodes) mutable {
    if (!nodes) return reply(nodes.error());
    info.nodes = *nodes;
    reply(info);
  });
}

}  // namespace weir
