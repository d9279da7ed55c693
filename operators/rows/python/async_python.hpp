// Calls a stateless Python function for many rows concurrently. Results and watermarks leave in input order. Rows without a result are part
// of each checkpoint, as those of a lookup join are, and the function is called for them again after a restore.
#pragma once

#include <weir/rows/function_layout.hpp>
#include <weir/rows/python_channel.hpp>

namespace weir::rows {

struct PythonConcurrency {
  std::size_t calls = 1;       // per task
  std::size_t batch_rows = 0;  // the maximum for a call of a batch function; 0 for a row function
};

/// `kind` is that of python_function(). The operator refuses input at times, so it must start a task.
OperatorFactory async_python(FunctionLayout layout, PythonCode code, std::string kind, PythonConcurrency concurrency);

}  // namespace weir::rows
