#include <weir/sql/token_cursor.hpp>

#include <algorithm>
#include <charconv>
#include <utility>

#include <weir/base/error_details.hpp>
#include <weir/base/nearest_word.hpp>

namespace weir::sql {
namespace {

constexpr std::string_view kReservedWords =
    " ALL AND AS BETWEEN BY CASE CREATE CROSS DISTINCT ELSE END EXCEPT FALSE FOR FROM GROUP HAVING IN INNER INSERT INTERSECT INTO IS JOIN "
    "LATERAL LIKE LIMIT NOT NULL ON OR ORDER SELECT TABLE THEN TRUE UNION USING VALUES WHEN WHERE WITH ";
constexpr std::string_view kWordsBehindItems =
    " DROP FETCH FULL LEFT MATCH_RECOGNIZE MINUS NATURAL OFFSET OUTER QUALIFY RIGHT TABLESAMPLE WINDOW ";
constexpr std::size_t kMostCopiedNodes = 100'000;  // 30 MB
constexpr std::size_t kLongestQuotedBytes = 40;    // a longer token is not quoted in a message; the marked line shows it

bool is_listed(std::string_view list, std::string_view word) { return list.find(" " + in_capitals(word) + " ") != std::string_view::npos; }

std::string_view first_word(std::string_view phrase) { return phrase.substr(0, phrase.find(' ')); }
std::string_view other_words(std::string_view phrase) { return phrase.substr(std::min(first_word(phrase).size() + 1, phrase.size())); }
bool is_keyword_phrase(std::string_view phrase) { return phrase[0] >= 'A' && phrase[0] <= 'Z'; }

std::size_t nodes_in(const syntax::Expr& tree) {
  std::size_t nodes = 1 + tree.text.size() / sizeof(syntax::Expr) + tree.path.size();
  for (const syntax::Expr& argument : tree.arguments) nodes += nodes_in(argument);
  return nodes;
}

std::string found_text(const Token& token) {
  if (token.kind == Token::Kind::End) return "the end of the script";
  if (token.kind == Token::Kind::Text) return "a string";
  const std::string words = token.location.words();
  return words.size() > kLongestQuotedBytes ? "a long word" : "'" + words + "'";
}

}  // namespace

bool is_reserved(std::string_view word) { return is_listed(kReservedWords, word); }
bool ends_item(std::string_view word) { return is_reserved(word) || is_listed(kWordsBehindItems, word); }

TokenCursor::TokenCursor(std::vector<Token> tokens) : tokens_(std::move(tokens)), closing_(tokens_.size()) {
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < tokens_.size(); ++i) {
    if (at("(", i)) open.push_back(i);
    if (at(")", i) && !open.empty()) {
      closing_[open.back()] = i;
      open.pop_back();
    }
    if (!at(";", i) && !at(Token::Kind::End, i)) continue;
    for (const std::size_t unclosed : std::exchange(open, {})) closing_[unclosed] = i - 1;
  }
}

bool TokenCursor::at(std::string_view phrase, std::size_t ahead) const {
  for (; !phrase.empty(); phrase = other_words(phrase), ++ahead) {
    const Token& token = peek(ahead);
    if (token.kind != Token::Kind::Word && token.kind != Token::Kind::Symbol) return false;
    if (!equal_but_for_case(token.text, first_word(phrase))) return false;
  }
  return true;
}

bool TokenCursor::at_name(std::size_t ahead) const {
  return at(Token::Kind::QuotedName, ahead) || (at(Token::Kind::Word, ahead) && !is_reserved(peek(ahead).text));
}

std::size_t TokenCursor::after(std::size_t ahead) const { return at("(", ahead) ? closing_[at_ + ahead] - at_ + 1 : ahead + 1; }

bool TokenCursor::at_query(std::size_t ahead) const {
  return at("SELECT", ahead) || at("WITH", ahead) || at("VALUES", ahead) || (at("TABLE", ahead) && at_name(ahead + 1));
}

bool TokenCursor::at_subquery() const {
  if (!at("(")) return false;
  std::size_t ahead = 1;
  for (; at("(", ahead) && std::cmp_less(ahead, syntax::kDeepestNesting); ++ahead) {
    const auto follows = [&](std::string_view word) { return at(word, after(ahead)); };
    if (std::ranges::none_of(
            std::initializer_list<std::string_view>{")", "UNION", "EXCEPT", "INTERSECT", "ORDER", "LIMIT", "OFFSET", "FETCH"}, follows)) {
      return false;
    }
  }
  return at_query(ahead);
}

void TokenCursor::go_to(std::size_t position) {
  at_ = std::min(position, tokens_.size() - 1);
  expected_.clear();
}

const Token& TokenCursor::take() {
  const Token& token = peek();
  if (token.kind == Token::Kind::Fault) fail();
  go_to(at_ + 1);
  return token;
}

bool TokenCursor::skip(std::string_view phrase) {
  if (!at(phrase)) return false;
  go_to(at_ + 1 + static_cast<std::size_t>(std::ranges::count(phrase, ' ')));
  return true;
}

bool TokenCursor::accept(std::string_view phrase) {
  if (skip(phrase)) return true;
  expected_.push_back(phrase);
  return false;
}

bool TokenCursor::begin(std::string_view phrase) {
  if (!at(first_word(phrase))) return accept(phrase);
  expect(phrase);
  return true;
}

void TokenCursor::expect(std::string_view phrase) {
  for (; !phrase.empty(); phrase = other_words(phrase)) {
    if (skip(first_word(phrase))) continue;
    expected_.push_back(phrase);
    fail();
  }
}

std::string_view TokenCursor::one_of(std::initializer_list<std::string_view> phrases) {
  for (const std::string_view phrase : phrases) {
    if (accept(phrase)) return phrase;
  }
  fail();
}

syntax::Name TokenCursor::name(std::string_view what) {
  if (at(Token::Kind::Word) && !at_name()) {
    throw SqlError(sqlstate::kSyntaxError, location(),
                   "expected " + std::string(what) + ", found the reserved word " + in_capitals(peek().text) +
                       "; to use it as a name, write `" + peek().text + "`");
  }
  return any_name(what);
}

syntax::Name TokenCursor::any_name(std::string_view what) {
  if (!at(Token::Kind::Word) && !at(Token::Kind::QuotedName)) fail(what);
  const Token& token = take();
  return {token.text, token.location};
}

syntax::Path TokenCursor::path(std::string_view what) {
  syntax::Path path = {name(what)};
  while (at(".") && !at("*", 1)) {
    take();
    path.push_back(any_name("a name"));
    check_depth(static_cast<int>(path.size()) * syntax::kLevelDepth);
  }
  return path;
}

syntax::Name TokenCursor::alias() {
  if (skip("AS")) return is_postgres() ? any_name("an alias") : name("an alias");
  if (!at_name() || (at(Token::Kind::Word) && ends_item(peek().text))) return {};
  bare_alias_ = at_;
  return name("an alias");
}

std::vector<syntax::Name> TokenCursor::names(std::string_view what) {
  std::vector<syntax::Name> names;
  expect("(");
  do names.push_back(any_name(what));
  while (accept(","));
  expect(")");
  return names;
}

syntax::Name TokenCursor::text(std::string_view what) {
  if (!at(Token::Kind::Text)) fail(std::string(what) + " in single quotes");
  syntax::Name text{.text = peek().text, .location = take().location};
  const ScriptText& script = *text.location.script;
  while (at(Token::Kind::Text) && script.line_of(text.location.end) < script.line_of(location().begin)) {
    text.text += peek().text;
    text.location.end = take().location.end;
  }
  return text;
}

std::int64_t TokenCursor::whole_number(std::string_view what) {
  const std::string& digits = peek().text;
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (!at(Token::Kind::Number) || end != digits.data() + digits.size()) fail(what);
  if (error != std::errc{}) throw SqlError(sqlstate::kSyntaxError, location(), "this number is too large");
  take();
  return number;
}

std::string TokenCursor::guess_at_typo() const {
  std::vector<std::string> keywords;
  for (const std::string_view phrase : expected_) {
    if (is_keyword_phrase(phrase)) keywords.emplace_back(first_word(phrase));
  }
  if (at(Token::Kind::Word) && !is_reserved(peek().text)) {
    const auto meant = nearest_word(in_capitals(peek().text), keywords);
    if (meant && !at(*meant)) return "; did you mean " + *meant + "?";
  }
  if (bare_alias_ == 0 || bare_alias_ + 1 != at_) return "";
  const std::string& alias = tokens_[bare_alias_].text;
  const auto meant = nearest_word(in_capitals(alias), keywords);
  return meant ? "; '" + alias + "' was read as an alias: did you mean " + *meant + "?" : "";
}

void TokenCursor::fail(std::string_view what) const {
  if (at(Token::Kind::Fault)) throw SqlError(sqlstate::kSyntaxError, location(), peek().text);
  std::vector<std::string> wanted;
  if (!what.empty()) wanted.emplace_back(what);
  for (const std::string_view phrase : expected_) {
    std::string shown = is_keyword_phrase(phrase) ? std::string(phrase) : "'" + std::string(phrase) + "'";
    if (std::ranges::find(wanted, shown) == wanted.end()) wanted.push_back(std::move(shown));
  }
  std::string list;
  for (std::size_t i = 0; i < wanted.size(); ++i) list += (i == 0 ? "" : i + 1 == wanted.size() ? " or " : ", ") + wanted[i];
  throw SqlError(sqlstate::kSyntaxError, location(), "expected " + list + ", found " + found_text(peek()) + guess_at_typo());
}

void TokenCursor::refuse(const std::string& what, const std::string& hint) const {
  throw SqlError(sqlstate::kFeatureNotSupported, location(), "Weir does not support " + what, ErrorDetails{.hint = hint});
}

void TokenCursor::check_depth(int depth) const {
  if (depth <= syntax::kDeepestNesting * syntax::kLevelDepth) return;
  throw SqlError(sqlstate::kTooComplex, location(),
                 "the statement is nested more than " + std::to_string(syntax::kDeepestNesting) +
                     " levels deep here; each operator in a chain such as a + b + c, and each join, counts as a level");
}

TokenCursor::Level::Level(TokenCursor& cursor, int depth) : cursor_(cursor), depth_(depth), deepest_outside_(cursor.deepest_) {
  cursor.check_depth(cursor.depth_ + depth);
  cursor.depth_ += depth;
  cursor.deepest_ = cursor.depth_;
}

TokenCursor::Level::~Level() {
  cursor_.depth_ -= depth_;
  cursor_.deepest_ = std::max(cursor_.deepest_, deepest_outside_);
}

void TokenCursor::add_link() {
  deepest_ += syntax::kLevelDepth;
  check_depth(deepest_);
}

void TokenCursor::count_copies(const syntax::Expr& tree, std::size_t copies) {
  if (copies == 0) return;
  copied_nodes_ += nodes_in(tree) * copies;
  if (copied_nodes_ > kMostCopiedNodes)
    throw SqlError(sqlstate::kSyntaxError, tree.location,
                   "this expression would be copied for too many values of the list; write IN (...)");
}

}  // namespace weir::sql
