#include <weir/dataflow/task_services.hpp>

#include <weir/dataflow/fencing_token.hpp>

namespace weir {

FencingToken JobServices::fencing_token() const { return {}; }

JobServices& TaskServices::job() const {
  static JobServices defaults;  // stateless
  return defaults;
}

TaskServices& OperatorContext::task_services() {
  static TaskServices defaults;  // stateless
  // A context that was written for 0.21 offers services by deriving from them.
  auto* const own = dynamic_cast<TaskServices*>(this);
  return own != nullptr ? *own : defaults;
}

}  // namespace weir
