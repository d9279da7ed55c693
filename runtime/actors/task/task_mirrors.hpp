// Passes the questions and commands of the HTTP API to the mirror operators of one task (dataflow/mirror_endpoint.hpp). For the task's actor.
#pragma once

#include <vector>

#include <weir/dataflow/mirror_endpoint.hpp>
#include <weir/wire/view_messages.hpp>

namespace weir {

class TaskMirrors : public MirrorHost {
 public:
  void serve_mirror(std::weak_ptr<MirrorEndpoint> endpoint) override;
  wire::TaskViews ask_mirrors(const wire::ViewQuestion& wanted);

 private:
  std::vector<std::weak_ptr<MirrorEndpoint>> endpoints_;
};

}  // namespace weir
