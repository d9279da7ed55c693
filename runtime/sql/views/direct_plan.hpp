// The plan of a query whose rows a view's tasks find alone, so that it needs no planning:
//
//   SELECT (items | COUNT(*) | COUNT(column)) FROM view [WHERE test] [ORDER BY columns] [LIMIT value] [OFFSET value]
//   test  := column (= | <> | < | <= | > | >=) value | column BETWEEN value AND value | column [NOT] (IN (values) | LIKE value)
//          | column (= ANY | <> ALL) (array) | column IS ([NOT] NULL | TRUE | FALSE) | [NOT] column
//          | (columns) (= | < | <= | > | >=) (values) | (columns) IN ((values), ...) | test (AND | OR) test
//          | whatever else the binder reduces to these forms
//   value := a literal or a parameter, with at most one CAST
//
// It is made from a query that the planner has accepted, and then serves all queries of the same shape. Values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/record/record.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/view_requests.hpp>
#include <weir/sql/query_shape.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

struct DirectValue {
  std::optional<std::uint32_t> literal = {};    // an index into the shape's literals; without it, the value is `boolean`
  std::uint32_t cast = 0;                       // a TypeId; Null if there is no cast
  std::vector<std::int64_t> cast_numbers = {};  // its length, or its precision and scale
  bool boolean = false;
  bool is_array = false;  // the literal stands for its elements
};
WEIR_LAZY_RECORD(DirectValue, literal, cast, cast_numbers, boolean, is_array);

struct DirectTest {
  std::uint32_t column = 0;
  std::uint32_t kind = 0;  // a ColumnTest::Kind
  std::vector<DirectValue> values = {};
  std::uint32_t parts = 0;  // of AnyOf and AllOf; they follow it, each with its own parts
};
WEIR_LAZY_RECORD(DirectTest, column, kind, values, parts);

struct DirectSortKey {
  std::uint32_t column = 0;
  bool descending = false;
  bool nulls_last = false;
};
WEIR_LAZY_RECORD(DirectSortKey, column, descending, nulls_last);

struct DirectPlan {
  rows::ColumnList columns = {};  // none for COUNT
  bool computes = false;          // the columns are the input of a SelectList, which also determines them
  std::vector<DirectTest> tests = {};
  std::vector<DirectSortKey> order = {};
  std::optional<DirectValue> limit = {};
  std::optional<DirectValue> offset = {};
  std::optional<std::string> postgres_zone = {};  // the session's time zone; empty unless the query has PostgreSQL's meaning
};
WEIR_LAZY_RECORD(DirectPlan, columns, computes, tests, order, limit, offset, postgres_zone);

class QueryBinder;

struct DirectContext {
  QueryBinder& binder;
  const rows::Fields& result;  // as the planner has determined it
  std::vector<QueryLiteral> literals;
};

struct DirectQuery {
  DirectPlan plan;
  rows::Expressions results;  // deterministic, over the view's columns; none for COUNT
};

/// Returns nullopt if the query has another form.
std::optional<DirectQuery> direct_query_of(const syntax::Query& query, const DirectContext& context);

/// Whether the query selects only literals, as `SELECT 1` does.
bool is_constant_query(const syntax::Query& query);

struct BoundScan {
  rows::ViewScan scan;  // its limit includes the offset
  std::int64_t offset = 0;
};

/// Returns nullopt unless each value is exactly a value of its column. Any rounding or error is left to the planner.
std::optional<BoundScan> bound_scan(const DirectPlan& plan, const rows::Fields& view, const std::vector<QueryLiteral>& literals);

}  // namespace weir::sql
