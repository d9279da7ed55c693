// Some changes of a running job begin in its data, as a schema change of a mirrored database does. The operator that applies one reports it
// to the admin actor, which records it in the job's change history and tells its subscribers.
#pragma once

#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/task_services.hpp>

namespace weir {

struct ChangeReport {
  std::string what;
  std::string token;  // a report that is repeated with the same token is recorded once
};

/// Call this on the task's thread. The change is also logged, because a job may have no admin actor, and a cluster no leader.
inline void report_change(OperatorContext& context, const ChangeReport& report) {
  warn(context.name(), report.what);
  context.task_services().job().report_change(report);
}

}  // namespace weir
