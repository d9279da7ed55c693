#include <weir/connectors/common_times.hpp>

#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

/// A backtracking parser for the grammar in the header. Each function consumes one component, or returns false.
class CommonTimeParser {
 public:
  explicit CommonTimeParser(std::string_view text) : scan_{text} {}

  std::optional<TimeScan> scan() {
    if (attempt(&CommonTimeParser::year_first) || attempt(&CommonTimeParser::named_month_and_year)) {
      // A malformed time of day must not be read as midnight.
      if (!attempt(&CommonTimeParser::clock_after_date) && scan_.rest.size() > 1 && ascii::is_digit(scan_.rest[1])) return std::nullopt;
      zone();
      return scan_;
    }
    return attempt(&CommonTimeParser::digits_alone) || attempt(&CommonTimeParser::year_last) ? std::optional(scan_) : std::nullopt;
  }

 private:
  bool attempt(bool (CommonTimeParser::*part)()) {
    const TimeScan before = scan_;
    if ((this->*part)()) return true;
    scan_ = before;
    return false;
  }
  bool number(auto WrittenTime::* part, std::size_t least, std::size_t most) {
    const auto value = scan_.number(least, most);
    scan_.time.*part = value.value_or(0);
    return value.has_value();
  }
  bool year() { return number(&WrittenTime::year, 4, 4); }
  bool day() { return number(&WrittenTime::day, 1, 2); }

  bool year_first() { return year() && scan_.take_one_of("-/") && number(&WrittenTime::month, 1, 2) && scan_.take_one_of("-/") && day(); }

  bool digits_alone() {
    if (!year() || !number(&WrittenTime::month, 2, 2) || !number(&WrittenTime::day, 2, 2) || !scan_.take('T')) return false;
    if (!number(&WrittenTime::hour, 2, 2) || !number(&WrittenTime::minute, 2, 2)) return false;
    if (number(&WrittenTime::second, 2, 2)) scan_.fraction_behind(".,");
    zone();
    return true;
  }

  bool comma_and_blanks() {
    scan_.take(',');
    return scan_.blanks();
  }
  bool weekday() { return scan_.weekday_name() && comma_and_blanks(); }

  bool named_month_and_year() {
    attempt(&CommonTimeParser::weekday);
    if (day()) return scan_.take_one_of(" /-") && scan_.month_name() && scan_.take_one_of(" /-") && year();
    return scan_.month_name() && scan_.blanks() && day() && comma_and_blanks() && year();
  }

  bool year_last() {
    attempt(&CommonTimeParser::weekday);
    if (!scan_.month_name() || !scan_.blanks() || !day() || !scan_.blanks() || !clock()) return false;
    attempt(&CommonTimeParser::zone_and_year);
    return true;
  }
  bool zone_and_year() {
    if (!scan_.blanks() || ((scan_.offset() || scan_.zone_name()) && !scan_.blanks())) return false;
    return year() && *scan_.time.year >= 1900 && *scan_.time.year < 2200;  // another number may follow a time of syslog
  }

  bool clock_after_date() { return (scan_.take_one_of("Tt:") || comma_and_blanks()) && clock(); }
  bool clock() {
    if (!number(&WrittenTime::hour, 1, 2) || !scan_.take(':') || !number(&WrittenTime::minute, 2, 2)) return false;
    attempt(&CommonTimeParser::seconds);
    attempt(&CommonTimeParser::half_of_day);
    return true;
  }
  bool seconds() {
    if (!scan_.take(':') || !number(&WrittenTime::second, 2, 2)) return false;
    scan_.fraction_behind(".,");
    return true;
  }
  bool half_of_day() {
    scan_.blanks();
    return scan_.half_of_day() && (scan_.rest.empty() || !ascii::is_letter_or_digit(scan_.rest.front()));
  }

  void zone() {
    if (scan_.offset() || attempt(&CommonTimeParser::offset_after_blank)) attempt(&CommonTimeParser::remark);
    else attempt(&CommonTimeParser::name_after_blank);
    attempt(&CommonTimeParser::region_in_brackets);
  }
  bool offset_after_blank() {
    constexpr std::size_t kHoursAlone = 3;  // characters: in a line of a log, -12 is rather a number
    if (!scan_.take(' ')) return false;
    if (scan_.rest.starts_with("GMT") || scan_.rest.starts_with("UTC")) {
      scan_.rest.remove_prefix(3);
      return scan_.offset() || short_offset();
    }
    const std::size_t before = scan_.rest.size();
    return scan_.offset() && (before - scan_.rest.size() != kHoursAlone || scan_.rest.empty());
  }
  /// As in GMT+2 and UTC+5:30.
  bool short_offset() {
    const int sign = scan_.rest.starts_with('-') ? -1 : 1;
    const auto hours = scan_.take_one_of("+-") ? scan_.number(1, 1) : std::nullopt;
    const auto minutes = scan_.take(':') ? scan_.number(2, 2) : 0;
    if (!hours || !minutes || *minutes > 59) return false;
    scan_.time.offset_seconds = sign * (*hours * 60 + *minutes) * 60;
    return true;
  }
  bool name_after_blank() { return scan_.take(' ') && scan_.zone_name(); }
  /// A zone name or comment that repeats the offset.
  bool remark() { return scan_.take(' ') && (scan_.take('(') ? up_to(')').has_value() : scan_.zone_name()); }
  bool region_in_brackets() {
    const auto region = scan_.take('[') ? up_to(']') : std::nullopt;
    if (region) scan_.time.region = *region;
    return region && !region->empty();
  }
  std::optional<std::string_view> up_to(char closing) {
    constexpr std::size_t kLongest = 64;  // bytes of a zone's name
    const std::size_t end = scan_.rest.substr(0, kLongest).find(closing);
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view enclosed = scan_.rest.substr(0, end);
    scan_.rest.remove_prefix(end + 1);
    return enclosed;
  }

  TimeScan scan_;
};

}  // namespace

std::optional<TimeScan> scan_common_time(std::string_view text) { return CommonTimeParser(text).scan(); }

}  // namespace weir
