// The operators of a SQL script declare as settings what their state rests on (runtime/sql/script/state_premises.hpp). A node compares
// them without knowing SQL, by the words here. The effect of such a setting, and so the note about its change, ends in a verdict:
//
//   verdict := kWantsAccept operator "'" | kRefusedEdit
#pragma once

#include <string>
#include <string_view>

namespace weir::premises {

/// The list in which an operator stores its settings: an entry `name '\n' value` for each, stored by task 0 and given to all.
inline constexpr const char* kTable = "premises";

/// What its rows come through.
inline constexpr const char* kInput = "input";
/// Its aggregates, with ", " between them.
inline constexpr const char* kAggregates = "aggregates";
/// With an aggregate behind it: how that is stored.
inline constexpr std::string_view kFormOf = "form of ";
/// Of aggregates, joins and set operations over rows that change: the operators that may take rows back from them, a line for each. It is not stored.
inline constexpr const char* kTakenBackBy = "taken back by";

/// With a state's name behind it, the key of a script's SET that gives the state another name.
inline constexpr std::string_view kNameSetting = "state-name.";

inline constexpr std::string_view kWantsAccept = "; to continue anyway, pass --accept '";
inline constexpr std::string_view kRefusedEdit =
    "; that is refused: rename the query's tables and its sink so that it starts from empty state, or start the script without state";

inline std::string wants_accept(const std::string& name) { return std::string(kWantsAccept) + name + "'"; }

}  // namespace weir::premises
