// Executes one CREATE, ALTER, DROP or INSERT on the cluster's catalog. It checks ownership against the version of an entry that it then
// replaces with compare-and-set, and the replicated state checks the dependencies. One thread.
#pragma once

#include <weir/shell/catalog_command.hpp>
#include <weir/shell/catalog_jobs.hpp>
#include <weir/shell/cluster_catalog.hpp>
#include <weir/shell/script_server.hpp>
#include <weir/shell/view_changes.hpp>

namespace weir::shell {

class CatalogChange {
 public:
  /// All arguments must outlive this object.
  CatalogChange(const HttpRoutesOptions& routes, ScriptServer& scripts, const CatalogSession& session)
      : catalog_(routes), session_(session), jobs_(routes, scripts, session) {}

  /// Throws Failure.
  CatalogAnswer execute(const CatalogCommand& command, const std::string& statement) &&;
  /// Applies the edits that the session's transaction has deferred. Throws Failure.
  CatalogAnswer commit_pending() &&;

 private:
  void define(const CatalogCommand& command, const std::string& statement);
  void define_view(const CatalogCommand& command, const std::string& statement, const std::optional<CatalogObject>& old);
  /// Returns the views of this owner's dataflows, as they are after the session's pending edits.
  std::vector<CatalogObject> shared_views_of(const std::string& owner);
  /// Calls `change` again while concurrent statements make it fail.
  void attempt(const CatalogCommand& command, const std::function<void()>& change);
  void define_secret(const CatalogCommand& command, const CatalogObject& secret);
  void store(const CatalogLinks& links, const std::string& replaced_name);
  void drop(const CatalogCommand& command);
  /// Returns false, without an effect, unless it drops materialized views in a transaction that defers its edits.
  bool defer_drop(const CatalogCommand& command);
  /// Returns the links of each object, as they are after the session's pending edits.
  std::vector<CatalogLinks> pending_links();
  /// Returns the named objects, with their dependents if the command cascades.
  std::vector<CatalogObject> objects_to_drop(const CatalogCommand& command, const std::vector<CatalogLinks>& all);
  /// Drops the objects in the order of their dependencies. Returns the jobs that it has cancelled.
  std::vector<JobId> drop_in_turn(const std::vector<CatalogObject>& objects);
  void audit_drop(const CatalogObject& object) const;
  /// Returns false, without a change, if a node may not know the command for that.
  bool drop_atomically(const std::vector<CatalogObject>& objects);
  std::vector<EntryChange> erasing(const std::vector<CatalogObject>& objects) const;
  /// Returns the change of an object's entry, which expects the version that the statement has seen.
  EntryChange replacing(const CatalogObject& object, std::optional<std::string> value) const;
  void commit(std::vector<EntryChange> changes);
  std::string own_name() const { return session_.principal.is_admin() ? "" : session_.principal.name; }

  ClusterCatalog catalog_;
  const CatalogSession& session_;
  CatalogJobs jobs_;
  ViewChanges views_{catalog_, jobs_};
  EntriesPtr seen_;  // read before anything else
};

}  // namespace weir::shell
