#include <weir/sql/postgres_datetime.hpp>

#include <algorithm>

#include <weir/base/text_input.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/rows/kernel.hpp>
#include <weir/sql/postgres_interval.hpp>
#include <weir/sql/postgres_time.hpp>
#include <weir/sql/postgres_types.hpp>

namespace weir::sql {
namespace {

constexpr int kLastInputYear = 70'000;  // within the range of timestamp_micros()

/// Returns the position from 1 of the name that a word abbreviates, or 0.
int position_of_name(std::string_view word, std::span<const std::string_view> names) {
  const auto found =
      std::ranges::find_if(names, [&](std::string_view name) { return equal_but_for_case(name.substr(0, word.size()), word); });
  return word.size() < 3 || found == names.end() ? 0 : static_cast<int>(found - names.begin()) + 1;
}

class DatetimeParser {
 public:
  DatetimeParser(std::string_view text, const rows::DataType& type)
      : text_(text), type_(type), in_{equal_but_for_case(text, "epoch") ? "1970-01-01Z" : text} {}

  rows::Datum parse(const rows::TimeZone& session_zone) {
    if (ascii::lowercase(text_).ends_with("infinity"))
      throw rows::ValueError(sqlstate::kFeatureNotSupported, "Weir does not support infinite times; use a date such as '9999-12-31'");
    while (!in_.rest.empty()) {
      if (in_.take_one_of(" ,\t\r\n")) continue;
      if (ascii::is_digit(in_.rest[0])) take_digits();
      else if (ascii::is_letter(in_.rest[0])) take_word();
      else take_offset();
    }
    if (type_.id == rows::TypeId::Time) {
      require(clock_ && (date_fields() == 0 || date_fields() == 3));
      return rows::Datum::of_integer(clock_.value_or(0) / 1000);
    }
    if (type_.id == rows::TypeId::Date) return rows::Datum::of_integer(days());
    std::int64_t micros = days() * kMicrosPerDay + clock_.value_or(0);
    if (type_.id == rows::TypeId::TimestampLtz) micros = instant_micros(micros, zone_.value_or(session_zone));
    micros = rounded_timestamp(micros, type_.precision);
    return rows::Datum::of_integer(type_.precision > rows::kMillisPrecision ? Int128{micros} * 1000 : Int128{micros} / 1000);
  }

 private:
  void require(bool is_valid, SqlState state = sqlstate::kInvalidDatetimeFormat) const {
    if (!is_valid)
      throw rows::ValueError(state, "invalid input for type " + postgres_type_text(postgres_oid(type_)) + ": '" + std::string(text_) + "'");
  }

  std::size_t date_fields() const { return numbers_.size() + (month_ == 0 ? 0 : 1); }

  int two_digits() {
    const std::optional<int> number = in_.number(1, 2);
    require(number.has_value());
    return number.value_or(0);
  }

  void take_digits() {
    const std::size_t size = in_.digits_ahead();
    const bool is_time_alone = type_.id == rows::TypeId::Time && size == text_.size();
    if (in_.rest.substr(size).starts_with(':') ? size <= 2 : (size == 4 || size == 6) && (date_fields() == 3 || is_time_alone))
      return take_clock();
    require(date_fields() < 3 && size <= 8);
    if (size == 8 && date_fields() == 0) numbers_ = {in_.digits(4), in_.digits(2), in_.digits(2)};
    else numbers_.push_back(in_.digits());
    if (date_fields() < 3) in_.take_one_of("-/.");
  }

  void take_clock() {
    const std::int64_t hours = two_digits();
    const bool has_colons = in_.take(':');
    const int minutes = two_digits();
    const bool has_seconds = has_colons ? in_.take(':') : in_.digits_ahead() > 0;
    const int seconds = has_seconds ? two_digits() : 0;
    const int nanos = has_seconds && in_.take('.') ? nanos_of_fraction(in_.digits()) : 0;
    require(!clock_ && in_.digits_ahead() == 0);
    clock_ = ((hours * 60 + minutes) * 60 + seconds) * kMicrosPerSecond + (nanos + 499 + nanos / 1000 % 2) / 1000;  // half to even
    require(minutes < 60 && seconds <= 60 && clock_ <= kMicrosPerDay, sqlstate::kDatetimeOverflow);
  }

  void take_offset() {
    const int sign = in_.rest[0] == '-' ? -1 : 1;
    require(in_.take_one_of("+-") && !zone_ && in_.digits_ahead() <= 4);
    const int hours = in_.digits_ahead() == 3 ? in_.digits(1)[0] - '0' : two_digits();
    const bool has_colons = in_.take(':');
    const int minutes = has_colons || in_.digits_ahead() > 0 ? two_digits() : 0;
    const int seconds = has_colons && in_.take(':') ? two_digits() : 0;
    require(hours <= 18 && minutes < 60 && seconds < 60 && in_.digits_ahead() == 0);
    zone_ = rows::TimeZone::fixed(sign * ((hours * 60 + minutes) * 60 + seconds));
  }

  void take_word() {
    const std::string_view whole = in_.rest.substr(0, in_.rest.find_first_of(" ,"));
    const std::string word = ascii::lowercase({whole.begin(), std::ranges::find_if_not(whole, ascii::is_letter)});
    in_.rest.remove_prefix(word.size());
    if (const int month = position_of_name(word, civil::kMonthNames); month != 0) {
      require(month_ == 0);
      month_ = month;
      if (date_fields() < 3) in_.take_one_of("-/.");
    } else if (word == "am" || word == "pm") {
      require(clock_ && *clock_ < 13 * kMicrosPerHour, sqlstate::kDatetimeOverflow);
      clock_ = clock_.value_or(0) % (12 * kMicrosPerHour) + (word == "pm" ? 12 * kMicrosPerHour : 0);
    } else if (word == "ad" || word == "bc") {
      is_bc_ = word == "bc";
    } else if (word != "t" && position_of_name(word, civil::kWeekdayNames) == 0) {
      require(!zone_);
      zone_ = postgres_zone_or_abbreviation(std::string(whole));
      require(zone_.has_value());
      in_.rest.remove_prefix(whole.size() - word.size());
    }
  }

  std::int64_t days() const {
    require(date_fields() == 3);
    const bool begins_with_year = numbers_.front().size() > 2;
    if (!begins_with_year && month_ == 0)
      throw rows::ValueError(sqlstate::kFeatureNotSupported,
                             "the order of day and month is ambiguous; write the year first, or use to_date: '" + std::string(text_) + "'");
    const auto value = [](std::string_view digits) { return TextInput{digits}.number(1, 9).value_or(0); };
    const std::string_view digits = begins_with_year ? numbers_.front() : numbers_.back();
    const int year = digits.size() > 2 || is_bc_ ? value(digits) : year_of_two_digits(value(digits));
    const rows::CivilDate date{is_bc_ ? 1 - year : year, month_ == 0 ? value(numbers_[1]) : month_,
                               value(begins_with_year ? numbers_.back() : numbers_.front())};
    require(year >= 1 && year <= kLastInputYear && rows::is_valid(date), sqlstate::kDatetimeOverflow);
    return rows::days_of(date);
  }

  std::string_view text_;
  const rows::DataType& type_;
  TextInput in_;
  std::vector<std::string_view> numbers_;  // of the date
  int month_ = 0;                          // 0 unless it is given by its name
  bool is_bc_ = false;
  std::optional<std::int64_t> clock_;  // microseconds
  std::optional<rows::TimeZone> zone_;
};

}  // namespace

rows::Datum parse_postgres_datetime(std::string_view text, const rows::DataType& type, const rows::TimeZone& zone) {
  constexpr std::size_t kLongestDatetime = 150;  // bytes, about as in PostgreSQL
  if (text.size() > kLongestDatetime) throw rows::ValueError(sqlstate::kInvalidDatetimeFormat, "the text is too long for a date or a time");
  return DatetimeParser(text, type).parse(zone);
}

}  // namespace weir::sql
