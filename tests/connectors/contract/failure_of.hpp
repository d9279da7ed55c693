// For tests of what connectors say when something is wrong.
#pragma once

#include <exception>
#include <functional>
#include <string>

namespace weir::testing {

/// What the job that `call` runs fails with, behind the operator's name and position.
inline std::string failure_of(const std::function<void()>& call) {
  try {
    call();
  } catch (const std::exception& failure) {
    const std::string text = failure.what();
    const auto at = text.find(": ", text.find("' failed"));
    return at == std::string::npos ? text : text.substr(at + 2);
  }
  return "no failure";
}

}  // namespace weir::testing
