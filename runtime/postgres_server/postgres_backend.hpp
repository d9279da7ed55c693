// Passes a session's statements to the parts of the node that answer them: the query runner, subscriptions and the catalog. The functions
// throw PostgresFailure, and send notices to the client. Not thread-safe; it must outlive the rows that it returns.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include <weir/shell/catalog_statements.hpp>
#include <weir/shell/postgres_rows.hpp>
#include <weir/shell/postgres_transaction.hpp>

namespace weir::shell {

using PostgresParameters = std::vector<sql::PostgresParameter>;

/// An authenticated connection, and the services that it may use. All references outlive the session.
struct PostgresConnection {
  PostgresChannel& channel;
  const Principal& principal;
  std::atomic<bool>& cancelled;  // set by another connection to cancel the running statement
  QueryRunner& runner;
  CatalogStatements& catalog;
};

class PostgresBackend {
 public:
  PostgresBackend(const PostgresConnection& connection, PostgresTransaction& transaction)
      : connection_(connection), transaction_(transaction) {}

  struct Description {
    rows::Fields fields;
    std::vector<sql::Oid> parameter_types;  // 0 where the query does not determine one
  };
  /// These two take a query or a SUBSCRIBE.
  Description describe(const std::string& query, const std::vector<sql::Oid>& types);
  PostgresRows open(const std::string& query, PostgresParameters parameters);

  /// These take a statement of Weir's own.
  bool changes_catalog(const std::string& statement) const;
  /// Returns the command tag.
  std::string change_catalog(const std::string& statement);
  PostgresRows list(const std::string& statement);
  /// Applies the edits of views that the transaction has deferred.
  void commit_edits();

 private:
  QueryClient client() const;
  QueryRows answer(QueryOrder order, PostgresParameters parameters);
  PostgresRows subscribe(const std::string& statement);
  CatalogSession catalog_session();
  CatalogAnswer answer_of_catalog(Result<CatalogAnswer, CatalogError> found);
  void check_subscriber() const;

  const PostgresConnection& connection_;
  PostgresTransaction& transaction_;
};

}  // namespace weir::shell
