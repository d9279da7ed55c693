// The signature of a state: what its contents depend on beyond what its name says, such as the filters below it. The texts do not depend on
// aliases or on the order of conditions.
//
// The comparison of plans (../backfill) takes the texts from both plans, to say what has changed. The copies in a checkpoint are compared
// only if it has no script that can be planned, as in releases up to 0.21. While those can be restored, a release must not reword a text. It
// may add an entry, since only the entries that both sides have are compared.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/sql/graph_builder.hpp>
#include <weir/sql/pattern_match.hpp>

namespace weir::sql {

/// Maps the name that the planner gives a state to the name that the script sets for it.
using StateNames = std::map<std::string, std::string>;

struct StateSignature {
  /// The entries by name. If one changes, the state can be kept with --accept.
  std::map<std::string, std::string> texts = {};
  /// The columns of a state that stores whole rows in a table whose name does not describe them; otherwise empty. If they change, the state
  /// cannot be kept.
  std::string columns = {};
  /// The updating inputs of a join or a set operation; otherwise empty. The state must have seen every row that they retract, so it cannot
  /// be kept if they change.
  std::string updating_input = {};
  /// The states and sources that may send retractions to this state. Empty if it ignores the retraction of a row that it never saw.
  std::vector<std::string> retracted_by = {};
  /// The layouts of the RAW types that the state may hold. Unlike `texts`, they come from a jar, so they are compared even between plans.
  std::map<std::string, std::string> raw_layouts = {};
};

/// Describes a value of DEFINE or MEASURES by the origin of its column.
std::string text_of_match_value(const rows::MatchValue& value, const PatternMatch& match);

/// Returns true for a call whose result depends on the session's time zone.
bool goes_by_zone(const Expression& call);

std::string name_of_state(const std::string& planned, const StateNames& names);

/// The relation must have state.
StateSignature signature_of(const Relation& relation, const GraphBuilder& builder, const StateNames& names);

}  // namespace weir::sql
