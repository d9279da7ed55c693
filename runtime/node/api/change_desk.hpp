// The admin actor's logic, for clusters and standalone programs. It handles a job's requests one at a time, recognises retries by their
// idempotency key, validates new requests against the job's current state, and has its host record and execute the valid ones.
//
// It runs on the admin actor's thread and holds only its queues. The changes are in the host's job record, which on a cluster is in the
// replicated log, so the next leader continues where this one stopped.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/actors/admin_service.hpp>
#include <weir/actors/cluster_control.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

/// A snapshot of the parts of a job against which requests are validated.
struct JobSight {
  JobRecord record = {};  // without its checkpoints
  std::optional<LiveJob> live = {};
  std::vector<api::NodeInfo> nodes = {};
  std::string name = {};  // for messages: "job 3"
  std::int64_t now_ms = 0;
};

/// Where jobs run: a cluster's leader, or this process. Called on the admin actor's thread, and replies on it. Nothing is thrown.
class ChangeHost {
 public:
  virtual ~ChangeHost() = default;
  /// Replies come in the order of the calls.
  virtual void look(JobId job, AdminReply<JobSight> reply) = 0;
  /// Returns an Error if this kind of host does not support the request.
  virtual Result<void> supports(const api::ChangeRequest&) const { return {}; }
  /// Whether an upgrade restarts a failed job.
  virtual bool revives() const { return false; }
  /// Replies with the upgrade and its effects on state. On a cluster, the node that received the request has already added them.
  virtual void examine(const command::ChangeJob& change, const AdminReply<command::ChangeJob>& reply) { reply(change); }
  /// A dry run of accept(). If the change replaces tasks on a cluster, the reply has the node of each slot.
  virtual void try_out(const command::ChangeJob& change, AdminReply<std::vector<std::string>> reply) = 0;
  /// Returns true if the change must wait for another change of the job. `again` is then called later to revalidate it.
  virtual bool defer(const command::ChangeJob& /*change*/, const std::function<void()>& /*again*/) { return false; }
  /// Records the change, and executes it when its turn comes. Replies with the recorded change.
  virtual void accept(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) = 0;
  /// Starts to cancel a pending change. Replies with the change's current status.
  virtual void withdraw(JobId job, std::uint64_t change, AdminReply<api::ChangeInfo> reply) = 0;
};

/// The message of a change that ends by ChangeHost::withdraw.
constexpr const char* kWithdrawn = "it was withdrawn";

/// Every request is answered when it is accepted; ChangeWatch waits for outcomes.
class ChangeDesk final : public AdminService {
 public:
  explicit ChangeDesk(std::unique_ptr<ChangeHost> host) : host_(std::move(host)) {}

  void change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) override;
  void withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) override;
  void list(const admin::List& list, AdminReply<api::ChangeList> reply) override;
  void propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) override;

 private:
  struct Turn {
    std::function<void(AdminReply<api::ChangeInfo>)> act;
    AdminReply<api::ChangeInfo> reply;
  };

  void queue(JobId job, Turn turn);
  void begin_turn(JobId job);
  void check(const admin::Change& asked, const AdminReply<api::ChangeInfo>& reply);
  void decide(const admin::Change& asked, const JobSight& job, const AdminReply<api::ChangeInfo>& reply);
  AdminResult<command::ChangeJob> command_for(const api::ChangeRequest& request, const JobSight& job) const;
  void try_out(const command::ChangeJob& change, const JobSight& job, const AdminReply<api::ChangeInfo>& reply);

  std::unique_ptr<ChangeHost> host_;
  std::map<JobId, std::deque<Turn>> turns_;  // the first of each job has begun
};

}  // namespace weir
