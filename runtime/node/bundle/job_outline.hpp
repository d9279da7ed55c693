// An upgrade reports its effects on state before it starts. To find them, the operators of the old and the new code are opened without
// state or a task, where they allow it (Operator::opens_dry), and the state schemas that they declare are compared.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/lookup_tables.hpp>
#include <weir/state/state_outline.hpp>
#include <weir/wire/change_records.hpp>

namespace weir {

/// The state schemas of a job's operators.
struct JobOutline {
  std::map<std::string, StateOutline> operators;  // all operators; empty for those that are not opened
  std::map<std::string, KeptTable> lookups;       // with an empty reason, an upgrade reloads the table
  /// The downstream operators of each operator whose state may buffer records. Sources and event_time store only positions.
  std::map<std::string, std::set<std::string>> feeds;
};

/// Calls the open() of the job's keyed functions, and propagates their exceptions.
JobOutline outline_of(const Plan& plan);

/// Serializes an outline for another process. Parsing returns an Error for anything that to_json did not write.
std::string to_json(const JobOutline& outline);
Result<JobOutline> outline_from_json(const std::string& json);

/// Compares the state schemas of the old and the new code. `drop_state` comes from the upgrade request.
api::StateEffects effects_of_upgrade(const JobOutline& before, const JobOutline& now, const std::vector<std::string>& drop_state);
/// Returns the effects of an upgrade whose code could not be inspected.
api::StateEffects unknown_effects(const std::string& why, const std::vector<std::string>& drop_state);

}  // namespace weir
