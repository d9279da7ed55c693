#include <weir/shell/query_runner.hpp>

#include <thread>
#include <utility>

#include <poll.h>

#include <weir/base/exception_text.hpp>
#include <weir/shell/postgres_server.hpp>
#include <weir/shell/script_server.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestQueryBytes = 64 << 10;
constexpr std::chrono::milliseconds kBetweenAttempts{200};
constexpr std::chrono::seconds kLastAttempt{5};          // how long after the first attempt retries stop
constexpr std::chrono::milliseconds kLookAtClient{50};   // a shorter query is never cancelled
constexpr std::chrono::seconds kViewRemembered{30};      // long enough for a job to restart
constexpr std::size_t kMostHeldResultBytes = 256 << 20;  // results that slow clients have not fetched yet
constexpr std::size_t kSmallResultBytes = 64 << 10;      // a result this small is exempt from that limit
constexpr std::chrono::seconds kShortQuery{1};           // a process is reused only after a query this short
constexpr std::size_t kMostHttpQueries = 8;              // running and waiting: half of the HTTP server's threads for SQL
/// Long enough for short queries to pass, without holding a thread during long ones.
constexpr std::chrono::milliseconds kHttpWaitsForTurn{1000};

class QueryEnded final : public Failure {
 public:
  using Failure::Failure;
};

std::optional<QueryError> why_unwanted(const QueryClient& client) {
  if (client.cancelled != nullptr && *client.cancelled) return QueryError{{"the query was cancelled"}, QueryError::Fault::Ended};
  pollfd watched{client.socket, POLLRDHUP, 0};
  if (::poll(&watched, 1, 0) <= 0) return std::nullopt;
  return QueryError{{"the query was cancelled, since its client has closed the connection"}, QueryError::Fault::Ended};
}

std::string limit_text(Duration limit) {
  return limit.count() % 1000 == 0 ? std::to_string(limit.count() / 1000) + " s" : std::to_string(limit.count()) + " ms";
}

api::QueryResult api_result(QueryRows found) {
  api::QueryResult result{.cuts = std::move(found.cuts), .notices = std::move(found.notices)};
  for (const auto& [name, type] : found.fields) result.columns.push_back({name, rows::to_text(type.or_null())});
  for (PostgresFields values(*found.rows); !values.empty();) {
    for (std::optional<std::string>& text : result.rows.emplace_back(found.fields.size())) text = values.value();
  }
  return result;
}

class NodeQueries final : public QueryService {
 public:
  NodeQueries(const NodeOptions& options, const AccessToken& token, AskTasks ask) : runner_(std::move(ask)) {
    if (options.postgres) postgres_.emplace(options, token, runner_);
  }
  NodeQueries(AskTasks ask, sql::Reading default_reading) : runner_(std::move(ask)), default_reading_(default_reading) {}

  ScriptService* scripts() override { return &scripts_; }

  QueryAnswer answer(const api::QueryRequest& request, int client_socket) override {
    if (!http_permits_.try_acquire()) {
      return QueryError{{"this node is already handling " + std::to_string(kMostHttpQueries) + " queries over HTTP; try again"},
                        QueryError::Fault::NotNow};
    }
    QueryOrder order{
        .sql = request.sql, .live = request.live.value_or(false), .has_checkpoints = default_reading_ == sql::Reading::Checkpoint};
    auto found = runner_.answer(std::move(order), {.socket = client_socket, .waits_for_turn = kHttpWaitsForTurn});
    http_permits_.release();
    if (!found) return found.error();
    return api_result(std::move(*found));
  }

 private:
  QueryRunner runner_;
  sql::Reading default_reading_ = sql::Reading::Checkpoint;
  ScriptServer scripts_;
  std::counting_semaphore<kMostHttpQueries> http_permits_{kMostHttpQueries};
  std::optional<PostgresServer> postgres_;
};

}  // namespace

/// Between attempts the query releases its slot for others.
Result<QueryRows, QueryError> QueryRunner::answer(QueryOrder order, const QueryClient& client) {
  if (order.sql.size() > kLongestQueryBytes) return QueryError{{"the query exceeds the limit of 64 KiB"}};
  const Clock::time_point began = Clock::now();
  while (true) {
    const Clock::time_point turn_by = Clock::now() + client.waits_for_turn;
    while (!permits_.try_acquire_for(kLookAtClient)) {
      if (std::optional<QueryError> ended = why_unwanted(client)) return *ended;
      if (Clock::now() < turn_by) continue;
      return QueryError{{"this node is already running its limit of " + std::to_string(kQueriesAtOnce) + " concurrent queries; try again"},
                        QueryError::Fault::NotNow};
    }
    auto result = attempt(order, client);
    permits_.release();
    const bool is_last = Clock::now() > began + std::min<Duration>(kLastAttempt, client.time_limit);
    if (result || result.error().fault != QueryError::Fault::NotNow || is_last) return result;
    std::this_thread::sleep_for(kBetweenAttempts);
    if (std::optional<QueryError> ended = why_unwanted(client)) return *ended;
  }
}

/// Runs one attempt. This is the only catch site for a query in the node.
Result<QueryRows, QueryError> QueryRunner::attempt(QueryOrder& order, const QueryClient& client) {
  using Fault = QueryError::Fault;
  try {
    auto [rows, report] = run_in_process(order, client);
    if (!report.error.empty()) return QueryError{{report.error}, report.may_succeed_later ? Fault::NotNow : Fault::Query};
    if (rows.size() > kSmallResultBytes && result_bytes_ + rows.size() > kMostHeldResultBytes) {
      return QueryError{{"this node holds 256 MiB of results that other clients have not fetched yet; try again"}, Fault::NotNow};
    }
    return QueryRows{rows::unpacked_columns(report.columns), counted(std::move(rows)), std::move(report.cuts), std::move(report.notices)};
  } catch (const QueryEnded& ended) {
    return QueryError{{ended.what()}, Fault::Ended};
  } catch (...) {
    return QueryError{{current_exception_text()}};
  }
}

/// A process is reused only after a small query, since it may otherwise hold on to much memory.
QueryProcess::Outcome QueryRunner::run_in_process(QueryOrder& order, const QueryClient& client) {
  const Clock::time_point began = Clock::now();
  order.survey = survey();
  std::unique_ptr<QueryProcess> process = take_process();
  QueryProcess::Outcome outcome = process->run(order, ask_, [&] {
    if (Clock::now() < began + kLookAtClient) return;  // some clients half-close the connection and wait for the result
    if (const std::optional<QueryError> ended = why_unwanted(client)) throw QueryEnded(ended->message);
    if (Clock::now() > began + client.time_limit) throw QueryEnded("the query exceeded its timeout of " + limit_text(client.time_limit));
  });
  const std::lock_guard lock(mutex_);
  if (Clock::now() < began + kShortQuery && outcome.rows.size() < kSmallResultBytes) idle_.push_back(std::move(process));
  return outcome;
}

/// Asks all tasks for their views. The tasks of a job that is restarting or being changed do not respond, so recently seen views are
/// remembered. A query on them then waits instead of failing with an unknown name.
std::vector<wire::TaskViews> QueryRunner::survey() {
  std::vector<wire::TaskViews> tasks = ask_({});
  const std::lock_guard lock(mutex_);
  const Clock::time_point now = Clock::now();
  for (const wire::TaskViews& task : tasks) {
    for (const wire::ViewOutline& view : task.views) seen_[view.name] = {task.job, view.columns, now};
  }
  std::erase_if(seen_, [&](const auto& entry) { return entry.second.when + kViewRemembered < now; });
  for (const auto& [name, view] : seen_) {
    if (view.when != now) tasks.push_back({.job = view.job, .views = {{name, view.columns}}});
  }
  return tasks;
}

std::unique_ptr<QueryProcess> QueryRunner::take_process() {
  const std::lock_guard lock(mutex_);
  std::erase_if(idle_, [](const std::unique_ptr<QueryProcess>& process) { return process->has_ended(); });
  if (idle_.empty()) return std::make_unique<QueryProcess>();
  std::unique_ptr<QueryProcess> process = std::move(idle_.back());
  idle_.pop_back();
  return process;
}

std::shared_ptr<const std::string> QueryRunner::counted(std::string rows) {
  result_bytes_ += rows.size();
  return {new std::string(std::move(rows)), [this](const std::string* freed) {
            result_bytes_ -= freed->size();
            delete freed;
          }};
}

std::unique_ptr<QueryService> start_queries(const NodeOptions& options, const AccessToken& token, AskTasks ask) {
  return std::make_unique<NodeQueries>(options, token, std::move(ask));
}

std::unique_ptr<QueryService> start_run_queries(AskTasks ask, sql::Reading default_reading) {
  return std::make_unique<NodeQueries>(std::move(ask), default_reading);
}

}  // namespace weir::shell
