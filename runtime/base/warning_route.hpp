// An embedded job sends the warnings of its operators (operator_warning.hpp) to its host instead of standard error. Operators do not know
// their job, so a warning follows the route that its thread has joined. Other threads, such as those of client libraries, use the newest
// route. Thread-safe.
#pragma once

#include <functional>
#include <string>

namespace weir {

class WarningRoute {
 public:
  /// The handler must not call warn().
  explicit WarningRoute(std::function<void(const std::string&)> handler);
  ~WarningRoute();
  WarningRoute(const WarningRoute&) = delete;
  WarningRoute& operator=(const WarningRoute&) = delete;

  /// Applies to the calling thread.
  void join() const;
  /// Returns false if there is no route.
  static bool send(const std::string& text);

 private:
  std::function<void(const std::string&)> handler_;
};

}  // namespace weir
