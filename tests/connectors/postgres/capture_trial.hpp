// A task that captures changes from a real server, which a test stops and resumes between its statements.
#pragma once

#include <thread>

#include <doctest/doctest.h>

#include <weir/operators/changelog.hpp>
#include <weir/operators/source.hpp>
#include <weir/postgres/postgres_changes.hpp>

#include "postgres/database.hpp"
#include "support/printed_errors.hpp"
#include "support/task_harness.hpp"

namespace weir::testing::capture {

using Lines = std::vector<std::string>;

struct Account {
  std::int64_t id = 0;
  std::string mail;
  std::optional<std::int64_t> cents;
};
WEIR_RECORD(Account, id, mail, cents);

inline constexpr const char* kAccountColumns = "(id bigint PRIMARY KEY, mail text, cents integer)";
inline constexpr Duration kQuickChecks{20};

/// With the row (1, 'a', 10).
inline void create_accounts(const std::string& table, const Database& server = database()) {
  server.ask("CREATE TABLE " + table + kAccountColumns + "; ALTER TABLE " + table + " REPLICA IDENTITY FULL; INSERT INTO " + table +
             " VALUES (1, 'a', 10)");
}

/// Its slot has the name of the table.
template <class T = Account>
PostgresChanges<T> changes_of(const std::string& table, const Database& server = database()) {
  return {.connection = server.connection(), .password = server.password(), .table = table, .slot = table, .check_every = kQuickChecks};
}

template <class T>
OperatorFactory factory_of(const PostgresChanges<T>& source) {
  return [source] { return std::make_unique<ReadSplits>(source.make()); };
}

/// After a snapshot: the records that it covers and that were not taken yet, such as those of a partial batch.
template <class Record>
std::vector<Record> take_until_barrier(TaskHarness& task, std::uint32_t port = 0) {
  std::vector<Record> records;
  for (Element& element : task.take_elements(port)) {
    if (std::holds_alternative<Barrier>(element)) break;
    if (!is_batch(element)) continue;
    for (const Record& record : batch_of<Record>(*std::get<BatchPtr>(element)).records) records.push_back(record);
  }
  return records;
}

class CaptureTrial {
 public:
  explicit CaptureTrial(OperatorFactory make, std::uint32_t ports = 2) : make_(std::move(make)), ports_(ports) { resume(); }
  template <class T>
  explicit CaptureTrial(const PostgresChanges<T>& source) : CaptureTrial(factory_of(source)) {}

  /// Takes a checkpoint and ends the task.
  void stop() {
    stored = task->snapshot();
    task.reset();
  }
  /// From the last checkpoint, if there is one; with `make`, as other code.
  void resume(OperatorFactory make = {}) {
    if (make) make_ = std::move(make);
    task.reset();
    std::vector<const Snapshot*> from;
    if (stored) from.push_back(&*stored);
    task = std::make_unique<TaskHarness>(make_, HarnessOptions{.inputs = 0, .ports = ports_, .batch_records = 3}, from);
  }
  template <class T>
  void resume(const PostgresChanges<T>& source) {
    resume(factory_of(source));
  }

  void run_until(const std::function<bool()>& holds) {
    for (const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(1); !holds();) {
      if (std::chrono::steady_clock::now() > until) FAIL("waited in vain; warnings: ", errors.text());
      task->task().on_wake();
      if (!task->step(2)) std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
  }

  /// At least `count` more records of a port.
  template <class Record>
  std::vector<Record> take(std::size_t count, std::uint32_t port = 0) {
    std::vector<Record> records;
    run_until([&] {
      for (auto& [record, time] : task->take<Record>(port)) records.push_back(std::move(record));
      return records.size() >= count;
    });
    return records;
  }
  /// The same for changes, as "{1, a, 10} > none".
  template <class T = Account>
  Lines read(std::size_t count, std::uint32_t port = 0) {
    Lines lines;
    for (const Change<T>& change : take<Change<T>>(count, port)) lines.push_back(describe(change.before) + " > " + describe(change.after));
    return lines;
  }

  /// Runs the task until it fails.
  std::string failure() {
    try {
      run_until([] { return false; });
    } catch (const Failure& failure) {
      return failure.what();
    }
    return {};
  }
  void await_warning(const std::string& text) {
    run_until([&] { return errors.has(text); });
  }
  OperatorFigures figures() const { return task->task().operator_metrics().at(0)->figures(); }
  std::uint64_t metric(const std::string& name) const {
    const std::vector<MetricFigures> all = figures().metrics;
    const auto found = std::ranges::find(all, name, &MetricFigures::name);
    return found == all.end() ? 0 : found->count;
  }

  PrintedErrors errors;
  std::optional<Snapshot> stored;
  std::unique_ptr<TaskHarness> task;

 private:
  OperatorFactory make_;
  std::uint32_t ports_;
};

/// Whether the slot's log is being read.
inline bool is_streaming(const std::string& slot, const Database& server = database()) {
  return !server
              .ask("SELECT FROM pg_replication_slots JOIN pg_stat_replication ON pid = active_pid WHERE state <> 'startup' AND " +
                   ("slot_name = '" + slot + "'"))
              .empty();
}

/// Resumes the task while another session runs the statements, and commits them once the task waits for one of their locks.
inline void resume_during(CaptureTrial& trial, const std::string& sql) {
  const std::unique_ptr<PGconn, decltype(&PQfinish)> other(
      PQconnectdb((database().connection() + " password=" + Database::kPassword).c_str()), PQfinish);
  PQclear(PQexec(other.get(), ("BEGIN; " + sql).c_str()));
  REQUIRE(PQtransactionStatus(other.get()) == PQTRANS_INTRANS);
  trial.resume();
  trial.run_until([] { return !database().ask("SELECT FROM pg_locks WHERE NOT granted").empty(); });
  PQclear(PQexec(other.get(), "COMMIT"));
}

inline void await_release(const std::string& slot, const Database& server = database()) {
  while (!server.ask("SELECT FROM pg_replication_slots WHERE active AND slot_name = '" + slot + "'").empty()) std::this_thread::yield();
}

}  // namespace weir::testing::capture

/// The text has this part.
#define WEIR_CHECK_SAYS(text, part) CHECK(doctest::String(std::string(text).c_str()) == doctest::Contains(part))
