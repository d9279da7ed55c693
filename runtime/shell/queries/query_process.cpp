#include <weir/shell/query_process.hpp>

#include <map>
#include <new>

#include <malloc.h>
#include <unistd.h>

#include <weir/base/clock.hpp>
#include <weir/base/error_codes.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/shell/cluster_views.hpp>
#include <weir/shell/direct_read.hpp>
#include <weir/shell/plan_cache.hpp>
#include <weir/wire/message.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestProcessMessage = 512 << 20;  // bytes; a page has at least one row, of up to 256 MiB
constexpr std::chrono::milliseconds kCheckEvery{50};
constexpr unsigned kOrphanLifeSeconds = rows::kLongestQuery.count() + 5;  // ends a query whose node was killed
constexpr std::size_t kMostSelectLists = 256;
constexpr std::size_t kMostIdleProcessBytes = 64 << 20;  // select lists may hold large constants and buffers
constexpr Duration kLongEvaluation{2};                   // a shorter one cannot have filled much memory

/// The select lists of the direct plans that this process has made.
class SelectLists {
 public:
  void add(const QueryOrder& order, sql::SelectList list) {
    if (lists_.size() == kMostSelectLists) lists_.erase(lists_.begin());
    lists_.insert_or_assign(order.plan_id, std::pair(std::move(list), order.format()));
  }

  /// An error is reported by the query that the node then runs.
  std::string evaluate(std::string_view request) try {
    const auto found = lists_.find(static_cast<std::uint64_t>(PostgresFields(request).number(8)));
    if (found == lists_.end()) return "";
    auto& [list, format] = found->second;
    std::string rows = list.evaluate(request.substr(8), format);
    return rows.size() > kMostDirectBytes ? "" : std::move(rows);
  } catch (const std::exception&) {
    lists_.clear();
    return "";
  }

  void release_memory() {
    if (const auto heap = ::mallinfo2(); heap.uordblks + heap.hblkhd > kMostIdleProcessBytes) lists_.clear();
    ::malloc_trim(0);
  }

 private:
  std::map<std::uint64_t, std::pair<sql::SelectList, sql::ValueFormat>> lists_;  // by the plan's id
};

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

std::optional<sql::BoundScan> direct_scan_of(const sql::ViewQuery& query, const QueryOrder& order) {
  const std::optional<sql::DirectPlan>& plan = query.direct_plan();
  return plan ? sql::bound_scan(*plan, query.read_views().front()->fields, shape_of_order(order).literals) : std::nullopt;
}

/// Runs a query inside the process, and reports all its errors.
QueryProcess::Outcome outcome_of(const QueryOrder& order, const AskTasks& ask, PostgresChannel& channel, SelectLists& lists) {
  const auto failed = [](std::string_view error, const SharedErrorDetails& details = {}) {
    return QueryProcess::Outcome{{}, {.error = std::string(error), .details = *details}};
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
    if (!order.only_plans) report.notices.insert(report.notices.end(), postgres.warnings.begin(), postgres.warnings.end());
    cluster.set_reading(report.is_live ? sql::Reading::Live : sql::Reading::Checkpoint);
    if (auto bound = direct_scan_of(query, order)) cluster.set_direct_scan(std::move(bound->scan));
    if (auto list = query.take_select_list()) lists.add(order, *std::move(list));
    sql::ResultOptions result{order.format()};
    if (order.paged) result.on_page = [&](const std::string& rows) { send_result_page(channel, rows, report); };
    return {order.only_plans ? "" : std::move(query).run(std::move(result)), report};
  } catch (const ViewUnavailable& unavailable) {
    return {{}, {.error = unavailable.what(), .details = *unavailable.details(), .may_succeed_later = true}};
  } catch (const sql::SqlError& error) {
    const std::string_view whole = error.what();  // location() is dangling here, since the query's text is gone
    const std::string line(whole.substr(0, whole.find('\n')));
    if (error.is(error_codes::kViewUnavailable) || error.is(error_codes::kJobIdle))
      return {{}, {.error = line, .details = {.code = error.details()->code}, .may_succeed_later = true}};
    if (!order.survey.is_partial || !error.is(error_codes::kUnknownRelation)) return failed(line, error.details());
    return {{}, {.error = line + "; a node or task that may hold it does not respond, so try again", .may_succeed_later = true}};
  } catch (const Failure& failure) {
    return failed(failure.what(), failure.details());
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

std::optional<std::string> QueryProcess::evaluate(std::uint64_t plan_id, const std::string& page, const std::function<void()>& check) {
  std::string rows = exchange('E', big_endian(static_cast<std::int64_t>(plan_id), 8) + page, nullptr, check).rows;
  return rows.empty() ? std::nullopt : std::optional(std::move(rows));
}

QueryProcess::Outcome QueryProcess::exchange(char kind, const std::string& body, const AskTasks& ask, const std::function<void()>& check) {
  PostgresChannel channel(process_.socket());
  channel.start_reading_ahead();  // the two sides take turns, so nothing is left over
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
    if (kind == 'E') return {std::move(rows), {}};
    channel.read(1);
    return {std::move(rows), read_message<QueryReport>(channel)};
  } catch (const ConnectionOver&) {
    throw SqlFailure(sqlstate::kInternalError, "the query process ended without a result; the machine may be out of memory");
  }
}

int run_query_process() {
  enter_limits("weir query");
  PostgresChannel channel(STDIN_FILENO);
  channel.start_reading_ahead();
  const AskTasks ask = [&](const wire::ViewQuestion& question) {
    channel.send('A', wire::encode(question));
    channel.flush();
    channel.read(1);
    return read_message<wire::ViewAnswers>(channel).tasks;
  };
  SelectLists lists;
  try {
    for (std::string kind = channel.read(1); kind == "Q" || kind == "E"; kind = channel.read(1)) {
      ::alarm(kOrphanLifeSeconds);
      const ProcessingTime began = steady_now();
      if (kind == "E") {
        channel.send('D', lists.evaluate(channel.read_body(kLongestProcessMessage)));
        channel.flush();
        ::alarm(0);
      } else {
        const QueryProcess::Outcome outcome = outcome_of(read_message<QueryOrder>(channel), ask, channel, lists);
        send_outcome(channel, outcome.rows, outcome.report);
      }
      if (kind == "Q" || steady_now() - began > kLongEvaluation) lists.release_memory();
    }
  } catch (const ConnectionOver&) {
    return kDone;
  }
  return kMisused;
}

}  // namespace weir::shell
