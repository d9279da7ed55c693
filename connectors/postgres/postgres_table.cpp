// Staged rows are lines of COPY's text format. With a key each has one more column, which says whether the row is gone.
#include <weir/postgres/postgres_table.hpp>

#include <algorithm>

#include <weir/base/text.hpp>

namespace weir {
namespace {

using postgres::quote_name;
using postgres::quote_names;
using postgres::quote_table;
using postgres::quote_text;

constexpr Duration kSilence{120'000};  // far longer than a statement over one parcel takes

// A wait for a lock is reported, a frozen worker gives up its locks, and a commit that was answered survives a crash.
constexpr const char* kSession =
    "SET lock_timeout = '10s'; SET idle_in_transaction_session_timeout = '30s'; SET default_transaction_isolation = 'read committed'; "
    "SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off'";

/// Applies the last staged row of each key to the table.
std::string merge_statements(const PostgresTable& options, const std::vector<std::string>& columns) {
  const std::string table = quote_table(options.table);
  const std::string key = quote_names(options.key);
  const std::string all = quote_names(columns);
  const std::string last = "(SELECT DISTINCT ON (" + key + ") * FROM pg_temp.weir_staged ORDER BY " + key + ", weir_order DESC) last";
  std::vector<std::string> updates;
  for (const std::string& column : columns) {
    if (std::ranges::count(options.key, column) == 0) updates.push_back(quote_name(column) + " = excluded." + quote_name(column));
  }
  return "DELETE FROM " + table + " WHERE (" + key + ") IN (SELECT " + key + " FROM " + last + " WHERE weir_gone); " +  //
         "INSERT INTO " + table + " (" + all + ") SELECT " + all + " FROM " + last + " WHERE NOT weir_gone " +          //
         "ON CONFLICT (" + key + ") DO " + (updates.empty() ? "NOTHING" : "UPDATE SET " + joined(updates, ", ")) + "; ";
}

class TablePublisher final : public Publisher {
 public:
  TablePublisher(const PostgresTable& options, const std::vector<std::string>& columns, const PublisherContext& context)
      : server_({options.connection, options.password}, context.stop), markers_(quote_table(options.markers)), sink_(context.sink) {
    server_.expect_answers_within(kSilence);
    server_.run(kSession);
    server_.find_table(options.table);
    require_markers();
    const std::string table = quote_table(options.table);
    const std::string all = quote_names(columns);
    if (options.key.empty()) {
      copy_ = "COPY " + table + " (" + all + ") FROM STDIN";
    } else {
      server_.run("CREATE TEMPORARY TABLE weir_staged ON COMMIT DELETE ROWS AS SELECT " + all + " FROM " + table + " WITH NO DATA; " +
                  "ALTER TABLE pg_temp.weir_staged ADD weir_gone boolean, ADD weir_order bigserial");
      copy_ = "COPY pg_temp.weir_staged (" + all + ", weir_gone) FROM STDIN";
      merge_ = merge_statements(options, columns);
    }
    // A trial without rows finds missing columns, rights and indexes before a checkpoint has rows that cannot be written.
    server_.copy_in("BEGIN; " + copy_, {});
    server_.run(merge_ + "ROLLBACK");
  }

  std::uint64_t publish(const Parcel& parcel) override {
    // The marker comes first: its row lock makes a second writer of these rows wait, and then see that they are there.
    const std::string values = quote_text(parcel.lane) + ", " + std::to_string(parcel.number) + ", " + quote_text(sink_) + ", now()";
    const auto set = server_.run("BEGIN; INSERT INTO " + markers_ + " AS marker (lane, number, sink, written) VALUES (" + values + ") " +
                                 "ON CONFLICT (lane) DO UPDATE SET number = excluded.number, written = excluded.written " +
                                 "WHERE marker.number <= " + std::to_string(parcel.after) + " RETURNING 1");
    if (set.empty()) {
      const std::uint64_t found = marker(parcel.lane);
      server_.run("ROLLBACK");
      return found;
    }
    server_.copy_in(copy_, parcel.rows);
    server_.run(merge_ + "COMMIT");
    return parcel.number;
  }

  bool has_reached(const std::string& lane, std::uint64_t number) override { return marker(lane) >= number; }

 private:
  /// Looks first, since the user may not be allowed to make tables. The lock keeps tasks from making it at the same time.
  void require_markers() {
    if (server_.run("SELECT to_regclass(" + quote_text(markers_) + ")").at(0).at(0)) return;
    server_.run("SELECT pg_advisory_xact_lock(hashtext('weir markers')); CREATE TABLE IF NOT EXISTS " + markers_ +
                " (lane text PRIMARY KEY, number bigint NOT NULL, sink text NOT NULL, written timestamptz NOT NULL)");
  }

  std::uint64_t marker(const std::string& lane) {
    const auto found = server_.run("SELECT number FROM " + markers_ + " WHERE lane = " + quote_text(lane));
    return found.empty() ? 0 : std::stoull(found[0].at(0).value_or("0"));
  }

  postgres::Connection server_;
  std::string markers_;
  std::string sink_;
  std::string copy_;
  std::string merge_;  // empty without a key
};

}  // namespace

StagingOptions PostgresTable::staging_of_rows(const ValueType& row) const {
  const std::vector<std::string> columns = postgres::column_names(row);
  for (const std::string& column : key) {
    if (field_named(row, column).type->kind == Kind::Optional)
      throw PermanentFailure("PostgreSQL: NULL is no key, so a field of .key cannot be optional: '" + column + "'");
  }
  const auto encode = [&row, end = key.empty() ? "\n" : "\tf\n"](std::string& rows, const void* record) {
    postgres::append_copy_row(rows, row, record);
    rows += end;
  };
  const auto connect = [*this, columns](const PublisherContext& context) {
    return std::make_unique<TablePublisher>(*this, columns, context);
  };
  return {.encode = encode, .connect = connect, .buffer_bytes = buffer_bytes};
}

StagingOptions PostgresTable::staging_of_changes(const ValueType& change) const {
  if (key.empty()) throw PermanentFailure("PostgreSQL: changes need the columns by which their rows are found; set .key");
  const ValuePart& before = field_named(change, "before");
  const ValuePart& after = field_named(change, "after");
  StagingOptions staging = staging_of_rows(*after.type->element);
  staging.encode = [&before, &after](std::string& rows, const void* record) {
    const auto stage = [&](const ValuePart& side, const char* end) {
      side.type->each(side.of(record), [&](const void* row) {
        postgres::append_copy_row(rows, *side.type->element, row);
        rows += end;
      });
    };
    const std::size_t size = rows.size();
    stage(after, "\tf\n");
    if (rows.size() == size) stage(before, "\tt\n");
  };
  return staging;
}

}  // namespace weir
