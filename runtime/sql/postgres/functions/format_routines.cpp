// PostgreSQL's to_char of times, to_date and to_timestamp.
#include <cmath>
#include <map>

#include <weir/base/text_input.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/postgres_time.hpp>

namespace weir::sql::of_postgres {
namespace {

/// A time, split for formatting. For an interval, `date` has its years, months and days, and `clock` may exceed a day.
struct TimeFields {
  CivilDate date;
  std::int64_t days = 0;
  std::int64_t clock = 0;  // microseconds
  std::int64_t offset_minutes = 0;
  std::string zone = {};
  bool is_interval = false;
};

struct TemplateField {
  std::string_view name;
  std::size_t digits = 0;
  std::int64_t (*number)(const TimeFields&) = nullptr;  // null for a field that is text
};

template <std::int64_t Unit>
std::int64_t second_fraction(const TimeFields& time) {
  return time.clock % kMicrosPerSecond / Unit;
}
template <std::int64_t Modulus>
std::int64_t year_digits(const TimeFields& time) {
  return time.date.year % Modulus;
}
template <std::int64_t Modulus>
std::int64_t iso_year_digits(const TimeFields& time) {
  return iso_week_year(time.days) % Modulus;
}
std::int64_t hour_of_twelve(const TimeFields& time) {
  const std::int64_t hour = time.clock / kMicrosPerHour % 12;
  return hour == 0 ? 12 : hour;
}
std::int64_t second_of_day(const TimeFields& time) { return time.clock / kMicrosPerSecond; }

// A name comes before the names that are its prefixes.
constexpr TemplateField kTemplateFields[] = {
    {"MONTH"},
    {"MON"},
    {"DAY"},
    {"DY"},
    {"AM"},
    {"PM"},
    {"A.M."},
    {"P.M."},
    {"AD"},
    {"BC"},
    {"TZH", 2},
    {"TZM", 2},
    {"TZ"},
    {"OF"},
    {"RM"},
    {"IDDD"},
    {"Y,YYY"},
    {"HH24", 2, [](const TimeFields& time) { return time.clock / kMicrosPerHour; }},
    {"HH12", 2, &hour_of_twelve},
    {"HH", 2, &hour_of_twelve},
    {"MI", 2, [](const TimeFields& time) { return time.clock / kMicrosPerMinute % 60; }},
    {"SSSSS", 1, &second_of_day},
    {"SSSS", 1, &second_of_day},
    {"SS", 2, [](const TimeFields& time) { return second_of_day(time) % 60; }},
    {"MS", 3, &second_fraction<1000>},
    {"US", 6, &second_fraction<1>},
    {"FF1", 1, &second_fraction<100'000>},
    {"FF2", 2, &second_fraction<10'000>},
    {"FF3", 3, &second_fraction<1000>},
    {"FF4", 4, &second_fraction<100>},
    {"FF5", 5, &second_fraction<10>},
    {"FF6", 6, &second_fraction<1>},
    {"YYYY", 4, &year_digits<1'000'000>},
    {"YYY", 3, &year_digits<1000>},
    {"YY", 2, &year_digits<100>},
    {"Y", 1, &year_digits<10>},
    {"IYYY", 4, &iso_year_digits<1'000'000>},
    {"IYY", 3, &iso_year_digits<1000>},
    {"IY", 2, &iso_year_digits<100>},
    {"IW", 2, [](const TimeFields& time) -> std::int64_t { return iso_week(time.days); }},
    {"ID", 1, [](const TimeFields& time) -> std::int64_t { return iso_weekday(time.days); }},
    {"I", 1, &iso_year_digits<10>},
    {"MM", 2, [](const TimeFields& time) -> std::int64_t { return time.date.month; }},
    {"DDD", 3, [](const TimeFields& time) -> std::int64_t { return day_of_year(time.days); }},
    {"DD", 2, [](const TimeFields& time) -> std::int64_t { return time.date.day; }},
    {"D", 1, [](const TimeFields& time) -> std::int64_t { return iso_weekday(time.days) % 7 + 1; }},
    {"WW", 2, [](const TimeFields& time) -> std::int64_t { return (day_of_year(time.days) + 6) / 7; }},
    {"W", 1, [](const TimeFields& time) -> std::int64_t { return (time.date.day + 6) / 7; }},
    {"Q", 1, [](const TimeFields& time) -> std::int64_t { return (time.date.month + 2) / 3; }},
    {"CC", 2, [](const TimeFields& time) -> std::int64_t { return (time.date.year + 99) / 100; }},
    {"J", 1, [](const TimeFields& time) { return time.days + 2'440'588; }},
};

struct TemplatePart {
  std::string_view text;                 // as written
  const TemplateField* field = nullptr;  // null for literal text
  bool is_padded = true;
  std::string_view ordinal = {};  // TH or th
};

[[noreturn]] void refuse_template(std::string_view part) {
  throw ValueError(sqlstate::kFeatureNotSupported, "Weir does not support the template pattern " + std::string(part) + " here");
}

bool spells_field(std::string_view written, std::string_view name) {
  if (!equal_but_for_case(written, name)) return false;
  return written == name || written == ascii::lowercase(name) || written == "Month" || written == "Mon" || written == "Day" ||
         written == "Dy";
}

TemplatePart take_template_part(TextInput& in) {
  const auto take = [&](std::size_t size) {
    const std::string_view taken = in.rest.substr(0, size);
    in.rest.remove_prefix(taken.size());
    return taken;
  };
  if (in.take("\\\"")) return {"\""};
  if (in.take('"')) {
    const TemplatePart quoted{take(in.rest.find('"'))};
    in.take('"');
    return quoted;
  }
  const bool is_padded = !in.take("FM") && !in.take("fm") && !in.take("TM");
  for (const TemplateField& field : kTemplateFields) {
    if (!spells_field(in.rest.substr(0, field.name.size()), field.name)) continue;
    return {take(field.name.size()), &field, is_padded, take(in.rest.starts_with("TH") || in.rest.starts_with("th") ? 2 : 0)};
  }
  return {take(1)};
}

std::string text_field(const TemplatePart& part, const TimeFields& time) {
  const std::string_view name = part.field->name;
  const bool is_morning = time.clock % kMicrosPerDay < 12 * kMicrosPerHour;
  if (name == "AM" || name == "PM" || name.ends_with(".M.")) return (is_morning ? 'A' : 'P') + std::string(name.substr(1));
  if (name == "AD" || name == "BC") return time.date.year > 0 ? "AD" : "BC";
  if (name == "TZ") return time.zone;
  if (name == "OF" || name.starts_with("TZ")) {
    std::string offset = time.offset_minutes < 0 ? "-" : "+";
    append_clock_time(offset, std::abs(time.offset_minutes) * kMicrosPerMinute);
    return name == "TZM" ? offset.substr(4, 2) : offset.substr(0, name == "OF" && time.offset_minutes % 60 != 0 ? 6 : 3);
  }
  if ((name[0] != 'M' && name[0] != 'D') || time.date.month < 1) refuse_template(part.text);
  std::string word(name[0] == 'M' ? civil::kMonthNames.at(static_cast<std::size_t>(time.date.month) - 1)
                                  : civil::kWeekdayNames.at(static_cast<std::size_t>(iso_weekday(time.days) % 7)));
  word.resize(name == "MON" || name == "DY" ? 3 : part.is_padded ? 9 : word.size(), ' ');
  return word;
}

std::string in_case_of(std::string_view written, const std::string& word) {
  return ascii::is_lower(written[0]) ? ascii::lowercase(word) : ascii::is_lower(written[1]) ? word : in_capitals(word);
}

/// Whether a field has a meaning without a calendar and a time zone.
bool is_field_of_interval(std::string_view name) {
  static const std::vector<std::string_view> kOthers = words_in("MM DD MI MS US AM PM A.M. P.M.");
  return name[0] == 'Y' || name[0] == 'H' || name[0] == 'S' || name[0] == 'F' || std::ranges::count(kOthers, name) > 0;
}

/// PostgreSQL always pads a fraction of a second. It counts a minus sign as a digit in a fraction and in days, and leaves room for one in
/// all negative hours.
std::size_t least_digits(const TemplatePart& part, const TimeFields& time, std::int64_t number) {
  const std::string_view name = part.field->name;
  const bool is_fraction = name == "MS" || name == "US" || name.starts_with("FF");
  if (!part.is_padded && !is_fraction) return 1;
  if (number < 0 && (is_fraction || name == "DD")) return part.field->digits - 1;
  return number > 0 && name.starts_with("HH") && time.clock <= -kMicrosPerHour ? 3 : part.field->digits;
}

Datum format_time(const TimeFields& time, std::string_view pattern) {
  std::string out;
  for (TextInput in{pattern}; !in.rest.empty();) {
    const TemplatePart part = take_template_part(in);
    if (part.field != nullptr && time.is_interval && !is_field_of_interval(part.field->name)) refuse_template(part.text);
    if (part.field == nullptr || part.field->number == nullptr) {
      out += part.field == nullptr ? std::string(part.text) : in_case_of(part.text, text_field(part, time));
      continue;
    }
    const std::int64_t number = part.field->number(time);
    append_zero_padded(out, number, least_digits(part, time, number));
    const std::int64_t last = std::abs(number) / 10 % 10 == 1 ? 0 : std::abs(number) % 10;
    if (!part.ordinal.empty()) out += in_case_of(part.ordinal, last == 1 ? "st" : last == 2 ? "nd" : last == 3 ? "rd" : "th");
  }
  return pattern.empty() ? Datum() : datum(out);
}

Datum format_timestamp(const Arguments& in) {
  const std::int64_t local = local_micros(in.micros(0), in.zone_of(0));
  const std::int64_t days = floor_div(local, kMicrosPerDay);
  const std::string zone = in.type(0).id == TimestampLtz ? in.zone().abbreviation(floor_div(in.micros(0), 1000)) : "";
  return format_time({date_of(days), days, floor_mod(local, kMicrosPerDay), (local - in.micros(0)) / kMicrosPerMinute, zone}, in.text(1));
}

Datum format_interval(const Arguments& in) {
  const auto [months, days, micros] = in.interval(0);
  const CivilDate date{static_cast<std::int32_t>(months / 12), static_cast<std::int32_t>(months % 12), static_cast<std::int32_t>(days)};
  return format_time({.date = date, .clock = micros, .is_interval = true}, in.text(1));
}

using ParsedFields = std::map<std::string_view, int>;

/// Consumes one of the words, or its first `size` letters, and returns its position from 1.
int take_one_word(TextInput& in, std::span<const std::string_view> words, std::size_t size) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i].substr(0, size);
    const std::string_view found = in.rest.substr(0, word.size());
    if (equal_but_for_case(found, word) && in.take(found)) return static_cast<int>(i) + 1;
  }
  throw ValueError(sqlstate::kInvalidDatetimeFormat, "expected a word such as " + std::string(words[0].substr(0, size)));
}

/// Consumes a field of a time, and returns the name and the value under which parse_time() uses it.
ParsedFields::value_type take_time_field(TextInput& in, std::string_view name, std::size_t most_digits) {
  static const std::vector<std::string_view> kNumbers = words_in("YYYY YY MM DD DDD IYYY IW ID HH24 HH12 HH MI SS TZH TZM");
  if (name.starts_with("MON")) return {"MM", take_one_word(in, civil::kMonthNames, name == "MON" ? 3 : 9)};
  if (name == "DAY" || name == "DY") return {"ID", (take_one_word(in, civil::kWeekdayNames, name == "DY" ? 3 : 9) + 5) % 7 + 1};
  if (name == "AM" || name == "PM") return {"PM", take_one_word(in, words_in("AM PM"), 2) * 12 - 12};
  const bool is_fraction = name == "MS" || name == "US" || name.starts_with("FF");
  if (!is_fraction && std::ranges::count(kNumbers, name) == 0) refuse_template(name);
  const std::string_view digits = in.digits(most_digits);
  const int number = TextInput{digits}.number(1, 9).value_or(0);
  const bool is_of_twelve = name == "HH" || name == "HH12";
  if (digits.empty() || (is_of_twelve && (number < 1 || number > 12)) || (name == "MS" && digits.size() > 3))
    throw ValueError(sqlstate::kInvalidDatetimeFormat, "invalid input for type timestamp at " + std::string(name));
  if (is_fraction) return {"US", static_cast<int>(rounded_duration(nanos_of_fraction(digits) / 1000, name[0] == 'F' ? name[2] - '0' : 6))};
  if (name == "YY") return {"YYYY", digits.size() <= 2 ? year_of_two_digits(number) : number};
  return {is_of_twelve ? "HH24" : name, is_of_twelve ? number % 12 : number};
}

/// A number has a fixed width only if another number follows it directly.
ParsedFields parse_time_fields(TextInput text, TextInput pattern) {
  ParsedFields fields = {{"MM", 1}, {"DD", 1}, {"IW", 1}, {"ID", 1}};
  while (!pattern.rest.empty() && !text.rest.empty()) {
    const TemplatePart part = take_template_part(pattern);
    TextInput ahead = pattern;
    const TemplateField* const next = take_template_part(ahead).field;
    if (part.field == nullptr) {
      if (part.text != " " && part.text.size() == 1) text.rest = ascii::trimmed(text.rest);
      const bool is_sign = next != nullptr && next->name == "TZH" && part.text == " ";
      const bool at_separator = !text.rest.empty() && !ascii::is_letter_or_digit(text.rest[0]) && !is_sign;
      if (at_separator || std::ranges::any_of(part.text, ascii::is_letter_or_digit)) text.take(text.rest.substr(0, part.text.size()));
      continue;
    }
    text.rest = ascii::trimmed(text.rest);
    if (part.field->name == "TZH") fields["sign"] = !text.take('+') && text.take('-') ? -1 : 1;
    const auto [name, value] = take_time_field(text, part.field->name, next != nullptr && next->digits > 0 ? part.field->digits : 9);
    fields[name] = value;
    text.take(text.rest.substr(0, part.ordinal.size()));
  }
  return fields;
}

std::optional<std::int64_t> parsed_days(ParsedFields& fields) {
  const CivilDate date{fields.contains("IYYY") ? fields["IYYY"] : fields["YYYY"], fields["MM"], fields["DD"]};
  if (date.year > 9999 || !is_valid(date) || fields["IW"] < 1 || fields["IW"] > 53 || fields["ID"] < 1 || fields["ID"] > 7)
    return std::nullopt;
  if (fields.contains("IYYY") ? date.month != 1 || date.day != 1 : fields["IW"] != 1)
    throw ValueError(sqlstate::kInvalidDatetimeFormat, "a template cannot mix ISO weeks with other fields of a date");
  const std::int64_t fourth = days_of({date.year, 1, 4});  // always in week 1
  if (fields.contains("IYYY")) return fourth - iso_weekday(fourth) + std::int64_t{fields["IW"] - 1} * 7 + fields["ID"];
  const std::int64_t days = fields.contains("DDD") ? fourth - 4 + fields["DDD"] : days_of(date);
  return date_of(days).year == date.year ? std::optional(days) : std::nullopt;
}

Datum parse_time(const Arguments& in) {
  ParsedFields fields = parse_time_fields({in.text(0)}, {in.text(1)});
  const std::optional<std::int64_t> days = parsed_days(fields);
  const int hour = fields.contains("PM") && fields["HH24"] == 12 ? fields["PM"] : fields["HH24"] + fields["PM"];
  if (!days || hour > 23 || std::max({fields["MI"], fields["SS"], fields["TZM"]}) > 59 || fields["TZH"] > 15)
    throw ValueError(sqlstate::kDatetimeOverflow, "the date is out of range");
  if (in.call.type().id == Date) return datum(*days);
  const std::int64_t local = (((*days * 24 + hour) * 60 + fields["MI"]) * 60 + fields["SS"]) * kMicrosPerSecond + fields["US"];
  const int offset_minutes = fields["sign"] * (fields["TZH"] * 60 + fields["TZM"]);
  return timestamp_datum(fields["sign"] == 0 ? instant_micros(local, in.zone()) : local - offset_minutes * kMicrosPerMinute);
}

constexpr Routine kFormatRoutines[] = {
    {"to_char", "datetime text", "text", &format_timestamp}, {"to_char", "interval text", "text", &format_interval},
    {"to_char", "time text", "to_char(a::interval, b)"},     {"to_timestamp", "text text", "timestamptz", &parse_time},
    {"to_date", "text text", "date", &parse_time},
};

}  // namespace

std::span<const Routine> format_routines() { return kFormatRoutines; }

}  // namespace weir::sql::of_postgres
