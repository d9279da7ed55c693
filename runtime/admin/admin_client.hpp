// The part of weir::Admin that local jobs and cluster jobs share: each call is a request to the admin actor.
#pragma once

#include <string>
#include <vector>

#include <weir/actors/admin_runtime.hpp>
#include <weir/admin/administered_job.hpp>

namespace weir {

class AdminClient : public AdministeredJob {
 public:
  AdminActor admin_actor() const final { return handle_of(runtime()); }

  api::ChangeInfo change(const api::ChangeRequest& request) final { return ask(request).or_throw(); }

  api::ChangeInfo upgrade(const Code& code, api::ChangeRequest request) final {
    const std::string name = upload(code);
    request.bundle = name;
    auto outcome = ask(request);
    release(name);
    return std::move(outcome).or_throw();
  }

  std::vector<api::ChangeInfo> changes() final {
    return await_reply<api::ChangeList>([&](auto reply) { runtime().list({}, std::move(reply)); }).or_throw().changes;
  }

 private:
  virtual AdminRuntime& runtime() const = 0;
  /// Called when no further request will refer to this upload.
  virtual void release(const std::string& /*code*/) {}

  AdminResult<api::ChangeInfo> ask(const api::ChangeRequest& request) {
    return await_reply<api::ChangeInfo>([&](auto reply) { runtime().change({request}, std::move(reply)); });
  }
};

}  // namespace weir
