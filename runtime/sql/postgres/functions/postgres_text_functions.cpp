// PostgreSQL's functions of strings and patterns. Positions and lengths count code points.
#include <algorithm>
#include <array>

#include <weir/rows/characters.hpp>
#include <weir/rows/prepared.hpp>
#include <weir/sql/postgres_functions.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_overrides.hpp>
#include <weir/sql/postgres_patterns.hpp>

namespace weir::sql::of_postgres {
namespace {

std::string_view first_characters(std::string_view text, std::int64_t count) {
  return characters::first(text, static_cast<std::size_t>(std::max<std::int64_t>(count, 0)));
}
std::int64_t length_of(std::string_view text) { return static_cast<std::int64_t>(characters::count(text)); }
std::string_view from_position(std::string_view text, std::int64_t from) { return text.substr(first_characters(text, from - 1).size()); }

std::string_view left(std::string_view text, std::int32_t count) {
  return first_characters(text, count + (count < 0 ? length_of(text) : 0));
}
std::string_view right(std::string_view text, std::int32_t count) {
  return from_position(text, (count < 0 ? 0 : length_of(text)) + 1 - count);
}

std::string_view substring_from(std::string_view text, std::int32_t from) { return from_position(text, from); }
std::string_view substring(std::string_view text, std::int32_t from, std::int32_t size) {
  if (size < 0) throw ValueError(sqlstate::kSubstringError, "the length of a substring cannot be negative");
  return from_position(first_characters(text, std::int64_t{from} + size - 1), from);
}

Expression bind_substring(Call& call) { return call.takes({VarChar, Int, Int}, 1).returns(VarChar); }
KernelPtr substring_kernel(const Expression& call) {
  return call.arguments().size() == 2 ? kernel_calling(&substring_from) : kernel_calling(&substring);
}

Expression bind_overlay(Call& call) {
  if (call.takes({VarChar, VarChar, Int, Int}, 1).size() == 3) call.arguments().push_back(flink(call, "CHAR_LENGTH", {call[1]}));
  return call.returns(VarChar);
}

bool overlay(std::string& out, std::string_view text, std::string_view part, std::int32_t from, std::int32_t size) {
  if (from < 1) throw ValueError("the position must be greater than 0");
  out.append(first_characters(text, from - 1)).append(part).append(from_position(text, std::int64_t{from} + size));
  return true;
}

template <bool OnLeft>
bool pad(std::string& out, std::string_view text, std::int32_t size, std::string_view padding) {
  const std::int64_t step = length_of(padding);
  for (std::int64_t missing = size - length_of(text); missing > 0 && step > 0; missing -= step)
    check_size(out.append(first_characters(padding, missing)).size());
  out.insert(OnLeft ? out.size() : 0, first_characters(text, size));
  return true;
}

std::int32_t code_point(std::string_view text) { return text.empty() ? 0 : static_cast<std::int32_t>(characters::take(text)); }

bool character_of(std::string& out, std::int32_t code) {
  if (code <= 0 || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) throw ValueError("there is no character with this code");
  characters::append(out, static_cast<char32_t>(code));
  return true;
}

Expression bind_letter_case(Call& call) { return call.returns(call.takes({VarChar}).type(0)); }

template <char (*Ascii)(char), void (*AppendAny)(std::string&, std::string_view)>
bool in_letter_case(std::string& out, std::string_view text) {
  if (characters::is_ascii(text)) std::ranges::transform(text, out.assign(text).begin(), Ascii);
  else AppendAny(out, text);
  return true;
}

KernelPtr initcap_kernel(const Expression& /*call*/) {
  return each_row<Text, Text>([parts = Regex(R"((?s)(.)((?<=[\p{L}\p{Nd}])[\p{L}\p{Nd}]*|))")](std::string_view text) mutable {
    std::string out;
    for (bool found = parts.find(text); found; found = parts.find_next()) {
      characters::append_simple_upper(out, parts.group(1).value_or(""));
      characters::append_simple_lower(out, parts.group(2).value_or(""));
    }
    return Text(out);
  });
}

Expression bind_concat(Call& call) {
  call.count(1, Expression::kLargest).arguments().insert(call.arguments().begin(), rows::text_of(""));
  for (std::size_t i = 1; i < call.size(); ++i) call.arguments()[i] = postgres_function("AS TEXT", {call[i]}, call.session());
  return flink(call, "CONCAT_WS", call.arguments());
}

/// Flink finds an empty string between any two characters.
Expression bind_replace(Call& call) {
  const Expression is_empty = equals(call.takes({VarChar, VarChar, VarChar})[1], rows::text_of(""));
  call.arguments()[2] = if_else(all_of({is_empty, is_not_null(call[2])}), call[1], call[2]);
  return flink(call);
}

Expression bind_translate(Call& call) {
  const Expression result = flink(call);
  return if_else(any_of({is_null(call[1]), is_null(call[2])}), null_of(result.type()), result);
}

// Patterns.

/// Flink's LIKE is faster, and differs only in its escapes and in that `_` does not match a line break.
Expression bind_like(Call& call) {
  if (call.size() == 2 && sql::constant_text(call[1]).value_or("_").find_first_of("_\\") == std::string_view::npos) return flink(call);
  return default_text(call.takes({VarChar, VarChar, VarChar}, 1), 2, "\\").returns(Boolean);
}

Expression bind_ilike(Call& call) {
  for (Expression& argument : call.arguments()) argument = postgres_function("LOWER", {argument}, call.session());
  return postgres_function("LIKE", call.arguments(), call.session());
}

Expression bind_similar(Call& call) {
  default_text(call.takes({VarChar, VarChar, VarChar}, 1), 2, "\\").word(2);
  return call.returns(Boolean);
}

KernelPtr similar_kernel(const Expression& call) {
  const auto compile = [escape = std::string(call.argument(2).value().text().view())](std::string_view pattern) {
    return PosixRegex(posix_of_similar(pattern, escape));
  };
  return each_row<std::uint8_t, Text, Text>([regexes = Prepared<PosixRegex>(call, 1, compile)](
                                                const Text& text, const Text& pattern) mutable { return regexes[pattern].matches(text); });
}

/// A kernel of (text, pattern, more...) that calls Use(first match or null, text, more...).
template <auto Use, class Result, class... More>
KernelPtr by_match(const Expression& call) {
  return each_row<Result, Text, Text, More...>(
      [regexes = Prepared<PosixRegex>(call, 1)](const Text& text, const Text& pattern, const More&... more) mutable {
        return Use(regexes[pattern].find(text), text, more...);
      });
}

std::optional<Text> match_text(const Regex* match, std::string_view text) {
  return match == nullptr ? std::nullopt : std::optional<Text>(text.substr(match->begin(), match->end() - match->begin()));
}

std::int32_t match_position(const Regex* match, std::string_view text) {
  return match == nullptr ? 0 : static_cast<std::int32_t>(length_of(text.substr(0, match->begin()))) + 1;
}

std::int32_t match_count(Regex* match, std::string_view /*text*/) {
  std::int32_t count = 0;
  for (bool found = match != nullptr; found; found = match->find_next()) ++count;
  return count;
}

Expression bind_regexp_replace(Call& call) {
  const std::string flags(default_text(call.takes({VarChar, VarChar, VarChar, VarChar}, 1), 3, "").word(3));
  if (flags.find_first_not_of("gi") != std::string::npos)
    throw CallError(sqlstate::kFeatureNotSupported, "Weir supports only the flags g and i", 3);
  if (flags.find('i') != std::string::npos) call.arguments()[1] = flink(call, "||", {rows::text_of("(?i)"), call[1]});
  return call.returns(VarChar);
}

Text replace_matches(Regex* match, std::string_view text, std::string_view replacement, std::string_view flags) {
  std::string out;
  std::size_t copied = 0;
  for (bool found = match != nullptr; found; found = flags.find('g') != std::string_view::npos && match->find_next()) {
    out += text.substr(copied, match->begin() - copied);
    for (std::size_t i = 0; i < replacement.size(); ++i) {
      const char escaped = replacement[i] == '\\' && i + 1 < replacement.size() ? replacement[i + 1] : ' ';
      const std::size_t group = std::string_view("&123456789\\").find(escaped);
      if (group != std::string_view::npos) ++i;
      out += group <= 9 ? match->group(group).value_or("") : replacement.substr(i, 1);
      check_size(out.size());
    }
    copied = match->end();
  }
  return out.append(text.substr(copied));
}

constexpr std::array kTextOverrides{
    Function{"LEFT", &gives<VarChar, VarChar, Int>, &by_row<&left>},
    Function{"RIGHT", &gives<VarChar, VarChar, Int>, &by_row<&right>},
    Function{"SUBSTRING", &bind_substring, &substring_kernel},
    Function{"SUBSTR", &bind_substring, &substring_kernel},
    Function{"OVERLAY", &bind_overlay, &by_row<&overlay>},
    Function{"LPAD", &gives<VarChar, VarChar, Int, VarChar>, &by_row<&pad<true>>},
    Function{"RPAD", &gives<VarChar, VarChar, Int, VarChar>, &by_row<&pad<false>>},
    Function{"ASCII", &gives<Int, VarChar>, &by_row<&code_point>},
    Function{"CHR", &gives<VarChar, Int>, &by_row<&character_of>},
    Function{"UPPER", &bind_letter_case, &by_row<&in_letter_case<&characters::upper, &characters::append_simple_upper>>},
    Function{"LOWER", &bind_letter_case, &by_row<&in_letter_case<&characters::lower, &characters::append_simple_lower>>},
    Function{"INITCAP", &gives<VarChar, VarChar>, &initcap_kernel},
    Function{"CONCAT", &bind_concat},
    Function{"REPLACE", &bind_replace},
    Function{"TRANSLATE", &bind_translate},
    Function{"LIKE", &bind_like, &by_row<&postgres_like>},
    Function{"ILIKE", &bind_ilike},
    Function{"SIMILAR TO", &bind_similar, &similar_kernel},
    Function{"REGEXP_SUBSTR", &may_give<VarChar, VarChar, VarChar>, &by_match<&match_text, Text>},
    Function{"REGEXP_INSTR", &gives<Int, VarChar, VarChar>, &by_match<&match_position, std::int32_t>},
    Function{"REGEXP_COUNT", &gives<Int, VarChar, VarChar>, &by_match<&match_count, std::int32_t>},
    Function{"REGEXP_REPLACE", &bind_regexp_replace, &by_match<&replace_matches, Text, Text, Text>},
};

}  // namespace

std::span<const Function> text_overrides() { return kTextOverrides; }

}  // namespace weir::sql::of_postgres
