#include <weir/shell/query_runner.hpp>

#include <thread>
#include <utility>

#include <weir/base/exception_text.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/shell/cluster_views.hpp>
#include <weir/shell/postgres_server.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {
namespace {

constexpr std::chrono::milliseconds kBetweenAttempts{200};
constexpr std::chrono::seconds kLastAttempt{5};  // after the first, so that it has time to run

class NodeQueries final : public QueryService {
 public:
  NodeQueries(const NodeOptions& options, const std::string& token, AskTasks ask) : runner_(std::move(ask)) {
    if (options.postgres) postgres_.emplace(options, token, runner_);
  }

  QueryAnswer answer(const std::string& sql) override {
    auto found = runner_.answer(sql, QueryRunner::Wanted::RowsIfAtOnce);
    if (!found) return found.error();
    api::QueryResult result{.rows = std::move(found->rows), .cuts = std::move(found->cuts)};
    for (const auto& [name, type] : found->fields) result.columns.push_back({name, rows::to_text(type.or_null())});
    return result;
  }

 private:
  QueryRunner runner_;
  std::optional<PostgresServer> postgres_;
};

}  // namespace

Result<QueryRows, QueryError> QueryRunner::answer(const std::string& sql, Wanted wanted) {
  if (!(wanted == Wanted::RowsIfAtOnce ? places_.try_acquire() : places_.try_acquire_for(rows::kLongestQuery))) {
    return QueryError{{"this node answers " + std::to_string(kQueriesAtOnce) + " queries at once, and does now; try again"},
                      QueryError::Fault::NotNow};
  }
  const auto began = std::chrono::steady_clock::now();
  auto result = attempt(sql, wanted, began + rows::kLongestQuery);
  while (!result && result.error().fault == QueryError::Fault::NotNow && std::chrono::steady_clock::now() < began + kLastAttempt) {
    std::this_thread::sleep_for(kBetweenAttempts);
    result = attempt(sql, wanted, began + rows::kLongestQuery);
  }
  places_.release();
  return result;
}

/// The one catch site of a query.
Result<QueryRows, QueryError> QueryRunner::attempt(const std::string& sql, Wanted wanted,
                                                   std::chrono::steady_clock::time_point deadline) const {
  try {
    ClusterViews cluster(ask_, deadline);
    sql::ViewQuery query(sql, cluster.views());
    QueryRows found{query.fields()};
    if (wanted != Wanted::Fields) found.rows = std::move(query).run(deadline);
    found.cuts = cluster.cuts();
    return found;
  } catch (const ViewUnavailable& unavailable) {
    return QueryError{{unavailable.what()}, QueryError::Fault::NotNow};
  } catch (const sql::SqlError& error) {
    const std::string_view whole = error.what();  // its place outlived the query's text
    return QueryError{{std::string(whole.substr(0, whole.find('\n')))}};
  } catch (...) {
    return QueryError{{current_exception_text()}};
  }
}

std::unique_ptr<QueryService> start_queries(const NodeOptions& options, const std::string& token, AskTasks ask) {
  return std::make_unique<NodeQueries>(options, token, std::move(ask));
}

}  // namespace weir::shell
