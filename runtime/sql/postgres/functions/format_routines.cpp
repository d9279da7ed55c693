// PostgreSQL's to_char, to_date and to_timestamp.
#include <cmath>
#include <map>

#include <weir/base/text_input.hpp>
#include <weir/rows/column_loops.hpp>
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
std::int64_t hour_of_twelve(const TimeFields& time) { return (time.clock / kMicrosPerHour + 11) % 12 + 1; }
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
    {"TZH"},
    {"TZM"},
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

TemplatePart take_template_part(TextInput& in) {
  const auto take = [&](std::size_t size) {
    const std::string_view taken = in.rest.substr(0, size);
    in.rest.remove_prefix(taken.size());
    return taken;
  };
  if (in.take('"')) {
    const TemplatePart quoted{take(in.rest.find('"'))};
    in.take('"');
    return quoted;
  }
  const bool is_padded = !in.take("FM") && !in.take("fm") && !in.take("TM");
  for (const TemplateField& field : kTemplateFields) {
    if (!equal_but_for_case(in.rest.substr(0, field.name.size()), field.name)) continue;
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

Datum format_time(const TimeFields& time, std::string_view pattern) {
  std::string out;
  for (TextInput in{pattern}; !in.rest.empty();) {
    const TemplatePart part = take_template_part(in);
    if (part.field == nullptr || part.field->number == nullptr) {
      out += part.field == nullptr ? std::string(part.text) : in_case_of(part.text, text_field(part, time));
      continue;
    }
    const std::int64_t number = part.field->number(time);
    append_zero_padded(out, number, part.is_padded ? part.field->digits : 1);
    const std::int64_t last = number / 10 % 10 == 1 ? 0 : number % 10;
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
  return format_time({date, 0, micros}, in.text(1));
}

/// Consumes a field of a time, and returns the name and the value under which parse_time() uses it.
std::pair<std::string_view, int> take_time_field(TextInput& in, const TemplateField& field) {
  const std::string_view name = field.name;
  const auto take_word = [&](std::string_view word) {
    return equal_but_for_case(in.rest.substr(0, word.size()), word) && in.take(in.rest.substr(0, word.size()));
  };
  if (name.starts_with("MON")) {
    for (std::size_t i = 0; i < 12; ++i) {
      if (take_word(civil::kMonthNames.at(i).substr(0, name == "MON" ? 3 : 9))) return {"MM", static_cast<int>(i) + 1};
    }
  } else if (name == "AM" || name == "PM") {
    if (take_word("AM")) return {"PM", 0};
    if (take_word("PM")) return {"PM", 12};
  } else if (name == "MS" || name == "US" || name.starts_with("FF")) {
    return {"US", nanos_of_fraction(in.digits(field.digits)) / 1000};
  } else if (std::ranges::count(words_in("YYYY YY MM DD HH24 HH12 HH MI SS"), name) == 0) {
    refuse_template(name);
  } else if (const std::optional<int> number = in.number(1, field.digits)) {
    if (name == "YY") return {"YYYY", *number + (*number < 70 ? 2000 : 1900)};
    if (name != "HH" && name != "HH12") return {name, *number};
    if (*number >= 1 && *number <= 12) return {"HH24", *number % 12};
  }
  throw ValueError(sqlstate::kInvalidDatetimeFormat, "invalid input for type timestamp at " + std::string(name));
}

Datum parse_time(const Arguments& in) {
  std::map<std::string_view, int> fields = {{"MM", 1}, {"DD", 1}};
  TextInput text{in.text(0)};
  for (TextInput pattern{in.text(1)}; !pattern.rest.empty() && !text.rest.empty();) {
    const TemplatePart part = take_template_part(pattern);
    if (part.field != nullptr) {
      text.rest = ascii::trimmed(text.rest);
      const auto [name, value] = take_time_field(text, *part.field);
      fields[name] = value;
    } else if (!ascii::is_letter_or_digit(text.rest[0]) || std::ranges::any_of(part.text, ascii::is_letter_or_digit)) {
      text.rest.remove_prefix(std::min(part.text.size(), text.rest.size()));
    }
  }
  const CivilDate date{fields["YYYY"], fields["MM"], fields["DD"]};
  const int hour = fields["HH24"] + fields["PM"];
  if (!is_valid(date) || hour > 23 || fields["MI"] > 59 || fields["SS"] > 59)
    throw ValueError(sqlstate::kDatetimeOverflow, "the date is out of range");
  return timestamp_datum((((days_of(date) * 24 + hour) * 60 + fields["MI"]) * 60 + fields["SS"]) * kMicrosPerSecond + fields["US"]);
}

/// pattern := ['FM'] text ['S'] ('9' | '0' | ',' | 'G')* [('.' | 'D') ('9' | '0')*] text       the texts have no letters
struct NumberTemplate {
  explicit NumberTemplate(std::string_view written) {
    std::string pattern = in_capitals(written);
    is_padded = !pattern.starts_with("FM");
    pattern.erase(0, is_padded ? 0 : 2);
    std::ranges::replace(pattern, 'G', ',');
    std::ranges::replace(pattern, 'D', '.');
    const auto take = [&](std::size_t size) {
      std::string taken = pattern.substr(0, size);
      pattern.erase(0, size);
      return taken;
    };
    prefix = take(pattern.find_first_of("S90."));
    has_sign = !take(pattern.starts_with('S') ? 1 : 0).empty();
    whole = take(pattern.find_first_not_of("90,"));
    fraction = take(pattern.starts_with('.') ? pattern.find_first_not_of("90", 1) : 0);
    suffix = pattern;
    if (std::ranges::any_of(prefix + suffix, [](char c) { return ascii::is_letter_or_digit(c) || c == '"'; })) refuse_template(written);
  }

  bool is_padded = true;
  bool has_sign = false;
  std::string prefix;
  std::string whole;
  std::string fraction;  // with the point
  std::string suffix;
};

/// The digits of an argument's magnitude times 10^scale, rounded and without leading zeros.
std::string scaled_digits(const Arguments& in, int scale) {
  Int128 units = in[0].integer() < 0 ? -in[0].integer() : in[0].integer();
  const int dropped = in.type(0).scale - scale;
  if (dropped > 0) units = (units / units_of_one(dropped - 1) + 5) / 10;
  std::string digits;
  append_decimal(digits, {units, 0});
  return units == 0 ? "" : digits.append(static_cast<std::size_t>(std::max(-dropped, 0)), '0');
}

Datum format_number(const Arguments& in) {
  const NumberTemplate pattern(in.text(1));
  std::string digits = scaled_digits(in, std::max(static_cast<int>(pattern.fraction.size()) - 1, 0));
  const std::string sign = in[0].integer() < 0 && !digits.empty() ? "-" : pattern.has_sign ? "+" : pattern.is_padded ? " " : "";
  std::string out = pattern.whole + pattern.fraction;
  const bool overflows = std::ssize(digits) > std::ranges::count_if(out, ascii::is_digit);
  const bool shows_zero =
      pattern.fraction.empty() || (digits.empty() && !pattern.is_padded && pattern.fraction.find('0') == std::string::npos);
  std::size_t first = std::min(pattern.whole.find('0'), pattern.whole.size() - (shows_zero && !pattern.whole.empty() ? 1 : 0));
  for (std::size_t at = out.size(); at-- > 0;) {
    if (!ascii::is_digit(out[at])) continue;
    out[at] = overflows ? '#' : digits.empty() ? '0' : digits.back();
    if (digits.empty()) continue;
    digits.pop_back();
    first = std::min(first, at);
  }
  for (std::size_t at = pattern.fraction.size(); !pattern.is_padded && at > 0 && pattern.fraction[at - 1] == '9' && out.back() == '0'; --at)
    out.pop_back();
  return datum(pattern.prefix + std::string(pattern.is_padded ? first : 0, ' ') + sign + out.substr(first) + pattern.suffix);
}

constexpr Routine kFormatRoutines[] = {
    {"to_char", "datetime text", "text", &format_timestamp},
    {"to_char", "interval text", "text", &format_interval},
    {"to_char", "time text", "to_char(a::interval, b)"},
    {"to_char", "numeric text", "text", &format_number},
    {"to_char", "float8 text", "to_char(a::numeric, b)"},
    {"$parse_time", "text text", "timestamp", &parse_time},
    {"to_timestamp", "text text", "$parse_time(a, b)::timestamptz"},
    {"to_date", "text text", "$parse_time(a, b)::date"},
};

}  // namespace

std::span<const Routine> format_routines() { return kFormatRoutines; }

}  // namespace weir::sql::of_postgres
