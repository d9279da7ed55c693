// Answers queries over a cluster's views, a few at a time and each in a process, while the thread that asked waits. While a job has no
// checkpoint to show, or restarts, it tries again for some seconds. Any thread.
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
  /// As query_process.hpp has them. Owned by those who send them; the runner counts their bytes until they are freed.
  std::shared_ptr<const std::string> rows;
  std::vector<api::QueryCut> cuts;
  std::vector<std::string> notices;
};

/// Who waits for a query.
struct QueryClient {
  int socket = -1;                               // when the other end closes it, the query ends
  const std::atomic<bool>* cancelled = nullptr;  // and when this is set
  Duration time_limit = rows::kLongestQuery;
  Duration waits_for_turn = rows::kLongestQuery;
};

class QueryRunner {
 public:
  explicit QueryRunner(AskTasks ask) : ask_(std::move(ask)) {}

  /// Takes the order's survey itself. The runner outlives the rows.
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
  std::counting_semaphore<kQueriesAtOnce> places_{kQueriesAtOnce};
  std::atomic<std::size_t> result_bytes_ = 0;
  std::mutex mutex_;  // for the next two
  std::vector<std::unique_ptr<QueryProcess>> idle_;
  std::map<std::string, SeenView> seen_;
};

/// A StartQueries.
std::unique_ptr<QueryService> start_queries(const NodeOptions& options, const AccessToken& token, AskTasks ask);

/// For the one job of `weir sql`. Without checkpoints there are only its newest rows, so a query that does not say reads those.
std::unique_ptr<QueryService> start_run_queries(AskTasks ask, sql::Reading usual);

}  // namespace weir::shell
