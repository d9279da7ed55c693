// Calls with the same first argument may have work in common, such as parsing it. An evaluator introduces their kernels to each other.
#pragma once

#include <weir/rows/kernel.hpp>

namespace weir::rows {

class SharingKernel : public Kernel {
 public:
  virtual void share_with(SharingKernel& earlier) = 0;
};

}  // namespace weir::rows
