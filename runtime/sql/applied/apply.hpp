// The relation of a table function: some columns of its input's rows, and those that the function adds.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <weir/rows/applying.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

/// A function with its arguments bound. A value.
struct TableFunction {
  enum class Gives : std::uint8_t {
    OneForEach,  // a row for each row, with all its columns
    AnyForEach,  // any number of rows for each row, with all its columns
    OfKeys,      // rows at any time, with the columns of PARTITION BY and then the event time, if the input has one
    OwnRows,     // rows with no column of the input
  };

  std::string name;      // in EXPLAIN and in the name of its state: "logistic regression"
  std::string identity;  // all else that decides what it does, but for the numbers of columns
  ColumnList arguments;  // the input's columns that it reads
  rows::Fields adds;
  Gives gives = Gives::OneForEach;
  /// What it keeps. With `by_key`, rows are dealt by PARTITION BY, and without that go to one task.
  std::optional<StateNote> state = {};
  bool by_key = false;
  bool deterministic = false;  // equal rows give equal results at any time, so it may get rows that change
  bool starts_task = false;    // see GraphNode
  /// Broadcast to its tasks with all their columns, as the operator's inputs from 1 on.
  Relations tables = {};
  bool tables_are_versions = false;  // they need not end, and all tasks get their rows in one order
  std::function<OperatorFactory(const rows::Applying&)> make = {};
};

/// The function's result: what `gives` keeps of the input, in the input's order except for OfKeys, and then `adds`.
RelationPtr applied(const RelationPtr& input, ColumnList keys, TableFunction function, const Place& place);

/// The column that the watermark is about.
std::optional<std::uint32_t> event_time_column(const Relation& relation);

}  // namespace weir::sql
