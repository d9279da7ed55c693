// Remembers what a query process has reported about a shape of query (query_shape.hpp), so that the node can answer later queries of that
// shape without the process, or at least without a survey. Thread-safe.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include <weir/shell/query_process.hpp>

namespace weir::shell {

struct CachedPlan {
  QueryReport report;
  std::string rows;               // of a constant query
  rows::Fields view_fields;       // of a direct plan
  std::uint64_t fingerprint = 0;  // of the survey that it was planned with
  std::uint64_t id = 0;           // under which query processes keep its select list
  /// The literals that are not values of the direct plan, by their indexes.
  std::vector<std::pair<std::size_t, std::optional<std::string>>> fixed = {};

  /// Whether the report's columns, its direct plan and the rows are valid for these literals.
  bool fits(const std::vector<sql::QueryLiteral>& literals) const;
};

/// The shape's text includes everything else of the order that its plan depends on.
sql::QueryShape shape_of_order(const QueryOrder& order);

class PlanCache {
 public:
  /// The plan is shared with the cache. Returns null if there is none.
  std::shared_ptr<const CachedPlan> find(const sql::QueryShape& shape);
  void add(const sql::QueryShape& shape, const QueryProcess::Outcome& outcome, const QueryOrder& order);

 private:
  std::mutex mutex_;
  std::unordered_map<std::string, std::shared_ptr<const CachedPlan>> plans_;
  std::size_t added_bytes_ = 0;
};

}  // namespace weir::shell
