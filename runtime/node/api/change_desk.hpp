// The admin actor's rules, on a cluster and in a program alike. The desk takes a job's requests one at a time, recognises one that is
// asked again by its token, checks the others against the job as it is, and has its host record and carry out those that can be made.
//
// A plain class on the admin actor's thread. It keeps nothing but its queues: the changes are in the host's record of the job, which on
// a cluster is the replicated log. So the desk of the next leader goes on where this one stopped.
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

/// A job at one moment, as far as requests are checked against it.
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
  /// An Error when this kind of host cannot do what is asked.
  virtual Result<void> supports(const api::ChangeRequest&) const { return {}; }
  /// Whether an upgrade makes a job that has failed go on.
  virtual bool revives() const { return false; }
  /// Replies with an upgrade and what it does to state. On a cluster the node that took the request has found that out.
  virtual void examine(const command::ChangeJob& change, const AdminReply<command::ChangeJob>& reply) { reply(change); }
  /// Whether accept() would succeed; then with the node of each slot, if the change replaces tasks on a cluster.
  virtual void try_out(const command::ChangeJob& change, AdminReply<std::vector<std::string>> reply) = 0;
  /// True when the change must wait until the job has changed otherwise. Then `again` is called, and the request is checked anew.
  virtual bool defer(const command::ChangeJob& /*change*/, const std::function<void()>& /*again*/) { return false; }
  /// Records the change, and carries it out when its turn comes. Replies with it as it was recorded.
  virtual void accept(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) = 0;
  /// Begins to give up a pending change. Replies with it as it is then.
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
