// A job with a handle to its admin actor, for programs that have actors of their own. This is the one header for users that includes CAF.
// Link Weir::admin.
//
//   const auto job = weir::AdministeredJob::start(system, "clicks", build);      // or connect(system, "clicks", {.node = "a,b,c"})
//   self->request(job->admin_actor(), caf::infinite, weir::admin::Change{{.parallelism = 4}})
//       .then([](const weir::api::ChangeInfo& outcome) { … },
//             [](const caf::error& error) { std::cerr << weir::admin::refusal_of(error).message; });
//
// <weir/actors/admin_messages.hpp> declares the messages. For a job in this process, the handle is the job's admin actor itself. For a job
// on a cluster, it is an actor of the same type that forwards requests over HTTP(S) to any reachable node. It gives every change an
// idempotency key and retries when a response is lost, so the change is made exactly once even if a node or the leader fails.
//
// Thread-safe. The actor system must outlive this object, whose destructor ends the actor. The destructor and all functions except
// admin_actor() block: call them from main or a detached actor, and let event-based actors use the handle.
#pragma once

#include <memory>
#include <string>

#include <weir/actors/admin_actor.hpp>
#include <weir/admin/admin.hpp>

namespace weir {

class AdministeredJob : public Admin {
 public:
  /// Like the functions of Admin, but the admin actor runs in `system`. The job's tasks have their own threads.
  static std::unique_ptr<AdministeredJob> start(caf::actor_system& system, const std::string& name, BuildPipeline build,
                                                const LocalJob& options = {});
  static std::unique_ptr<AdministeredJob> connect(caf::actor_system& system, const std::string& job, const ClusterAccess& cluster = {});

  virtual AdminActor admin_actor() const = 0;
  /// Registers new code, and returns the name to use as `bundle` in an upgrade request. Throws Failure.
  virtual std::string upload(const Code& code) = 0;
};

}  // namespace weir
