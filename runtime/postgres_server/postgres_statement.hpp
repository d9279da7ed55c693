// The statements of a session. A query is only delimited here, since the query process parses it within its limits.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include <weir/shell/postgres_copy.hpp>
#include <weir/sql/postgres_order.hpp>

namespace weir::shell {

inline constexpr std::int64_t kAllRows = std::numeric_limits<std::int64_t>::max();

struct PostgresStatement {
  enum class Kind : std::uint8_t {
    Empty,
    Query,  // text; also SUBSCRIBE
    Weir,   // text: a statement of Weir's own, such as CREATE or SHOW VIEWS
    Show,   // name
    Set,    // assignments; also RESET, and statements without an effect
    Begin,  // assignments
    Commit,
    Rollback,
    Savepoint,   // name
    Release,     // name
    RollbackTo,  // name
    Declare,     // name, text, is_binary, holds
    Fetch,       // name, count
    Move,        // name, count
    Close,       // name, empty for all
    Copy,        // text, copy
    Prepare,     // name, text, declared_types
    Execute,     // name, and as text a query of its arguments if it has any
    Deallocate,  // name, empty for all
    Discard,
  };

  Kind kind = Kind::Empty;
  std::string tag = {};  // the command tag, if it has no number of rows
  std::string name = {};
  std::string text = {};
  std::vector<std::uint32_t> types = {};  // one for each parameter in the text; 0 if it is not declared
  std::vector<std::uint32_t> declared_types = {};
  std::vector<sql::PostgresAssignment> assignments = {};
  std::int64_t count = 1;
  bool is_binary = false;
  bool holds = false;
  CopyOptions copy = {};
};

/// Omits empty statements. Throws PostgresFailure.
std::vector<PostgresStatement> parse_postgres_statements(const std::string& text);

}  // namespace weir::shell
