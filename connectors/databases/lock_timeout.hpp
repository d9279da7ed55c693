#pragma once

#include <weir/base/result.hpp>

namespace weir::databases {

/// A statement has waited too long for a lock of another session. The connection can still roll back.
class LockTimeout : public Failure {
 public:
  using Failure::Failure;
};

}  // namespace weir::databases
