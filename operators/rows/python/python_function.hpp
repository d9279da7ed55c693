// The operators that call Python's functions; python_function.cpp and keyed_python.cpp have their questions and answers.
#pragma once

#include <weir/rows/applying.hpp>
#include <weir/rows/python_channel.hpp>

namespace weir::rows {

/// A function without state. `kind` is "map", which gives a row for each row; "flat map", which gives any number for each; or "transform",
/// whose rows are its own.
OperatorFactory python_function(Applying applying, PythonCode code, std::string kind);

/// Timers of event time can fire between rows only if these come in order of time.
enum class TimerFiring : std::uint8_t { AtWatermarks, BetweenRows };

/// A function with state and timers by key. It keeps the key's columns, and then the event time if there is one. Each of the `values`
/// has a table of its own, so one can be added or dropped without the others.
OperatorFactory keyed_python(Applying applying, PythonCode code, Fields values, TimerFiring firing);

}  // namespace weir::rows
