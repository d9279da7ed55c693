// Parses a script into statements. After an error, parsing resumes after the next semicolon, so that one run reports several errors. The
// trees refer to the script through their locations.
#pragma once

#include <cstddef>
#include <vector>

#include <weir/sql/lexer.hpp>
#include <weir/sql/statement.hpp>

namespace weir::sql {

/// More would scroll the first one, which matters most, out of sight.
inline constexpr std::size_t kMostErrors = 10;

struct ParsedScript {
  std::vector<syntax::Statement> statements;  // those without an error
  std::vector<SqlError> errors;
  std::vector<syntax::Name> secrets;  // the keys of all options that hold a password
  /// The kinds, names and options of the CREATE statements that have an error.
  std::vector<syntax::Statement> invalid_definitions = {};
};

/// Propagates the exceptions of `placeholders`.
ParsedScript parse_script(ScriptText& script, const Placeholders& placeholders, std::size_t most_errors = kMostErrors);

/// Parses a text that is a single type, such as `ARRAY<INT>`. Throws SqlError.
syntax::TypeName parse_type_name(ScriptText& text);

/// Parses the query at the beginning of a built-in definition. Throws SqlError.
std::shared_ptr<const syntax::Query> parse_single_query(ScriptText& text);

}  // namespace weir::sql
