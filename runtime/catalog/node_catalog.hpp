// A node's catalog service, for HTTP and for the PostgreSQL port. Thread-safe.
#pragma once

#include <atomic>

#include <weir/node/catalog_support.hpp>
#include <weir/shell/catalog_command.hpp>
#include <weir/shell/catalog_statements.hpp>
#include <weir/shell/cluster_catalog.hpp>
#include <weir/shell/dataflow_supervisor.hpp>
#include <weir/shell/script_server.hpp>

namespace weir::shell {

class NodeCatalog final : public CatalogStatements, public CatalogService {
 public:
  /// Both arguments must outlive this object.
  NodeCatalog(const HttpRoutesOptions& routes, ScriptServer& scripts)
      : routes_(routes), scripts_(scripts), catalog_(routes), supervisor_(routes, scripts) {}

  bool handles(std::string_view statement) const override;
  bool returns_rows(std::string_view statement) const override { return catalog_verb_of(statement) > CatalogCommand::Verb::Insert; }
  Result<CatalogAnswer, CatalogError> execute(const std::string& statement, const CatalogSession& session) override;
  Result<CatalogAnswer, CatalogError> commit(const CatalogSession& session) override;
  bool is_founded_since_0_18() override;

  HttpAnswer list(const HttpCall& call) override;
  HttpAnswer function_code(const std::string& id) override;
  bool accepts(const std::string& statements) const override { return handles(statements); }
  HttpAnswer execute_all(const std::string& statements, const HttpCall& call) override;

 private:
  CatalogAnswer run(const std::string& statement, const CatalogSession& session);

  const HttpRoutesOptions& routes_;
  ScriptServer& scripts_;
  ClusterCatalog catalog_;
  std::atomic<bool> has_heard_leader_ = false;
  DataflowSupervisor supervisor_;
};

}  // namespace weir::shell
