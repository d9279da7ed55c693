#include <weir/node/leader_changes.hpp>

#include <utility>

#include <weir/base/exception_text.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/sql_states.hpp>
#include <weir/coordination/backfill_state.hpp>
#include <weir/node/change_desk.hpp>
#include <weir/node/job_changes.hpp>
#include <weir/node/job_view.hpp>

namespace weir {
namespace {

using RefusalKind = admin::Refusal::Kind;

admin::Refusal refusal_by_log(const NotApplied& why) {
  if (why.fate == NotApplied::Fate::Unknown)
    return {{"the outcome is unknown; check whether the request took effect before you retry: " + why.message}, RefusalKind::Unknown};
  return {{why.message, why.details}, why.by == NotApplied::By::Log ? RefusalKind::Unavailable : RefusalKind::Refused};
}

/// Checkpoints' manifests and the rows of taps may be large, and are left out, except for the newest manifest's marks.
JobSight snapshot_of_job(const JobRecord& job, const ChangeControl& control) {
  JobSight sight{.nodes = node_list(control).nodes, .name = "job " + std::to_string(job.id), .now_ms = control.wall_clock_ms()};
  sight.record.id = job.id;
  sight.record.spec = job.spec;
  sight.record.outcome = job.outcome;
  sight.record.plan = job.plan;
  sight.record.pending = job.pending;
  sight.record.changes = job.changes;
  sight.record.attempt = job.attempt;
  if (!job.manifests.empty()) sight.record.manifests = {backfill::marks_of(job.manifests.front())};
  if (const LiveJob* live = control.live(job.id)) {
    LiveJob& seen = sight.live.emplace();
    seen.shape = live->shape;
    seen.figures = live->figures;
    seen.advice = live->advice;
  }
  return sight;
}

AdminResult<api::ChangeInfo> logged_change(const ChangeControl& control, JobId job, std::uint64_t change) {
  const JobRecord* record = control.state().job(job);
  auto found = record != nullptr ? find_change(*record, change) : std::nullopt;
  if (!found) return admin::Refusal{{"the job was deleted in the meantime", sqlstate::kSerializationFailure}, RefusalKind::NoSuchJob};
  return std::move(*found);
}

/// A queued change is ended by a log command. The log refuses that once the change is in progress; the job's run must then cancel it.
void withdraw_from_run(ChangeControl& control, JobId job, std::uint64_t change, const AdminReply<api::ChangeInfo>& reply) {
  const auto before = logged_change(control, job, change);
  if (!before || before->ended_ms) return reply(before);
  if (control.state().job(job)->pending.front().id == change) {
    const auto given_up = control.withdraw(job);
    return given_up ? reply(before) : reply(admin::Refusal{given_up.error()});
  }
  const command::EndChange end{job, change, kWithdrawn, control.wall_clock_ms(), command::EndChange::Which::Waiting};
  control.log_command(end, [&control, job, change, reply](const Logged& applied) {
    if (!applied && refusal_by_log(applied.error()).kind != RefusalKind::Refused) return reply(refusal_by_log(applied.error()));
    withdraw_from_run(control, job, change, reply);
  });
}

class LeaderChanges final : public ChangeHost {
 public:
  LeaderChanges(VisitCoordinator visit, AdminPost post) : visit_(std::move(visit)), post_(std::move(post)) {}

  void look(JobId job, AdminReply<JobSight> reply) override {
    at_leader(job, std::move(reply),
              [](ChangeControl& control, const JobRecord& record, const auto& done) { done(snapshot_of_job(record, control)); });
  }

  bool revives() const override { return true; }

  void try_out(const command::ChangeJob& change, AdminReply<std::vector<std::string>> reply) override {
    at_leader(change.job, std::move(reply), [change](ChangeControl& control, const JobRecord&, const auto& done) {
      ClusterState tried = control.state();
      if (const auto applied = tried.apply(change); !applied) return done(admin::Refusal{applied.error()});
      const auto slots =
          change.step.is_live() || change.step.revives ? std::vector<ClusterNodeId>() : control.would_take(change.job, change.step);
      if (!slots) return done(admin::Refusal{slots.error()});
      done(mapped(*slots, [&](ClusterNodeId node) { return name_of_node(node, control); }));
    });
  }

  void accept(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) override {
    at_leader(change.job, std::move(reply), [change](ChangeControl& control, const JobRecord&, const auto& done) {
      control.log_command(change, [&control, done](const Logged& applied) {
        done(applied ? logged_change(control, applied->job, applied->change) : refusal_by_log(applied.error()));
      });
    });
  }

  void withdraw(JobId job, std::uint64_t change, AdminReply<api::ChangeInfo> reply) override {
    at_leader(job, std::move(reply), [change](ChangeControl& control, const JobRecord& record, const auto& done) {
      withdraw_from_run(control, record.id, change, done);
    });
  }

 private:
  /// Runs `act` on the coordinator's thread, and posts its reply back to the admin actor's thread.
  template <class T, class Act>
  void at_leader(JobId job, AdminReply<T> reply, const Act& act) {
    const AdminReply<T> done = [post = post_, reply = std::move(reply)](AdminResult<T> result) {
      post([reply, result = std::move(result)]() mutable { reply(std::move(result)); });
    };
    visit_([job, done, act](ChangeControl& control) {
      if (!control.leads()) return done(admin::Refusal{{"this node is no longer the leader; try again"}, RefusalKind::Unavailable});
      const JobRecord* record = control.state().job(job);
      if (record == nullptr) return done(admin::Refusal{{"there is no job " + std::to_string(job)}, RefusalKind::NoSuchJob});
      try {
        act(control, *record, done);
      } catch (...) {  // the coordinator would only log it, and the request would wait for ever
        done(admin::Refusal{{current_exception_text()}, RefusalKind::Fault});
      }
    });
  }

  VisitCoordinator visit_;
  AdminPost post_;
};

}  // namespace

std::unique_ptr<AdminService> make_leader_admin(VisitCoordinator visit, AdminPost post) {
  return std::make_unique<ChangeDesk>(std::make_unique<LeaderChanges>(std::move(visit), std::move(post)));
}

}  // namespace weir
