// Executes the statements of a session. It holds the prepared statements and the portals, which SQL's PREPARE and DECLARE share with the
// messages of the extended protocol. The functions throw Failure. Not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/shell/postgres_backend.hpp>
#include <weir/shell/postgres_statement.hpp>

namespace weir::shell {

struct PreparedStatement {
  PostgresStatement statement;
  /// The result types that were reported to the client, which decodes all later results by them.
  std::optional<std::vector<sql::Oid>> described = {};
};

/// A statement with its parameters, or a cursor.
struct Portal {
  std::shared_ptr<PreparedStatement> prepared;  // shared with the executor, which may close it first
  PostgresParameters parameters = {};
  PostgresFormats formats = {};
  std::shared_ptr<PostgresRows> rows = {};  // null until it runs; a FETCH shares those of its cursor
  std::int64_t sent = 0;                    // rows
  bool is_held = false;                     // a cursor WITH HOLD whose transaction has committed
};

class PostgresExecutor {
 public:
  PostgresExecutor(const PostgresConnection& connection, PostgresTransaction& transaction)
      : channel_(connection.channel), transaction_(transaction), backend_(connection, transaction) {}

  void prepare(const std::string& name, PostgresStatement statement);
  const std::shared_ptr<PreparedStatement>& prepared(const std::string& name) const;
  void deallocate(const std::string& name) { prepared_.erase(name); }

  void add_portal(const std::string& name, Portal portal);
  /// The result stays valid even if its statement closes the portal.
  std::shared_ptr<Portal> portal(const std::string& name) const;
  void close_portal(const std::string& name) { portals_.erase(name); }

  /// Infers the types of the parameters. Returns the columns, or nullopt if the statement returns no rows.
  std::optional<rows::Fields> describe(const std::shared_ptr<PreparedStatement>& described);
  /// Starts a statement that returns rows. Returns null for any other.
  PostgresRows* rows_of(Portal& portal);
  /// Sends up to `most` rows, and the command tag or PortalSuspended.
  void execute(Portal& portal, std::int64_t most);
  void end_implicit_transaction();

 private:
  using Kind = PostgresStatement::Kind;
  using Status = PostgresTransaction::Status;

  void check_transaction(Kind kind) const;
  PostgresRows run_prepared(const PostgresStatement& statement);
  void send_rows(Portal& portal, std::int64_t most);
  std::string run_command(Portal& portal);
  void declare(Portal& portal);
  std::int64_t skip_rows(const PostgresStatement& move);
  std::string end_transaction(Kind kind);

  PostgresChannel& channel_;
  PostgresTransaction& transaction_;
  PostgresBackend backend_;
  std::map<std::string, std::shared_ptr<PreparedStatement>> prepared_;
  std::map<std::string, std::shared_ptr<Portal>> portals_;
  bool has_changed_catalog_ = false;  // in this transaction
};

}  // namespace weir::shell
