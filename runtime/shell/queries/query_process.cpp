#include <weir/shell/query_process.hpp>

#include <new>

#include <malloc.h>
#include <unistd.h>

#include <weir/base/exception_text.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/shell/cluster_views.hpp>
#include <weir/wire/message.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestProcessMessage = 512 << 20;  // bytes; a page has at least one row, of up to 256 MiB
constexpr std::chrono::milliseconds kCheckEvery{50};
constexpr unsigned kOrphanLifeSeconds = rows::kLongestQuery.count() + 5;  // ends a query whose node was killed

void send_outcome(PostgresChannel& channel, const std::string& rows, const QueryReport& report) {
  channel.send('D', rows);
  channel.send('R', wire::encode(report));
  channel.flush();
  ::alarm(0);
}

/// Returns when the node asks for the next page.
void send_result_page(PostgresChannel& channel, const std::string& rows, QueryReport report) {
  report.has_more = true;
  send_outcome(channel, rows, report);
  channel.read(1);
  channel.read_body(0);
  ::alarm(kOrphanLifeSeconds);
}

QueryReport report_of_plan(const sql::ViewQuery& query, const QueryOrder& order) {
  QueryReport report{rows::packed_columns(query.fields())};
  if (order.only_plans) return report;
  report.is_live = query.reading() ? query.reading() == sql::Reading::Live : order.live || !order.has_checkpoints;
  report.is_constant = query.is_constant();
  report.direct = query.direct_plan();
  for (const sql::QueriedView* view : query.read_views()) {
    if (view->job != 0) report.views.push_back({view->job, view->name});
    if (!view->notice.empty()) report.notices.push_back(view->notice);
  }
  return report;
}

/// Runs a query inside the process. This is the only catch site there.
QueryProcess::Outcome outcome_of(const QueryOrder& order, const AskTasks& ask, PostgresChannel& channel) {
  const auto failed = [](std::string_view error, SqlState state = {}) {
    return QueryProcess::Outcome{{}, {.error = std::string(error), .sqlstate = std::string(state.code)}};
  };
  try {
    ClusterViews cluster(order.survey, ask);
    const std::vector<CatalogObject> stored = parse_links(order.stored).or_throw().defines;
    const sql::Dialect dialect = order.from_postgres_client ? sql::Dialect::Postgres : sql::Dialect::Query;
    sql::PostgresContext postgres{order.postgres, order.only_plans, order.search_path, [&] { return cluster.listed(); }};
    if (order.live) cluster.set_reading(sql::Reading::Live);  // a recursive query reads while it is planned
    sql::ViewQuery query(order.sql, cluster.views(order.search_path, stored),
                         {dialect, order.time_zone, stored, order.from_postgres_client ? &postgres : nullptr});
    if (query.reading() == sql::Reading::Checkpoint && !order.has_checkpoints)
      return failed("this job takes no checkpoints, since it runs without --state-dir; pass that option, or SET 'read' = 'live'");
    QueryReport report = report_of_plan(query, order);
    report.postgres = postgres.report();
    cluster.set_reading(report.is_live ? sql::Reading::Live : sql::Reading::Checkpoint);
    sql::ResultOptions result{order.format()};
    if (order.paged) result.on_page = [&](const std::string& rows) { send_result_page(channel, rows, report); };
    return {order.only_plans ? "" : std::move(query).run(std::move(result)), report};
  } catch (const ViewUnavailable& unavailable) {
    return {{}, {.error = unavailable.what(), .may_succeed_later = true}};
  } catch (const sql::SqlError& error) {
    const std::string_view whole = error.what();  // location() is dangling here, since the query's text is gone
    const std::string line(whole.substr(0, whole.find('\n')));
    if (line.ends_with(kTryAgain)) return {{}, {.error = line, .may_succeed_later = true}};
    if (!order.survey.is_partial || line.find("there is no table or view") == std::string::npos) return failed(line, error.state());
    return {{}, {.error = line + "; a node or task that may hold it does not respond, so try again", .may_succeed_later = true}};
  } catch (const SqlFailure& failure) {
    return failed(failure.what(), failure.state());
  } catch (const std::bad_alloc&) {
    return failed("the query exceeded its memory limit of 1 GiB", sqlstate::kOutOfMemory);
  } catch (...) {
    return failed(current_exception_text());
  }
}

template <class Message>
Message read_message(PostgresChannel& channel) {
  return wire::decode<Message>(channel.read_body(kLongestProcessMessage)).or_throw();
}

}  // namespace

FoundView found_in(const ViewSurvey& survey, const ReadView& view) {
  const SurveyedJob* job = survey.job(view.job);
  WEIR_CHECK(job != nullptr && job->view(view.name) != nullptr, "a plan reads a view that is not in its survey:", view.name);
  return {*job, *job->view(view.name)};
}

bool QueryProcess::has_ended() const { return becomes_readable(process_.socket(), {}); }

QueryProcess::Outcome QueryProcess::run(const QueryOrder& order, const AskTasks& ask, const std::function<void()>& check) {
  return exchange('Q', wire::encode(order), ask, check);
}

QueryProcess::Outcome QueryProcess::next_page(const AskTasks& ask, const std::function<void()>& check) {
  return exchange('N', "", ask, check);
}

QueryProcess::Outcome QueryProcess::exchange(char kind, const std::string& body, const AskTasks& ask, const std::function<void()>& check) {
  PostgresChannel channel(process_.socket());
  channel.read_until(std::chrono::steady_clock::now() + std::chrono::seconds(kOrphanLifeSeconds));
  try {
    channel.send(kind, body);
    while (true) {
      channel.flush();
      do check();
      while (!becomes_readable(process_.socket(), kCheckEvery));
      if (channel.read(1) != "A") break;
      channel.send('T', wire::encode(wire::ViewAnswers{.tasks = ask(read_message<wire::ViewQuestion>(channel))}));
    }
    std::string rows = channel.read_body(kLongestProcessMessage);
    channel.read(1);
    return {std::move(rows), read_message<QueryReport>(channel)};
  } catch (const ConnectionOver&) {
    throw SqlFailure(sqlstate::kInternalError, "the query process ended without a result; the machine may be out of memory");
  }
}

int run_query_process() {
  enter_limits("weir query");
  PostgresChannel channel(STDIN_FILENO);
  const AskTasks ask = [&](const wire::ViewQuestion& question) {
    channel.send('A', wire::encode(question));
    channel.flush();
    channel.read(1);
    return read_message<wire::ViewAnswers>(channel).tasks;
  };
  try {
    while (channel.read(1) == "Q") {
      ::alarm(kOrphanLifeSeconds);
      const QueryProcess::Outcome outcome = outcome_of(read_message<QueryOrder>(channel), ask, channel);
      send_outcome(channel, outcome.rows, outcome.report);
      ::malloc_trim(0);
    }
  } catch (const ConnectionOver&) {
    return kDone;
  }
  return kMisused;
}

}  // namespace weir::shell
