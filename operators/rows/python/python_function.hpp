// The operators that call Python's functions; python_function.cpp and keyed_python.cpp have their questions and answers.
#pragma once

#include <weir/rows/function_layout.hpp>
#include <weir/rows/python_channel.hpp>

namespace weir::rows {

/// A stateless function. `kind` is "map" for one row per input row, "flat map" for any number per input row, or "transform" for rows that
/// are independent of the input rows.
OperatorFactory python_function(FunctionLayout layout, PythonCode code, std::string kind);

/// Event-time timers can fire between rows only if the rows arrive in time order.
enum class TimerFiring : std::uint8_t { AtWatermarks, BetweenRows };

/// The keyed state of a function. Each value has its own table, so one can be added or dropped independently.
struct PythonState {
  Fields values;
  std::vector<std::optional<Duration>> times_to_live = {};  // by value, from the last row or timer of its key
  std::size_t cache_bytes = std::size_t{64} << 20;          // per task: the serialized size of the state that stays in Python
};

/// A function with keyed state and timers. Its output keeps the key columns, and then the event time if there is one.
OperatorFactory keyed_python(FunctionLayout layout, PythonCode code, PythonState state, TimerFiring firing);

}  // namespace weir::rows
