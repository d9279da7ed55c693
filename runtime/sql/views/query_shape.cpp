#include <weir/sql/query_shape.hpp>

#include <algorithm>
#include <cctype>

#include <weir/base/parse_whole.hpp>

namespace weir::sql {
namespace {

/// Returns the end of the quoted text, the word or number, or the single character that begins at `begin`; npos if a quote is not closed.
std::size_t end_of_shape_token(std::string_view query, std::size_t begin) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '$' || c == '.' || c >= 0x80; };
  const char first = query[begin];
  std::size_t end = begin + 1;
  if (first == '\'' || first == '"' || first == '`') {
    for (; (end = query.find(first, end)) != std::string_view::npos; end += 2) {
      if (end + 1 == query.size() || query[end + 1] != first) return end + 1;
    }
    return std::string_view::npos;
  }
  const bool is_word = is_in_word(first) || (first == '-' && !query.substr(end).starts_with('$'));
  while (is_word && end < query.size() && is_in_word(query[end])) ++end;
  return end;
}

bool is_plain_number_token(std::string_view token) {
  token.remove_prefix(token.starts_with('-') ? 1 : 0);
  return !token.empty() && token.front() != '.' && token.back() != '.' && token.find_first_not_of("0123456789.") == std::string_view::npos;
}

std::string string_in_token(std::string_view token) {
  std::string text;
  for (std::size_t i = 1; i + 1 < token.size(); i += token[i] == '\'' ? 2 : 1) text += token[i];
  return text;
}

}  // namespace

/// In the shape, a literal is a zero byte and a letter, and a zero byte is doubled.
QueryShape shape_of_query(std::string_view query) {
  QueryShape shape;
  shape.text.reserve(query.size());
  for (std::uint32_t begin = 0, end = 0; begin < query.size(); begin = end) {
    const std::size_t token_end = end_of_shape_token(query, begin);
    end = static_cast<std::uint32_t>(std::min(token_end, query.size()));
    const std::string_view token = query.substr(begin, end - begin);
    if (token_end == end && token.front() == '\'') {
      shape.literals.push_back({begin, end, string_in_token(token)});
      shape.text += {'\0', 's'};
    } else if (is_plain_number_token(token)) {
      shape.literals.push_back({begin, end, std::string(token), rows::TypeId::Decimal});
      shape.text += {'\0', 'n'};
    } else {
      if (const auto number = token.front() == '$' ? parse_whole<std::uint32_t>(token.substr(1)) : std::nullopt)
        shape.literals.push_back({.begin = begin, .end = end, .parameter = *number});
      for (const char c : token) shape.text.append(c == '\0' ? 2 : 1, c);
    }
  }
  return shape;
}

}  // namespace weir::sql
