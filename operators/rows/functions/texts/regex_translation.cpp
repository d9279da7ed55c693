#include <weir/rows/regex_translation.hpp>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <weir/rows/characters.hpp>

namespace weir::rows {

namespace {

/// The limit on nested character classes, since PCRE2 allows 250 levels of parentheses.
constexpr int kDeepestRegexClass = 50;

/// Java's names of properties, and what they are inside a class of PCRE2.
constexpr std::array<std::pair<std::string_view, std::string_view>, 29> kRegexProperties{
    {{"Lower", "[:lower:]"},
     {"Upper", "[:upper:]"},
     {"ASCII", "[:ascii:]"},
     {"Alpha", "[:alpha:]"},
     {"Digit", "[:digit:]"},
     {"Alnum", "[:alnum:]"},
     {"Punct", "[:punct:]"},
     {"Graph", "[:graph:]"},
     {"Print", "[:print:]"},
     {"Blank", "[:blank:]"},
     {"Cntrl", "[:cntrl:]"},
     {"XDigit", "[:xdigit:]"},
     {"Space", "[:space:]"},
     {"javaLowerCase", "\\p{Lowercase}"},
     {"javaUpperCase", "\\p{Uppercase}"},
     {"javaLetter", "\\p{L}"},
     {"javaDigit", "\\p{Nd}"},
     {"javaLetterOrDigit", "\\p{L}\\p{Nd}"},
     {"javaWhitespace", R"(\t-\r\x1c-\x20\x{1680}\x{2000}-\x{2006}\x{2008}-\x{200a}\x{2028}\x{2029}\x{205f}\x{3000})"},
     {"IsLetter", "\\p{L}"},
     {"IsDigit", "\\p{Nd}"},
     {"IsPunctuation", "\\p{P}"},
     {"IsControl", "\\p{Cc}"},
     {"LC", "\\p{L&}"},
     {"InBasicLatin", "[:ascii:]"},
     {"InCombiningDiacriticalMarks", "\\x{300}-\\x{36f}"},
     {"InGreek", "\\x{370}-\\x{3ff}"},
     {"InCyrillic", "\\x{400}-\\x{4ff}"},
     {"InCJKUnifiedIdeographs", "\\x{4e00}-\\x{9fff}"}}};

/// Java's \w under (?U), inside a class. That of PCRE2 depends on its version.
constexpr const char* kUnicodeWordCharacters = R"(\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\x{200c}\x{200d})";

/// What the properties of one case match under (?i).
constexpr const char* kCasedCharacters = R"(\p{Lowercase}\p{Uppercase}\p{Lt})";

/// \X. That of PCRE2 10.42 takes a run of emoji for one grapheme, although only a zero-width joiner connects them.
constexpr const char* kGrapheme =
    R"((?>\p{Extended_Pictographic}(?:[\p{Grapheme_Extend}\p{Emoji_Modifier}\p{Mc}]|\x{200d}\p{Extended_Pictographic}?)*|\X))";

/// In Java no line begins or ends between CR and LF.
constexpr const char* kOutsideCrLf = R"((?!(?<=\r)\n))";

class RegexTranslator {
 public:
  explicit RegexTranslator(std::string_view pattern) : whole_(pattern), rest_(pattern) {}

  std::optional<TranslatedRegex> run() {
    while (!rest_.empty() && valid_) translate_next();
    end_run();
    if (!has_required_literals_) result_.required_literal.clear();
    // Unless a pattern mentions CR or LF, PCRE2 starts no match between the two.
    result_.pattern = (has_unix_lines_ ? "(*LF)" : "") + result_.pattern + "\\r{0}";
    return valid_ ? std::optional(std::move(result_)) : std::nullopt;
  }

 private:
  bool take(std::string_view start) {
    if (!rest_.starts_with(start)) return false;
    rest_.remove_prefix(start.size());
    return true;
  }

  std::string_view take_bytes(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view take_until(std::string_view end) {
    const std::string_view taken = take_bytes(rest_.find(end));
    take(end);
    return taken;
  }

  void translate_next() {
    const char c = rest_[0];
    const bool follows_atom = std::exchange(after_atom_, std::string_view("(|*+?{").find(c) == std::string_view::npos);
    if (std::string_view("\\[(){|*+?.^$").find(c) == std::string_view::npos) return add_literal();
    end_run();
    rest_.remove_prefix(1);
    std::string& out = result_.pattern;
    if (c == '\\') {
      out += escape();
    } else if (c == '[') {
      out += class_of(1);
    } else if (c == '^') {
      out += has_flag('m') ? line_anchor(R"(^(?!\z))") : "(?:^)";
    } else if (c == '$') {
      out += line_anchor("$");
    } else {
      if (c == '{' && !follows_atom) out += "(?:)";  // Java repeats nothing there
      out += c;
      if (c == '(') open_group();
      if (c == ')' && flags_.size() > 1) flags_.pop_back();
      if (c == '|' && flags_.size() == 1) has_required_literals_ = false;
      if (c == '*' || c == '+' || c == '{') is_bounded_ = false;
      if (c == '{') valid_ = !rest_.empty() && characters::is_digit(rest_[0]) && rest_.find('}') != std::string_view::npos;
      if (c == '{') out.append(take_until("}")) += '}';
    }
  }

  void add_literal() {
    const std::size_t before = whole_.size() - rest_.size();
    const std::string_view character = take_bytes(characters::next(rest_, 0));
    result_.pattern += character;
    if (flags_.size() > 1 || rest_.starts_with('?') || rest_.starts_with('*') || rest_.starts_with('{')) return;
    // Without repetition, no byte of a pattern matches more than a character.
    if (run_.empty()) most_before_run_ = is_bounded_ ? std::optional(before) : std::nullopt;
    run_ += character;
  }

  void end_run() {
    if (run_.size() > result_.required_literal.size()) {
      result_.required_literal = run_;
      result_.most_before_literal = most_before_run_;
    }
    run_.clear();
  }

  void open_group() {
    flags_.push_back(flags_.back());
    if (rest_.starts_with('*')) valid_ = false;
    if (!take("?")) return;
    result_.pattern += '?';
    if (!rest_.empty() && std::string_view(":=!<>").find(rest_[0]) != std::string_view::npos) return;
    has_required_literals_ = false;
    bool clears = false;
    for (const char flag : take_bytes(rest_.find_first_not_of("idmsuxU-"))) {
      clears = clears || flag == '-';
      std::erase(flags_.back(), flag);
      if (!clears) flags_.back() += flag;
      if (flag == 'U') result_.unicode_classes = true;
      else if (flag == 'd') has_unix_lines_ = !clears;
      else if (flag != 'u') result_.pattern += flag;
    }
    if (take(")")) {
      result_.pattern += ')';
      flags_.erase(flags_.end() - 2);  // the flags apply to the rest of the enclosing group
    } else if (!rest_.starts_with(':')) {
      valid_ = false;
    }
  }

  bool has_flag(char flag) const { return flags_.back().find(flag) != std::string::npos; }

  /// Anchors are enclosed in a group because PCRE2 cannot quantify them otherwise.
  std::string line_anchor(const std::string& anchor) const { return "(?:" + anchor + (has_unix_lines_ ? "" : kOutsideCrLf) + ')'; }

  /// As in Java 17, letters and digits of all scripts form words, with the combining marks that follow them (here up to three).
  std::string word_boundary() const {
    const std::string word = result_.unicode_classes ? kUnicodeWordCharacters : R"(\p{L}\p{Nd}_)";
    const std::string end_of_word = '[' + word + R"(]|[\p{L}\p{Nd}]\p{Mn}|[\p{L}\p{Nd}]\p{Mn}{2}|[\p{L}\p{Nd}]\p{Mn}{3})";
    return "(?:(?<=" + end_of_word + ")(?![" + word + R"(\p{Mn}])|(?=[)" + word + "])(?<!" + end_of_word + "))";
  }

  /// Translates what follows a backslash outside a character class.
  std::string escape() {
    if (take("b")) return word_boundary();
    if (take("B")) return "(?!" + word_boundary() + ')';
    if (result_.unicode_classes && take("w")) return std::string("[") + kUnicodeWordCharacters + ']';
    if (result_.unicode_classes && take("W")) return std::string("[^") + kUnicodeWordCharacters + ']';
    if (take("p")) return '[' + property() + ']';
    if (take("P")) return "[^" + property() + ']';
    if (rest_.empty() || std::string_view("123456789kAGZzRX").find(rest_[0]) == std::string_view::npos) return plain_escape();
    has_required_literals_ = false;
    if (take("Z")) return line_anchor("\\Z");
    if (rest_.find_first_of("AGz") == 0) return "(?:\\" + std::string(take_bytes(1)) + ')';
    return take("X") ? kGrapheme : '\\' + std::string(take_bytes(1));
  }

  /// Translates the escapes that mean the same inside a character class.
  std::string plain_escape() {
    if (rest_.empty()) valid_ = false;
    if (take("Q")) return "\\Q" + std::string(take_until("\\E")) + "\\E";
    if (take("x{")) return "\\x{" + std::string(take_until("}")) + '}';
    if (take("x")) return "\\x{" + std::string(take_digits(2)) + '}';
    if (take("u")) return unicode_escape();
    if (take("c")) return "\\c" + std::string(take_bytes(1));
    if (take("N")) return "\\N{" + std::string(take_until("}")) + '}';
    if (take("0")) {
      const std::size_t most = !rest_.empty() && rest_[0] <= '3' ? 3 : 2;
      const std::string_view digits = take_bytes(std::min(most, rest_.find_first_not_of("01234567")));
      if (digits.empty()) valid_ = false;
      return "\\o{" + std::string(digits) + '}';
    }
    if (!valid_) return {};
    const char c = rest_[0];
    const bool is_known = std::string_view("dDsSwWhHvVtnrfae").find(c) != std::string_view::npos;
    if ((characters::is_letter(c) || characters::is_digit(c)) && !is_known) valid_ = false;
    return '\\' + std::string(take_bytes(characters::next(rest_, 0)));
  }

  std::string_view take_digits(std::size_t count) {
    const std::string_view digits = take_bytes(count);
    if (digits.size() < count || std::ranges::any_of(digits, [](char c) { return characters::hex_value(c) < 0; })) valid_ = false;
    return digits;
  }

  std::string unicode_escape() {
    const auto unit = [&] {
      unsigned value = 0;
      for (const char c : take_digits(4)) value = value * 16 + (characters::hex_value(c) & 15);
      return value;
    };
    unsigned character = unit();
    if (character >= 0xd800 && character < 0xdc00 && take("\\u")) character = 0x10000 + ((character & 0x3ff) << 10) + (unit() & 0x3ff);
    std::string out = "\\o{";
    for (int shift = 18; shift >= 0; shift -= 3) out += static_cast<char>('0' + (character >> shift & 7));
    return out + '}';
  }

  std::string property() {
    std::string_view name = take("{") ? take_until("}") : take_bytes(1);
    if (has_flag('i') && (name == "Lower" || name == "Upper")) return result_.unicode_classes ? kCasedCharacters : "[:alpha:]";
    if (has_flag('i') && (name == "javaLowerCase" || name == "javaUpperCase")) return kCasedCharacters;
    if (result_.unicode_classes && name == "Punct") return "\\p{P}";
    for (const auto& [java, pcre] : kRegexProperties) {
      if (name == java) return std::string(pcre);
    }
    if (name.starts_with("Is")) name.remove_prefix(2);
    if (name.starts_with("gc=") || name.starts_with("sc=") || name.starts_with("script=")) name.remove_prefix(name.find('=') + 1);
    if (has_flag('i') && (name == "Lowercase" || name == "Uppercase")) return kCasedCharacters;
    if (has_flag('i') && (name == "Ll" || name == "Lu" || name == "Lt")) return "\\p{L&}";
    // A bare script would take in the characters that it shares with others.
    const bool is_script = name.size() > 2 && name != "Alphabetic" && name != "Ideographic" && name != "Lowercase" && name != "Uppercase" &&
                           name != "White_Space" && !name.starts_with("Emoji");
    return (is_script ? "\\p{sc:" : "\\p{") + std::string(name) + '}';
  }

  /// Translates a character class. PCRE2 has no nested classes, so these become alternatives and lookaheads.
  std::string class_of(int depth) {
    const bool negated = take("^");
    // Above U+00FF, PCRE2 mishandles \D, \S and \W in a class that also has a property.
    const bool may_have_property = whole_.find("\\p") != std::string_view::npos;
    std::string conditions;
    std::vector<std::string> inner;
    std::string members;
    const auto any_of_them = [&] {
      std::string any = members.empty() ? "" : '[' + std::exchange(members, {}) + ']';
      for (const std::string& other : std::exchange(inner, {})) any += (any.empty() ? "" : "|") + other;
      return any.empty() ? "(?s:.)" : "(?:" + any + ')';
    };
    for (bool is_first = true; is_first || !take("]"); is_first = false) {
      if (rest_.empty() || depth > kDeepestRegexClass) valid_ = false;
      if (!valid_) return {};
      if (has_flag('x') && (take(" ") || take("\t") || take("\n"))) continue;
      if (take("[")) inner.push_back(class_of(depth + 1));
      else if (take("&&")) conditions += "(?=" + any_of_them() + ')';
      else if (take("\\P")) inner.push_back("[^" + property() + ']');
      else if (result_.unicode_classes && take("\\w")) members += kUnicodeWordCharacters;
      else if (result_.unicode_classes && take("\\W")) inner.push_back(std::string("[^") + kUnicodeWordCharacters + ']');
      else if (may_have_property && (rest_.starts_with("\\D") || rest_.starts_with("\\S") || rest_.starts_with("\\W")))
        inner.emplace_back(take_bytes(2));
      else members += class_member();
    }
    if (conditions.empty() && inner.empty()) return (negated ? "[^" : "[") + members + ']';
    const std::string all = conditions + any_of_them();
    return negated ? "(?:(?!" + all + ")(?s:.))" : "(?:" + all + ')';
  }

  /// A character, a range or a named set.
  std::string class_member() {
    if (take("\\p")) return property();
    const bool is_set = rest_.size() > 1 && rest_[0] == '\\' && std::string_view("dDsSwWhHvV").find(rest_[1]) != std::string_view::npos;
    std::string member = class_character();
    if (!is_set && rest_.size() > 1 && rest_[1] != ']' && rest_[1] != '[' && take("-")) member += '-' + class_character();
    return member;
  }

  std::string class_character() {
    if (take("\\")) return plain_escape();
    const std::string character(take_bytes(characters::next(rest_, 0)));
    return std::string_view("]^-:.=").find(character[0]) == std::string_view::npos ? character : '\\' + character;
  }

  std::string_view whole_;
  std::string_view rest_;
  TranslatedRegex result_;
  bool valid_ = true;
  std::vector<std::string> flags_{""};  // the flags of the whole pattern and of each open group
  bool has_unix_lines_ = false;         // (?d)
  bool after_atom_ = false;
  bool has_required_literals_ = true;
  bool is_bounded_ = true;  // nothing so far may repeat
  std::string run_;         // the latest run of literal characters that a match must contain
  std::optional<std::size_t> most_before_run_;
};

}  // namespace

std::optional<TranslatedRegex> translate_regex(std::string_view java_pattern) { return RegexTranslator(java_pattern).run(); }

}  // namespace weir::rows
