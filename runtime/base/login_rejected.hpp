#pragma once

#include <weir/base/result.hpp>

namespace weir {

/// A server has answered, and has refused the login. A running job retries, because a password may be in rotation. A new process does not
/// take the place of an old one with such a login (dataflow/start_check.hpp).
class LoginRejected : public Failure {
 public:
  using Failure::Failure;
};

}  // namespace weir
