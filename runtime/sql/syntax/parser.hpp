// From the text of a script to its statements. After an error parsing goes on behind the next semicolon, so that one run tells
// several. The trees borrow the script, through their places.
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
  std::vector<syntax::Name> secrets;  // the keys of options that hold a password, wherever they stand
};

/// Throws what `placeholders` throws.
ParsedScript parse_script(ScriptText& script, const Placeholders& placeholders);

}  // namespace weir::sql
