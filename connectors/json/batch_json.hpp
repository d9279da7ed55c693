// Records as JSON for who does not know their type: taps, and sinks that are attached to a running job. The form is that of
// json_writing.hpp with ISO times, read from the records' columns.
#pragma once

#include <string>
#include <vector>

#include <weir/dataflow/batch.hpp>

namespace weir {

/// The first `most` records, each as one line without its end.
std::vector<std::string> json_of_batch(const AnyBatch& batch, std::size_t most);

}  // namespace weir
