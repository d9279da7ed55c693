// The names and texts of state signatures. Each operator of a SQL script declares what its state depends on as settings
// (runtime/sql/script/state_signature.hpp), which a node compares without knowing SQL.
#pragma once

#include <string>
#include <string_view>

namespace weir::premises {

/// The union list state in which task 0 of an operator stores its settings, each as `name '\n' value`.
inline constexpr const char* kTable = "premises";

/// The setting that describes the operator's input.
inline constexpr const char* kInput = "input";
/// The setting that lists its aggregates, separated by ", ".
inline constexpr const char* kAggregates = "aggregates";
/// The prefix, followed by an aggregate, of the setting that describes how the aggregate is stored.
inline constexpr std::string_view kFormOf = "form of ";
/// The setting that lists, one per line, the upstream operators that may send it retractions. It is not stored.
inline constexpr const char* kTakenBackBy = "taken back by";

/// The prefix, followed by a state's name, of the SET key that renames the state.
inline constexpr std::string_view kNameSetting = "state-name.";

/// The annotation that holds the job's script (runtime/sql/backfill/stored_script.hpp).
inline constexpr const char* kScriptTable = "~disk about script";

/// What an edit of its input does to a state.
inline constexpr const char* kRowsRemain = "rows from before the change remain in its state";

}  // namespace weir::premises
