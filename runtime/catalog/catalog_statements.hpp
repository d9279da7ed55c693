// What a SQL session needs of the cluster's catalog. A statement may contain a secret, so it must not be logged.
// Thread-safe.
#pragma once

#include <atomic>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/node/principal.hpp>
#include <weir/node/query_types.hpp>
#include <weir/shell/view_edit.hpp>

namespace weir::shell {

struct CatalogSession {
  Principal principal;
  std::string time_zone = "UTC";                 // of the jobs that its statements start
  int socket = -1;                               // a statement stops waiting for its job when the peer closes it
  const std::atomic<bool>* cancelled = nullptr;  // the same when this is set, which also withdraws an upgrade
  std::string dialect = "weir";                  // of its queries, and so of its materialized views; see sql/view_definition.hpp
  /// In a transaction block: the edits that wait for COMMIT. An edit is added if there are some already, if `defers_edits` is set, or if it
  /// would break another view by itself.
  ViewEdits* pending = nullptr;
  bool defers_edits = false;
};

struct CatalogAnswer {
  std::string tag;               // such as "CREATE TABLE"
  api::QueryResult result = {};  // all columns are STRING; a change has none
};

struct CatalogError : Error {
  std::string sqlstate;
};

class CatalogStatements {
 public:
  virtual ~CatalogStatements() = default;
  /// Whether execute() is responsible for this single statement.
  virtual bool handles(std::string_view statement) const = 0;
  /// Such a statement changes nothing.
  virtual bool returns_rows(std::string_view statement) const = 0;
  virtual Result<CatalogAnswer, CatalogError> execute(const std::string& statement, const CatalogSession& session) = 0;
  /// Applies the session's pending edits as one change.
  virtual Result<CatalogAnswer, CatalogError> commit(const CatalogSession& session) = 0;
  virtual bool is_founded_since_0_18() = 0;
};

}  // namespace weir::shell
