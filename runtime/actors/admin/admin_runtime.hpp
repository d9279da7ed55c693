// An admin actor behind a plain class, so that HTTP, weir::Admin and the coordinator are its clients without including an actor. The
// actor is the same on a node, in a program and as a handle to a cluster; they differ in the service that it is started with.
//
// A resource; any thread. Replies come on a thread of the actor system, and must not block.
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
  caf::actor_system* system = nullptr;  // outlives the actor; null: it gets a system of its own, with one thread
  JobId job = 0;                        // that messages mean when they name none
  std::optional<Duration> poll = {};    // between two looks at changes, for a service that never calls changed()
  std::function<void(const std::string&)> warn = [](const std::string&) {};
};

class AdminRuntime final : public AdminService {
 public:
  AdminRuntime();
  ~AdminRuntime() override;
  AdminRuntime(const AdminRuntime&) = delete;
  AdminRuntime& operator=(const AdminRuntime&) = delete;

  /// Spawns the actor, once. The service is called on the actor's thread, replies on it, and lives until stop() has returned.
  void start(AdminService& service, AdminActorOptions options);
  /// Ends the actor and waits for that, so not on one of its system's threads. Open and later requests are refused. May be called again.
  void stop();

  /// How the service gets back to the actor's thread. It may outlive this.
  AdminPost post() const;
  /// A change of the job may have entered a state.
  void changed(JobId job);

  void change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) override;
  void withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) override;
  void list(const admin::List& list, AdminReply<api::ChangeList> reply) override;
  void propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) override;

  /// The actor's handle; admin_actor.cpp defines it.
  struct Door;
  Door& door() const { return *door_; }

 private:
  struct OwnSystem;

  std::unique_ptr<OwnSystem> own_system_;
  std::shared_ptr<Door> door_;  // owned with what post() returns
  std::future<void> ended_;
};

/// Blocks until `ask` has had its reply, as in await_reply<api::ChangeList>([&](auto reply) { admin.list({}, reply); }).
template <class T, class Ask>
AdminResult<T> await_reply(Ask&& ask) {
  // Owned with the reply, whose thread may still be setting it when this one wakes.
  const auto answer = std::make_shared<std::promise<AdminResult<T>>>();
  ask(AdminReply<T>([answer](AdminResult<T> result) { answer->set_value(std::move(result)); }));
  return answer->get_future().get();
}

}  // namespace weir
