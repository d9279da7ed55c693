#include <weir/sql/password_masking.hpp>

#include <algorithm>
#include <cctype>
#include <optional>

#include <weir/base/nearest_word.hpp>
#include <weir/tables/option_tables.hpp>

namespace weir::sql {
namespace {

constexpr std::string_view kQuoteCharacters = "'\"`";
constexpr std::string_view kWhitespaceCharacters = " \t\r\n";

bool is_any_of(char c, std::string_view characters) { return characters.find(c) != std::string_view::npos; }
bool is_key_character(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || is_any_of(c, "_.-"); }

/// Also matches keys that no connector has, since the message about an unknown option shows its line.
bool names_secret(std::string_view key) {
  constexpr std::size_t kLongestTypoBytes = 10;
  if (rows::is_secret_option(key, "")) return true;
  const std::string name = in_capitals(key);
  if (name.starts_with("FIELDS.")) return false;
  const std::string last = name.substr(name.find_last_of("._-") + 1);
  return last == "PASS" || last == "PASSPHRASE" || name.ends_with("APIKEY") || name.ends_with("API-KEY") || name.ends_with("API_KEY") ||
         (last.size() <= kLongestTypoBytes && !last.starts_with("PASSPORT") && nearest_word(last, {"PASSWORD"}));
}

class PasswordMasker {
 public:
  PasswordMasker(ScriptText& script, const std::vector<Token>& tokens)
      : script_(script), text_(script.text()), tokens_(tokens), regions_(text_.size(), Region::Comment) {}

  void run() {
    mark_regions();
    mask_tokens();
    mask_stored_secrets();
    mask_urls();
    mask_text();
    mask_comments_beside_stars();
  }

 private:
  enum class Region : std::uint8_t {
    Comment,  // or whitespace between tokens
    Query,
    Other,
  };

  char at(std::size_t offset) const { return offset < text_.size() ? text_[offset] : '\n'; }
  std::size_t end_of_line(std::size_t offset) const { return std::min(text_.find('\n', offset), text_.size()); }
  std::size_t after(std::size_t offset, std::string_view characters) const {
    return std::min(text_.find_first_not_of(characters, offset), text_.size());
  }
  std::size_t behind_key(std::size_t offset) const {
    while (is_key_character(at(offset))) ++offset;
    return offset;
  }
  void hide(std::size_t begin, std::size_t end) {
    if (begin < end) script_.hide(static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end));
  }

  void mark_regions() {
    bool in_query = false;
    bool in_hint = false;
    for (const Token& token : tokens_) {
      const auto is = [&](std::string_view word) {
        return (token.kind == Token::Kind::Word || token.kind == Token::Kind::Symbol) && equal_but_for_case(token.text, word);
      };
      if (is("SELECT") || is(";") || is("CREATE") || is("ALTER")) in_query = is("SELECT");
      if (is("/*+") || is("*/")) in_hint = is("/*+");
      std::ranges::fill(regions_.begin() + token.location.begin, regions_.begin() + token.location.end,
                        in_query && !in_hint ? Region::Query : Region::Other);
    }
  }

  /// Whether the token at `index` follows a secret's key, also where the `=` is missing or mistyped.
  bool follows_secret_key(std::size_t index) const {
    const auto is_between = [](const Token& token) { return token.text == "=" || token.text == ":" || token.text == "=>"; };
    if (index > 0 && tokens_[index - 1].kind == Token::Kind::Symbol && is_between(tokens_[index - 1])) --index;
    if (index == 0) return false;
    const Token& key = tokens_[index - 1];
    const bool is_quoted_key = key.kind == Token::Kind::QuotedName && regions_[key.location.begin] != Region::Query;
    return (key.kind == Token::Kind::Text || is_quoted_key) && names_secret(key.text);
  }

  /// Finds what the raw text does not reveal: multi-line values, and keys with placeholders or escapes.
  void mask_tokens() {
    bool continues = false;  // inside the value of a secret
    for (std::size_t index = 0; index < tokens_.size(); ++index) {
      const Token& token = tokens_[index];
      if (token.kind != Token::Kind::Text && token.kind != Token::Kind::QuotedName) {
        continues = continues && token.text == "||";
        continue;
      }
      const bool is_key = tokens_[index + 1].kind == Token::Kind::Symbol && tokens_[index + 1].text.starts_with('=');
      continues = (continues && !is_key) || follows_secret_key(index) || rows::is_secret_option("url", token.text);
      const std::size_t quote = is_any_of(at(token.location.begin), kQuoteCharacters) ? 1 : 0;
      if (continues) hide(token.location.begin + quote, token.location.end - quote);
    }
  }

  /// Masks the rest of a statement that names a secret, also if its verb is mistyped.
  void mask_stored_secrets() {
    const auto is_word = [&](std::size_t index, std::string_view word) {
      return tokens_[index].kind == Token::Kind::Word && equal_but_for_case(tokens_[index].text, word);
    };
    const auto is_end = [&](std::size_t index) { return tokens_[index].kind == Token::Kind::Symbol && tokens_[index].text == ";"; };
    for (std::size_t index = 1; index + 1 < tokens_.size(); ++index) {
      const bool follows_verb = index == 1 || is_end(index - 2) || is_word(index - 1, "REPLACE") || is_word(index - 1, "CREATE");
      if (!is_word(index, "SECRET") || !follows_verb || is_word(index - 1, "SELECT") || is_word(index - 1, "WITH")) continue;
      const std::size_t begin = tokens_[index].location.end + 1;
      while (index + 2 < tokens_.size() && !is_end(index + 1)) ++index;
      hide(begin, tokens_[index + 1].kind == Token::Kind::End ? text_.size() : tokens_[index].location.end);
    }
  }

  /// A URL that ends after `user:` may be continued by ||.
  void mask_urls() {
    for (std::size_t offset = text_.find("://"); offset != std::string_view::npos; offset = text_.find("://", offset)) {
      const std::size_t end = std::min(text_.find_first_of("'\" \t\r\n", offset), text_.size());
      const bool is_cut = at(end - 1) == ':' && at(after(end + 1, kWhitespaceCharacters)) == '|';
      if (rows::is_secret_option("url", text_.substr(offset, end - offset))) hide(offset + 3, end);
      offset = is_cut ? mask_value(end + 1) : end;
    }
  }

  void mask_text() {
    for (std::size_t offset = 0; offset < text_.size();) {
      const std::size_t end = behind_key(offset);
      const std::optional<std::size_t> value = end > offset ? value_after(offset, end) : std::nullopt;
      const bool in_comment = regions_[offset] == Region::Comment;
      if ((!value && !in_comment) || end == offset || !names_secret(text_.substr(offset, end - offset))) offset = std::max(end, offset + 1);
      else if (in_comment) offset = mask_comment_from(value.value_or(after(end, " \t")));
      else offset = mask_value(*value);
    }
  }

  /// If the given range is in the position of an option's key, returns where its value begins.
  std::optional<std::size_t> value_after(std::size_t key, std::size_t key_end) const {
    if (regions_[key] == Region::Query && at(key_end) != '\'') return std::nullopt;
    const bool quoted = is_any_of(at(key_end), kQuoteCharacters);
    const std::size_t end = key_end + (quoted ? 1 : 0);
    const std::size_t next = after(end, kWhitespaceCharacters);
    const bool is_port = !quoted && is_key_character(at(next + 1));  // the port of a host that happens to have such a name
    if (at(next) == '=' || (at(next) == ':' && !is_port)) return after(after(next, "=:>"), kWhitespaceCharacters);
    return next > end && at(next) == '\'' ? std::optional(next) : std::nullopt;
  }

  bool begins_option(std::size_t offset) const {
    const std::size_t key = offset + (is_any_of(at(offset), kQuoteCharacters) ? 1 : 0);
    const std::size_t end = behind_key(key);
    return end > key && is_any_of(at(after(end + key - offset, kWhitespaceCharacters)), "=:");
  }

  /// Returns true if a character outside quotes ends a value. An unquoted value may itself contain any of these characters.
  bool ends_value(std::size_t offset) const {
    const char next = at(offset + 1);
    if (at(offset) == ',') return is_any_of(next, kWhitespaceCharacters) || begins_option(offset + 1);
    return is_any_of(at(offset), ");") && (is_any_of(next, kWhitespaceCharacters) || is_any_of(next, ");,*"));
  }

  /// Masks a value except for its quotes, whitespace and ||. Returns the end of the value.
  std::size_t mask_value(std::size_t offset) {
    for (int depth = 0; offset < text_.size() && (depth > 0 || !ends_value(offset));) {
      const char c = text_[offset];
      if (is_any_of(c, kWhitespaceCharacters)) {
        const std::size_t next = after(offset, kWhitespaceCharacters);
        const bool is_joined = at(offset - 1) == '|' || at(next) == '|';
        const bool leaves_line = text_.substr(offset, next - offset).find('\n') != std::string_view::npos;
        if (!is_joined && (leaves_line || (depth == 0 && is_any_of(at(next), kQuoteCharacters) && begins_option(next)))) break;
        offset = next;
      } else if (is_any_of(c, kQuoteCharacters)) {
        const std::size_t end = std::min(text_.find_first_of(std::string{c, '\n'}, offset + 1), text_.size());
        hide(offset + 1, end);
        offset = end + (at(end) == c ? 1 : 0);
      } else {
        depth = std::max(0, depth + (c == '(' ? 1 : 0) - (c == ')' ? 1 : 0));
        if (c != '|') hide(offset, offset + 1);
        ++offset;
      }
    }
    return offset;
  }

  /// Masks up to the end of the line or of the comment, and returns that position.
  std::size_t mask_comment_from(std::size_t begin) {
    std::size_t end = begin;
    while (at(end) != '\n' && regions_[end] == Region::Comment && !text_.substr(end).starts_with("*/")) ++end;
    hide(begin, end);
    return end;
  }

  /// A comment next to a password may hold the previous password.
  void mask_comments_beside_stars() {
    const std::string_view shown = script_.shown();
    for (std::size_t line = 0; line < text_.size(); line = end_of_line(line) + 1) {
      const std::size_t end = end_of_line(line);
      std::size_t offset = line;
      while (offset < end && shown[offset] == text_[offset]) ++offset;
      for (; offset < end; ++offset) {
        if (regions_[offset] == Region::Comment && !is_any_of(text_[offset], " \t\r-/")) hide(offset, offset + 1);
      }
    }
  }

  ScriptText& script_;
  std::string_view text_;
  const std::vector<Token>& tokens_;
  std::vector<Region> regions_;  // for each byte
};

}  // namespace

void mask_passwords(ScriptText& script, const std::vector<Token>& tokens) { PasswordMasker(script, tokens).run(); }

}  // namespace weir::sql
