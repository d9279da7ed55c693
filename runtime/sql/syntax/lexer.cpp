#include <weir/sql/lexer.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include <weir/base/hex.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/sql/password_masking.hpp>

namespace weir::sql {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; }
bool is_blank(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }
bool continues_word(char c) { return is_letter(c) || is_digit(c) || c == '$' || static_cast<unsigned char>(c) >= 0x80; }

/// Returns the length of the number at the beginning of `text`, or 0.
std::size_t number_size(std::string_view text) {
  const auto after_digits = [&](std::size_t at) { return std::min(text.find_first_not_of("0123456789", at), text.size()); };
  const std::size_t whole = after_digits(0);
  const std::size_t size = text.substr(whole).starts_with('.') ? after_digits(whole + 1) : whole;
  if (whole == 0 && size <= 1) return 0;
  if (size + 1 >= text.size() || (text[size] != 'e' && text[size] != 'E')) return size;
  const std::size_t exponent = size + (text[size + 1] == '+' || text[size + 1] == '-' ? 2 : 1);
  return after_digits(exponent) > exponent ? after_digits(exponent) : size;
}

std::optional<std::uint32_t> hex_number(std::string_view text, std::size_t digits) {
  return text.size() < digits ? std::nullopt : parse_whole<std::uint32_t>(text.substr(0, digits), 16);
}

/// Appends a code point as UTF-8. The second half of a surrogate pair is merged with the first.
void append_code_point(std::string& out, std::uint32_t code) {
  const auto byte = [&](std::size_t back) -> std::uint32_t { return static_cast<unsigned char>(out[out.size() - back]); };
  if (code >= 0xDC00 && code < 0xE000 && out.size() >= 3 && byte(3) == 0xED && (byte(2) & 0xF0) == 0xA0) {
    code = 0x10000 + ((byte(2) & 0xF) << 16 | (byte(1) & 0x3F) << 10 | (code & 0x3FF));
    out.resize(out.size() - 3);
  }
  append_utf8(out, code);
}

constexpr std::uint32_t kLastCodePoint = 0x10FFFF;

std::optional<std::string> with_unicode_escapes(std::string_view text, char escape) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != escape || (at + 1 < text.size() && text[at + 1] == escape)) {
      out += text[at];
      if (text[at] == escape) ++at;
      continue;
    }
    const bool wide = text.substr(at + 1).starts_with('+');
    const auto code = hex_number(text.substr(at + (wide ? 2 : 1)), wide ? 6 : 4);
    if (!code || *code > kLastCodePoint) return {};
    append_code_point(out, *code);
    at += wide ? 7 : 4;
  }
  return out;
}

std::optional<std::string> with_c_escapes(std::string_view text) {
  constexpr std::string_view kLetters = "bfnrt", kMeanings = "\b\f\n\r\t";
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    char c = text[at++];
    if (c != '\\' || at == text.size()) {
      out += c;
      continue;
    }
    c = text[at];
    std::uint32_t code = 0;
    if (c == 'u' || c == 'U') {
      const auto number = hex_number(text.substr(at + 1), c == 'u' ? 4 : 8);
      if (!number || *number > kLastCodePoint) return {};
      append_code_point(out, *number);
      at += c == 'u' ? 5 : 9;
    } else if ((c >= '0' && c <= '7') || (c == 'x' && hex_number(text.substr(at + 1), 1))) {
      const std::string_view digits = c == 'x' ? text.substr(at + 1, 2) : text.substr(at, 3);
      at = static_cast<std::size_t>(std::from_chars(digits.data(), digits.data() + digits.size(), code, c == 'x' ? 16 : 8).ptr -
                                    text.data());
      append_code_point(out, code);
    } else {
      out += kLetters.find(c) == std::string_view::npos ? c : kMeanings[kLetters.find(c)];
      ++at;
    }
  }
  return out;
}

/// Returns the upper-case prefix before the quote of a literal at the beginning of `text`, or an empty string if there is no such literal.
std::string_view text_prefix(std::string_view text) {
  for (const std::string_view prefix : {"X", "E", "N", "U&", "_UTF8", "_UTF-8", "_UTF16", "_UTF-16LE", "_LATIN1", "_ISO-8859-1"}) {
    if (text.size() > prefix.size() && text[prefix.size()] == '\'' && equal_but_for_case(text.substr(0, prefix.size()), prefix))
      return prefix;
  }
  return {};
}

/// A single pass over the script. A lexical error becomes a Fault token instead of an exception, so that the parser can report it and
/// continue with the next statement.
class Lexer {
 public:
  Lexer(const ScriptText& script, const Placeholders& placeholders) : script_(script), text_(script.text()), placeholders_(placeholders) {}

  std::vector<Token> run() && {
    while (skip_whitespace_and_comments()) read_token();
    // An error at the end of the script points after the last token, not at trailing empty lines.
    const std::uint32_t end = tokens_.empty() ? 0 : tokens_.back().location.end;
    tokens_.push_back({Token::Kind::End, "", {&script_, end, end}});
    return std::move(tokens_);
  }

 private:
  std::string_view rest() const { return text_.substr(at_); }

  void add(Token::Kind kind, std::string text) {
    tokens_.push_back({kind, std::move(text), {&script_, static_cast<std::uint32_t>(begin_), static_cast<std::uint32_t>(at_)}});
  }

  /// Returns false at the end of the script.
  bool skip_whitespace_and_comments() {
    while (at_ < text_.size()) {
      if (is_blank(text_[at_])) {
        ++at_;
      } else if (rest().starts_with("\xC2\xA0")) {  // the no-break space of scripts copied from web pages
        at_ += 2;
      } else if (rest().starts_with("\xEF\xBB\xBF")) {  // a byte order mark, also where files were concatenated
        at_ += 3;
      } else if (rest().starts_with("--") || rest().starts_with("//")) {
        at_ = std::min(text_.find('\n', at_), text_.size());
      } else if (rest().starts_with("/*") && !rest().starts_with("/*+")) {
        const std::size_t end = text_.find("*/", at_ + 2);
        if (end == std::string_view::npos) never_closed(2, "comment");
        else at_ = end + 2;
      } else {
        return true;
      }
    }
    return false;
  }

  void never_closed(std::size_t opening_bytes, const std::string& what) {
    begin_ = at_;
    at_ += opening_bytes;
    add(Token::Kind::Fault, "this " + what + " is never closed");
    at_ = text_.size();
  }

  void read_token() {
    begin_ = at_;
    const char c = text_[at_];
    const bool behind_name = !tokens_.empty() && tokens_.back().location.end == at_ && tokens_.back().kind == Token::Kind::QuotedName;
    if (is_postgres() && (read_postgres_operator() || read_tagged_text())) return;
    if (c == '\'') return read_text("");
    if (c == '`' || c == '"') return read_quoted_name();
    if (equal_but_for_case(rest().substr(0, 3), "U&\"")) return read_unicode_name();
    if (const std::string_view prefix = text_prefix(rest()); !prefix.empty()) {
      at_ += prefix.size();
      return read_text(prefix);
    }
    if (is_digit(c) || (c == '.' && !behind_name && at_ + 1 < text_.size() && is_digit(text_[at_ + 1]))) {
      const std::size_t size = number_size(rest());
      at_ += size;
      return add(Token::Kind::Number, std::string(text_.substr(begin_, size)));
    }
    if (continues_word(c)) return read_word();
    read_symbol();
  }

  bool is_postgres() const { return script_.grammar() != Grammar::Weir; }

  bool read_postgres_operator() {
    constexpr std::string_view kQualified = "OPERATOR(pg_catalog.";
    if (equal_but_for_case(rest().substr(0, kQualified.size()), kQualified) && rest().find(')') != std::string_view::npos) {
      const std::string symbol(rest().substr(kQualified.size(), rest().find(')') - kQualified.size()));
      at_ += kQualified.size() + symbol.size() + 1;
      add(Token::Kind::Symbol, symbol == "!=" ? "<>" : symbol);
      return true;
    }
    constexpr std::array<std::string_view, 17> kOperators = {"!~~*", "!~~", "!~*", "!~", "~~*", "~~", "~*", "->>", "->",
                                                             "#>>",  "#>",  "@>",  "<@", "&&",  "?|", "?&", "^@"};
    const auto* const found = std::ranges::find_if(kOperators, [&](std::string_view symbol) { return rest().starts_with(symbol); });
    if (found == kOperators.end()) return false;
    at_ += found->size();
    add(Token::Kind::Symbol, std::string(*found));
    return true;
  }

  /// `$tag$text$tag$`, where the tag may be empty.
  bool read_tagged_text() {
    if (text_[at_] != '$') return false;
    std::size_t size = 1;
    while (size < rest().size() && (is_letter(rest()[size]) || (size > 1 && is_digit(rest()[size])))) ++size;
    if (!rest().substr(size++).starts_with('$')) return false;
    const std::size_t end = rest().find(rest().substr(0, size), size);
    if (end == std::string_view::npos) {
      never_closed(size, "text");
    } else {
      at_ += end + size;
      add(Token::Kind::Text, std::string(text_.substr(begin_ + size, end - size)));
    }
    return true;
  }

  void read_symbol() {
    constexpr std::array<std::string_view, 9> kLonger = {"/*+", "*/", "<>", "!=", "<=", ">=", "||", "::", "=>"};
    const auto* longer = std::ranges::find_if(kLonger, [&](std::string_view symbol) { return rest().starts_with(symbol); });
    const bool is_longer = longer != kLonger.end() && (*longer != "*/" || in_hint_);
    const std::string symbol(is_longer ? *longer : rest().substr(0, 1));
    at_ += symbol.size();
    if (symbol == "/*+" || symbol == "*/" || symbol == ";") in_hint_ = symbol == "/*+";
    if (static_cast<unsigned char>(symbol[0]) < ' ' || symbol[0] == '\x7f') return add(Token::Kind::Fault, "unexpected control character");
    add(Token::Kind::Symbol, symbol == "!=" ? "<>" : symbol);
  }

  void read_word() {
    bool filled = false;
    while (at_ < text_.size() && continues_word(text_[at_]) && !rest().starts_with("\xC2\xA0")) {
      const std::size_t size = placeholders_ ? placeholder_size(rest()) : 0;
      filled = filled || size > 0;
      at_ += std::max<std::size_t>(size, 1);
    }
    const std::string_view word = text_.substr(begin_, at_ - begin_);
    if (filled) return add_filled_word(with_values(word));
    const bool first = tokens_.empty() || (tokens_.back().kind == Token::Kind::Symbol && tokens_.back().text == ";");
    add(Token::Kind::Word, script_.grammar() == Grammar::Postgres ? ascii::lowercase(word) : std::string(word));
    if (first && !is_postgres() && (equal_but_for_case(word, "SET") || equal_but_for_case(word, "RESET"))) read_bare_setting();
  }

  void add_filled_word(std::string value) {
    if (value.empty()) return add(Token::Kind::Fault, "this option is empty, but is used as a name or a number");
    const std::string_view digits = std::string_view(value).substr(value.starts_with('-') ? 1 : 0);
    if (digits.empty() || number_size(digits) != digits.size()) return add(Token::Kind::QuotedName, std::move(value));
    if (digits.size() < value.size()) add(Token::Kind::Symbol, "-");
    add(Token::Kind::Number, std::string(digits));
  }

  /// `SET key=value;` of older scripts has no quotes, and its value may be `file:///tmp`.
  void read_bare_setting() {
    if (!skip_whitespace_and_comments() || !is_letter(text_[at_])) return;
    read_bare_text("=;\n");
    if (!rest().starts_with('=')) return;
    begin_ = at_++;
    add(Token::Kind::Symbol, "=");
    while (rest().starts_with(' ')) ++at_;
    if (!rest().starts_with('\'')) read_bare_text(";\n");
  }

  void read_bare_text(const char* ends) {
    const std::size_t end = std::min(text_.find_first_of(ends, at_), text_.size());
    begin_ = at_;
    for (at_ = end; at_ > begin_ && is_blank(text_[at_ - 1]);) --at_;
    add(Token::Kind::Text, with_values(text_.substr(begin_, at_ - begin_)));
    at_ = end;
  }

  /// Returns the text between the quote at `at_` and its closing quote, with doubled quotes collapsed. Backslash escapes are left as they
  /// are.
  std::optional<std::string> read_between_quotes(char escape) {
    const char quote = text_[at_];
    std::string content;
    for (std::size_t at = at_ + 1; at < text_.size(); ++at) {
      if (text_[at] == escape && escape != quote && at + 1 < text_.size()) {
        content += text_[at++];
      } else if (text_[at] == quote) {
        ++at;
        if (at == text_.size() || text_[at] != quote) {
          at_ = at;
          return content;
        }
      }
      content += text_[at];
    }
    never_closed(1, quote == '\'' ? "text" : "name");
    return {};
  }

  void read_quoted_name() {
    const auto name = read_between_quotes(text_[at_]);
    if (!name) return;
    std::string filled = with_values(*name);
    if (filled.empty()) return add(Token::Kind::Fault, "a name cannot be empty; strings are written in single quotes");
    add(Token::Kind::QuotedName, std::move(filled));
  }

  void read_unicode_name() {
    at_ += 2;
    std::optional<std::string> name = read_between_quotes('"');
    if (!name) return;
    name = with_unicode_escapes(*name, read_escape_character());
    if (!name || name->empty()) return add(Token::Kind::Fault, "this name is empty, or has an invalid Unicode escape");
    add(Token::Kind::QuotedName, std::move(*name));
  }

  void read_text(std::string_view prefix) {
    std::optional<std::string> text = read_between_quotes(prefix == "E" ? '\\' : '\'');
    if (!text) return;
    if (prefix == "X") {
      text = parse_hex(*text);
      return text ? add(Token::Kind::Bytes, *text) : add(Token::Kind::Fault, "bytes are written as pairs of hexadecimal digits");
    }
    if (prefix == "E") text = with_c_escapes(*text);
    if (prefix == "U&") text = with_unicode_escapes(*text, read_escape_character());
    if (!text) return add(Token::Kind::Fault, "this string has an invalid Unicode escape");
    add(Token::Kind::Text, with_values(*text));
  }

  char read_escape_character() {
    const auto skip_whitespace = [&](std::size_t at) { return std::min(text_.find_first_not_of(" \t\r\n", at), text_.size()); };
    const std::size_t word = skip_whitespace(at_);
    if (!equal_but_for_case(text_.substr(word, 7), "UESCAPE")) return '\\';
    const std::size_t quote = skip_whitespace(word + 7);
    if (quote + 2 >= text_.size() || text_[quote] != '\'' || text_[quote + 2] != '\'') return '\\';
    at_ = quote + 3;
    return text_[quote + 1];
  }

  std::string with_values(std::string_view text) const {
    if (!placeholders_) return std::string(text);
    std::string out;
    for (std::size_t at = 0; at < text.size();) {
      const bool escaped = text[at] == '$' && placeholder_size(text.substr(at + 1)) > 0;
      if (escaped) ++at;
      const std::size_t size = placeholder_size(text.substr(at));
      if (size == 0) out += text[at];
      else if (escaped) out += text.substr(at, size);
      else out += placeholders_(std::string(text.substr(at + 2, size - 3)));
      at += std::max<std::size_t>(size, 1);
    }
    return out;
  }

  const ScriptText& script_;
  std::string_view text_;
  const Placeholders& placeholders_;
  std::vector<Token> tokens_;
  std::size_t begin_ = 0;  // the start of the token that is being read
  std::size_t at_ = 0;
  bool in_hint_ = false;
};

}  // namespace

std::vector<Token> tokens_of(ScriptText& script, const Placeholders& placeholders) {
  std::vector<Token> tokens = Lexer(script, placeholders).run();
  mask_passwords(script, tokens);
  return tokens;
}

std::optional<std::size_t> parameter_number(const Token& token) {
  if (token.kind != Token::Kind::Word || !token.text.starts_with('$')) return std::nullopt;
  return parse_whole<std::size_t>(std::string_view(token.text).substr(1));
}

std::size_t placeholder_size(std::string_view text) {
  if (!text.starts_with("${") || text.size() < 4 || !is_letter(text[2])) return 0;
  std::size_t at = 3;
  while (at < text.size() && (is_letter(text[at]) || is_digit(text[at]) || text[at] == '-')) ++at;
  return text.substr(at).starts_with('}') ? at + 1 : 0;
}

}  // namespace weir::sql
