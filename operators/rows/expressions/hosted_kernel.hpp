// The kernel of a user-defined function. Its process is slow to start, so it learns of its task before the first row.
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/kernel.hpp>

namespace weir::rows {

class HostedKernel : public Kernel {
 public:
  /// Called by Evaluator::open().
  virtual void open(const OperatorContext& task) = 0;
  /// Called by Evaluator::finish().
  virtual void finish() = 0;
};

}  // namespace weir::rows
