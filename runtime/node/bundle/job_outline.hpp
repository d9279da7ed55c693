// An upgrade says what it does to state before it starts. For that the operators of the old and of the new code are opened without state
// and without a task, as far as they allow it (Operator::opens_dry), and what they declare is compared.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/lookup_tables.hpp>
#include <weir/state/state_outline.hpp>
#include <weir/wire/change_records.hpp>

namespace weir {

/// A value.
struct JobOutline {
  std::map<std::string, StateOutline> operators;  // all; empty of those that are not opened
  std::map<std::string, KeptTable> lookups;       // without a reason: an upgrade reads its table anew
  /// Of each operator whose state may hold records on their way, all that these go to. Sources and event_time keep only positions.
  std::map<std::string, std::set<std::string>> feeds;
};

/// Runs the job's code: the open() of its keyed functions. Throws what that throws.
JobOutline outline_of(const Plan& plan);

/// As JSON, for another process. Reading returns an Error for what to_json did not write.
std::string to_json(const JobOutline& outline);
Result<JobOutline> outline_from_json(const std::string& json);

/// `drop_state` as the upgrade names it.
api::StateEffects effects_of_upgrade(const JobOutline& before, const JobOutline& now, const std::vector<std::string>& drop_state);
/// For an upgrade whose code could not be looked at.
api::StateEffects unknown_effects(const std::string& why, const std::vector<std::string>& drop_state);

}  // namespace weir
