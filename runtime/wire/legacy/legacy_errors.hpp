// Releases before 0.22 send and store errors as text alone. This adapter recovers the details from the wording of those releases. It is
// the only code that may parse Weir's error messages, and its phrases must not follow later changes of wording.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <weir/base/error_details.hpp>
#include <weir/coordination/restart_policy.hpp>

namespace weir::wire {

struct TaskFailed;
struct WorkerFailed;
struct WorkerGone;

/// For the failure of a task, a worker, a checkpoint or a job.
ErrorDetails legacy_failure_details(std::string_view message);

/// For a leader's refusal to change the catalog or a job. Only the SQLSTATE is recovered.
ErrorDetails legacy_refusal_details(std::string_view message);

/// These use the details that were received, and the text only if the sender is too old to have any.
Error received_error(const std::string& message, const std::optional<ErrorDetails>& details);
TaskFailure received_failure(const TaskFailed& failed);
TaskFailure received_failure(const WorkerFailed& failed);
TaskFailure received_failure(const WorkerGone& gone);

}  // namespace weir::wire
