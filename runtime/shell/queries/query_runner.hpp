// Answers queries over a cluster's views on the threads of those who ask, a few at a time. While a job has no checkpoint to show, or
// restarts, it tries again until the query's time is over. Any thread.
#pragma once

#include <cstdint>
#include <semaphore>
#include <string>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/sql/view_tables.hpp>

namespace weir::shell {

struct QueryRows {
  rows::Fields fields;
  std::vector<sql::TextRow> rows = {};
  std::vector<api::QueryCut> cuts = {};
};

class QueryRunner {
 public:
  enum class Wanted : std::uint8_t {
    Fields,  // the query is planned, and not run
    Rows,
    RowsIfAtOnce,  // it does not wait for its turn
  };

  explicit QueryRunner(AskTasks ask) : ask_(std::move(ask)) {}

  Result<QueryRows, QueryError> answer(const std::string& sql, Wanted wanted);

 private:
  static constexpr std::ptrdiff_t kQueriesAtOnce = 4;  // a quarter of the HTTP server's threads

  Result<QueryRows, QueryError> attempt(const std::string& sql, Wanted wanted, std::chrono::steady_clock::time_point deadline) const;

  AskTasks ask_;
  std::counting_semaphore<kQueriesAtOnce> places_{kQueriesAtOnce};
};

/// A StartQueries.
std::unique_ptr<QueryService> start_queries(const NodeOptions& options, const std::string& token, AskTasks ask);

}  // namespace weir::shell
