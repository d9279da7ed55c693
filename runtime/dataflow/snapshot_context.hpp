// For code that was written for 0.21. New code calls OperatorContext::task_services().
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

using SnapshotContext = TaskServices;

}  // namespace weir
