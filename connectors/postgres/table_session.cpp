#include <weir/postgres/table_session.hpp>

#include <algorithm>
#include <ranges>

#include <weir/base/mapped.hpp>
#include <weir/postgres/table_writer.hpp>

namespace weir::postgres {
namespace {

constexpr Duration kParcelSilence{120'000};  // then the server is asked whether it is still at the statement
constexpr Duration kInquirySilence{8'000};   // of the connection that asks

}  // namespace

/// A wait for a lock is reported, a frozen worker gives up its locks, and a commit that was answered survives a crash. A parcel that takes
/// longer than the server's statement_timeout would do so at every try.
std::string begin_writing() {
  return Connection::begin() +
         "SET LOCAL statement_timeout = 0; SET LOCAL lock_timeout = '10s'; SET LOCAL idle_in_transaction_session_timeout = '30s'; "
         "SELECT WHERE CASE current_setting('synchronous_commit') WHEN 'off' "
         "THEN set_config('synchronous_commit', 'on', true) IS NULL END; ";
}

TableSession::TableSession(Server address, const std::string& markers, const StopSignal& stop, const SessionOwner& owner)
    : address_(std::move(address)), stop_(stop), server_(address_, stop_, Connection::Mode::Transactions), spilled_(server_, markers) {
  server_.expect_answers_within(kParcelSilence, [this] { return is_at_work(); });
  label_ = fence_sessions(server_, owner, LabelScope::Transaction);
}

void TableSession::transact(const std::function<void(Publisher&)>& write) {
  constexpr std::string_view kImmediate = "SET CONSTRAINTS ALL IMMEDIATE; ";
  std::string_view constraints = tables_.size() > 1 ? "SET CONSTRAINTS ALL DEFERRED; " : "";
  for (std::vector<Step> steps = plan_steps();; server_.run("ROLLBACK")) {
    transaction_ = server_.value(begin().append(constraints).append("SELECT txid_current() % 4294967296"));
    temporary_tables_ = 0;
    if (!write_tables(steps, write)) continue;
    try {
      server_.run("COMMIT");
      return;
    } catch (const ServerRefusal& refusal) {  // of a deferred constraint, which does not say for which row
      if (!is_fault_of_rows(refusal) || std::exchange(constraints, kImmediate) == kImmediate) throw;
      server_.go_on();
    }
  }
}

/// Returns false if the transaction must be repeated with the changed steps.
bool TableSession::write_tables(std::vector<Step>& steps, const std::function<void(Publisher&)>& write) {
  for (const Step& step : steps) {
    step.table->begin(step.deletes);
    write(*step.table);
  }
  for (Step& step : std::views::reverse(steps)) {
    if (step.table->finish()) continue;
    step.deletes = SessionTable::Deletes::InOrder;
    return false;
  }
  return true;
}

/// Foreign keys may be added at any time. A key that would close a cycle is ignored, so deferrable ones are considered last.
std::vector<TableSession::Step> TableSession::plan_steps() {
  std::vector<Step> steps = mapped(tables_, [](SessionTable* table) { return Step{table}; });
  if (steps.size() == 1) return steps;
  const std::string names = comma_list(tables_, [](const SessionTable* table) { return quote_text(quote_table(table->table())); });
  const std::vector<Tuple> keys = server_.run(
      "WITH sinks AS (SELECT to_regclass(name) AS id, place - 1 AS place FROM unnest(ARRAY[" + names +
      "]) WITH ORDINALITY names (name, place)) SELECT child.place, parent.place FROM pg_constraint "
      "JOIN sinks child ON child.id = conrelid JOIN sinks parent ON parent.id = confrelid WHERE contype = 'f' AND conrelid <> confrelid "
      "ORDER BY condeferrable");
  for (const Tuple& key : keys) {
    const Step& child = steps.at(std::stoul(key.at(0).value_or("0")));
    Step& parent = steps.at(std::stoul(key.at(1).value_or("0")));
    parent.deletes = SessionTable::Deletes::Last;
    if (parent.needs.contains(child.table)) continue;
    for (Step& step : steps) {
      if (step.needs.contains(child.table)) step.needs.insert(parent.needs.begin(), parent.needs.end());
    }
  }
  std::ranges::stable_sort(steps, {}, [](const Step& step) { return step.needs.size(); });
  return steps;
}

/// A table with slow triggers or indexes may need any time for a parcel. A second try would wait for the locks of the first, and then
/// take as long.
bool TableSession::is_at_work() const {
  if (!transaction_) return false;
  const std::string query =
      "SELECT FROM pg_stat_activity WHERE state = 'active' AND wait_event_type IS DISTINCT FROM 'Client' AND backend_xid::text = " +
      quote_text(*transaction_);
  try {
    Connection second(address_, stop_, Connection::Mode::Transactions);
    second.expect_answers_within(kInquirySilence);
    return second.exists(query);
  } catch (const Failure&) {  // also a refusal, which must not pass for one of the rows
    return false;
  }
}

}  // namespace weir::postgres
