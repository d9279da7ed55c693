// Wraps an admin actor in a plain class, so that the HTTP API, weir::Admin and the coordinator can use it without including CAF. Nodes,
// standalone programs and remote clients run the same actor, each with a different AdminService.
//
// Thread-safe. Replies run on a thread of the actor system, and must not block.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include <weir/actors/admin_service.hpp>
#include <weir/base/time.hpp>

namespace caf {
class actor_system;
}

namespace weir {

struct AdminActorOptions {
  caf::actor_system* system = nullptr;  // must outlive the actor; if null, a single-threaded system is created
  JobId job = 0;                        // the default job, for messages that name none
  std::optional<Duration> poll = {};    // the polling interval, for a service that never calls changed()
  std::function<void(const std::string&)> warn = [](const std::string&) {};
};

class AdminRuntime final : public AdminService {
 public:
  AdminRuntime();
  ~AdminRuntime() override;
  AdminRuntime(const AdminRuntime&) = delete;
  AdminRuntime& operator=(const AdminRuntime&) = delete;

  /// Spawns the actor; call it once. The service is called and replies on the actor's thread, and must live until stop() returns.
  void start(AdminService& service, AdminActorOptions options);
  /// Stops the actor and waits, so it must not run on the actor system's threads. Pending and later requests are refused. Idempotent.
  void stop();

  /// Returns a function that posts work to the actor's thread. The function may outlive this object.
  AdminPost post() const;
  /// Signals that a change of the job may have entered a new state.
  void changed(JobId job);

  void change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) override;
  void withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) override;
  void list(const admin::List& list, AdminReply<api::ChangeList> reply) override;
  void propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) override;

  /// Holds the actor's handle; defined in admin_actor.cpp.
  struct Door;
  Door& door() const { return *door_; }

 private:
  struct OwnSystem;

  std::unique_ptr<OwnSystem> own_system_;
  std::shared_ptr<Door> door_;  // shared with the functions that post() returns
  std::future<void> ended_;
};

/// Blocks until `ask` has had its reply, as in await_reply<api::ChangeList>([&](auto reply) { admin.list({}, reply); }).
template <class T, class Ask>
AdminResult<T> await_reply(Ask&& ask) {
  // Shared with the reply, whose thread may still be inside set_value() when this thread wakes.
  const auto answer = std::make_shared<std::promise<AdminResult<T>>>();
  ask(AdminReply<T>([answer](AdminResult<T> result) { answer->set_value(std::move(result)); }));
  return answer->get_future().get();
}

}  // namespace weir
