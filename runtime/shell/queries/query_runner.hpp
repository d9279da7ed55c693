// Runs queries over a cluster's views while the calling thread waits. The first query of a shape runs in a process. Later ones bypass it if
// the tasks can answer them alone. If a job has no checkpoint to read or is restarting, the query is retried for up to 30 s. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <weir/shell/plan_cache.hpp>
#include <weir/shell/query_limits.hpp>
#include <weir/shell/view_reader.hpp>
#include <weir/sql/view_query.hpp>

namespace weir {
class EmbeddedJob;
class EntryStore;
struct RunOptions;
}  // namespace weir

namespace weir::shell {

/// A paged query that has more rows. One thread at a time.
struct QueryCursor;

struct QueryRows {
  rows::Fields fields;
  /// In the format of result_values.hpp. Shared by whoever sends them; the runner counts their bytes until they are freed.
  std::shared_ptr<const std::string> rows;
  std::vector<api::QueryCut> cuts;
  std::vector<std::string> notices;
  std::shared_ptr<QueryCursor> rest = {};  // null after the last page; the query ends when its last copy is dropped
  sql::PostgresReport postgres = {};
};

/// The runner must outlive all rows and snapshots that it returns.
class QueryRunner {
 public:
  /// `entries` is null outside a cluster, and otherwise outlives the runner.
  explicit QueryRunner(ViewAccess access, const EntryStore* entries = nullptr) : views_(std::move(access)), entries_(entries) {}

  /// Fills in `order.survey` and `order.stored` itself.
  Result<QueryRows, QueryError> answer(QueryOrder order, const QueryClient& client);
  /// Returns the next page, which may be empty. The time limit applies to each page.
  Result<QueryRows, QueryError> fetch(const std::shared_ptr<QueryCursor>& cursor, const QueryClient& client);
  /// The first query that succeeds with it chooses the checkpoints of all jobs, which are kept for as long as it lives.
  static std::shared_ptr<ReadSnapshot> snapshot();

  ViewReader& views() { return views_; }

 private:
  struct Query;

  QueryRows attempt(Query& query);
  QueryRows attempt_in_snapshot(Query& query, ReadSnapshot& snapshot);
  std::optional<QueryRows> answer_from_plan(Query& query, const ViewSurvey& survey);
  std::optional<std::string> evaluate_select_list(Query& query, const std::string& page);
  QueryRows answer_in_process(Query& query, const ViewSurvey& survey);
  QueryRows result_of(const QueryReport& report, std::string rows, const ViewSurvey& survey);
  AskTasks asker_for(const ViewSurvey& survey);
  std::unique_ptr<QueryProcess> take_process();
  void give_back(std::unique_ptr<QueryProcess> process);
  std::shared_ptr<QueryCursor> open_cursor(std::unique_ptr<QueryProcess> process, SurveyPtr survey);
  std::shared_ptr<const std::string> counted(std::string rows);

  ViewReader views_;
  const EntryStore* entries_;
  PlanCache plans_;
  QueryPermits permits_{kQueriesAtOnce};
  std::atomic<std::size_t> result_bytes_ = 0;
  std::atomic<std::uint64_t> last_plan_id_ = 0;
  std::mutex mutex_;  // guards these two
  std::vector<std::unique_ptr<QueryProcess>> idle_;
  std::vector<std::weak_ptr<QueryCursor>> cursors_;
};

/// Has the signature of StartQueries.
std::unique_ptr<QueryService> start_queries(const NodeOptions& options, NodeAccess node, ViewAccess views);

/// Serves queries for a standalone job. They read live state by default if it takes no checkpoints. Throws Failure.
std::shared_ptr<QueryService> start_run_queries(EmbeddedJob& job, const RunOptions& options);

}  // namespace weir::shell
