// A query runs in a LimitedProcess. The process handles one query at a time, and the node fetches view pages from the tasks on its behalf.
//
//   query   := node: 'Q' QueryOrder, (process: 'A' ViewQuestion, node: 'T' ViewAnswers)*, process: 'D' rows, 'R' QueryReport
//   rows    := (size:4 bytes)*       a text for each value, row by row; the size of NULL is -1
//
// Messages are framed as those of postgres_channel.hpp, on the process's standard input.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/limited_process.hpp>
#include <weir/shell/postgres_channel.hpp>

namespace weir::shell {

/// The argument that makes the binary run as a query process.
inline constexpr std::string_view kQueryProcessWord = "query-process";

struct QueryOrder {
  std::string sql;
  bool live = false;
  bool only_plans = false;  // only the result's fields are needed
  std::vector<wire::TaskViews> survey = {};
  bool has_checkpoints = true;
  bool from_postgres_client = false;
  std::string time_zone = "UTC";
  std::vector<std::string> search_path = {kPublicSchema};
};
WEIR_LAZY_RECORD(QueryOrder, sql, live, only_plans, survey, has_checkpoints, from_postgres_client, time_zone, search_path);

struct QueryReport {
  std::string columns = {};  // packed
  std::vector<api::QueryCut> cuts = {};
  std::vector<std::string> notices = {};
  std::string error = {};  // empty on success
  bool may_succeed_later = false;
};
WEIR_LAZY_RECORD(QueryReport, columns, cuts, notices, error, may_succeed_later);

/// The node's handle of a query process. The constructor throws Failure, and the destructor kills the process. Not thread-safe.
class QueryProcess {
 public:
  struct Outcome {
    std::string rows;
    QueryReport report;
  };

  /// Call it only between queries.
  bool has_ended() const;
  /// Runs a query, and calls `check` many times per second meanwhile. If `check` throws, or the process dies (Failure), the object must not
  /// be reused.
  Outcome run(const QueryOrder& order, const AskTasks& ask, const std::function<void()>& check);

 private:
  LimitedProcess process_{kQueryProcessWord};
};

/// The main function of the query process. Returns the exit status when the node has closed the socket.
int run_query_process();

}  // namespace weir::shell
