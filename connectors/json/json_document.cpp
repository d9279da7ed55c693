#include <weir/connectors/json_document.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

#include <nlohmann/json.hpp>

#include <weir/base/check.hpp>
#include <weir/connectors/format.hpp>

namespace weir {
namespace {

constexpr std::string_view kJsonMark = "\xEF\xBB\xBF";  // which the parser skips

/// Calls `take(token)` with the texts, brackets, commas, colons and words of JSON, or of something like it.
void for_json_tokens(std::string_view json, const auto& take) {
  std::size_t at = json.starts_with(kJsonMark) ? kJsonMark.size() : 0;
  while ((at = json.find_first_not_of(" \t\r\n", at)) < json.size()) {
    std::size_t end = at + 1;
    if (json[at] == '"') {
      while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2 : 1;
      ++end;
    } else if (std::string_view("{}[],:").find(json[at]) == std::string_view::npos) {
      end = json.find_first_of(" \t\r\n{}[],:\"", at);
    }
    take(json.substr(at, std::min(end, json.size()) - at));
    at = end;
  }
}

/// Of the words that Python and others write where JSON has none.
std::optional<double> number_of_word(std::string_view word) {
  if (word == "NaN") return std::numeric_limits<double>::quiet_NaN();
  if (word != "Infinity" && word != "-Infinity") return std::nullopt;
  return (word.starts_with('-') ? -1 : 1) * std::numeric_limits<double>::infinity();
}

/// The same, and of numbers that are too large.
std::optional<double> number_beyond_json(std::string_view word) {
  if (const auto number = number_of_word(word)) return number;
  double number = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  if (error != std::errc::result_out_of_range || end != word.data() + word.size()) return std::nullopt;
  const std::optional<JsonFault> fault = JsonDocument().parse(word);
  if (!fault || !fault->reason.ends_with("range of a double")) return std::nullopt;
  return number_of_word(word.starts_with('-') ? "-Infinity" : "Infinity");
}

/// Writes U+FFFD over the halves of surrogate pairs in a text, of which `copy` has the same bytes.
void replace_half_pairs(std::string_view text, char* copy) {
  constexpr std::size_t kEscape = 6;  // bytes of \uXXXX
  const auto half_at = [&](std::size_t at) {
    unsigned code = 0;
    if (at + kEscape <= text.size() && text.substr(at).starts_with("\\u"))
      std::from_chars(&text[at + 2], text.data() + at + kEscape, code, 16);
    return code & 0xfc00;
  };
  for (std::size_t at = 0; (at = text.find('\\', at)) != std::string_view::npos; at += 2) {
    if (half_at(at) == 0xd800 && half_at(at + kEscape) == 0xdc00) at += kEscape;
    else if (half_at(at) == 0xd800 || half_at(at) == 0xdc00) std::ranges::copy(std::string_view("fffd"), copy + at + 2);
  }
}

}  // namespace

/// Receives the parser's events; the names are the library's.
class JsonDocument::Builder {
 public:
  explicit Builder(JsonDocument& document) : document_(document) {}

  bool null() { return add({.kind = JsonKind::Null, .integer = 0}); }
  bool boolean(bool value) { return add({.kind = JsonKind::Boolean, .boolean = value}); }
  bool number_integer(std::int64_t value) { return add({.kind = JsonKind::Integer, .integer = value}); }
  bool number_unsigned(std::uint64_t value) { return add({.kind = JsonKind::UnsignedInteger, .unsigned_integer = value}); }
  bool number_float(double value, const std::string&) { return add({.kind = JsonKind::Real, .real = value}); }
  bool string(const std::string& value) {
    const JsonNode::Span span{static_cast<std::uint32_t>(document_.texts_.size()), static_cast<std::uint32_t>(value.size())};
    document_.texts_ += value;
    return add({.kind = JsonKind::Text, .span = span});
  }
  bool key(const std::string& value) { return string(value); }
  bool start_object(std::size_t) { return open(JsonKind::Object); }
  bool end_object() { return close(); }
  bool start_array(std::size_t) { return open(JsonKind::Array); }
  bool end_array() { return close(); }
  bool binary(nlohmann::json::binary_t&) { return false; }  // only in binary formats

  bool parse_error(std::size_t bytes_read, const std::string& last, const nlohmann::json::exception& error) {
    constexpr int number_overflow = 406;  // the library's id
    fault = JsonFault{bytes_read, error.id == number_overflow ? quoted_excerpt(last) + " is beyond the range of a double"
                                                              : "invalid JSON near " + quoted_excerpt(last)};
    return false;
  }

  std::optional<JsonFault> fault;

 private:
  bool add(JsonNode node) {
    node.next = static_cast<std::uint32_t>(document_.nodes_.size() + 1);
    document_.nodes_.push_back(node);
    return true;
  }
  bool open(JsonKind kind) {
    document_.open_.push_back(static_cast<std::uint32_t>(document_.nodes_.size()));
    return add({.kind = kind, .integer = 0});
  }
  bool close() {
    document_.nodes_[document_.open_.back()].next = static_cast<std::uint32_t>(document_.nodes_.size());
    document_.open_.pop_back();
    return true;
  }

  JsonDocument& document_;
};

std::optional<JsonFault> JsonDocument::parse(std::string_view text) {
  WEIR_CHECK(text.size() < std::numeric_limits<std::uint32_t>::max(), "nodes count bytes in 32 bits:", text.size());
  source_ = text;
  spans_.clear();
  nodes_.clear();
  texts_.clear();
  open_.clear();
  // The library takes a zero byte for the end of its input.
  if (const auto zero = text.find(char{0}); zero != std::string_view::npos) {
    return JsonFault{zero, "a zero byte is not JSON"};
  }
  Builder builder(*this);
  if (nlohmann::json::sax_parse(text.begin(), text.end(), &builder)) return std::nullopt;
  JsonFault fault = std::move(builder.fault).value_or(JsonFault{});
  if (fault.at > text.size()) return JsonFault{text.size(), "the JSON text ends too early"};
  if (fault.at > 0) --fault.at;  // from bytes read to the last of them
  return fault;
}

std::optional<JsonFault> JsonDocument::parse_leniently(std::string_view text) {
  auto fault = parse(text);
  if (!fault) return std::nullopt;
  std::string mended(text);  // every byte keeps its place
  for_json_tokens(text, [&](std::string_view token) {
    char* const copy = mended.data() + (token.data() - text.data());
    if (token.starts_with('"')) {
      replace_half_pairs(token, copy);
    } else if (number_beyond_json(token)) {
      std::fill_n(copy, token.size(), '0');
      copy[1] = '.';
    }
  });
  if (mended == text) return fault;
  fault = parse(mended);
  source_ = text;
  for (std::uint32_t index = 0; !fault && index < nodes_.size(); ++index) {
    if (nodes_[index].kind == JsonKind::Real) nodes_[index].real = number_beyond_json(source(index)).value_or(nodes_[index].real);
  }
  return fault;
}

std::string_view JsonDocument::source(std::uint32_t index) const {
  if (spans_.empty()) {
    std::vector<std::size_t> open;
    for_json_tokens(source_, [&](std::string_view token) {
      const auto begin = static_cast<std::uint32_t>(token.data() - source_.data());
      if (token == "}" || token == "]") {
        spans_[open.back()].size = begin + 1 - spans_[open.back()].begin;
        open.pop_back();
      } else if (token != "," && token != ":") {
        if (token == "{" || token == "[") open.push_back(spans_.size());
        spans_.push_back({begin, static_cast<std::uint32_t>(token.size())});
      }
    });
  }
  return source_.substr(spans_[index].begin, spans_[index].size);
}

std::string compact_json(std::string_view text) {
  std::string compact;
  compact.reserve(text.size());
  for_json_tokens(text, [&](std::string_view token) { compact += number_of_word(token) ? "null" : token; });
  return compact;
}

std::size_t JsonDocument::position_of(std::string_view text, std::uint32_t index) {
  std::size_t at = 0;
  for (;; --index) {
    at = text.find_first_not_of(" \t\r\n,:]}", at);
    if (at == std::string_view::npos) return text.size();
    if (index == 0) return at;
    if (text[at] == '"') {
      for (++at; at < text.size() && text[at] != '"'; ++at) at += text[at] == '\\' ? 1 : 0;
      ++at;
    } else if (text[at] == '{' || text[at] == '[') {
      ++at;
    } else {
      at = std::min(text.find_first_of(" \t\r\n,:]}", at), text.size());
    }
  }
}

}  // namespace weir
