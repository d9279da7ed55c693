// PARTITION BY and ORDER BY, as used by OVER, Top-N, sorting and MATCH_RECOGNIZE. Value types.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/rows/partitioned_operator.hpp>
#include <weir/rows/row_order.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

struct Partitions {
  ColumnList keys = {};
  /// Processing time is not a sort column. From its position on, rows are ordered by arrival, in the direction given by `ties`.
  rows::RowOrder order = {};
  bool by_arrival = false;  // ORDER BY names processing time

  /// `columns` has one column for each sort key.
  static Partitions of(const Relation& input, const ColumnList& keys, const std::vector<syntax::SortKey>& sort_keys,
                       const ColumnList& columns);

  /// Returns the first sort column if it is an event-time attribute.
  std::optional<std::uint32_t> time_column(const Relation& input) const;
  /// Whether ORDER BY begins with event time or processing time, ascending.
  bool ascends_in_time(const Relation& input) const;

  ColumnList columns() const;
  Partitions renumbered(const ColumnList& mapping) const;
  /// Returns true if the condition reads only partition keys, and so has the same value for all rows of a partition.
  bool decides(const Expression& condition) const;

  std::string identity() const;
  /// Returns a text such as " by sales.shop in order of sales.qty DESC". It is part of state names, so its wording must not change.
  std::string text(const Relation& input) const;
  /// Returns a text such as " per sales.shop", or an empty one without keys.
  std::string per_key(const Relation& input) const;
  /// Describes the encoding of the sort keys, for Partitioning. The text is stored.
  std::string stored_order(const Relation& input) const;

  friend bool operator==(const Partitions&, const Partitions&) = default;
};

/// Builds an operator that processes its input partition by partition.
struct PartitionedStep {
  RowInput input;
  rows::Partitioning partitioning;

  /// Hash-partitions the input of `relation`. The state is described as holding rows of that input.
  static PartitionedStep of(GraphBuilder& builder, const Relation& relation, const Partitions& partitions);
  /// Adds the operator. Its output must begin with the columns of its input.
  RowStream add(GraphBuilder& builder, const std::string& name, OperatorFactory make) const;
};

/// Describes the packed values of these columns, for Partitioning. The text is stored, and stays the same when a type is only widened.
std::string stored_columns(const Relation& relation, const ColumnList& columns);

/// Formats a TTL for StateNote::until.
std::string until_unused_for(const std::optional<Duration>& time_to_live);

}  // namespace weir::sql
