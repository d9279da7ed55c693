// The requests of the admin actor as plain calls, for code that knows no actors. AdminRuntime implements them by messages to the actor;
// behind the actor, ChangeDesk implements them with the rules for changes, and a handle to a cluster with HTTP.
//
// No call blocks. Each reply is called once, perhaps before the call returns; the implementation says on which thread.
#pragma once

#include <functional>

#include <weir/actors/admin_messages.hpp>
#include <weir/coordination/cluster_state.hpp>

namespace weir {

template <class T>
using AdminResult = Result<T, admin::Refusal>;
template <class T>
using AdminReply = std::function<void(AdminResult<T>)>;

/// Runs a function on the admin actor's thread. Thread-safe; once the actor has terminated, the work is dropped.
using AdminPost = std::function<void(std::function<void()>)>;

class AdminService {
 public:
  virtual ~AdminService() = default;

  virtual void change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) = 0;
  virtual void withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) = 0;
  virtual void list(const admin::List& list, AdminReply<api::ChangeList> reply) = 0;
  /// Submits a change that the cluster generated itself, to autoscale a job or drain a node. Replies when the change is accepted.
  virtual void propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) = 0;
};

}  // namespace weir
