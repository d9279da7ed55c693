// A sink that publishes on another thread is not done when on_complete() returns. It says so there, and wakes its task when that has
// changed; on_complete() is then called again. Until it no longer says so the job does not end, write a savepoint, or take new code.
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

/// Within on_complete().
inline void still_publishing(OperatorContext& context) { context.task_services().job().still_publishing(); }

}  // namespace weir
