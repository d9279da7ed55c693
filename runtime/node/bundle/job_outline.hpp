// An upgrade reports its effects on state before it starts. To find them, the operators of the old and the new code are opened without
// state or a task, where they allow it (Operator::opens_dry), and the state schemas that they declare are compared.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/lookup_tables.hpp>
#include <weir/graph/plan_effects.hpp>
#include <weir/state/state_outline.hpp>
#include <weir/wire/change_records.hpp>

namespace weir {

/// The state schemas of a job's operators.
struct JobOutline {
  std::map<std::string, StateOutline> operators;  // all operators; empty for those that are not opened
  std::map<std::string, KeptTable> lookups;       // with an empty reason, an upgrade reloads the table
  /// The downstream operators of each operator whose state may buffer records. Sources and event_time store only positions.
  std::map<std::string, std::set<std::string>> feeds;
  std::optional<PlanEffects> effects = {};  // JobGraph::effects
  std::string script = {};                  // JobScript::encoded()
};

/// Calls the open() of the job's keyed functions, and propagates their exceptions.
JobOutline outline_of(const Plan& plan);
/// The same with the effects of its JobScript on the state of an earlier one, if both exist.
JobOutline outline_after(const Plan& plan, const std::string& earlier_script);

/// Calls `work` with a context that has no state, input, output or clock.
void with_dry_context(const std::function<void(OperatorContext&)>& work);

/// Serializes an outline for another process. Parsing returns an Error for anything that to_json did not write.
std::string to_json(const JobOutline& outline);
Result<JobOutline> outline_from_json(const std::string& json);

/// Compares the state schemas of the old and the new code. `drop_state` comes from the upgrade request. If `now` has the comparison of two SQL
/// plans, its effects take the place of the differences between state signatures.
api::StateEffects effects_of_upgrade(const JobOutline& before, const JobOutline& now, const std::vector<std::string>& drop_state);
/// Adds a note for each removed source and sink. These declare no state before they run, but usually have some.
api::StateEffects with_removed_connectors(const api::StateEffects& effects, const JobOutline& before, const JobOutline& now);
/// Returns the effects with these notes, as texts and as records.
api::StateEffects with_notes(api::StateEffects effects, StateNotes notes);
/// Returns the effects of an upgrade whose code could not be inspected.
api::StateEffects unknown_effects(const std::string& why, const std::vector<std::string>& drop_state);

}  // namespace weir
