// Where the parser is, what it has looked for there, and how deep the tree has grown. A phrase is one or more keywords or symbols
// with blanks between them, in capitals: "GROUP BY", "(". Whatever is not found ends in an SqlError.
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

/// A word that is no name unless it is quoted or follows a dot.
bool is_reserved(std::string_view word);
/// A word that may follow a value or a table, and so is no alias without AS. All reserved words are.
bool ends_item(std::string_view word);

class TokenCursor {
 public:
  explicit TokenCursor(std::vector<Token> tokens);

  const Token& peek(std::size_t ahead = 0) const { return tokens_[std::min(at_ + ahead, tokens_.size() - 1)]; }
  bool at(Token::Kind kind, std::size_t ahead = 0) const { return peek(ahead).kind == kind; }
  bool at(std::string_view phrase, std::size_t ahead = 0) const;
  bool at_name(std::size_t ahead = 0) const;
  /// At a parenthesis with a query in it, and not a value or a join that begins with one.
  bool at_subquery() const;
  bool at_query(std::size_t ahead = 0) const;
  /// How far ahead the token is that follows the one at `ahead`, and all that is in it if it is a parenthesis.
  std::size_t behind(std::size_t ahead) const;

  const Token& take();
  /// Takes the phrase if all of it is there. If not, a message at this place lists it as expected.
  bool accept(std::string_view phrase);
  /// The same, but if its first word is there, the others must be.
  bool begin(std::string_view phrase);
  /// Takes the phrase if it is there; it is too rare to be listed in a message.
  bool skip(std::string_view phrase);
  void expect(std::string_view phrase);
  /// Takes the first of the phrases that is there and returns it.
  std::string_view one_of(std::initializer_list<std::string_view> phrases);

  /// `what` is "a column's name", for the message.
  syntax::Name name(std::string_view what);
  /// A name where no keyword could be meant.
  syntax::Name any_name(std::string_view what);
  syntax::Path path(std::string_view what);
  /// `[AS] name`, or an empty name.
  syntax::Name alias();
  /// `(a, b)`
  std::vector<syntax::Name> names(std::string_view what);
  /// Texts on successive lines are one.
  syntax::Name text(std::string_view what);
  std::int64_t whole_number(std::string_view what);

  /// Says that `what`, or something that was looked for here, was expected.
  [[noreturn]] void fail(std::string_view what = {}) const;
  /// Says at the next word that Weir lacks `what`.
  [[noreturn]] void refuse(const std::string& what) const;

  const Place& place() const { return peek().place; }
  /// From `first` to the last word that was taken.
  Place since(const Place& first) const { return spanning(first, tokens_[at_ == 0 ? 0 : at_ - 1].place); }
  std::size_t position() const { return at_; }
  void go_to(std::size_t position);

  /// What is parsed while it lives is one level further down in the tree.
  class Level {
   public:
    explicit Level(TokenCursor& cursor);
    ~Level();
    Level(const Level&) = delete;
    Level& operator=(const Level&) = delete;

   private:
    TokenCursor& cursor_;
    int deepest_outside_;
  };
  /// What the innermost Level has parsed so far becomes the child of a new node, as `a + b` does when `+ c` follows.
  void add_link();
  /// Copies within copies would double a tree at each level, so a script may have only so many nodes copied.
  void count_copies(const syntax::Expr& tree, std::size_t copies);

  /// The WINDOW clause of the SELECT that is being parsed. The calls that name a window share it.
  using Windows = std::map<std::string, std::shared_ptr<const syntax::Over>>;
  Windows& windows() { return windows_; }

 private:
  void check_depth(int depth) const;
  std::string guess_at_typo() const;

  std::vector<Token> tokens_;
  std::vector<std::size_t> closing_;  // of each opening parenthesis, where its partner or the statement's end is
  std::size_t at_ = 0;
  std::vector<std::string_view> expected_;  // at `at_`
  std::size_t bare_alias_ = 0;              // where the last alias without AS was, which may be a mistyped keyword
  int depth_ = 0;
  int deepest_ = 0;  // of what the innermost Level has parsed
  std::size_t copied_nodes_ = 0;
  Windows windows_;
};

}  // namespace weir::sql
