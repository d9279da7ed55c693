// Decides which views of a failed dataflow have to be suspended, so that its other views can continue. Only the job's plan shows which views
// depend on an operator, so this runs in the script process, with the rights of the job's owner.
#pragma once

#include <weir/node/script_types.hpp>
#include <weir/wire/view_reader_messages.hpp>

namespace weir::shell {

/// One row may make several views fail, but an attempt reports only the first failure.
struct JobFailures {
  std::vector<wire::JobFailure> failures;
};
WEIR_LAZY_RECORD(JobFailures, failures);

struct SuspensionPlan {
  std::string links;                   // of the views that the failures affect, with their errors and layouts
  std::vector<std::string> operators;  // that only these views need, so that their state is dropped
};
WEIR_LAZY_RECORD(SuspensionPlan, links, operators);

/// The request has the path of the job's bundle as its name, the job's options, and the JSON of JobFailures as its script. The
/// result prints the JSON of a SuspensionPlan. A failure affects the views that depend on its operator, or on the table or column of a shared
/// source that is at fault.
///
/// It has an error instead if no other view would remain, or if a backfill could not compute these views again. They would then lose the rows
/// that the job reads while they are suspended.
api::ScriptInfo plan_suspension(const api::ScriptRequest& request);

}  // namespace weir::shell
