// Errors and notices as PostgreSQL's clients receive them.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include <weir/node/query_support.hpp>
#include <weir/shell/postgres_channel.hpp>

namespace weir::shell {

/// An error that ends a statement but not its session.
class PostgresFailure final : public Failure {
 public:
  PostgresFailure(std::string state, const std::string& message) : Failure(message), state_(std::move(state)) {}
  explicit PostgresFailure(const QueryError& error);
  const std::string& state() const { return state_; }

 private:
  std::string state_;
};

/// Drivers recognize this error, and prepare the statement again.
inline constexpr const char* kStalePlanMessage = "cached plan must not change result type";

/// Classifies a message of the engine, whose errors have no codes.
const char* sqlstate_of(std::string_view message);

struct PostgresError {
  const char* severity;
  std::string state;  // SQLSTATE
  std::string message;
};
void send_error(PostgresChannel& channel, const PostgresError& error);
void send_warning(PostgresChannel& channel, const std::string& message);

}  // namespace weir::shell
