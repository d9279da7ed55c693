// Change capture while its server is restarted, restored, busy or short of room.
#include <doctest/doctest.h>

#include <weir/postgres/capture_progress.hpp>
#include <weir/postgres/postgres_query.hpp>

#include "contract/relay.hpp"
#include "contract/server_process.hpp"
#include "postgres/capture_trial.hpp"
#include "support/effort.hpp"
#include "support/operator_driver.hpp"

using namespace weir;
using namespace weir::testing;
using namespace weir::testing::capture;

namespace {

/// A server of its own, with a job that has read the first row and is stopped, and a backup of that moment.
class Restorable {
 public:
  Restorable() {
    create_accounts("accounts", server);
    trial.emplace(changes_of("accounts", server));
    trial->read(1);
    trial->run_until([&] { return is_streaming("accounts", server); });
    trial->stop();
    REQUIRE(server.shut_down());
    output_of({"cp", "-a", server.data(), backup()});
    server.start();
  }

  void write_log(int rows) const {
    server.ask("CREATE TABLE other AS SELECT generate_series(1, " + std::to_string(rows) + "); DROP TABLE other");
  }
  void read_on(const std::string& statement) {
    write_log(20'000);
    server.ask(statement);
    trial->resume();
    trial->read(1);
    trial->stop();
  }
  void restore() {
    REQUIRE(server.shut_down());
    std::filesystem::remove_all(server.data());
    output_of({"cp", "-a", backup(), server.data()});
    server.start();
  }
  void promote() {
    REQUIRE(server.shut_down());
    std::ofstream(server.data() / "standby.signal").close();
    server.start();
    server.ask("SELECT pg_promote()");
  }
  std::string failure() {
    trial->resume();
    return trial->failure();
  }

  Database server;
  std::optional<CaptureTrial> trial;

 private:
  std::string backup() const { return server.data().string() + ".backup"; }
};

struct Named {
  std::string name;
  std::int64_t count = 0;
};
WEIR_RECORD(Named, name, count);

/// What releases before the catalog's checks stored.
struct EarlierProgress {
  std::uint32_t table = 0;
  std::vector<postgres::CopiedRange> ranges;
  postgres::RowKey last_copied;
  bool copied = false;
  postgres::LogPlace place;
};
WEIR_RECORD(EarlierProgress, table, ranges, last_copied, copied, place);

class EarlierRows final : public postgres::Rows {
 public:
  explicit EarlierRows(EarlierProgress progress) : progress_(std::move(progress)) {}
  void declare_state(OperatorContext& context) override {
    context.state().list<EarlierProgress>("capture", ChunkKind::Union) = {progress_};
  }
  void open(const std::string&, const SplitPosition&, OperatorContext&) override {}
  ReadResult read(const ValueType&, void*, std::size_t) override { return ReadResult::nothing_new(); }
  SplitPosition position() const override { return {0, 1}; }

 private:
  EarlierProgress progress_;
};

struct NoOperator final : Operator {
  void open(OperatorContext&) override {}
  void process(BatchPtr, std::uint32_t) override {}
  void on_split(const SplitEvent&) override {}
};

}  // namespace

TEST_CASE("a server shuts down while the job has confirmed nothing, also when its feed is full, and the job goes on afterwards") {
  Database server;
  create_accounts("accounts", server);
  CaptureTrial trial(changes_of("accounts", server));
  trial.read(1);
  for (const std::size_t rows : {1U, 1'000U}) {
    trial.run_until([&] { return is_streaming("accounts", server); });
    server.ask("INSERT INTO accounts SELECT n + (SELECT max(id) FROM accounts), repeat('x', 20000), 1 FROM generate_series(1, " +
               std::to_string(rows) + ") n");
    REQUIRE(server.shut_down());
    server.start();
    CHECK(trial.take<Change<Account>>(rows).size() == rows);
  }
}

TEST_CASE("a server that was restored from a backup is refused, also when its log has grown again") {
  Restorable restored;
  restored.read_on("INSERT INTO accounts VALUES (2, 'lost', 0)");
  restored.restore();
  WEIR_CHECK_SAYS(restored.failure(), "has gone back: its log ends before the job's position");
  restored.write_log(60'000);
  WEIR_CHECK_SAYS(restored.failure(), "has gone back: its log lacks transaction");
  restored.trial->task.reset();
  restored.restore();
  restored.promote();
  restored.write_log(60'000);
  WEIR_CHECK_SAYS(restored.failure(), "has gone back: it left timeline 1 at");

  create_accounts("accounts");
  restored.trial->resume(changes_of("accounts"));
  WEIR_CHECK_SAYS(restored.trial->failure(), "is no longer the same: its system identifier was");
  database().ask("DROP TABLE accounts");
}

TEST_CASE("a change that a restored server has logged before the job's place is not passed over" * weir::testing::long_only()) {
  Restorable restored;
  restored.write_log(20'000);
  const std::string end = restored.server.ask("SELECT pg_current_wal_flush_lsn()").at(0);
  restored.trial->resume();
  restored.trial->run_until([&] {
    restored.trial->task->snapshot();
    restored.trial->task->complete();
    return !restored.server.ask("SELECT FROM pg_replication_slots WHERE confirmed_flush_lsn >= '" + end + "'").empty();
  });
  restored.trial->stop();
  restored.restore();
  restored.server.ask("INSERT INTO accounts VALUES (4, 'd', 40)");
  restored.write_log(60'000);
  WEIR_CHECK_SAYS(restored.failure(), "where the job has found none");
}

TEST_CASE("a job goes on with a promoted server that has all it has read, and one that starts over replaces an invalidated slot") {
  Restorable promoted;
  promoted.read_on("INSERT INTO accounts VALUES (2, 'b', 20)");
  promoted.promote();
  promoted.server.ask("DELETE FROM accounts WHERE id = 2");
  CaptureTrial& trial = *promoted.trial;
  trial.resume();
  CHECK(trial.read(1) == Lines{"{2, b, 20} > none"});
  if (std::stoi(promoted.server.ask("SHOW server_version_num").at(0)) >= 170'000)
    CHECK(promoted.server.ask("SELECT failover FROM pg_replication_slots") == Lines{"t"});
  trial.stop();

  promoted.server.ask("ALTER SYSTEM SET max_slot_wal_keep_size = 0");
  promoted.server.ask("SELECT pg_reload_conf()");
  eventually("the slot to be invalidated", [&] {
    promoted.server.ask("SELECT pg_switch_wal(); CHECKPOINT");
    return promoted.server.ask("SELECT wal_status FROM pg_replication_slots") == Lines{"lost"};
  });
  promoted.server.ask("ALTER SYSTEM RESET max_slot_wal_keep_size");
  promoted.server.ask("SELECT pg_reload_conf()");
  WEIR_CHECK_SAYS(promoted.failure(), "it has invalidated replication slot 'accounts'");
  trial.stored.reset();
  trial.resume();
  CHECK(trial.read(1) == Lines{"none > {1, a, 10}"});
  promoted.server.ask("INSERT INTO accounts VALUES (3, 'c', 30)");
  CHECK(trial.read(1) == Lines{"none > {3, c, 30}"});
}

TEST_CASE("a job that starts now and is killed before its first checkpoint begins at its slot again") {
  create_accounts("early");
  auto source = changes_of("early");
  source.start = PostgresStart::Now;
  CaptureTrial trial(source);
  trial.run_until([] { return is_streaming("early"); });
  database().ask("INSERT INTO early VALUES (4, 'd', 40)");
  trial.read(1);
  trial.task.reset();
  await_release("early");
  database().ask("INSERT INTO early VALUES (5, 'e', 50)");
  trial.resume();
  CHECK(trial.read(2) == Lines{"none > {4, d, 40}", "none > {5, e, 50}"});
  database().ask("TRUNCATE early");
  WEIR_CHECK_SAYS(trial.failure(), "pg_drop_replication_slot('early')");
}

TEST_CASE("a job that has to wait for an open transaction names its process") {
  create_accounts("blocked");
  const std::string process = database().ask("BEGIN; CREATE TABLE blocking (n int); SELECT pg_backend_pid()").at(0);
  CaptureTrial trial(changes_of("blocked"));
  const std::string named = "the open transaction of process " + process + " (user 'weir'";
  trial.run_until([&] { return trial.figures().waits.find(named) != std::string::npos; });
  WEIR_CHECK_SAYS(trial.errors.text(), named.c_str());
  database().ask("ROLLBACK");
  CHECK(trial.read(1) == Lines{"none > {1, a, 10}"});
  CHECK(trial.figures().waits.empty());
}

TEST_CASE("a query that has to wait for a lock names the process that holds it") {
  create_accounts("locked");
  const std::string process = database().ask("BEGIN; LOCK locked; SELECT pg_backend_pid()").at(0);
  const PostgresQuery<Account> query{database().connection(), database().password(), "TABLE locked"};
  CaptureTrial trial([query] { return std::make_unique<ReadSplits>(query.make()); });
  trial.await_warning("the open transaction of process " + process);
  database().ask("ROLLBACK");
  CHECK(trial.take<Account>(1).size() == 1);
}

TEST_CASE("tables with keys of text and uuid are copied without a sort, and a query that needs too much room fails" *
          weir::testing::long_only()) {
  const std::string limited = database().connection() + " options='-c temp_file_limit=0 -c work_mem=64kB'";
  const auto copy_with_key = [&](const std::string& type) {
    const std::string table = "keyed_" + type;
    database().ask("CREATE TABLE " + table + " (name " + type + " PRIMARY KEY, count int); ALTER TABLE " + table +
                   " REPLICA IDENTITY FULL; INSERT INTO " + table + " SELECT md5(n::text)::" + type +
                   ", n FROM generate_series(1, 5000) n");
    auto source = changes_of<Named>(table);
    source.connection = limited;
    CaptureTrial trial(source);
    std::size_t first = trial.take<Change<Named>>(100).size();
    trial.stored = trial.task->snapshot();
    first += take_until_barrier<Change<Named>>(*trial.task).size();
    trial.task.reset();
    database().ask("UPDATE " + table + " SET count = 0");
    trial.resume();
    const auto rest = trial.take<Change<Named>>(5'000);
    CHECK(std::ranges::count_if(rest, [](const Change<Named>& change) { return change.before.has_value(); }) == first);
  };
  copy_with_key("text");
  copy_with_key("uuid");

  database().ask("CREATE TABLE sorted_names AS SELECT 'a' AS name, 0 AS count");
  const PostgresQuery<Named> query{limited, database().password(), "TABLE sorted_names UNION ALL (TABLE keyed_text ORDER BY count)"};
  CaptureTrial trial([query] { return std::make_unique<ReadSplits>(query.make()); });
  WEIR_CHECK_SAYS(trial.failure(), "temp_file_limit");
}

TEST_CASE("a copy that an earlier release has begun goes on in that release's order") {
  database().ask(R"(CREATE TABLE earlier (name text COLLATE "en-x-icu" PRIMARY KEY, count int); ALTER TABLE earlier REPLICA IDENTITY FULL;
                    INSERT INTO earlier VALUES ('a', 0), ('B', 0), ('c', 0); CREATE PUBLICATION earlier FOR TABLE earlier)");
  const postgres::Lsn lsn =
      postgres::parse_lsn(database().ask("SELECT lsn FROM pg_create_logical_replication_slot('earlier', 'pgoutput')").at(0));
  const auto table = static_cast<std::uint32_t>(std::stoul(database().ask("SELECT 'earlier'::regclass::oid").at(0)));
  const EarlierProgress progress{table, {{{}, lsn}}, {"B"}, false, {lsn, 0}};
  CaptureTrial trial([progress] {
    return std::make_unique<ReadSplits>(
        std::make_unique<postgres::RowSource<Change<Named>>>("earlier", std::make_unique<EarlierRows>(progress)));
  });
  trial.task->run();
  trial.stop();
  database().ask("UPDATE earlier SET count = 1");
  trial.resume(changes_of<Named>("earlier"));
  CHECK(trial.read<Named>(3) == Lines{"none > {a, 1}", "none > {c, 1}", "{B, 0} > {B, 1}"});
}

TEST_CASE("a table is silent only while its log is read to the end, and a start at the slot is stored first") {
  using Reason = ReadResult::Reason;
  create_accounts("silent");
  Relay relay(database().port());
  auto description = changes_of("silent");
  description.connection = Database::connection_to(relay.port());
  description.start = PostgresStart::Now;
  OperatorDriver context([] { return std::make_unique<NoOperator>(); }, {}, {});
  const auto source = description.make();
  dynamic_cast<LogSplits&>(*source).begin(context, {});
  const auto reader = source->open("silent", {}, context);
  const auto reason_after = [&](Reason present) {
    Batch<Change<Account>> batch;
    ReadResult result;
    eventually("another reason", [&] {
      result = reader->read(batch, 100);
      return result.state == ReadResult::State::Wait && result.reason != present;
    });
    return result.reason;
  };
  CHECK((reason_after(Reason::CannotRead) == Reason::StorePosition));
  CHECK((reason_after(Reason::CannotRead) == Reason::NothingNew));
  relay.close();
  CHECK((reason_after(Reason::NothingNew) == Reason::CannotRead));
  relay.open();
  CHECK((reason_after(Reason::CannotRead) == Reason::NothingNew));
}
