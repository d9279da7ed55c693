// PARTITION BY and ORDER BY, as the relations that go by the order of rows have them. Values.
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
  /// Processing time is no column of it: rows go by their arrival from there on, and `ties` says in which direction.
  rows::RowOrder order = {};
  bool by_arrival = false;  // ORDER BY names processing time

  /// `columns` has one for each sort key.
  static Partitions of(const Relation& input, const ColumnList& keys, const std::vector<syntax::SortKey>& sort_keys,
                       const ColumnList& columns);

  /// The first column of the order, if that is event time.
  std::optional<std::uint32_t> time_column(const Relation& input) const;
  /// Whether ORDER BY begins with event time or processing time, ascending.
  bool ascends_in_time(const Relation& input) const;

  ColumnList columns() const;
  Partitions renumbered(const ColumnList& places) const;
  /// Whether a condition has the same value for all rows of a partition.
  bool decides(const Expression& condition) const;

  std::string identity() const;
  /// " by sales.shop in order of sales.qty DESC", or less.
  std::string text(const Relation& input) const;
  /// " per sales.shop", or nothing.
  std::string per_key(const Relation& input) const;
  /// What the bytes of sort keys mean, for Partitioning.
  std::string stored_order(const Relation& input) const;

  friend bool operator==(const Partitions&, const Partitions&) = default;
};

/// An operator that looks at partitions.
struct PartitionedStep {
  RowInput input;
  rows::Partitioning partitioning;

  /// Deals the input of `relation`. What the state holds is said to be its input's rows.
  static PartitionedStep of(GraphBuilder& builder, const Relation& relation, const Partitions& partitions);
  /// For an operator whose output begins with the columns of its input.
  RowStream add(GraphBuilder& builder, const std::string& name, OperatorFactory make) const;
};

/// What the packed values of these columns mean, for Partitioning. It stays the same when a type only gets wider.
std::string stored_columns(const Relation& relation, const ColumnList& columns);

/// For StateNote::until.
std::string until_unused_for(const std::optional<Duration>& time_to_live);

/// Of a relation that begins with its input's columns and has `added` more, all of which stay.
ColumnList places_with_added(const Rebuilt& input, std::size_t added);

}  // namespace weir::sql
