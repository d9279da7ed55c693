#include <weir/sql/password_masking.hpp>

#include <algorithm>
#include <cctype>
#include <optional>

#include <weir/base/nearest_word.hpp>
#include <weir/tables/option_tables.hpp>

namespace weir::sql {
namespace {

constexpr std::string_view kQuoteCharacters = "'\"`";
constexpr std::string_view kBlankCharacters = " \t\r\n";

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

  char at(std::size_t place) const { return place < text_.size() ? text_[place] : '\n'; }
  std::size_t end_of_line(std::size_t place) const { return std::min(text_.find('\n', place), text_.size()); }
  std::size_t behind(std::size_t place, std::string_view characters) const {
    return std::min(text_.find_first_not_of(characters, place), text_.size());
  }
  std::size_t behind_key(std::size_t place) const {
    while (is_key_character(at(place))) ++place;
    return place;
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
      std::ranges::fill(regions_.begin() + token.place.begin, regions_.begin() + token.place.end,
                        in_query && !in_hint ? Region::Query : Region::Other);
    }
  }

  /// Whether the token at `index` follows a secret's key, also where the `=` is missing or mistyped.
  bool follows_secret_key(std::size_t index) const {
    const auto is_between = [](const Token& token) { return token.text == "=" || token.text == ":" || token.text == "=>"; };
    if (index > 0 && tokens_[index - 1].kind == Token::Kind::Symbol && is_between(tokens_[index - 1])) --index;
    if (index == 0) return false;
    const Token& key = tokens_[index - 1];
    const bool is_quoted_key = key.kind == Token::Kind::QuotedName && regions_[key.place.begin] != Region::Query;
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
      const std::size_t quote = is_any_of(at(token.place.begin), kQuoteCharacters) ? 1 : 0;
      if (continues) hide(token.place.begin + quote, token.place.end - quote);
    }
  }

  /// A URL that ends after `user:` may be continued by ||.
  void mask_urls() {
    for (std::size_t place = text_.find("://"); place != std::string_view::npos; place = text_.find("://", place)) {
      const std::size_t end = std::min(text_.find_first_of("'\" \t\r\n", place), text_.size());
      const bool is_cut = at(end - 1) == ':' && at(behind(end + 1, kBlankCharacters)) == '|';
      if (rows::is_secret_option("url", text_.substr(place, end - place))) hide(place + 3, end);
      place = is_cut ? mask_value(end + 1) : end;
    }
  }

  void mask_text() {
    for (std::size_t place = 0; place < text_.size();) {
      const std::size_t end = behind_key(place);
      const std::optional<std::size_t> value = end > place ? value_behind(place, end) : std::nullopt;
      const bool in_comment = regions_[place] == Region::Comment;
      if ((!value && !in_comment) || end == place || !names_secret(text_.substr(place, end - place))) place = std::max(end, place + 1);
      else if (in_comment) place = mask_comment_from(value.value_or(behind(end, " \t")));
      else place = mask_value(*value);
    }
  }

  /// If the given range is in the position of an option's key, returns where its value begins.
  std::optional<std::size_t> value_behind(std::size_t key, std::size_t key_end) const {
    if (regions_[key] == Region::Query && at(key_end) != '\'') return std::nullopt;
    const bool quoted = is_any_of(at(key_end), kQuoteCharacters);
    const std::size_t end = key_end + (quoted ? 1 : 0);
    const std::size_t next = behind(end, kBlankCharacters);
    const bool is_port = !quoted && is_key_character(at(next + 1));  // the port of a host that happens to have such a name
    if (at(next) == '=' || (at(next) == ':' && !is_port)) return behind(behind(next, "=:>"), kBlankCharacters);
    return next > end && at(next) == '\'' ? std::optional(next) : std::nullopt;
  }

  bool begins_option(std::size_t place) const {
    const std::size_t key = place + (is_any_of(at(place), kQuoteCharacters) ? 1 : 0);
    const std::size_t end = behind_key(key);
    return end > key && is_any_of(at(behind(end + key - place, kBlankCharacters)), "=:");
  }

  /// Returns true if a character outside quotes ends a value. An unquoted value may itself contain any of these characters.
  bool ends_value(std::size_t place) const {
    const char next = at(place + 1);
    if (at(place) == ',') return is_any_of(next, kBlankCharacters) || begins_option(place + 1);
    return is_any_of(at(place), ");") && (is_any_of(next, kBlankCharacters) || is_any_of(next, ");,*"));
  }

  /// Masks a value except for its quotes, whitespace and ||. Returns the end of the value.
  std::size_t mask_value(std::size_t place) {
    for (int depth = 0; place < text_.size() && (depth > 0 || !ends_value(place));) {
      const char c = text_[place];
      if (is_any_of(c, kBlankCharacters)) {
        const std::size_t next = behind(place, kBlankCharacters);
        const bool is_joined = at(place - 1) == '|' || at(next) == '|';
        const bool leaves_line = text_.substr(place, next - place).find('\n') != std::string_view::npos;
        if (!is_joined && (leaves_line || (depth == 0 && is_any_of(at(next), kQuoteCharacters) && begins_option(next)))) break;
        place = next;
      } else if (is_any_of(c, kQuoteCharacters)) {
        const std::size_t end = std::min(text_.find_first_of(std::string{c, '\n'}, place + 1), text_.size());
        hide(place + 1, end);
        place = end + (at(end) == c ? 1 : 0);
      } else {
        depth = std::max(0, depth + (c == '(' ? 1 : 0) - (c == ')' ? 1 : 0));
        if (c != '|') hide(place, place + 1);
        ++place;
      }
    }
    return place;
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
      std::size_t place = line;
      while (place < end && shown[place] == text_[place]) ++place;
      for (; place < end; ++place) {
        if (regions_[place] == Region::Comment && !is_any_of(text_[place], " \t\r-/")) hide(place, place + 1);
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
