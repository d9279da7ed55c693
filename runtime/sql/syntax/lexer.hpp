// Splits a script into tokens with their locations.
//
//   word    := (letter | '_' | '$' | any character beyond ASCII) (the same | digit)*
//   name    := '`' ... '`' | '"' ... '"'                    a doubled quote is one
//   text    := [N | _charset] "'" ... "'" | E"'" with \n, \t, \x41, \u0041 "'" | U&"'" with \0041, \+000041 "'" [UESCAPE text]
//   bytes   := X"'" hex digits "'"
//   number  := digit+ ['.' digit*] [exponent] | '.' digit+ [exponent]
//   comment := '--' to the line's end | '//' to the line's end | '/*' ... '*/'         but '/*+' opens a hint
//
// `${NAME}` stands for an option of the job. Inside quotes its value becomes part of the string; elsewhere it is one name or number, or
// part of one. It is never parsed as SQL. `$${NAME}` in quotes is the text `${NAME}`.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/location.hpp>

namespace weir::sql {

/// A syntax tree takes up to 200 times the memory of its text.
inline constexpr std::size_t kLongestScriptBytes = std::size_t{4} << 20;

struct Token {
  enum class Kind : std::uint8_t {
    Word,
    QuotedName,
    Text,
    Bytes,
    Number,
    Symbol,
    Fault,  // a lexical error; `text` is the message
    End,
  };
  Kind kind = Kind::End;
  std::string text = {};
  Location location = {};
};

/// Returns the value of `${name}`. With an empty function, placeholders and their escapes are not recognized.
using Placeholders = std::function<std::string(const std::string& name)>;

/// The last token is End. Also masks the values of password options in `script`.
std::vector<Token> tokens_of(ScriptText& script, const Placeholders& placeholders);

/// Returns n for the parameter `$n` of PostgreSQL's grammar.
std::optional<std::size_t> parameter_number(const Token& token);

/// Returns the length of the `${NAME}` at the beginning of `text`, or 0.
std::size_t placeholder_size(std::string_view text);

}  // namespace weir::sql
