// A query runs in a LimitedProcess. The process handles one query at a time, and the node fetches view pages from the tasks on its behalf.
//
//   query := node: 'Q' QueryOrder, page, (node: 'N', page)*
//   page  := (process: 'A' ViewQuestion, node: 'T' ViewAnswers)*, process: 'D' rows (result_values.hpp), 'R' QueryReport
//   evaluation := node: 'E' plan_id:8 page (view_requests.hpp), process: 'D' rows, which are empty if it has failed
//
// Messages are framed as those of postgres_channel.hpp, on the process's standard input.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/record/error_records.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/limited_process.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/view_survey.hpp>
#include <weir/sql/direct_plan.hpp>
#include <weir/sql/result_values.hpp>

namespace weir::shell {

/// The argument that makes the binary run as a query process.
inline constexpr std::string_view kQueryProcessWord = "query-process";

struct QueryOrder {
  std::string sql;
  bool live = false;
  bool only_plans = false;  // only the result's fields are needed
  ViewSurvey survey = {};
  bool has_checkpoints = true;
  bool from_postgres_client = false;
  std::string time_zone = "UTC";
  std::vector<std::string> search_path = {kPublicSchema};
  bool packed = false;      // otherwise the values are text
  bool paged = false;       // the result comes in pages, and may have any size
  std::string stored = {};  // the objects of the cluster's catalog; see objects_for_query()
  sql::PostgresOrder postgres = {};
  std::uint64_t plan_id = 0;  // see CachedPlan

  sql::ValueFormat format() const { return packed ? sql::ValueFormat::Packed : sql::ValueFormat::Text; }
};
WEIR_LAZY_RECORD(QueryOrder, sql, live, only_plans, survey, has_checkpoints, from_postgres_client, time_zone, search_path, packed, paged,
                 stored, postgres, plan_id);

struct ReadView {
  std::uint64_t job = 0;
  std::string name = {};
};
WEIR_LAZY_RECORD(ReadView, job, name);

/// The survey must have the view.
FoundView found_in(const ViewSurvey& survey, const ReadView& view);

struct QueryReport {
  std::string columns = {};  // packed
  std::vector<ReadView> views = {};
  std::vector<std::string> notices = {};
  std::string error = {};  // empty on success
  ErrorDetails details = {};
  bool may_succeed_later = false;
  bool has_more = false;  // another page follows
  bool is_live = false;
  bool is_constant = false;
  std::optional<sql::DirectPlan> direct = {};
  sql::PostgresReport postgres = {};
};
WEIR_LAZY_RECORD(QueryReport, columns, views, notices, error, details, may_succeed_later, has_more, is_live, is_constant, direct, postgres);

/// The node's handle of a query process. The constructor throws Failure, and the destructor kills the process. Not thread-safe.
class QueryProcess {
 public:
  struct Outcome {
    std::string rows;
    QueryReport report;
  };

  /// Call it only between queries.
  bool has_ended() const;
  /// Runs a query, and calls `check` many times per second meanwhile. If a function throws, or the process dies (Failure), the object must not
  /// be reused.
  Outcome run(const QueryOrder& order, const AskTasks& ask, const std::function<void()>& check);
  /// The same for the next page of a query that has more.
  Outcome next_page(const AskTasks& ask, const std::function<void()>& check);
  /// Applies the select list of an earlier query to a page that has rows. Returns nullopt if this process does not have the list, the
  /// result is large, or an expression fails; the whole query must then be run. Throws as run() does.
  std::optional<std::string> evaluate(std::uint64_t plan_id, const std::string& page, const std::function<void()>& check);

 private:
  Outcome exchange(char kind, const std::string& body, const AskTasks& ask, const std::function<void()>& check);

  LimitedProcess process_{kQueryProcessWord};
};

/// The main function of the query process. Returns the exit status when the node has closed the socket.
int run_query_process();

}  // namespace weir::shell
