// The state schema of an operator: the state that it declares, without the contents. Fields are matched by name, so a renamed field loses
// its values. Comparing the schemas of old and new code lets an upgrade report this before it starts.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace weir {

/// A setting that affects what state is kept, and that may change between runs.
struct StateSetting {
  std::string value;
  std::string effect;           // describes to the user what a change does
  std::string consent = {};     // that a change requires; see dataflow/state_effects.hpp
  bool describes_plan = false;  // a comparison of two SQL plans covers it
};

struct StateOutline {
  std::map<std::string, std::string> tables;  // the row schema of each table
  std::map<std::string, std::string> labels;  // named strings that must not change
  std::map<std::string, StateSetting> settings;
  std::set<std::string> optional_tables = {};  // see OperatorState::mark_optional()
};

/// Fields are named by record type and field, as in "Totals.count".
struct FieldChanges {
  std::vector<std::string> dropped;
  std::vector<std::string> added;
};

/// Compares two schemas in text form. Returns no changes if either text is not a schema.
FieldChanges changed_fields(const std::string& before, const std::string& now);

}  // namespace weir
