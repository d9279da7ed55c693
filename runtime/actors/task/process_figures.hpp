// Measures the memory and processor time of this process. Thread-safe.
#pragma once

#include <optional>

#include <weir/dataflow/task_figures.hpp>

namespace weir {

/// Returns nothing if the system does not provide the metrics.
std::optional<wire::ProcessFigures> process_figures();

}  // namespace weir
