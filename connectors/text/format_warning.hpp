// A warning about input that a parser has accepted. Its parts are separate, so that a source can suppress repetitions, or name another
// place, without parsing the text.
#pragma once

#include <string>
#include <string_view>

namespace weir {

/// A value.
struct FormatWarning {
  std::string place = {};      // such as "in.csv:7:3"; empty if it is unknown
  std::string reason = {};     // empty if there is no warning
  std::string_view kind = {};  // a constant for warnings that have one cause but quote different values; otherwise empty

  static constexpr std::string_view kTimeUnit = "time_unit";
  static constexpr std::string_view kClockChange = "clock_change";
  static constexpr std::string_view kNullField = "null_field";

  explicit operator bool() const { return !reason.empty(); }
  std::string text() const { return place.empty() || reason.empty() ? reason : place + ": " + reason; }
};

/// The base of parsers and decoders. One that warns overrides either pop_warning() or take_warning(); callers can use both forms.
class FormatWarnings {
 public:
  virtual ~FormatWarnings() = default;

  /// Removes and returns one warning about the input so far. Usually there is none.
  FormatWarning next_warning() {
    if (FormatWarning warning = pop_warning()) return warning;
    return {.reason = take_warning()};
  }
  /// The same as text.
  virtual std::string take_warning() { return pop_warning().text(); }

 protected:
  virtual FormatWarning pop_warning() { return {}; }
};

}  // namespace weir
