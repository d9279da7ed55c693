// Cuts a script into words with their places.
//
//   word    := (letter | '_' | '$' | any character beyond ASCII) (the same | digit)*
//   name    := '`' ... '`' | '"' ... '"'                    a doubled quote is one
//   text    := [N | _charset] "'" ... "'" | E"'" with \n, \t, \x41, \u0041 "'" | U&"'" with \0041, \+000041 "'" [UESCAPE text]
//   bytes   := X"'" hex digits "'"
//   number  := digit+ ['.' digit*] [exponent] | '.' digit+ [exponent]
//   comment := '--' to the line's end | '//' to the line's end | '/*' ... '*/'         but '/*+' opens a hint
//
// `${NAME}` stands for an option of the job. In quotes its value is a part of the text; elsewhere it is one name or number, or a part
// of one. It is never read as SQL. `$${NAME}` in quotes is the text `${NAME}`.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <weir/sql/place.hpp>

namespace weir::sql {

/// A tree takes up to 200 times the room of its text.
inline constexpr std::size_t kLongestScriptBytes = std::size_t{4} << 20;

struct Token {
  enum class Kind : std::uint8_t {
    Word,
    QuotedName,
    Text,
    Bytes,
    Number,
    Symbol,
    Fault,  // text says what is wrong there
    End,
  };
  Kind kind = Kind::End;
  std::string text = {};
  Place place = {};
};

/// The value of `${name}`. With an empty function the text has no placeholders, and nothing escapes one.
using Placeholders = std::function<std::string(const std::string& name)>;

/// The last token is End. Hides the values of options that hold passwords in `script`.
std::vector<Token> tokens_of(ScriptText& script, const Placeholders& placeholders);

/// The bytes of the `${NAME}` at the beginning of a text, or 0.
std::size_t placeholder_size(std::string_view text);

}  // namespace weir::sql
