#include <weir/mysql/source_server.hpp>

#include <algorithm>
#include <array>

#include <mysqld_error.h>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/mysql/table_syntax.hpp>

namespace weir::mysql::cdc {
namespace {

constexpr Duration kQueryTimeout{60'000};  // the catalog of a server with many tables is slow

void configure_session(Connection& connection) {
  connection.run(
      std::string("SET wait_timeout = 2147483, sql_quote_show_create = 1, sql_big_selects = 1, sql_mode = 'ALLOW_INVALID_DATES', ") +
      (connection.is_mariadb() ? "max_statement_time = 0" : "max_execution_time = 0") +
      "; SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
}

std::string server_id_of(Connection& connection) {
  return connection.value(connection.is_mariadb() ? "SELECT @@server_id" : "SELECT @@server_uuid").value_or("");
}

binlog::GtidSet gtids_in(const std::optional<std::string>& text) {
  const auto gtids = binlog::GtidSet::parse(text.value_or(""));
  if (!gtids) throw PermanentFailure("MySQL: the server reports a malformed set of GTIDs: " + *text);
  return *gtids;
}

/// DDL appears in the binary log before information_schema shows its result. It holds the table's metadata lock until then.
void await_ddl(Connection& connection, const TableName& name) try {
  connection.run("SHOW CREATE TABLE " + quote_table(name));
} catch (const ServerError& error) {
  constexpr std::array<unsigned, 4> kInvisible{ER_NO_SUCH_TABLE, ER_BAD_DB_ERROR, ER_TABLEACCESS_DENIED_ERROR, ER_DBACCESS_DENIED_ERROR};
  if (std::ranges::count(kInvisible, error.code()) == 0 && error.code() != ER_VIEW_INVALID) throw;
}

}  // namespace

std::uint64_t number_in(const std::optional<std::string>& value) { return parse_whole<std::uint64_t>(value.value_or("")).value_or(0); }

SourceServer::SourceServer(MySqlServer address, const StopSignal& stop)
    : address_(std::move(address)), stop_(stop), connection_(address_, stop) {
  if (connection_.version() < 50708) throw PermanentFailure(title() + " is too old; change data capture needs MySQL 5.7 or later");
  connection_.expect_answers_within(kQueryTimeout);
  configure_session(connection_);
  for (const Tuple& row : connection_.run(
           "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('log_bin', 'binlog_format', 'binlog_row_image', 'gtid_mode', 'read_only', "
           "'lower_case_table_names', 'binlog_expire_logs_seconds', 'expire_logs_days', 'log_slave_updates', 'log_replica_updates', "
           "'innodb_native_foreign_keys', 'default_storage_engine', 'basedir')"))
    variables_[row.at(0).value_or("")] = row.at(1).value_or("");
  dialect_ = {.is_mariadb = connection_.is_mariadb(),
              .has_inline_references = connection_.version() >= (connection_.is_mariadb() ? 100500 : 90000),
              .folds_names = variable("lower_case_table_names") != "0"};
  dialect_.default_engine = variable("default_storage_engine");
  id_ = server_id_of(connection_);
  identity_ = connection_.value(databases::server_identity_query(product())).value_or("");
  managed_retention_ = read_managed_retention();
  load_collations();
}

std::unique_ptr<Connection> SourceServer::connect_again() const {
  auto connection = std::make_unique<Connection>(address_, stop_);
  configure_session(*connection);
  if (server_id_of(*connection) != id_) throw Failure(title() + ": two connections to this address have reached different servers");
  return connection;
}

std::string SourceServer::variable(const std::string& name) const {
  const auto found = variables_.find(name);
  return found == variables_.end() ? "" : found->second;
}

std::vector<std::string> SourceServer::setting_problems() {
  std::vector<std::string> problems;
  const auto require = [&](const std::string& name, const std::string& value) {
    if (variable(name) == value) return;
    problems.push_back(title() + " has " + name + " = " + variable(name) + ", but change data capture needs " + name + " = " + value);
    if (variable("basedir").starts_with("/rdsdbbin/"))
      problems.back() += name == "log_bin" ? " (enable automated backups; in Aurora, set binlog_format)" : " in its parameter group";
  };
  require("log_bin", "ON");
  require("binlog_format", "ROW");
  require("binlog_row_image", "FULL");
  for (const char* name : {"log_replica_updates", "log_slave_updates"}) {
    if (variable(name) == "OFF" && is_replicating()) require(name, "ON");
  }
  return problems;
}

/// Without a value, the service deletes a file as soon as it can. The user may lack the right to read the setting.
std::optional<Duration> SourceServer::read_managed_retention() try {
  const std::vector<Tuple> rows = connection_.run("SELECT value FROM mysql.rds_configuration WHERE name = 'binlog retention hours'");
  return rows.empty() ? std::nullopt : std::optional<Duration>(std::chrono::hours(number_in(rows.front().at(0))));
} catch (const ServerError&) {
  return std::nullopt;
}

void SourceServer::load_collations() {
  const bool has_full_names = dialect_.is_mariadb && connection_.version() >= 101001;
  for (const Tuple& row :
       connection_.run(has_full_names ? "SELECT ID, FULL_COLLATION_NAME FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY"
                                      : "SELECT ID, COLLATION_NAME FROM information_schema.COLLATIONS"))
    collations_[static_cast<std::uint32_t>(number_in(row.at(0)))] = row.at(1).value_or("");
  for (const Tuple& row : connection_.run("SHOW CHARACTER SET"))
    dialect_.character_sets[row.at(0).value_or("")] = {row.at(2).value_or(""),
                                                       std::max(1U, static_cast<std::uint32_t>(number_in(row.at(3))))};
}

std::optional<Duration> SourceServer::retention() const {
  if (managed_retention_) return managed_retention_;
  const std::chrono::seconds time(
      std::max(number_in(variable("binlog_expire_logs_seconds")), number_in(variable("expire_logs_days")) * 86400));
  return time.count() > 0 ? std::optional<Duration>(time) : std::nullopt;
}

bool SourceServer::is_replicating() {
  constexpr std::size_t kApplierRunning = 11;
  try {
    const auto channels =
        connection_.run(dialect_.is_mariadb || connection_.version() < 80022 ? "SHOW SLAVE STATUS" : "SHOW REPLICA STATUS");
    return std::ranges::any_of(channels, [](const Tuple& channel) { return channel.at(kApplierRunning) == "Yes"; });
  } catch (const ServerError&) {
    return connection_.run("SHOW GLOBAL STATUS WHERE Variable_name = 'Slave_running' AND Value = 'ON'").size() == 1;  // needs no privilege
  }
}

Tuple SourceServer::log_status() {
  std::vector<Tuple> rows =
      connection_.run(dialect_.is_mariadb || connection_.version() < 80200 ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS");
  if (rows.empty()) throw Failure(title() + " has closed its binary log");
  return std::move(rows.front());
}

LogOffset SourceServer::log_end() {
  const Tuple status = log_status();
  return {status.at(0).value_or(""), number_in(status.at(1))};
}

std::vector<LogOffset> SourceServer::log_files() {
  return mapped(connection_.run("SHOW BINARY LOGS"),
                [](const Tuple& row) { return LogOffset{row.at(0).value_or(""), number_in(row.at(1))}; });
}

binlog::GtidSet SourceServer::executed_gtids() {
  return gtids_in(connection_.value(dialect_.is_mariadb ? "SELECT @@global.gtid_binlog_pos" : "SELECT @@global.gtid_executed"));
}

binlog::GtidSet SourceServer::purged_gtids() {
  return dialect_.is_mariadb ? binlog::GtidSet() : gtids_in(connection_.value("SELECT @@global.gtid_purged"));
}

void SourceServer::require_logged(const std::string& database) {
  const Tuple status = log_status();
  const auto lists = [&](std::size_t column) {
    return dialect_.folded("," + status.at(column).value_or("") + ",").find("," + database + ",") != std::string::npos;
  };
  if (status.at(2).value_or("").empty() ? lists(3) : !lists(2))
    throw PermanentFailure(title() + " does not log the database '" + database + "'; change binlog_do_db or binlog_ignore_db");
}

std::map<std::string, std::string> SourceServer::databases() {
  std::map<std::string, std::string> found;
  for (const Tuple& row : connection_.run("SELECT SCHEMA_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA"))
    found[dialect_.folded(row.at(0).value_or(""))] = row.at(1).value_or("");
  return found;
}

/// The names and engines of the base tables with this name, or of all in the database.
std::vector<Tuple> SourceServer::describe(const TableName& name) {
  return connection_.run(
      "SELECT TABLE_NAME, ENGINE FROM information_schema.TABLES WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND TABLE_SCHEMA "
      "= " +
      quote_text(name.database) + (name.table.empty() ? "" : " AND TABLE_NAME = " + quote_text(name.table)));
}

std::vector<TableName> SourceServer::tables(const std::string& database) {
  return mapped(describe({database, {}}), [&](const Tuple& row) { return TableName{database, dialect_.folded(row.at(0).value_or(""))}; });
}

std::vector<TableName> SourceServer::sequences(const std::string& database) {
  return mapped(connection_.run("SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_TYPE = 'SEQUENCE' AND TABLE_SCHEMA = " +
                                quote_text(database)),
                [&](const Tuple& row) { return TableName{database, dialect_.folded(row.at(0).value_or(""))}; });
}

bool SourceServer::has_consistent_reads(const TableName& name) {
  const std::vector<Tuple> rows = describe(name);
  return !rows.empty() && rows.front().at(1) == "InnoDB";
}

std::optional<TableSchema> SourceServer::current_schema(const TableName& name) {
  if (describe(name).empty()) {
    await_ddl(connection_, name);
    if (describe(name).empty()) return std::nullopt;
  }
  try {
    const std::vector<Token> tokens = tokenize(connection_.run("SHOW CREATE TABLE " + quote_table(name)).at(0).at(1).value_or(""), 0);
    const StatementContext context{dialect_, name.database};
    TokenCursor in{tokens};
    in.seek("table");
    context.take_table(in);
    return created_schema(name, in, context, {});
  } catch (const ServerError& error) {
    if (error.code() == ER_TABLEACCESS_DENIED_ERROR) throw UnusableTable("table '" + name.text() + "' cannot be captured: " + error.what());
    if (error.code() != ER_NO_SUCH_TABLE && error.code() != ER_BAD_DB_ERROR) throw;
    return std::nullopt;
  } catch (const UnknownSyntax& error) {
    throw UnusableTable("table '" + name.text() + "' of " + title() + " cannot be captured: " + error.what());
  }
}

std::optional<std::string> SourceServer::denial_of(const TableName& name) try {
  connection_.run("SELECT * FROM " + quote_table(name) + " LIMIT 0");
  return std::nullopt;
} catch (const ServerError& error) {
  const bool is_denied = error.code() == ER_TABLEACCESS_DENIED_ERROR || error.code() == ER_COLUMNACCESS_DENIED_ERROR;
  return is_denied ? std::optional<std::string>(error.what()) : std::nullopt;
}

std::string SourceServer::collation(std::uint32_t number) const {
  const auto found = collations_.find(number);
  return found == collations_.end() ? "" : found->second;
}

binlog::CharacterSet* SourceServer::character_set(const std::string& collation) {
  const std::string name = character_set_of(collation);
  if (name.empty() || name == "binary" || name.starts_with("utf8")) return nullptr;
  const auto convert = [this, name](const std::vector<std::string>& characters) {
    const auto conversion = [&](const std::string& bytes) {
      return "CONVERT(CONVERT(" + quote_bytes(bytes) + " USING " + quote_name(name) + ") USING utf8mb4)";
    };
    return mapped(connection_.run("SELECT " + joined(mapped(characters, conversion), ", ")).at(0),
                  [](const std::optional<std::string>& text) { return text && !text->empty() ? *text : "?"; });
  };
  return &character_sets_.try_emplace(name, name, convert).first->second;
}

std::string SourceServer::to_utf8(std::string_view text, std::uint32_t collation_number) {
  binlog::CharacterSet* characters = character_set(collation(collation_number));
  return std::string(characters == nullptr ? text : characters->to_utf8(text));
}

}  // namespace weir::mysql::cdc
