// A job with a handle to its admin actor, for programs that have actors of their own. This is the one header for users that includes CAF.
// Link Weir::admin.
//
//   const auto job = weir::AdministeredJob::start(system, "clicks", build);      // or connect(system, "clicks", {.node = "a,b,c"})
//   self->request(job->admin_actor(), caf::infinite, weir::admin::Change{{.parallelism = 4}})
//       .then([](const weir::api::ChangeInfo& outcome) { … },
//             [](const caf::error& error) { std::cerr << weir::admin::refusal_of(error).message; });
//
// <weir/actors/admin_messages.hpp> has the messages. For a job in this process the handle is the job's admin actor itself. For a job on a
// cluster it is an actor of the same type that passes requests on over HTTP(S), to whichever node answers. It gives every change a token
// and asks again when an answer is lost, so the change is made exactly once although a node or the leader dies.
//
// A resource; any thread. The actor system outlives it, and the actor ends with it. Its functions other than admin_actor() block, and so
// does its destructor: call them from main or a detached actor, and let event-based actors use the handle.
#pragma once

#include <memory>
#include <string>

#include <weir/actors/admin_actor.hpp>
#include <weir/admin/admin.hpp>

namespace weir {

class AdministeredJob : public Admin {
 public:
  /// As Admin's, with the admin actor in `system`. The job's tasks have threads of their own.
  static std::unique_ptr<AdministeredJob> start(caf::actor_system& system, const std::string& name, BuildPipeline build,
                                                const LocalJob& options = {});
  static std::unique_ptr<AdministeredJob> connect(caf::actor_system& system, const std::string& job, const ClusterAccess& cluster = {});

  virtual AdminActor admin_actor() const = 0;
  /// Makes new code known, and returns the name by which a request's `bundle` upgrades the job to it. Throws Failure.
  virtual std::string upload(const Code& code) = 0;
};

}  // namespace weir
