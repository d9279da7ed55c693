// What the HTTP routes need of the cluster's catalog, and the body of GET /api/v1/catalog. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/graph/catalog_links.hpp>
#include <weir/node/query_types.hpp>

namespace weir {

struct HttpAnswer;
struct HttpCall;

namespace api {

struct CatalogObjectInfo {
  std::string kind;  // table, view, materialized view, function, secret
  std::string name;
  std::optional<std::string> owner = {};  // absent: the administrators
  std::optional<std::uint64_t> job = {};
  std::optional<std::string> definition = {};
  std::vector<QueryColumn> columns = {};
};
WEIR_LAZY_RECORD(CatalogObjectInfo, kind, name, owner, job, definition, columns);

struct CatalogInfo {
  std::vector<CatalogObjectInfo> objects;
};
WEIR_LAZY_RECORD(CatalogInfo, objects);

}  // namespace api

api::CatalogInfo catalog_info(const std::vector<CatalogObject>& objects);
/// Omits the kinds of later releases.
std::vector<CatalogObject> objects_in(const api::CatalogInfo& info);

class CatalogService {
 public:
  virtual ~CatalogService() = default;
  virtual HttpAnswer list(const HttpCall& call) = 0;
  virtual HttpAnswer function_code(const std::string& id) = 0;
  /// Whether the text begins with a statement on the catalog, rather than a query.
  virtual bool accepts(const std::string& statements) const = 0;
  /// Executes the statements in order, up to the first error.
  virtual HttpAnswer execute_all(const std::string& statements, const HttpCall& call) = 0;
};

}  // namespace weir
