// The relation for a table function: some columns of its input, followed by the columns that the function adds.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <weir/rows/function_layout.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

/// A table function with its arguments bound. A value type.
struct TableFunction {
  enum class Gives : std::uint8_t {
    OneForEach,  // one row per input row, with all input columns
    AnyForEach,  // any number of rows per input row, with all input columns
    OfKeys,      // rows at any time, with the PARTITION BY columns and then the input's event time, if any
    OwnRows,     // rows without any input column
  };

  std::string name;      // shown in EXPLAIN and part of the state name: "logistic regression"
  std::string identity;  // everything else that determines its results, except column indexes
  ColumnList arguments;  // the input's columns that it reads
  rows::Fields adds;
  Gives gives = Gives::OneForEach;
  /// Describes its state, if any. With `by_key`, rows are hash-partitioned by PARTITION BY, or sent to one task if there is none.
  std::optional<StateNote> state = {};
  bool by_key = false;
  bool deterministic = false;   // equal rows always give equal results, so the input may be updating
  bool starts_task = false;     // see GraphNode
  bool is_python_step = false;  // of a Python job; its identity is only its position among the steps
  /// Further tables, which are broadcast with all their columns as the operator's inputs 1, 2 and so on.
  Relations tables = {};
  bool tables_are_versions = false;  // the tables may be unbounded, and all tasks receive their rows in the same order
  std::function<OperatorFactory(const rows::FunctionLayout&)> make = {};
  bool may_store_results = false;  // accepts updating input even if it is not deterministic; see stored_results.hpp
};

/// Returns the function's result: the input columns that `gives` keeps (in input order, except for OfKeys), then `adds`.
RelationPtr apply_table_function(const RelationPtr& input, ColumnList keys, TableFunction function, const Location& location);

/// Returns the function if the relation is a step of a Python job, and otherwise null.
const TableFunction* python_step_of(const Relation& relation);

/// Returns the relation's event-time attribute, if it has one.
std::optional<std::uint32_t> event_time_column(const Relation& relation);

}  // namespace weir::sql
