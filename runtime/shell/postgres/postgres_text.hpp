// The text of a client's statements: where they end, their parameters, and PostgreSQL's spellings that Weir's SQL has in another form. It
// knows quotes and comments as Weir's lexer does, and no grammar.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::shell {

/// Each is a word, a quoted text or name, a comment, a parameter, or one other byte. They borrow the text.
std::vector<std::string_view> pieces_of(std::string_view text);

/// The same without blanks and comments.
std::vector<std::string_view> pieces_without_blanks(std::string_view text);

/// Without their semicolons and leading comments; empty ones are left out.
std::vector<std::string> statements_in(std::string_view text);

/// The words and numbers of a statement's beginning, also those in quotes, in capitals.
std::vector<std::string> first_words(const std::string& statement);

/// The highest n of `$n`.
std::size_t parameter_count(std::string_view statement);
/// Throws Failure for a `$n` without a literal.
std::string with_parameters(std::string_view statement, const std::vector<std::string>& literals);

/// With Weir's names for the types of casts, `text[]` as `STRING ARRAY`, and `INTERVAL '5 minutes'` as `INTERVAL '5' MINUTE`.
std::string respelled(std::string_view statement);

}  // namespace weir::shell
