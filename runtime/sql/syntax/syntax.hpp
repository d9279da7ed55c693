// The syntax tree of a query, as values with source locations. Nothing here knows about tables or types; statement.hpp has the statements
// around queries.
//
// No tree is deeper than kDeepestNesting, including the views that it uses, so code that walks a tree may recurse. Lists (AND, OR, IN,
// CASE, UNION, VALUES) are flat, and may have many thousands of entries.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/location.hpp>

namespace weir::sql::syntax {

/// The maximum depth of a tree. Each operator in a chain such as `a + b + c`, and each join, is one level.
inline constexpr int kDeepestNesting = 300;
/// Depth is counted in these units. A subquery in FROM is half a level, because generated queries have one for each step.
inline constexpr int kLevelDepth = 8;
inline constexpr int kSubqueryDepth = 4;

/// An identifier without its quotes, in the case in which it was written.
struct Name {
  std::string text;
  Location location = {};
};

/// `a.b.c`
using Path = std::vector<Name>;
std::string text_of(const Path& path);
Location location_of(const Path& path);

/// `'key' = 'value'`
struct Option {
  Name key;
  Name value;
};

/// `/*+ OPTIONS('a' = 'b') */` has options, `/*+ BROADCAST(t) */` has words.
struct Hint {
  Name name;  // in upper case
  std::vector<Option> options = {};
  std::vector<Name> words = {};
};

/// A type as written; type_names.hpp converts it to a DataType.
struct TypeName {
  Location location = {};
  /// One spelling for each type: BOOLEAN TINYINT SMALLINT INT BIGINT FLOAT DOUBLE DECIMAL CHAR VARCHAR STRING BINARY VARBINARY BYTES
  /// DATE TIME TIMESTAMP TIMESTAMP_LTZ ROW ARRAY MAP MULTISET NULL, `INTERVAL MONTH` and `INTERVAL SECOND`.
  std::string name = {};
  std::vector<std::int64_t> numbers = {};  // in its parentheses
  std::vector<TypeName> children = {};
  std::vector<Name> fields = {};  // the field names of a ROW, one for each child
  bool not_null = false;
};

struct Query;
struct Over;

/// Operators and special syntax are calls. A negated form (NOT IN, NOT LIKE, IS NOT NULL, IS NOT DISTINCT FROM, ...) is NOT around the
/// plain one. Below, <A|B> is a Symbol. The parser fills in what was left out: the first choice, and NULL for a default.
///
///   + - (one argument or two)   * / % || = <> < <= > >=   NOT   AND, OR (two or more)
///   IS NULL, IS TRUE, IS FALSE (x)   IS DISTINCT FROM (a, b)   IS JSON (x, <VALUE|SCALAR|ARRAY|OBJECT>)
///   BETWEEN, BETWEEN SYMMETRIC (x, low, high)   IN (x, a, b, ...)   LIKE, ILIKE, SIMILAR TO (x, pattern [, escape])
///   OVERLAPS (begin, end, begin, end)   ITEM (array or map, index)   ROW, ARRAY (a, b, ...)   MAP (key, value, ...); `(a, b)` is a ROW
///   = ANY, < ALL and so on (x, y), where the parentheses hold one value, which may be an array
///   CASE (when, then, ..., else)   CASE OF (x, when, then, ..., else)
///   CAST, TRY_CAST (x) with `type`; also `x::type`   CURRENT_TIMESTAMP and its like, with or without parentheses
///   TRIM (<BOTH|LEADING|TRAILING>, characters, text)   SUBSTRING (text, from [, length])   POSITION (part, text [, from])
///   OVERLAY (text, part, from [, length])   EXTRACT (<unit>, time)   FLOOR, CEIL (x [, <unit>])
///   TIMESTAMPDIFF (<unit>, from, to)   TIMESTAMPADD (<unit>, count, time)   TIME SPAN (to, from, <unit>), for `(to - from) DAY`
///   JSON_EXISTS (json, path, <FALSE|TRUE|UNKNOWN|ERROR>)
///   JSON_VALUE (json, path, on empty <NULL|ERROR|DEFAULT>, default, on error <the same>, default); RETURNING is `type`
///   JSON_QUERY (json, path, <WITHOUT|CONDITIONAL|UNCONDITIONAL>, on empty <NULL|EMPTY ARRAY|EMPTY OBJECT|ERROR>, on error <the same>), `type`
///   JSON_OBJECT, JSON_OBJECTAGG (<NULL|ABSENT>, key, value, ...)   JSON_ARRAY, JSON_ARRAYAGG (<ABSENT|NULL>, value, ...)
///   in GROUP BY only: GROUPING SETS, ROLLUP, CUBE (a, ROW(b, c), ROW(), ...), and `()` as ROW()
///
/// Units are singular: MILLENNIUM CENTURY DECADE YEAR ISOYEAR QUARTER MONTH WEEK DAY DOW ISODOW DOY HOUR MINUTE SECOND MILLISECOND
/// MICROSECOND NANOSECOND EPOCH.
struct Expr {
  enum class Kind : std::uint8_t {
    Null,
    Boolean,    // text: TRUE or FALSE
    Number,     // text: as written, such as 12, 1.50, .5 or 1e-3; a minus right before it is a part of it
    Text,       // text: the characters
    Bytes,      // text: the bytes of x'CAFE'
    Typed,      // DATE '2025-05-06': `type` and text
    Interval,   // text: what is in the quotes, with its sign; arguments: a Symbol, or two for DAY TO MINUTE
    Symbol,     // text: a keyword as an argument
    Parameter,  // text: the number of `$1`
    Name,       // path
    Star,       // `*` or `path.*`: an item of SELECT, or in COUNT(*)
    Field,      // `(x).name`, `x[1].name`: arguments[0], and the name as path[0]
    Call,       // text: the name in capitals; path: the name as it was written, empty for operators
    Subquery,   // `(query)` as a value
    Exists,     // query
    InQuery,    // arguments[0] IN (query); also `= ANY`, and `<> ALL` under NOT
    SomeQuery,  // arguments[0] text SOME (query), where text is a comparison; ALL is NOT around SOME of the opposite comparison
  };

  Kind kind = Kind::Null;
  Location location = {};  // covers the whole expression
  std::string text = {};
  Path path = {};
  std::vector<Expr> arguments = {};
  // Copies of a tree share these.
  std::shared_ptr<const TypeName> type = {};
  std::shared_ptr<const Query> query = {};
  std::shared_ptr<const Expr> filter = {};  // FILTER (WHERE ...)
  std::shared_ptr<const Over> over = {};
  Name label = {};            // of an argument: `label => value`
  bool distinct = false;      // f(DISTINCT x)
  bool ignore_nulls = false;  // f(x IGNORE NULLS), f(x) IGNORE NULLS

  bool is_call(std::string_view name) const { return kind == Kind::Call && text == name; }
  bool is_quantified() const { return kind == Kind::Call && path.empty() && (text.ends_with(" ANY") || text.ends_with(" ALL")); }
};

struct SortKey {
  enum class Nulls : std::uint8_t { Unspecified, First, Last };
  Expr value;
  bool descending = false;
  Nulls nulls = Nulls::Unspecified;
};

struct FrameBound {
  enum class Kind : std::uint8_t { UnboundedPreceding, Preceding, CurrentRow, Following, UnboundedFollowing };
  Kind kind = Kind::CurrentRow;
  Expr distance = {};  // of Preceding and Following
  Location location = {};
};

/// The parser has put the definitions of a WINDOW clause in place of their names.
struct Over {
  enum class Frame : std::uint8_t { Unspecified, Rows, Range };
  Location location = {};
  std::vector<Expr> partition_by = {};
  std::vector<SortKey> order_by = {};
  Frame frame = Frame::Unspecified;
  FrameBound from = {.kind = FrameBound::Kind::UnboundedPreceding};
  FrameBound to = {};
};

/// `value [AS alias]`
struct Item {
  Expr value;
  Name alias = {};  // empty: none
};

/// A pattern variable or a group, with its quantifier.
struct Pattern {
  enum class Kind : std::uint8_t { Variable, Sequence, Alternatives };
  Kind kind = Kind::Variable;
  Location location = {};
  Name variable = {};
  std::vector<Pattern> parts = {};
  std::int64_t least = 1;
  std::optional<std::int64_t> most = 1;  // empty: no limit
  bool reluctant = false;
};

/// MATCH_RECOGNIZE. `FINAL x` and `RUNNING x` are calls of those names.
struct Match {
  enum class Skip : std::uint8_t { ToNextRow, PastLastRow, ToFirst, ToLast };
  Location location = {};  // the word MATCH_RECOGNIZE
  std::vector<Expr> partition_by = {};
  std::vector<SortKey> order_by = {};
  std::vector<Item> measures = {};
  bool all_rows = false;  // ALL ROWS PER MATCH
  Skip skip = Skip::ToNextRow;
  Name skip_to = {};
  Pattern pattern = {};  // always a Sequence without a quantifier
  std::optional<Expr> within = {};
  std::vector<Item> definitions = {};  // the alias is the variable
};

enum class JoinKind : std::uint8_t { Inner, Left, Right, Full, Cross };

/// An item of the FROM clause.
struct From {
  enum class Kind : std::uint8_t {
    Table,     // path, hints, as_of
    Subquery,  // query, lateral; also VALUES
    Join,      // inputs[0] and [1], join, natural, on, using_columns; a comma is Cross
    Window,    // inputs[0], partition_by, time_column; call: TUMBLE, HOP, CUMULATE or SESSION with its intervals, named ones put in order
    Unnest,    // call: UNNEST and its arguments; with_ordinality
    Function,  // call: any other `[LATERAL] TABLE(f(...))`
    Match,     // inputs[0], match
    /// A table function over inputs[0], with partition_by and order_by. `call` has its name and its other arguments, in which each Symbol
    /// TABLE stands for the next of the inputs, and `MODEL m` is a Call with that path.
    Apply,
  };

  Kind kind = Kind::Table;
  Location location = {};  // for a join, its keywords, such as LEFT JOIN
  Name alias = {};         // empty: none
  std::vector<Name> column_aliases = {};

  Path path = {};
  std::vector<Hint> hints = {};
  std::optional<Expr> as_of = {};  // FOR SYSTEM_TIME AS OF
  std::shared_ptr<const Query> query = {};
  bool lateral = false;

  std::vector<From> inputs = {};
  JoinKind join = JoinKind::Inner;
  bool natural = false;
  std::optional<Expr> on = {};
  std::vector<Name> using_columns = {};

  Expr call = {};
  std::vector<Expr> partition_by = {};
  std::vector<SortKey> order_by = {};
  Name time_column = {};
  bool with_ordinality = false;
  std::shared_ptr<const Match> match = {};
};

/// `WITH name [(columns)] AS (query)`
struct NamedQuery {
  Name name;
  std::vector<Name> columns = {};
  std::shared_ptr<const Query> query = {};
  bool recursive = false;
};

struct Query {
  enum class Kind : std::uint8_t {
    Select,  // also `TABLE t`, as SELECT * FROM t
    Values,  // rows
    Union,   // inputs, two or more, taken from left to right; all
    Except,
    Intersect,
    Nested,  // inputs[0]: a query in parentheses, where both it and this one have WITH, ORDER BY or LIMIT
  };

  Kind kind = Kind::Select;
  Location location = {};  // the word SELECT, VALUES, UNION, ...
  std::vector<NamedQuery> with = {};

  std::vector<Hint> hints = {};
  bool distinct = false;
  std::vector<Expr> distinct_on = {};  // empty after parsing, which rewrites it to QUALIFY
  std::vector<Item> items = {};
  std::optional<From> from = {};
  std::optional<Expr> where = {};
  std::vector<Expr> group_by = {};
  Location group_by_location = {};  // the words GROUP BY
  std::optional<Expr> having = {};
  std::optional<Expr> qualify = {};

  std::vector<std::vector<Expr>> rows = {};
  std::vector<Query> inputs = {};
  bool all = false;

  std::vector<SortKey> order_by = {};
  std::optional<Expr> limit = {};  // also FETCH FIRST
  std::optional<Expr> offset = {};
};

/// These format a tree as SQL that parses to the same tree. Trees that differ in more than their locations have different texts.
std::string text_of(const TypeName& type);
std::string text_of(const Expr& expression);
std::string text_of(const Over& over);
std::string text_of(const Query& query);

}  // namespace weir::sql::syntax
