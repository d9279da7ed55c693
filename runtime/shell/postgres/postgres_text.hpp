// Text-level handling of a client's statements: splitting them, substituting parameters, and rewriting PostgreSQL syntax that Weir's SQL
// writes differently. It recognizes quotes and comments as Weir's lexer does, but does not parse.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::shell {

/// Splits a text into tokens: words, quoted strings or names, comments, parameters, and single other bytes. The tokens point into `text`.
std::vector<std::string_view> pieces_of(std::string_view text);

/// The same, without whitespace and comments.
std::vector<std::string_view> pieces_without_whitespace(std::string_view text);

/// Splits a text into statements, without semicolons and leading comments. Empty statements are omitted.
std::vector<std::string> statements_in(std::string_view text);

/// Returns the first words and numbers of a statement in upper case, including quoted ones.
std::vector<std::string> first_words(const std::string& statement);

/// Returns the highest n of any `$n`.
std::size_t parameter_count(std::string_view statement);
/// Replaces each `$n` by its literal. Throws Failure if there is none.
std::string with_parameters(std::string_view statement, const std::vector<std::string>& literals);

/// Rewrites the type names in casts to Weir's, `text[]` to `STRING ARRAY`, and `INTERVAL '5 minutes'` to `INTERVAL '5' MINUTE`.
std::string translated(std::string_view statement);

}  // namespace weir::shell
