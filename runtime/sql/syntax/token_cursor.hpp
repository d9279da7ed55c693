// The parser's position in the tokens. It also records what was expected at that position, for error messages, and how deep the tree has
// grown. A phrase is one or more upper-case keywords or symbols separated by spaces, such as "GROUP BY" or "(". A required token that is
// missing raises an SqlError.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/sql/lexer.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// Returns true for a word that cannot be a name unless it is quoted or follows a dot.
bool is_reserved(std::string_view word);
/// Returns true for a word that may follow a value or a table, and so cannot be an alias without AS. This includes all reserved words.
bool ends_item(std::string_view word);

class TokenCursor {
 public:
  explicit TokenCursor(std::vector<Token> tokens);

  Grammar grammar() const { return tokens_.back().location.script->grammar(); }
  bool is_postgres() const { return grammar() != Grammar::Weir; }

  const Token& peek(std::size_t ahead = 0) const { return tokens_[std::min(at_ + ahead, tokens_.size() - 1)]; }
  bool at(Token::Kind kind, std::size_t ahead = 0) const { return peek(ahead).kind == kind; }
  bool at(std::string_view phrase, std::size_t ahead = 0) const;
  bool at_name(std::size_t ahead = 0) const;
  /// Returns true at a parenthesis that contains a query, as opposed to a value or a join that merely begins with one.
  bool at_subquery() const;
  bool at_query(std::size_t ahead = 0) const;
  /// Returns the offset of the token after the one at `ahead`. An opening parenthesis is skipped with its contents.
  std::size_t after(std::size_t ahead) const;

  const Token& take();
  /// Consumes the phrase if all of it is present. Otherwise an error at this position lists the phrase as expected.
  bool accept(std::string_view phrase);
  /// Like accept(), but once the first word is present, the others are required.
  bool begin(std::string_view phrase);
  /// Consumes the phrase if it is present, without ever listing it in an error. For rarely used syntax.
  bool skip(std::string_view phrase);
  void expect(std::string_view phrase);
  /// Consumes and returns the first of the phrases that is present.
  std::string_view one_of(std::initializer_list<std::string_view> phrases);

  /// `what` describes the name in an error, such as "a column name".
  syntax::Name name(std::string_view what);
  /// Also accepts reserved words, for positions where no keyword is possible.
  syntax::Name any_name(std::string_view what);
  syntax::Path path(std::string_view what);
  /// `[AS] name`, or an empty name.
  syntax::Name alias();
  /// `(a, b)`
  std::vector<syntax::Name> names(std::string_view what);
  /// String literals on successive lines are concatenated.
  syntax::Name text(std::string_view what);
  std::int64_t whole_number(std::string_view what);

  /// Throws an error that lists `what`, and everything that was tried at this position, as expected.
  [[noreturn]] void fail(std::string_view what = {}) const;
  /// Throws an error at the next token, saying that Weir does not support `what`.
  [[noreturn]] void refuse(const std::string& what, const std::string& hint = {}) const;

  const Location& location() const { return peek().location; }
  /// Returns the range from `first` to the last consumed token.
  Location since(const Location& first) const { return spanning(first, tokens_[at_ == 0 ? 0 : at_ - 1].location); }
  std::size_t position() const { return at_; }
  void go_to(std::size_t position);

  /// While a Level exists, whatever is parsed is deeper in the tree.
  class Level {
   public:
    static constexpr int kQueryRule = syntax::kSubqueryDepth / 4;  // a subquery in FROM recurses through four grammar rules

    explicit Level(TokenCursor& cursor, int depth = syntax::kLevelDepth);
    ~Level();
    Level(const Level&) = delete;
    Level& operator=(const Level&) = delete;

   private:
    TokenCursor& cursor_;
    int depth_;
    int deepest_outside_;
  };
  /// What the innermost Level has parsed so far becomes the child of a new node, as `a + b` does when `+ c` follows.
  void add_link();
  /// Counts copied nodes against a limit per script, since nested copies would double a tree at each level.
  void count_copies(const syntax::Expr& tree, std::size_t copies);

  /// The WINDOW clause of the SELECT that is being parsed. The calls that name a window share it.
  using Windows = std::map<std::string, std::shared_ptr<const syntax::Over>>;
  Windows& windows() { return windows_; }

 private:
  void check_depth(int depth) const;
  std::string guess_at_typo() const;

  std::vector<Token> tokens_;
  std::vector<std::size_t> closing_;  // for each opening parenthesis, the index of its closing one or of the statement's end
  std::size_t at_ = 0;
  std::vector<std::string_view> expected_;  // the phrases that were tried at `at_`
  std::size_t bare_alias_ = 0;              // the position of the last alias without AS, which may be a mistyped keyword
  int depth_ = 0;
  int deepest_ = 0;  // the depth of what the innermost Level has parsed
  std::size_t copied_nodes_ = 0;
  Windows windows_;
};

}  // namespace weir::sql
