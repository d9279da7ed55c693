// Whoever is told that a script is wrong wants to see where. Every word keeps its Place, and an SqlError shows it:
//
//   q3.sql:14:7: error: auction has no column 'sellr'; did you mean 'seller'?
//       A.sellr = P.id
//         ^^^^^
//
// A Place borrows its ScriptText, which lives as long as planning does. Operators outlive that: they keep `where()`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>

namespace weir::sql {

class ScriptText;

/// A run of bytes of a script, or nowhere.
struct Place {
  const ScriptText* script = nullptr;
  std::uint32_t begin = 0;
  std::uint32_t end = 0;

  /// `q3.sql:14:7`; empty for nowhere.
  std::string where() const;
  /// The words as they were written, on one line, with stars for passwords.
  std::string words() const;
};

/// From the beginning of `first` to the end of `last`.
inline Place spanning(const Place& first, const Place& last) { return {first.script, first.begin, last.end}; }

/// The text of a script and its name in messages.
class ScriptText {
 public:
  ScriptText(std::string name, std::string text);
  ScriptText(const ScriptText&) = delete;
  ScriptText& operator=(const ScriptText&) = delete;

  const std::string& name() const { return name_; }
  const std::string& text() const { return text_; }
  /// The text with stars for passwords; every byte is where it is in `text()`.
  const std::string& shown() const { return shown_; }
  void hide(std::uint32_t begin, std::uint32_t end);
  /// The line of a byte, from 0, and where a line begins.
  std::size_t line_of(std::uint32_t offset) const;
  std::uint32_t begin_of_line(std::size_t line) const { return lines_[line]; }

 private:
  std::string name_;
  std::string text_;
  std::string shown_;
  std::vector<std::uint32_t> lines_;
};

/// The script is wrong, or asks for what Weir lacks. `what()` has the place, the message and the marked line. A message begins
/// in lower case and has no full stop.
class SqlError : public PermanentFailure {
 public:
  SqlError(const Place& place, const std::string& message);
  const Place& place() const { return place_; }
  const std::string& message() const { return message_; }

 private:
  Place place_;
  std::string message_;
};

/// What the user should know though the script runs: an option that only tunes Flink, a liberty that was taken.
struct Notice {
  Place place;
  std::string message;

  /// `q.sql:3:1: notice: ...`, one line.
  std::string text() const;
};

/// "; did you mean 'seller'?", or nothing if none of the words is near.
std::string did_you_mean(std::string_view typed, const std::vector<std::string>& words);

/// ASCII letters only.
std::string in_capitals(std::string_view text);
bool equal_but_for_case(std::string_view a, std::string_view b);

}  // namespace weir::sql
