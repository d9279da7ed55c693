// What the rows in a state rest on, as far as its name does not say so, in words that aliases and the order of conditions do not change.
//
// Checkpoints store these texts, and one that differs counts as an edit, so a release must not reword them. It may add a premise: only
// those are compared that both sides have.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/sql/graph_builder.hpp>

namespace weir::sql {

/// By the name that the planner gives a state, the one that the script wants for it.
using StateNames = std::map<std::string, std::string>;

struct Premises {
  /// By their names. With another text the state goes on if that is accepted.
  std::map<std::string, std::string> texts = {};
  /// Of a state that holds whole rows in a table whose name says nothing of them; else empty. With other columns it cannot go on.
  std::string columns = {};
  /// Of a join or a set operation, the inputs that change; else empty. It must have had each row that these take back.
  std::string changing_input = {};
  /// The states and sources that may take rows back from it. Empty for one that passes over a row which it never had.
  std::vector<std::string> taken_back_by = {};
};

std::string name_of_state(const std::string& planned, const StateNames& names);

/// Of a relation that has state.
Premises premises_of(const Relation& relation, const GraphBuilder& builder, const StateNames& names);

}  // namespace weir::sql
