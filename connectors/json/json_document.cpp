#include <weir/connectors/json_document.hpp>

#include <algorithm>
#include <charconv>
#include <clocale>
#include <cmath>
#include <cstdlib>
#include <limits>

#include <weir/base/check.hpp>
#include <weir/base/hex.hpp>
#include <weir/connectors/format.hpp>
#include <weir/encoding/json_tokens.hpp>

namespace weir {
namespace {

constexpr std::string_view kJsonMark = "\xEF\xBB\xBF";  // the byte order mark, which may precede a document

JsonNode number_node(const JsonToken& token) {
  const auto read = [&](auto& number) { return std::from_chars(token.text.begin(), token.text.end(), number).ec == std::errc(); };
  if (token.kind == JsonTokenKind::Integer) {
    if (std::uint64_t number = 0; read(number)) return {.kind = JsonKind::UnsignedInteger, .unsigned_integer = number};
    if (std::int64_t number = 0; read(number)) return {.kind = JsonKind::Integer, .integer = number};
  }
  static const auto kLocale = newlocale(LC_NUMERIC_MASK, "C", nullptr);
  double number = 0;
  if (!read(number)) number = strtod_l(std::string(token.text).c_str(), nullptr, kLocale);  // tells overflow from underflow
  return {.kind = JsonKind::Real, .real = number};
}

/// A syntax error at the byte `at`. The message shows the text from the last string or number on.
JsonFault syntax_fault(std::string_view text, const char* from, const char* at) {
  const auto index = static_cast<std::size_t>(at - text.data());
  if (index == text.size()) return {index, "the JSON text ends too early"};
  std::string shown;
  for (const char c : std::string_view(from, at + 1).substr(0, kExcerptBytes + 1)) {
    if (static_cast<unsigned char>(c) >= ' ') shown += c;
    else shown += std::string("<U+00") + kUpperHexDigits[c / 16] + kUpperHexDigits[c % 16] + '>';
  }
  return {index, "invalid JSON near " + quoted_excerpt(shown)};
}

}  // namespace

std::optional<JsonFault> JsonDocument::parse(std::string_view text) { return parse(text, kStrictJson); }
std::optional<JsonFault> JsonDocument::parse_leniently(std::string_view text) { return parse(text, kLenientJson); }

std::optional<JsonFault> JsonDocument::parse(std::string_view text, const JsonDialect& dialect) {
  WEIR_CHECK(text.size() < std::numeric_limits<std::uint32_t>::max(), "nodes count bytes in 32 bits:", text.size());
  sources_.clear();
  nodes_.clear();
  texts_.clear();
  open_.clear();
  room_.resize(std::max(room_.size(), text.size() + kTextRoom));
  if (const auto zero = text.find('\0'); zero != std::string_view::npos) return JsonFault{zero, "a zero byte is not JSON"};
  const auto mark = static_cast<std::size_t>(std::ranges::mismatch(text, kJsonMark).in1 - text.begin());
  if (mark % kJsonMark.size() != 0) return syntax_fault(text, std::to_address(text.begin()), text.data() + mark);

  JsonTokens in(text.substr(mark), room_.data(), dialect);
  const char* shown_from = text.data();
  std::optional<JsonFault> overflow;
  const auto add = [&](const JsonToken& token) {
    using enum JsonTokenKind;
    JsonNode node{.kind = token.kind == Array ? JsonKind::Array : token.kind == Object ? JsonKind::Object : JsonKind::Null, .integer = 0};
    if (token.kind == Boolean) node = {.kind = JsonKind::Boolean, .boolean = token.text == "true"};
    if (token.kind == Integer || token.kind == Fraction) node = number_node(token);
    if (token.kind == String) {
      node = {.kind = JsonKind::Text, .span = {static_cast<std::uint32_t>(texts_.size()), static_cast<std::uint32_t>(token.text.size())}};
      texts_ += token.text;
    }
    if (token.kind >= Array) open_.push_back(static_cast<std::uint32_t>(nodes_.size()));
    else if (token.kind >= Integer) shown_from = token.source.data();
    node.next = static_cast<std::uint32_t>(nodes_.size() + 1);
    nodes_.push_back(node);
    sources_.push_back(token.source);
    if (node.kind != JsonKind::Real || !std::isinf(node.real)) return true;
    if (dialect.allows_non_finite && (in.at() == in.end() || JsonTokens::is_delimiter(in.peek()))) return true;
    overflow = {static_cast<std::size_t>(in.at() - text.data()) - 1, quoted_excerpt(token.text) + " is beyond the range of a double"};
    return false;
  };
  const bool is_read = in.read_tree(add, add, [&] {
    nodes_[open_.back()].next = static_cast<std::uint32_t>(nodes_.size());
    sources_[open_.back()] = {std::to_address(sources_[open_.back()].begin()), in.at()};
    open_.pop_back();
  });
  in.skip_whitespace();
  if (overflow || (is_read && in.at() == in.end())) return overflow;

  // The next token is malformed or unexpected. The fault is at its first bad byte, or else at its last byte.
  const bool begins_word = in.at() == text.data() + mark || JsonTokens::is_delimiter(in.at()[-1]);
  JsonTokens rest({in.at(), in.end()}, room_.data(), begins_word || in.peek() == '"' ? dialect : kStrictJson);
  if (in.peek() == '"' || in.peek() == '-' || ascii::is_digit(in.peek())) shown_from = in.at();
  JsonToken token;
  return syntax_fault(text, shown_from, rest.read_scalar(token) ? rest.at() - 1 : rest.fault());
}

std::size_t JsonDocument::position_of(std::string_view text, std::uint32_t index) {
  JsonDocument document;
  document.parse_leniently(text);
  return index < document.sources_.size() ? static_cast<std::size_t>(document.source(index).data() - text.data()) : text.size();
}

std::string compact_json(std::string_view text) {
  if (text.starts_with(kJsonMark)) text.remove_prefix(kJsonMark.size());
  std::string compact;
  compact.reserve(text.size());
  std::string room(text.size() + kTextRoom, '\0');
  JsonTokens in(text, room.data(), kLenientJson);
  for (in.skip_whitespace(); in.at() != in.end(); in.skip_whitespace()) {
    const char first = in.peek();
    JsonToken token;
    if ((first == '"' || !JsonTokens::is_delimiter(first)) && in.read_scalar(token))
      compact += token.kind == JsonTokenKind::Fraction && !ascii::is_digit(token.text.back()) ? "null" : token.source;
    else if (in.take(first)) compact += first;
  }
  return compact;
}

}  // namespace weir
