// Estimates the rows of relations from the statistics of their tables. It asks the connector of each table once. Not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <string>

#include <weir/sql/join.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/selectivity.hpp>

namespace weir::sql {

/// What a join does to each row of its left side.
struct JoinEffect {
  double matches = 1;  // the right rows that it matches
  double rows = 1;     // the rows that it becomes
};

class Estimator {
 public:
  enum class Statistics : std::uint8_t { Read, Ignore };

  explicit Estimator(Statistics statistics) : statistics_(statistics) {}

  /// The result stays valid for as long as the estimator.
  const RowEstimate& of(const RelationPtr& relation);
  /// Returns the largest estimate for the relation or any below it, so that it relies on no filter and bounds the number of changes too.
  /// It is empty if the input is unbounded or has no statistics.
  std::optional<double> most_rows(const RelationPtr& relation);
  JoinEffect effect_of(const Join& join);
  /// Returns true if any relation has been estimated.
  bool is_used() const { return !estimates_.empty(); }

 private:
  RowEstimate estimate(const Relation& relation);
  RowEstimate of_scan(const Scan& scan);
  RowEstimate of_join(const Join& join);
  RowEstimate of_union(const Relation& all);
  RowEstimate of_other(const Relation& relation);
  /// Returns the columns of both sides, and the rows of their cross product.
  RowEstimate of_pairs(const JoinClause& clause);

  Statistics statistics_;
  std::map<std::string, std::shared_ptr<const rows::TableStatistics>> tables_;  // by identity; shared with the connectors
  std::map<RelationPtr, RowEstimate> estimates_;
};

}  // namespace weir::sql
