// The plan of a query that a view's tasks answer completely, so that it evaluates no expression and needs no process of its own:
//
//   SELECT (columns | COUNT(*)) FROM view [WHERE test AND ...] [LIMIT value]
//   test  := column (= | <> | < | <= | > | >=) value | column IN (values) | column BETWEEN value AND value
//          | column IS [NOT] NULL | [NOT] column
//   value := a literal or a parameter, with at most one CAST
//
// It is made from a query that the planner has accepted, and then serves all queries of the same shape. Values.
#pragma once

#include <optional>
#include <vector>

#include <weir/record/record.hpp>
#include <weir/rows/view_requests.hpp>
#include <weir/sql/query_shape.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

struct DirectValue {
  std::optional<std::uint32_t> literal = {};  // an index into the shape's literals; without it, the value is `boolean`
  std::uint32_t cast = 0;                     // a TypeId; Null if there is no cast
  bool boolean = false;
};
WEIR_LAZY_RECORD(DirectValue, literal, cast, boolean);

struct DirectTest {
  std::uint32_t column = 0;
  std::uint32_t kind = 0;  // a ColumnTest::Kind
  std::vector<DirectValue> values = {};
};
WEIR_LAZY_RECORD(DirectTest, column, kind, values);

struct DirectPlan {
  rows::ColumnList columns = {};  // none for COUNT(*)
  std::vector<DirectTest> tests = {};
  std::optional<DirectValue> limit = {};
};
WEIR_LAZY_RECORD(DirectPlan, columns, tests, limit);

/// Returns nullopt if the query has another form.
std::optional<DirectPlan> direct_plan_of(const syntax::Query& query, const rows::Fields& view, const std::vector<QueryLiteral>& literals);

/// Whether the query selects only literals, as `SELECT 1` does.
bool is_constant_query(const syntax::Query& query);

/// Returns nullopt unless each value is exactly a value of its column. Any rounding, time zone or error is left to the planner.
std::optional<rows::ViewScan> bound_scan(const DirectPlan& plan, const rows::Fields& view, const std::vector<QueryLiteral>& literals);

}  // namespace weir::sql
