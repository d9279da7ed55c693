#include <weir/shell/postgres_text.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <utility>

#include <weir/base/result.hpp>
#include <weir/sql/location.hpp>

namespace weir::shell {
namespace {

bool begins_comment(std::string_view text) { return text.starts_with("--") || text.starts_with("//") || text.starts_with("/*"); }
bool is_whitespace_piece(std::string_view piece) {
  return begins_comment(piece) || std::isspace(static_cast<unsigned char>(piece[0])) != 0;
}
bool is_word_byte(unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '$' || c >= 0x80; }

/// Returns the length of a quoted token. A doubled quote does not end it, and in E'...' a backslash escapes.
std::size_t quoted_size(std::string_view text, std::size_t opening) {
  const char quote = text[opening];
  for (std::size_t at = opening + 1; at < text.size(); ++at) {
    if (text[at] == quote && (at + 1 == text.size() || text[at + 1] != quote)) return at + 1;
    if (text[at] == quote || (text[at] == '\\' && opening > 0)) ++at;
  }
  return text.size();
}

std::size_t piece_size(std::string_view text) {
  if (begins_comment(text)) {
    const std::string_view end = text[1] == '*' ? "*/" : "\n";
    return std::min(text.find(end, 2), text.size() - end.size()) + end.size();
  }
  if (text[0] == '\'' || text[0] == '"' || text[0] == '`') return quoted_size(text, 0);
  if (text.starts_with("E'") || text.starts_with("e'")) return quoted_size(text, 1);
  return std::max<std::size_t>(static_cast<std::size_t>(std::ranges::find_if_not(text, is_word_byte) - text.begin()), 1);
}

/// Returns n for the token `$n`, and 0 for any other token.
std::size_t parameter_number(std::string_view piece) {
  constexpr std::size_t kMostParameters = 65'535;  // the protocol counts them in two bytes
  if (piece.size() < 2 || piece[0] != '$' || piece.find_first_not_of("0123456789", 1) != std::string_view::npos) return 0;
  const std::size_t number = piece.size() > 6 ? kMostParameters + 1 : std::stoul(std::string(piece.substr(1)));
  if (number > kMostParameters) throw Failure("a statement can have at most 65535 parameters");
  return number;
}

std::string translated_type(std::string_view name) {
  static const std::map<std::string, std::string> types = {{"TEXT", "STRING"},  {"INT2", "SMALLINT"}, {"INT4", "INT"},
                                                           {"INT8", "BIGINT"},  {"FLOAT4", "REAL"},   {"FLOAT8", "DOUBLE"},
                                                           {"BOOL", "BOOLEAN"}, {"BYTEA", "BYTES"},   {"TIMESTAMPTZ", "TIMESTAMP_LTZ"}};
  const auto found = types.find(sql::in_capitals(name));
  return found == types.end() ? std::string(name) : found->second;
}

/// Rewrites a quoted interval that consists of an integer and a unit.
std::string translated_interval(std::string_view literal) {
  static const std::set<std::string> units = {"SECOND", "MINUTE", "HOUR", "DAY", "WEEK", "MONTH", "YEAR"};
  const std::size_t digits_end = literal.find_first_not_of("0123456789", 1);
  const std::size_t unit_begin = literal.find_first_not_of(' ', digits_end);
  if (!literal.starts_with('\'') || !literal.ends_with('\'') || digits_end == 1 || unit_begin >= literal.size())
    return std::string(literal);
  std::string unit = sql::in_capitals(literal.substr(unit_begin, literal.size() - 1 - unit_begin));
  if (unit.ends_with('S')) unit.pop_back();
  return units.contains(unit) ? std::string(literal.substr(0, digits_end)) + "' " + unit : std::string(literal);
}

}  // namespace

std::vector<std::string_view> pieces_of(std::string_view text) {
  std::vector<std::string_view> pieces;
  for (; !text.empty(); text.remove_prefix(pieces.back().size())) pieces.push_back(text.substr(0, piece_size(text)));
  return pieces;
}

std::vector<std::string_view> pieces_without_whitespace(std::string_view text) {
  std::vector<std::string_view> pieces = pieces_of(text);
  std::erase_if(pieces, is_whitespace_piece);
  return pieces;
}

std::vector<std::string> statements_in(std::string_view text) {
  std::vector<std::string> statements(1);
  for (const std::string_view piece : pieces_of(text)) {
    if (piece == ";") statements.emplace_back();
    else if (!is_whitespace_piece(piece) || !statements.back().empty()) statements.back() += piece;
  }
  std::erase(statements, "");
  return statements;
}

std::vector<std::string> first_words(const std::string& statement) {
  constexpr std::size_t kBeginningBytes = 200;
  std::vector<std::string> words(1);
  for (const char c : sql::in_capitals(statement.substr(0, kBeginningBytes))) {
    if (is_word_byte(static_cast<unsigned char>(c))) words.back() += c;
    else if (!words.back().empty()) words.emplace_back();
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

std::size_t parameter_count(std::string_view statement) {
  std::size_t count = 0;
  for (const std::string_view piece : pieces_of(statement)) count = std::max(count, parameter_number(piece));
  return count;
}

std::string with_parameters(std::string_view statement, const std::vector<std::string>& literals) {
  constexpr std::size_t kLongestFilled = 128 << 10;  // bytes; twice the limit of a query
  std::string filled;
  for (const std::string_view piece : pieces_of(statement)) {
    const std::size_t number = parameter_number(piece);
    if (number > literals.size()) throw Failure("there is no value for " + std::string(piece));
    filled += number == 0 ? piece : literals[number - 1];
    if (filled.size() > kLongestFilled) throw Failure("the query with its parameters exceeds the limit of 64 KiB");
  }
  return filled;
}

std::string translated(std::string_view statement) {
  std::string text;
  std::string_view last;  // the last token that is not whitespace
  std::string_view before_last;
  std::vector<bool> of_cast = {false};  // for each open parenthesis, whether it belongs to a CAST
  for (const std::string_view piece : pieces_of(statement)) {
    if (piece == "(") of_cast.push_back(sql::equal_but_for_case(last, "CAST"));
    if (piece == ")" && of_cast.size() > 1) of_cast.pop_back();
    if ((last == ":" && before_last == ":") || (of_cast.back() && sql::equal_but_for_case(last, "AS"))) text += translated_type(piece);
    else if (piece == "]" && text.ends_with('[') && !sql::equal_but_for_case(before_last, "ARRAY"))
      text.replace(text.size() - 1, 1, " ARRAY ");
    else if (sql::equal_but_for_case(last, "INTERVAL")) text += translated_interval(piece);
    else text += piece;
    if (!is_whitespace_piece(piece)) before_last = std::exchange(last, piece);
  }
  return text;
}

}  // namespace weir::shell
