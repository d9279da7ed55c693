// Error messages quote the script, and they appear exactly when it is malformed: a key may lack its quotes, or one missing quote may invert
// all later strings. Passwords are therefore searched for twice, in the tokens and in the raw text, and whatever either search finds is
// replaced by asterisks:
//
//   - the value after a key that names a secret, up to the end of the option, however it is quoted or concatenated
//   - a URL with a password
//   - what follows CREATE SECRET or ALTER SECRET
//   - in a comment, the rest of the line after a word that names a secret; and a comment on a line that has a masked value
//
// In a query, a name without single quotes is a column and not a key, except in a hint. Masking takes linear time.
#pragma once

#include <vector>

#include <weir/sql/lexer.hpp>

namespace weir::sql {

/// Calls ScriptText::hide() for each password. `tokens` must be those of the script.
void mask_passwords(ScriptText& script, const std::vector<Token>& tokens);

}  // namespace weir::sql
