// Plans one statement, and starts, upgrades or ends its jobs. It goes through the same routes as a client, so the same checks apply. A stored
// materialized view has no entry: it is a job whose links carry its definition, so each statement is one command of the replicated log.
// The functions block, and throw Failure. One thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/graph/catalog_links.hpp>
#include <weir/node/job_routes.hpp>
#include <weir/shell/catalog_statements.hpp>
#include <weir/shell/cluster_catalog.hpp>
#include <weir/shell/script_server.hpp>
#include <weir/sql/definition_plan.hpp>

namespace weir::shell {

class CatalogJobs {
 public:
  /// All arguments must outlive this object.
  CatalogJobs(const HttpRoutesOptions& routes, ScriptServer& scripts, const CatalogSession& session)
      : routes_(routes), scripts_(scripts), session_(session) {}

  sql::DefinitionPlan plan(const std::string& statement, const std::string& owner);
  /// Waits until the job runs. If it fails at once, the view is removed again.
  void create_view(const CatalogObject& view, const sql::DefinitionPlan& plan);
  /// Waits until the job has switched to the new definition. Fails with kEntryChanged unless it still has that of `old`.
  void alter_view(const CatalogObject& old, const CatalogObject& view, const sql::DefinitionPlan& plan);
  /// Notes the replication slots of a view's job for forget(). Call it before the drop, which erases a failed job at once.
  void find_slots(std::uint64_t job);
  void drop_view(std::uint64_t job);
  /// Waits until the job of a dropped view has ended, and deletes its generated replication slots and its checkpoints.
  void forget(std::uint64_t job);
  /// Waits for a bounded job, and returns the number of rows that it has written. For any other job, returns 0.
  std::uint64_t insert(const std::string& statement, const CatalogObject& table);

  std::vector<std::string>& notices() { return notices_; }

 private:
  /// Waits for the first checkpoint after a finished upgrade. Throws Failure if the job fails or is rolled back before that.
  void await_upgraded_job(std::uint64_t id, const api::ChangeInfo& change);
  /// Waits for the end of a requested probation, or for a later change such as a rollback. Adds a notice if the probation continues.
  void watch_probation(std::uint64_t job, const api::ChangeInfo& change, Duration requested);
  struct JobSlots {
    api::JobInfo job;
    std::vector<std::string> generated = {};
    std::vector<std::string> named = {};  // by the user, who must also drop them
  };

  /// Stores the bundle of the script's job. `definition` is that of a stored view, or empty.
  api::SubmitRequest pack(const api::ScriptRequest& script, const std::string& definition);
  api::SubmitRequest pack(const CatalogObject& view, const sql::DefinitionPlan& plan);
  api::JobInfo submit(api::SubmitRequest request);
  /// Returns a notice that names the slots that remain, or an empty string.
  std::string drop_generated_slots(std::uint64_t job);
  /// Repeats an idempotent request while the leader changes or the job is not ready. Returns the body of the response.
  /// `check` runs before each attempt.
  std::string post(HttpHandler JobRoutes::* handler, const std::string& path, const std::string& json,
                   const std::function<void()>& check = {});
  /// Returns the result of a call to the script server, which it repeats while that is busy.
  template <class Call>
  auto retry_while_busy(const Call& call) const;
  /// Polls a path until `done` accepts its record, the client is gone, or the time is over. Returns the last record.
  template <class Info, class Done>
  Info await(const std::string& path, Duration limit, const Done& done);
  bool is_abandoned() const;
  bool is_cancelled() const { return session_.cancelled != nullptr && *session_.cancelled; }

  const HttpRoutesOptions& routes_;
  ScriptServer& scripts_;
  const CatalogSession& session_;
  ClusterCalls cluster_{routes_};
  BundleReader bundles_{routes_, cluster_};
  JobRoutes jobs_{routes_, cluster_, bundles_};
  std::vector<std::string> notices_;
  std::map<std::uint64_t, JobSlots> slots_;
  bool is_bounded_ = false;  // the job that was packed last
};

}  // namespace weir::shell
