// Source locations for error messages. Every token keeps its Location, and an SqlError shows it:
//
//   q3.sql:14:7: error: auction has no column 'sellr'; did you mean 'seller'?
//       A.sellr = P.id
//         ^^^^^
//
// A Place borrows its ScriptText, which lives only during planning. Operators outlive it, so they store the text of `where()`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/rows/sql_state.hpp>

namespace weir::sql {

class ScriptText;

/// A byte range of a script. It is empty, with a null `script`, if there is no location.
struct Location {
  const ScriptText* script = nullptr;
  std::uint32_t begin = 0;
  std::uint32_t end = 0;

  /// Returns `q3.sql:14:7`, or an empty string if there is no location.
  std::string where() const;
  /// Returns the source text on one line, with passwords masked.
  std::string words() const;
};

/// From the beginning of `first` to the end of `last`.
inline Location spanning(const Location& first, const Location& last) { return {first.script, first.begin, last.end}; }

/// A query of the PostgreSQL port has PostgreSQL's syntax in addition to Weir's. Only the legacy dialect keeps the case of unquoted names.
enum class Grammar : std::uint8_t { Weir, LegacyPostgres, Postgres };

/// The text of a script and its name in messages.
class ScriptText {
 public:
  ScriptText(std::string name, std::string text, Grammar grammar = Grammar::Weir);
  ScriptText(const ScriptText&) = delete;
  ScriptText& operator=(const ScriptText&) = delete;

  const std::string& name() const { return name_; }
  const std::string& text() const { return text_; }
  Grammar grammar() const { return grammar_; }
  /// The text with passwords masked. Its offsets are the same as those of `text()`.
  const std::string& shown() const { return shown_; }
  void hide(std::uint32_t begin, std::uint32_t end);
  /// Return the 0-based line of an offset, and the offset at which a line begins.
  std::size_t line_of(std::uint32_t offset) const;
  std::uint32_t begin_of_line(std::size_t line) const { return lines_[line]; }

 private:
  Grammar grammar_;
  std::string name_;
  std::string text_;
  std::string shown_;
  std::vector<std::uint32_t> lines_;
};

/// Thrown if the script is invalid or uses a feature that Weir lacks. `what()` has the location, the message and the marked source line. A
/// message begins in lower case and has no full stop.
class SqlError : public SqlFailure {
 public:
  SqlError(const Location& location, const std::string& message, const SharedErrorDetails& details = {})
      : SqlError(sqlstate_or(details, sqlstate::kInvalidStatement), location, message, details) {}
  SqlError(SqlState state, const Location& location, const std::string& message, const SharedErrorDetails& details = {});
  const Location& location() const { return location_; }
  const std::string& message() const { return message_; }
  /// Returns `what()` with another label than "error". The script must still exist.
  std::string labelled(const std::string& label) const;

 private:
  Location location_;
  std::string message_;
};

/// A remark about a script that still runs, such as an option that only tunes Flink, or syntax that Flink would reject.
struct Notice {
  Location location;
  std::string message;

  /// `q.sql:3:1: notice: ...`, one line.
  std::string text() const;
};

/// Returns "; did you mean 'seller'?", or an empty string if none of the words is similar.
std::string did_you_mean(std::string_view typed, const std::vector<std::string>& words);

/// ASCII letters only.
std::string in_capitals(std::string_view text);
bool equal_but_for_case(std::string_view a, std::string_view b);

}  // namespace weir::sql
