// Runs queries over a cluster's views, a few at a time and each in a process, while the calling thread waits. If a job has no checkpoint to
// read or is restarting, the query is retried for a few seconds. Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <semaphore>
#include <string>
#include <vector>

#include <weir/rows/view_rows.hpp>
#include <weir/shell/query_process.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {

struct QueryRows {
  rows::Fields fields;
  /// Packed as in query_process.hpp. Shared by whoever sends them; the runner counts their bytes until they are freed.
  std::shared_ptr<const std::string> rows;
  std::vector<api::QueryCut> cuts;
  std::vector<std::string> notices;
};

/// The client that waits for a query.
struct QueryClient {
  int socket = -1;                               // the query is cancelled when the peer closes it
  const std::atomic<bool>* cancelled = nullptr;  // the query is also cancelled when this is set
  Duration time_limit = rows::kLongestQuery;
  Duration waits_for_turn = rows::kLongestQuery;
};

class QueryRunner {
 public:
  explicit QueryRunner(AskTasks ask) : ask_(std::move(ask)) {}

  /// Fills in `order.survey` itself. The runner must outlive the returned rows.
  Result<QueryRows, QueryError> answer(QueryOrder order, const QueryClient& client);

 private:
  using Clock = std::chrono::steady_clock;
  struct SeenView {
    std::uint64_t job = 0;
    std::string columns;
    Clock::time_point when;
  };
  static constexpr std::ptrdiff_t kQueriesAtOnce = 4;

  Result<QueryRows, QueryError> attempt(QueryOrder& order, const QueryClient& client);
  QueryProcess::Outcome run_in_process(QueryOrder& order, const QueryClient& client);
  std::vector<wire::TaskViews> survey();
  std::unique_ptr<QueryProcess> take_process();
  std::shared_ptr<const std::string> counted(std::string rows);

  AskTasks ask_;
  std::counting_semaphore<kQueriesAtOnce> permits_{kQueriesAtOnce};
  std::atomic<std::size_t> result_bytes_ = 0;
  std::mutex mutex_;  // guards idle_ and seen_
  std::vector<std::unique_ptr<QueryProcess>> idle_;
  std::map<std::string, SeenView> seen_;
};

/// Has the signature of StartQueries.
std::unique_ptr<QueryService> start_queries(const NodeOptions& options, const AccessToken& token, AskTasks ask);

/// Serves queries for the single job of `weir sql`. `default_reading` is the default read mode, which is live if the job takes no checkpoints.
std::unique_ptr<QueryService> start_run_queries(AskTasks ask, sql::Reading default_reading);

}  // namespace weir::shell
