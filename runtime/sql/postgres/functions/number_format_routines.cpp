// PostgreSQL's to_char of numbers, in the locale C.
#include <charconv>
#include <cmath>

#include <weir/base/text_input.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/sql/postgres_routine.hpp>

namespace weir::sql::of_postgres {
namespace {

/// template := ('9' | '0' | '.' | 'D' | ',' | 'G' | 'S' | 'MI' | 'SG' | 'PR' | 'L' | 'FM' | '"' text '"' | other character)*
class NumberTemplate {
 public:
  explicit NumberTemplate(std::string_view written) {
    for (TextInput in{written}; !in.rest.empty();) take_part(in);
    whole_ = std::min(places_.find('.'), places_.size());
    if (std::ranges::none_of(places_, ascii::is_digit) || std::ranges::count(places_, '.') > 1)
      throw ValueError(sqlstate::kSyntaxError, "the template of a number needs digits, and at most one decimal point");
  }

  int scale() const { return static_cast<int>(places_.size() - std::min(whole_ + 1, places_.size())); }

  /// `number` has exactly scale() fractional digits.
  std::string format(std::string_view number) const {
    const bool is_negative = number.starts_with('-');
    const std::string digits = placed(number.substr(is_negative ? 1 : 0));
    const std::size_t first = digits.find_first_not_of(' ');
    std::string out;
    const auto add = [&](char c) { out.append(c != ' ' || is_padded_ ? 1 : 0, c); };
    const auto add_sign = [&](std::string_view signs) { return signs.empty() ? void() : add(signs[is_negative ? 0 : 1]); };
    std::size_t at = 0;
    for (const auto& [kind, text] : parts_) {
      if (kind == Kind::Literal) out += text;
      if (kind == Kind::Sign) add_sign(text);
      if (kind == Kind::Separator) add(at > first ? ',' : ' ');
      if (kind != Kind::Place || at == digits.size()) continue;
      if (at == first) add_sign(signs_before_);
      add(digits[at++]);
      if (at == digits.size()) add_sign(signs_after_);
    }
    return out;
  }

 private:
  enum class Kind : std::uint8_t { Place, Separator, Sign, Literal };

  void take_part(TextInput& in) {
    const auto take = [&](std::string_view name) { return in.take(name) || in.take(ascii::lowercase(name)); };
    const std::string_view first = in.rest.substr(0, 1);
    for (const char* name : {"B", "C", "EEEE", "PL", "RN", "SP", "TH", "V", "\\"}) {
      if (take(name)) throw ValueError(sqlstate::kFeatureNotSupported, std::string("Weir does not support the template pattern ") + name);
    }
    if (in.take_one_of("90.Dd")) {
      places_ += ascii::is_digit(first[0]) ? first[0] : '.';
      parts_.emplace_back(Kind::Place, "");
    } else if (take("MI") || take("SG")) {
      parts_.emplace_back(Kind::Sign, ascii::upper(first[0]) == 'M' ? "- " : "-+");
      signs_before_ = "";
    } else if (take("S")) {
      signs_before_ = "";
      (places_.empty() ? signs_before_ : signs_after_) = "-+";
    } else if (take("PR")) {
      signs_before_ = "< ";
      signs_after_ = "> ";
    } else if (take("FM")) {
      is_padded_ = false;
    } else if (in.take('"')) {
      in.take(parts_.emplace_back(Kind::Literal, in.rest.substr(0, in.rest.find('"'))).second);
      in.take('"');
    } else if (in.take_one_of(",Gg")) {
      parts_.emplace_back(Kind::Separator, "");
    } else {
      parts_.emplace_back(Kind::Literal, ascii::upper(first[0]) == 'L' ? " " : first);
      in.take(first);
    }
  }

  /// Returns a character for each place. It is a space where a zero is omitted.
  std::string placed(std::string_view magnitude) const {
    const std::size_t size = std::min(magnitude.find('.'), magnitude.size());
    std::string out = places_;
    if (size > whole_) {
      std::ranges::replace_if(out, ascii::is_digit, '#');
      return out;
    }
    if (out.ends_with('.')) out.pop_back();  // PostgreSQL prints a final point only on overflow
    out.replace(0, whole_ - size + magnitude.size(), std::string(whole_ - size, '0').append(magnitude));
    for (std::size_t at = out.size() - 1; !is_padded_ && at > whole_ && out[at] == '0' && places_[at] == '9'; --at) out[at] = ' ';
    const bool has_fraction = scale() > 0 && out[whole_ + 1] != ' ';
    for (std::size_t at = 0; at + (has_fraction ? 0 : 1) < whole_ && out[at] == '0' && places_[at] == '9'; ++at) out[at] = ' ';
    return out;
  }

  std::vector<std::pair<Kind, std::string_view>> parts_;
  std::string places_;     // the digits and the point
  std::size_t whole_ = 0;  // the number of places before the point
  bool is_padded_ = true;
  // For a negative and for a positive number, or empty.
  std::string_view signs_before_ = "- ";
  std::string_view signs_after_;
};

Datum format_numeric(const Arguments& in) {
  const NumberTemplate pattern(in.text(1));
  const int scale = std::min<int>(in.type(0).scale, pattern.scale());
  Int128 units = in[0].integer();
  if (in.type(0).scale > scale) units = (units / units_of_one(in.type(0).scale - scale - 1) + (units < 0 ? -5 : 5)) / 10;
  std::string number;
  append_decimal(number, {units, scale});
  if (scale == 0 && pattern.scale() > 0) number += '.';
  return datum(pattern.format(number.append(static_cast<std::size_t>(pattern.scale() - scale), '0')));
}

Datum format_real(const Arguments& in) {
  constexpr std::size_t kLongestWholePart = 311;  // of a double, with its sign and the point
  const NumberTemplate pattern(in.text(1));
  if (!std::isfinite(in[0].real())) throw ValueError(sqlstate::kFeatureNotSupported, "Weir supports only finite numbers");
  std::string text(kLongestWholePart + in.text(1).size(), ' ');
  char* const end = std::to_chars(text.data(), text.data() + text.size(), in[0].real(), std::chars_format::fixed, pattern.scale()).ptr;
  return datum(pattern.format({text.data(), end}));
}

constexpr Routine kNumberFormatRoutines[] = {
    {"to_char", "numeric text", "text", &format_numeric},
    {"to_char", "float8 text", "text", &format_real},
};

}  // namespace

std::span<const Routine> number_format_routines() { return kNumberFormatRoutines; }

}  // namespace weir::sql::of_postgres
