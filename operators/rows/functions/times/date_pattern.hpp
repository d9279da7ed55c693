// Patterns such as yyyy-MM-dd'T'HH:mm say how a time is written. Flink uses both of Java's dialects, which differ in a few letters and in
// how strictly they read. Names and weeks are those of the United States: a week begins on Sunday, and the first has 1 January.
// A value; any thread. date_parser.hpp reads by a pattern.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/time_zone.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

class DatePattern {
 public:
  enum class Dialect : std::uint8_t {
    Formatter,  // java.time.format.DateTimeFormatter
    Simple,     // java.text.SimpleDateFormat
  };

  /// A run of one letter, a bracket of an optional section, or literal text (without a letter).
  struct Part {
    char letter = 0;
    int count = 0;
    std::string text = {};
  };

  /// Throws ValueError for a pattern that Java rejects, or that has a letter that Weir does not support.
  DatePattern(std::string_view pattern, Dialect dialect);

  const std::string& text() const { return text_; }
  Dialect dialect() const { return dialect_; }
  const std::vector<Part>& parts() const { return parts_; }
  /// Whether a part stands for digits.
  bool is_number(const Part& part) const;
  static bool is_zone(const Part& part) {
    return part.letter != 0 && std::string_view("VzOXxZ").find(part.letter) != std::string_view::npos;
  }

  /// Returns the interval within which all local times format alike: a day, an hour, a minute, a second, or 0.
  std::int64_t grain_ms() const { return grain_ms_; }

  /// Writes a time without a zone. Returns false where the pattern asks for one outside of brackets.
  bool format(std::string& out, TimestampValue local) const;
  /// Writes an instant as the local time of a zone. Only for the dialect Simple.
  void format(std::string& out, TimestampValue instant, const TimeZone& zone) const;

 private:
  struct Shown;
  void add_letters(char letter, int count);
  bool format(std::string& out, const Shown& time) const;
  std::int64_t number_of(const Part& part, const Shown& time) const;
  void append_name(std::string& out, const Part& part, const Shown& time) const;
  static void append_zone(std::string& out, const Part& part, const Shown& time);

  std::string text_;
  Dialect dialect_;
  std::vector<Part> parts_;
  std::int64_t grain_ms_;
};

}  // namespace weir::rows
