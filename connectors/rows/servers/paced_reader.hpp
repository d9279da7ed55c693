// ReadPlan::rows_per_second, for readers that have no such option of their own.
#pragma once

#include <memory>

#include <weir/dataflow/source.hpp>

namespace weir::rows {

/// The reader itself if the rate is 0. Borrows the context.
std::unique_ptr<AnySplitReader> paced(std::unique_ptr<AnySplitReader> reader, double rows_per_second, OperatorContext& context);

}  // namespace weir::rows
