// A query runs in a LimitedProcess. The process answers one query after the other, and the node asks the tasks for it.
//
//   query   := node: 'Q' QueryOrder, (process: 'A' ViewQuestion, node: 'T' ViewAnswers)*, process: 'D' rows, 'R' QueryReport
//   rows    := (size:4 bytes)*       a text for each value, row by row; the size of NULL is -1
//
// Messages are framed as those of postgres_channel.hpp, on the process's standard input.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/limited_process.hpp>
#include <weir/shell/postgres_channel.hpp>

namespace weir::shell {

/// The one argument with which the binary becomes such a process.
inline constexpr std::string_view kQueryProcessWord = "query-process";

struct QueryOrder {
  std::string sql;
  bool live = false;
  bool only_plans = false;  // the fields are wanted, and no rows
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
  std::string error = {};  // empty: there is none
  bool may_succeed_later = false;
};
WEIR_LAZY_RECORD(QueryReport, columns, cuts, notices, error, may_succeed_later);

/// Takes the next value off rows.
std::optional<std::string> take_text(PostgresFields& rows);

/// The node's end; making it throws Failure, and destroying it kills the process. One thread at a time.
class QueryProcess {
 public:
  struct Outcome {
    std::string rows;
    QueryReport report;
  };

  /// Between two queries.
  bool has_ended() const;
  /// Calls `check` many times a second. After that has thrown, or the process's end has thrown Failure, no other query may follow.
  Outcome run(const QueryOrder& order, const AskTasks& ask, const std::function<void()>& check);

 private:
  LimitedProcess process_{kQueryProcessWord};
};

/// The process's end. Returns its exit status when the node has closed the socket.
int run_query_process();

}  // namespace weir::shell
