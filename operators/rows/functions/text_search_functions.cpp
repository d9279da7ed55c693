#include <algorithm>
#include <array>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/function_families.hpp>

namespace weir::rows {

namespace {
namespace of_searches {

using namespace family;
using enum TypeId;
constexpr std::size_t kNowhere = std::string_view::npos;

/// Returns the 1-based character position of a byte offset, or 0 if it was not found.
std::int32_t position_of(std::string_view text, std::size_t at) {
  return at == kNowhere ? 0 : static_cast<std::int32_t>(characters::count(text.substr(0, at))) + 1;
}

std::size_t bytes_before(std::string_view text, std::int64_t place) {
  return characters::first(text, static_cast<std::size_t>(std::max<std::int64_t>(place, 1) - 1)).size();
}

Expression bind_position(Call& call) { return default_integer(call.takes({VarChar, VarChar, BigInt}, 1), 2, 1).returns(Int); }

std::int32_t position(std::string_view part, std::string_view text, std::int64_t from) {
  return part.empty() ? 1 : position_of(text, characters::find(text, part, bytes_before(text, from)));
}

Expression bind_instr(Call& call) {
  return default_integer(default_integer(call.takes({VarChar, VarChar, BigInt, BigInt}, 2), 2, 1), 3, 1).returns(Int);
}

/// A negative `from` counts from the end and searches backward.
std::int32_t instr(std::string_view text, std::string_view part, std::int64_t from, std::int64_t nth) {
  if (nth <= 0) throw ValueError("the occurrence must be greater than 0");
  if (from == 0) return 0;
  if (part.empty()) return from > 0 ? 1 : position_of(text, text.size());
  if (from > 0) {
    std::size_t at = characters::find(text, part, bytes_before(text, from));
    while (--nth > 0 && at != kNowhere) at = characters::find(text, part, at + 1);
    return position_of(text, at);
  }
  text.remove_suffix(characters::last(text, static_cast<std::size_t>(-(from + 1))).size());
  std::size_t at = text.rfind(part);
  while (--nth > 0 && at != kNowhere) at = at == 0 ? kNowhere : text.rfind(part, at - 1);
  return position_of(text, at);
}

Expression bind_affix(Call& call) {
  const TypeId type = call.count(2, 2).type(0).id == TypeId::Bytes ? TypeId::Bytes : VarChar;
  return call.takes({type, type}).returns(Boolean);
}
bool starts_with(std::string_view text, std::string_view start) { return text.starts_with(start); }
bool ends_with(std::string_view text, std::string_view end) { return text.ends_with(end); }

bool replace(std::string& out, std::string_view text, std::string_view part, std::string_view replacement) {
  if (part.empty()) out += replacement;
  while (!text.empty()) {
    const std::size_t at = part.empty() ? characters::next(text, 0) : characters::find(text, part);
    out += text.substr(0, at);
    if (at == kNowhere) break;
    check_size(out.append(replacement).size());
    text.remove_prefix(at + part.size());
  }
  return true;
}

/// NULL in the place of either list of characters is an empty list.
Expression bind_translate(Call& call) {
  call.takes({VarChar, VarChar, VarChar});
  for (const std::size_t i : {1, 2}) call.arguments()[i] = make_call("COALESCE", {call[i], text_of("")}, call.session());
  return call.returns(VarChar);
}

bool translate(std::string& out, std::string_view text, std::string_view from, std::string_view to) {
  for (std::size_t at = 0; at < text.size(); at = characters::next(text, at)) {
    const std::string_view character = text.substr(at, characters::next(text, at) - at);
    const std::size_t known = characters::find(from, character);
    out += known == kNowhere ? character : characters::first(characters::after(to, characters::count(from.substr(0, known))), 1);
  }
  return true;
}

/// Java's Character.isWhitespace, which excludes the no-break spaces.
bool is_white_space(char32_t character) {
  constexpr std::u32string_view kSpaces =
      U" \t\n\v\f\r\x1c\x1d\x1e\x1f\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2008\u2009\u200a\u2028\u2029\u205f\u3000";
  return kSpaces.find(character) != std::u32string_view::npos;
}

std::optional<Text> split_index_at_white_space(std::string_view text, std::int64_t index) {
  std::size_t from = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = text.size() - rest.size();
    if (!is_white_space(characters::take(rest))) continue;
    if (index-- == 0) return text.substr(from, end - from);
    from = text.size() - rest.size();
  }
  return index == 0 ? std::optional<Text>(text.substr(from)) : std::nullopt;
}

/// Without a separator, every whitespace character is a separator.
std::optional<Text> split_index(std::string_view text, std::string_view separator, std::int64_t index) {
  if (index < 0 || text.empty()) return std::nullopt;
  if (separator.empty()) return split_index_at_white_space(text, index);
  for (std::size_t from = 0;; --index) {
    const std::size_t end = separator.size() == 1 ? text.find(separator[0], from) : characters::find(text, separator, from);
    if (index == 0) return text.substr(from, end - from);
    if (end == kNowhere) return std::nullopt;
    from = end + separator.size();
  }
}

std::optional<Text> split_index_at_code(std::string_view text, std::int64_t code, std::int64_t index) {
  if (code < 1 || code > 255) return std::nullopt;
  std::string separator;
  characters::append(separator, static_cast<char32_t>(code));
  return split_index(text, separator, index);
}

Expression bind_split_index(Call& call) {
  return or_null(call.takes({VarChar, call.count(3, 3).type(1).is_integer() ? BigInt : VarChar, BigInt}), VarChar);
}

KernelPtr split_index_kernel(const Expression& call) {
  if (call.argument(1).type().is_integer()) return kernel_calling(&split_index_at_code);
  return each_row<Text, Text, Text, std::int64_t>(
      [](const Text& text, const Text& separator, std::int64_t index) { return split_index(text, separator, index); });
}

/// Without a separator, the string is split into its characters.
Vector split(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const std::string_view text = in.entries<Text>(0)[row];
    const std::string_view separator = in.entries<Text>(1)[row];
    Vector& parts = out.edit_child();
    for (std::size_t from = 0; !text.empty();) {
      const std::size_t end =
          std::min(separator.empty() ? characters::next(text, from) : characters::find(text, separator, from), text.size());
      parts.push(Text(text.substr(from, end - from)));
      if (end == text.size()) break;
      from = end + separator.size();
    }
    out.push_nested();
  });
}

/// The function of the Nexmark benchmark: how often the first byte of one text is in another. 0 for NULL.
Vector count_char(const Operands& in) {
  const Entries<Text> texts = in.entries<Text>(0);
  const Entries<Text> wanted = in.entries<Text>(1);
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    if (in[0].is_null(row)) return out.push<std::int64_t>(0);
    if (in[1].is_null(row) || wanted[row].empty()) throw ValueError("the string to count is empty or NULL");
    const char byte = wanted[row][0];
    std::uint32_t count = 0;
    for (const char c : texts[row].view()) count += c == byte ? 1 : 0;
    out.push<std::int64_t>(count);
  });
}

constexpr std::array kFunctions{
    Function{"POSITION", &bind_position, &by_row<&position>},
    Function{"LOCATE", &bind_position, &by_row<&position>},
    Function{"INSTR", &bind_instr, &by_row<&instr>},
    Function{"STARTSWITH", &bind_affix, &by_row<&starts_with>},
    Function{"ENDSWITH", &bind_affix, &by_row<&ends_with>},
    Function{"REPLACE", &gives<VarChar, VarChar, VarChar, VarChar>, &by_row<&replace>},
    Function{"TRANSLATE", &bind_translate, &by_row<&translate>},
    Function{"TRANSLATE3", [](Call& call) { return make_call("TRANSLATE", call.arguments(), call.session()); }},
    Function{"SPLIT_INDEX", &bind_split_index, &split_index_kernel},
    Function{"SPLIT", [](Call& call) { return call.takes({VarChar, VarChar}).returns(DataType::array(DataType::of(VarChar))); },
             &by_batch<&split>},
    Function{"COM.GITHUB.NEXMARK.FLINK.UDF.COUNTCHAR",
             [](Call& call) { return call.takes({VarChar, VarChar}).returns_exactly(DataType::of(BigInt).not_null()); },
             &by_batch<&count_char>, Function::Nulls::Seen},
};

}  // namespace of_searches
}  // namespace

std::span<const Function> text_search_functions() { return of_searches::kFunctions; }

}  // namespace weir::rows
