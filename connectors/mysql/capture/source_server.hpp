// One server whose log is captured, and the ordinary connection on which the capture queries it. One thread.
#pragma once

#include <weir/mysql/character_set.hpp>
#include <weir/mysql/column_syntax.hpp>
#include <weir/mysql/connection.hpp>

namespace weir::mysql::cdc {

using binlog::LogOffset;

class UnusableTable : public PermanentFailure {
 public:
  using PermanentFailure::PermanentFailure;
};

class SourceServer {
 public:
  /// `address` has one host.
  SourceServer(MySqlServer address, const StopSignal& stop);

  Connection& connection() { return connection_; }
  /// Another connection. Throws Failure if the address leads to another server by now.
  std::unique_ptr<Connection> connect_again() const;
  const std::string& title() const { return connection_.title(); }
  const StopSignal& stop() const { return stop_; }

  const ServerDialect& dialect() const { return dialect_; }
  databases::Product product() const { return dialect_.is_mariadb ? databases::Product::MariaDb : databases::Product::MySql; }
  /// The UUID in MySQL, and the server ID in MariaDB.
  const std::string& id() const { return id_; }
  /// TableDefinition::server
  const std::string& identity() const { return identity_; }
  bool has_gtids() const { return dialect_.is_mariadb || variable("gtid_mode") == "ON"; }
  bool logs_cascades() const { return variable("innodb_native_foreign_keys") == "OFF"; }
  /// How long log files are kept; empty if they do not expire.
  std::optional<Duration> retention() const;
  /// The settings that do not allow capture, each with its remedy.
  std::vector<std::string> setting_problems();
  bool is_replicating();
  bool is_read_only() const { return variable("read_only") != "OFF"; }

  LogOffset log_end();
  /// The end of each file, starting with the oldest.
  std::vector<LogOffset> log_files();
  binlog::GtidSet executed_gtids();
  binlog::GtidSet purged_gtids();
  /// Throws PermanentFailure if a filter keeps the database out of the log.
  void require_logged(const std::string& database);

  /// The databases that the user can see, with their default collations.
  std::map<std::string, std::string> databases();
  std::vector<TableName> tables(const std::string& database);
  /// MariaDB logs the changes of its sequences like those of tables.
  std::vector<TableName> sequences(const std::string& database);
  /// Empty unless it is a base table that the user can see. Throws UnusableTable.
  std::optional<TableSchema> current_schema(const TableName& name);
  /// The server's error if it denies the user a SELECT of the table, as it does for a missing table without a privilege on its database.
  std::optional<std::string> denial_of(const TableName& name);
  bool has_consistent_reads(const TableName& name);

  /// Empty for an unknown number.
  std::string collation(std::uint32_t number) const;
  /// Null for bytes and for UTF-8.
  binlog::CharacterSet* character_set(const std::string& collation);
  std::string to_utf8(std::string_view text, std::uint32_t collation_number);

 private:
  std::string variable(const std::string& name) const;
  std::optional<Duration> read_managed_retention();
  void load_collations();
  Tuple log_status();
  std::vector<Tuple> describe(const TableName& name);

  const MySqlServer address_;
  const StopSignal& stop_;
  Connection connection_;
  ServerDialect dialect_;
  std::string id_;
  std::string identity_;
  std::map<std::string, std::string> variables_;
  std::optional<Duration> managed_retention_;  // Amazon RDS has a setting of its own
  std::map<std::uint32_t, std::string> collations_;
  std::map<std::string, binlog::CharacterSet> character_sets_;
};

/// 0 unless the value is a whole number.
std::uint64_t number_in(const std::optional<std::string>& value);
inline std::string quote_table(const TableName& name) { return mysql::quote_table(name.database, name.table); }

}  // namespace weir::mysql::cdc
