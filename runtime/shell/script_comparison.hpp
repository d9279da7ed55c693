// Compares a job with the script that a checkpoint or savepoint has stored (sql/backfill/README.md), and stores the job's own.
#pragma once

#include <weir/graph/plan_effects.hpp>
#include <weir/sql/script_version.hpp>
#include <weir/sql/stored_script.hpp>

namespace weir::shell {

/// The script that is about to run. A value.
class CurrentScript {
 public:
  /// `stored_objects` is ScriptBundle::stored.
  CurrentScript(const sql::Script& script, const Options& options, rows::TableConnectors connectors, std::string stored_objects = {});

  /// Returns what the checkpoints of one of its jobs store.
  sql::StoredScript stored_form(const sql::PlannedScript& planned, std::size_t number, std::vector<std::string> incomplete) const;

  /// Returns the effects of restoring the job from state with this encoded script, which is empty for state that has none. The old script
  /// is planned with the secrets and the functions of the current one.
  PlanEffects compare(const sql::PlannedScript& planned, std::size_t number, const std::string& encoded) const;

 private:
  sql::PlannedScript plan_stored(const sql::StoredScript& stored) const;

  sql::RedactedScript redacted_;
  std::shared_ptr<sql::UserCode> code_;  // shared with the script
  rows::TableConnectors connectors_;
};

sql::StateOutlines state_outlines_of(const sql::PlannedJob& job);

}  // namespace weir::shell
