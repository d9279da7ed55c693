#include <weir/postgres/postgres_mirror.hpp>

#include <weir/base/text.hpp>
#include <weir/connectors/database_mirror.hpp>
#include <weir/encoding/percent.hpp>
#include <weir/postgres/mirror_dialect.hpp>
#include <weir/postgres/table_session.hpp>

namespace weir {
namespace postgres {
namespace {

/// In both forms of a connection string, the last setting counts.
Server in_database(Server server, const std::string& database) {
  std::string& text = server.connection;
  if (text.starts_with("postgresql://") || text.starts_with("postgres://")) {
    text += text.find('?') == std::string::npos ? "?dbname=" : "&dbname=";
    for (const char byte : database) append_percent_escape(text, byte);
    return server;
  }
  text += " dbname='";
  for (const char character : database) text.append(character == '\'' || character == '\\' ? "\\" : "") += character;
  text += '\'';
  return server;
}

Server created_database(const PostgresMirror& options, const StopSignal& stop) {
  Server server{options.connection, options.password, options.key_password};
  if (options.database.empty()) return server;
  Connection connection(server, stop, Connection::Mode::Transactions);
  const auto exists = [&] { return connection.exists("SELECT FROM pg_database WHERE datname = " + quote_text(options.database)); };
  try {
    if (!exists()) connection.run("CREATE DATABASE " + quote_name(options.database) + " ENCODING 'UTF8' TEMPLATE template0");
  } catch (const ServerRefusal&) {  // another mirror may have been faster
    connection.go_on();
    if (!exists()) throw;
  }
  return in_database(server, options.database);
}

class MirrorDatabase final : public databases::TargetDatabase {
 public:
  MirrorDatabase(const Server& server, const PublisherContext& context)
      : session_(server, "weir_markers", context.stop, {context.generation, context.sink}),
        server_(session_.connection()),
        sink_(context.sink) {
    server_.expect_answers_within(Duration(60'000), [] { return true; });  // DDL may take hours; keepalive detects a lost machine
    properties_ = {server_.title(), server_.value(databases::server_identity_query(databases::Product::Postgres)).value_or(""),
                   server_.value("SELECT current_database()").value_or(""), "weir_mirror", true};
    server_.run(begin_writing() +
                "SELECT pg_advisory_xact_lock(hashtext('weir markers')); CREATE TABLE IF NOT EXISTS weir_markers "
                "(lane text PRIMARY KEY, number bigint NOT NULL, sink text NOT NULL, written timestamptz NOT NULL); "
                "CREATE TABLE IF NOT EXISTS weir_mirror (id bigint PRIMARY KEY, checksum bigint NOT NULL, entry text NOT NULL); COMMIT");
  }

  const Properties& properties() const override { return properties_; }
  const databases::TargetDialect& dialect() const override { return *dialect_; }
  Rows run(const std::string& statements) override { return server_.run(statements); }

  databases::ExistingTable describe(const databases::TargetName& table) override {
    refuse_cascades(table);
    databases::ExistingTable found;
    for (const Tuple& row : run("SELECT attname, format_type(atttypid, atttypmod), attnum = ANY (conkey) FROM pg_attribute "
                                "LEFT JOIN pg_constraint ON conrelid = attrelid AND contype = 'p' "
                                "WHERE attnum > 0 AND NOT attisdropped AND attrelid = " +
                                oid_of(table))) {
      found.types[row[0].value()] = row[1].value();
      if (row[2] == "t") found.key.push_back(*row[0]);
    }
    return found;
  }

  std::string identity_of(const databases::TargetName& table) override {
    return server_.value("SELECT 'weir_mirror'::regclass::oid || '/' || " + oid_of(table) + "::oid").value_or("");
  }

  bool has_unique_index(const databases::TargetName& table) override {
    refuse_cascades(table);
    return server_.exists("SELECT FROM pg_index WHERE (indisunique OR indisexclusion) AND NOT indisprimary AND indrelid = " +
                          oid_of(table));
  }

  /// Like a logical replica, the mirror bypasses triggers and foreign keys if it may.
  void begin() override {
    role_ = server_.value(session_.begin() +
                          "DO 'BEGIN PERFORM pg_advisory_xact_lock(hashtext(''weir mirror'')); BEGIN "
                          "SET LOCAL session_replication_role = replica; EXCEPTION WHEN insufficient_privilege THEN END; END'; "
                          "SET CONSTRAINTS ALL DEFERRED; SHOW session_replication_role");
  }
  void alter(const databases::Statements& statements) override { run(joined(statements, "; ")); }
  void commit() override { run("COMMIT"); }

  std::uint64_t marker(const std::string& lane) override {
    return std::stoull(server_.value("SELECT max(number) FROM weir_markers WHERE lane = " + quote_text(lane)).value_or("0"));
  }
  void set_marker(const Parcel& parcel) override {
    run("INSERT INTO weir_markers VALUES (" + quote_text(parcel.lane) + ", " + std::to_string(parcel.number) + ", " + quote_text(sink_) +
        ", now()) ON CONFLICT (lane) DO UPDATE SET number = excluded.number, written = excluded.written");
  }
  DatabaseSession& spill_session() override { return session_; }

 private:
  std::string oid_of(const databases::TargetName& table) const { return "to_regclass(" + quote_text(dialect_->quoted(table)) + ")"; }

  /// The mirror reorders deletions and insertions, so a cascade could delete rows that the source has.
  void refuse_cascades(const databases::TargetName& table) {
    if (role_ == "replica") return;
    const Rows keys = run("SELECT conname FROM pg_constraint WHERE confdeltype IN ('c', 'n', 'd') AND confrelid = " + oid_of(table));
    if (keys.empty()) return;
    throw PermanentFailure(server_.title() + ": the ON DELETE action of the foreign key '" + keys[0][0].value() +
                           "' could lose rows; drop it, or GRANT SET ON PARAMETER session_replication_role to the user");
  }

  TableSession session_;
  Connection& server_;
  const std::string sink_;
  const std::unique_ptr<databases::TargetDialect> dialect_ = make_mirror_dialect();
  Properties properties_;
  std::optional<std::string> role_;  // the transaction's session_replication_role
};

}  // namespace
}  // namespace postgres

databases::MirrorWriterPtr PostgresMirror::writer() const {
  const auto connect = [options = *this](const PublisherContext& context) {
    return std::make_unique<postgres::MirrorDatabase>(postgres::created_database(options, context.stop), context);
  };
  const auto check = [server = postgres::Server{connection, password, key_password}](const StartCheck&, const StopSignal& stop) {
    const postgres::Connection login(server, stop, postgres::Connection::Mode::Transactions);
  };
  return databases::make_database_mirror(connect, policy, buffer_bytes, check);
}

}  // namespace weir
