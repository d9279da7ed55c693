#include <algorithm>
#include <array>
#include <limits>

#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/printf_format.hpp>
#include <weir/rows/regex.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

namespace {
namespace of_texts {

using namespace family;
using enum TypeId;

std::size_t at_least_zero(std::int64_t count) { return static_cast<std::size_t>(std::max<std::int64_t>(count, 0)); }

/// Returns the type of a substring.
DataType varying(const DataType& text) { return DataType::of(VarChar, text.precision); }
int joined_length(const DataType& a, const DataType& b) {
  return static_cast<int>(std::min<std::int64_t>(std::int64_t{a.precision} + b.precision, kAnyLength));
}

Call& take_texts(Call& call, std::size_t least) {
  call.count(least, Expression::kLargest);
  for (std::size_t i = 0; i < call.size(); ++i) call.take(i, VarChar);
  return call;
}

Expression bind_join(Call& call) {
  if (call.count(2, 2).type(0).id == TypeId::Bytes) return call.take(1, TypeId::Bytes).returns(TypeId::Bytes);
  take_texts(call, 2);
  const bool is_fixed = call.type(0).id == Char && call.type(1).id == Char;
  return call.returns(DataType::of(is_fixed ? Char : VarChar, joined_length(call.type(0), call.type(1))));
}

Vector concat(const Operands& in) {
  std::vector<Entries<Text>> parts;
  parts.reserve(in.count());
  for (std::size_t i = 0; i < in.count(); ++i) parts.push_back(in.entries<Text>(i));
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    std::size_t size = 0;
    for (const Entries<Text>& part : parts) size += part[row].size();
    check_size(size);
    out.push(filled_text(size, [&](char* to) {
      for (const Entries<Text>& part : parts) to = std::copy_n(part[row].data(), part[row].size(), to);
    }));
  });
}

Vector concat_with_separator(const Operands& in) {
  std::string joined;
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    if (in[0].is_null(row)) return out.push_null();
    joined.clear();
    std::string_view separator;
    for (std::size_t i = 1; i < in.count(); ++i) {
      if (in[i].is_null(row)) continue;
      check_size(joined.append(separator).append(in.entries<Text>(i)[row]).size());
      separator = in.entries<Text>(0)[row];
    }
    out.push(Text(joined));
  });
}

Expression bind_same_type(Call& call) { return call.returns(call.takes({VarChar}).type(0)); }

template <char (*Ascii)(char), void (*AppendAny)(std::string&, std::string_view)>
KernelPtr case_kernel(const Expression& /*call*/) {
  return each_row<Text, Text>([buffer = std::string()](std::string_view text) mutable -> Text {
    if (characters::is_ascii(text))
      return filled_text(text.size(), [&](char* to) { std::ranges::transform(text, to, [](char c) { return Ascii(c); }); });
    buffer.clear();
    AppendAny(buffer, text);
    return buffer;
  });
}

bool initcap(std::string& out, std::string_view text) {
  bool in_word = false;
  for (const char c : text) {
    out += in_word ? characters::lower(c) : characters::upper(c);
    in_word = characters::is_letter(c) || characters::is_digit(c);
  }
  return true;
}

std::int32_t length(std::string_view text) { return static_cast<std::int32_t>(characters::count(text)); }

std::string_view trim_left(std::string_view text, std::string_view set) {
  while (!text.empty() && set.find(text.substr(0, characters::next(text, 0))) != std::string_view::npos)
    text.remove_prefix(characters::next(text, 0));
  return text;
}
std::string_view trim_right(std::string_view text, std::string_view set) {
  while (!text.empty() && set.find(text.substr(characters::previous(text, text.size()))) != std::string_view::npos)
    text = text.substr(0, characters::previous(text, text.size()));
  return text;
}
std::string_view trim_both(std::string_view text, std::string_view set) { return trim_right(trim_left(text, set), set); }

Expression bind_one_trim(Call& call) {
  default_text(call.takes({VarChar, VarChar}, 1), 1, " ");
  return call.returns(call.function().name == "BTRIM" ? DataType::of(VarChar) : varying(call.type(0)));
}

Expression bind_trim(Call& call) {
  const std::string_view side = call.takes({VarChar, VarChar, VarChar}).word(0);
  const Expression trimmed = make_call(side == "LEADING"    ? "LTRIM"
                                       : side == "TRAILING" ? "RTRIM"
                                                            : "BTRIM",
                                       {call[2], call[1]}, call.session());
  const DataType type = varying(call.type(2));
  return trimmed.with_type(trimmed.type().nullable ? type.or_null() : type.not_null());
}

Expression bind_substring(Call& call) {
  default_integer(call.takes({VarChar, BigInt, BigInt}, 1), 2, kAnyLength);
  return call.returns_exactly(varying(call.type(0)).or_null());
}

std::optional<Text> substring(std::string_view text, std::int64_t from, std::int64_t size) {
  if (size < 0) return std::nullopt;
  if (from < -std::ssize(text) || (from < 0 && -from > length(text))) return Text();
  text = from < 0 ? characters::last(text, at_least_zero(-from)) : characters::after(text, at_least_zero(from - 1));
  return characters::first(text, at_least_zero(size));
}

Expression bind_end(Call& call) { return call.returns_exactly(varying(call.takes({VarChar, BigInt}).type(0)).or_null()); }
std::string_view left(std::string_view text, std::int64_t count) { return characters::first(text, at_least_zero(count)); }
std::string_view right(std::string_view text, std::int64_t count) { return characters::last(text, at_least_zero(count)); }

/// Flink pads and overlays in UTF-16 code units, so an emoji counts as two. Calls build(out, a, b) with strings of such units.
template <class Build>
bool build_in_utf16(std::string& out, std::string_view a, std::string_view b, const Build& build) {
  if (characters::is_ascii(a) && characters::is_ascii(b)) return build(out, a, b);
  std::u16string units;
  const std::u16string wide_a = characters::to_utf16(a);
  const std::u16string wide_b = characters::to_utf16(b);
  const bool is_built = build(units, std::u16string_view(wide_a), std::u16string_view(wide_b));
  characters::append_utf16(out, units);
  return is_built;
}

enum class Side : std::uint8_t { Left, Right };

template <Side Where>
bool pad(std::string& result, std::string_view any_text, std::int64_t signed_size, std::string_view any_padding) {
  if (signed_size < 0 || any_padding.empty()) return false;
  const std::size_t size = at_least_zero(signed_size);
  check_size(size);
  return build_in_utf16(result, any_text, any_padding, [&](auto& out, auto text, auto padding) {
    text = text.substr(0, size);
    if (Where == Side::Right) out += text;
    const std::size_t begin = out.size();
    const std::size_t end = begin + size - text.size();
    out += padding.substr(0, end - begin);
    while (out.size() < end) out.append(out, begin, end - out.size());  // doubles the padding
    if (Where == Side::Left) out += text;
    return true;
  });
}

Expression bind_overlay(Call& call) {
  call.takes({VarChar, VarChar, BigInt, BigInt}, 1);
  return call.returns(DataType::of(VarChar, joined_length(call.type(0), call.type(1))));
}

/// As in Flink, the rest of the text is lost where nothing is replaced, or where only one character would remain.
bool overlay_for(std::string& result, std::string_view any_text, std::string_view any_part, std::int64_t from, std::int64_t size) {
  return build_in_utf16(result, any_text, any_part, [&](auto& out, auto text, auto part) {
    if (from <= 0 || from > std::ssize(text)) {
      out += text;
    } else {
      out.append(text.substr(0, at_least_zero(from - 1))).append(part);
      if (size > 0 && size <= std::ssize(text) - from) out += text.substr(at_least_zero(from - 1 + size));
    }
    return true;
  });
}
bool overlay(std::string& out, std::string_view text, std::string_view part, std::int64_t from) {
  return overlay_for(out, text, part, from, std::ssize(characters::to_utf16(part)));
}

bool repeat(std::string& out, std::string_view text, std::int64_t times) {
  const std::size_t size = std::min(at_least_zero(times), kMostBuiltBytes + 1) * text.size();
  check_size(size);
  while (out.size() < size) out += text;
  return true;
}

bool reverse(std::string& out, std::string_view text) {
  while (!text.empty()) {
    const std::size_t last = characters::previous(text, text.size());
    out += text.substr(last);
    text = text.substr(0, last);
  }
  return true;
}

bool character_of(std::string& out, std::int64_t code) {
  if (code >= 0) characters::append(out, static_cast<char32_t>(code & 0xff));
  return true;
}

std::int32_t first_byte(std::string_view text) { return text.empty() ? 0 : static_cast<std::int8_t>(text[0]); }

/// ELT(n, a, b, ...) is a CASE.
Expression bind_choice(Call& call) {
  const DataType type = call.count(2, Expression::kLargest).take(0, BigInt).unify(1);
  Expressions arms;
  for (std::size_t i = 1; i < call.size(); ++i) {
    arms.push_back(equals(call[0], integer_of(static_cast<std::int64_t>(i), BigInt)));
    arms.push_back(call[i]);
  }
  arms.push_back(null_of(type.or_null()));
  return make_call("CASE", std::move(arms), call.session());
}

bool is_all_digits(std::string_view text) { return !text.empty() && std::ranges::all_of(text, characters::is_digit); }
bool is_all_letters(std::string_view text) { return !text.empty() && std::ranges::all_of(text, characters::is_letter); }
bool is_number(std::string_view text) { return double_from(text).has_value(); }

/// IS_DIGIT, IS_ALPHA and IS_DECIMAL, which are FALSE for NULL. A function tests ASCII text, and a regular expression any other.
class TextTest final : public Kernel {
 public:
  TextTest(bool (*test_ascii)(std::string_view), std::string_view pattern) : test_ascii_(test_ascii), regex_(pattern) {}

  Vector run(const Operands& in) override {
    return built_by_row(
        in, [&](Vector& out, std::size_t row) { out.push<std::uint8_t>(!in[0].is_null(row) && test(in.entries<Text>(0)[row])); });
  }

 private:
  /// Flink tests each unit of UTF-16, so a character of two units is neither a letter nor a digit.
  bool test(std::string_view text) {
    if (characters::is_ascii(text)) return test_ascii_(text);
    return std::ranges::none_of(text, [](unsigned char byte) { return byte >= 0xf0; }) && regex_.find(text);
  }

  bool (*test_ascii_)(std::string_view);
  Regex regex_;
};

KernelPtr test_kernel(const Expression& call) {
  if (call.name() == "IS_DIGIT") return std::make_unique<TextTest>(&is_all_digits, R"(\A\p{Nd}++\z)");
  if (call.name() == "IS_ALPHA") return std::make_unique<TextTest>(&is_all_letters, R"(\A\p{L}++\z)");
  return std::make_unique<TextTest>(&is_number, R"(\A[-+]?\p{Nd}{1,18}\z)");  // Java reads other digits only as an integer
}

Expression bind_test(Call& call) {
  const DataType type = call.count(1, 1).type(0);
  if (!type.is_number()) return call.take(0, VarChar).returns_exactly(DataType::of(Boolean).not_null());
  const std::string_view name = call.function().name;
  return boolean_of(name == "IS_DECIMAL" || (name == "IS_DIGIT" && type.is_integer()));  // in Flink the type decides, also for NULL
}

constexpr std::array kFunctions{
    Function{"||", &bind_join, &by_batch<&concat>},
    Function{"CONCAT", [](Call& call) { return take_texts(call, 1).returns(VarChar); }, &by_batch<&concat>},
    Function{"CONCAT_WS", [](Call& call) { return take_texts(call, 1).returns(VarChar); }, &by_batch<&concat_with_separator>,
             Function::Nulls::Seen},
    Function{"CHAR_LENGTH", &gives<Int, VarChar>, &by_row<&length>},
    Function{"CHARACTER_LENGTH", &gives<Int, VarChar>, &by_row<&length>},
    Function{"UPPER", &bind_same_type, &case_kernel<&characters::upper, &characters::append_upper>},
    Function{"LOWER", &bind_same_type, &case_kernel<&characters::lower, &characters::append_lower>},
    Function{"INITCAP", &bind_same_type, &by_row<&initcap>},
    Function{"TRIM", &bind_trim},
    Function{"LTRIM", &bind_one_trim, &by_row<&trim_left>},
    Function{"RTRIM", &bind_one_trim, &by_row<&trim_right>},
    Function{"BTRIM", &bind_one_trim, &by_row<&trim_both>},
    Function{"SUBSTRING", &bind_substring, &by_row<&substring>},
    Function{"SUBSTR", &bind_substring, &by_row<&substring>},
    Function{"LEFT", &bind_end, &by_row<&left>},
    Function{"RIGHT", &bind_end, &by_row<&right>},
    Function{"LPAD", &may_give<VarChar, VarChar, BigInt, VarChar>, &by_row<&pad<Side::Left>>},
    Function{"RPAD", &may_give<VarChar, VarChar, BigInt, VarChar>, &by_row<&pad<Side::Right>>},
    Function{"OVERLAY", &bind_overlay,
             [](const Expression& call) { return call.arguments().size() == 3 ? kernel_calling(&overlay) : kernel_calling(&overlay_for); }},
    Function{"REPEAT", &gives<VarChar, VarChar, BigInt>, &by_row<&repeat>},
    Function{"REVERSE", &may_give<VarChar, VarChar>, &by_row<&reverse>},
    Function{"CHR", &may_give<VarChar, BigInt>, &by_row<&character_of>},
    Function{"ASCII", &gives<Int, VarChar>, &by_row<&first_byte>},
    Function{"ELT", &bind_choice},
    Function{"PRINTF", &bind_printf, &printf_kernel, Function::Nulls::Seen},
    Function{"IS_DIGIT", &bind_test, &test_kernel, Function::Nulls::Seen},
    Function{"IS_ALPHA", &bind_test, &test_kernel, Function::Nulls::Seen},
    Function{"IS_DECIMAL", &bind_test, &test_kernel, Function::Nulls::Seen},
};

}  // namespace of_texts
}  // namespace

std::span<const Function> text_functions() { return of_texts::kFunctions; }

}  // namespace weir::rows
