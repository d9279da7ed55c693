// Every checkpoint of a SQL job records what its state was computed from, so that a restore can plan that script again. One operator stores
// it as an annotation (premises::kScriptTable), which earlier releases ignore.
//
//   script := (field name, value)*     joined by backfill::to_list(); a missing field is empty, and an unknown one is ignored
#pragma once

#include <weir/sql/script.hpp>

namespace weir::sql {

using ScriptParameters = std::map<std::string, std::string>;

/// A value. The fields without a comment are as in Script and ScriptBundle.
struct StoredScript {
  std::string text = {};             // without comments and the credentials of URLs; a placeholder stands for each other secret
  ScriptParameters parameters = {};  // the values of its other placeholders
  std::string time_zone = {};
  std::size_t number = 0;
  std::string catalogs = {};
  std::string stored = {};
  std::string plan_record = {};
  std::set<std::string> stored_states = {};
  std::vector<std::string> incomplete = {};  // the views and sinks that have missed a backfill

  friend bool operator==(const StoredScript&, const StoredScript&) = default;
};

struct RedactedScript {
  StoredScript script;       // with its text, parameters, time zone and stored states
  ScriptParameters secrets;  // by the placeholders that replace them, which depend only on the option's key
};
RedactedScript redact_script(const Script& script, const Placeholders& placeholders);

std::string encode_stored_script(const StoredScript& script);
StoredScript decode_stored_script(const std::string& bytes);

/// Makes the checkpoints of `graph`, which has the operators of `job`, store the script.
void store_in_checkpoints(JobGraph& graph, const PlannedJob& job, const StoredScript& script);

}  // namespace weir::sql
