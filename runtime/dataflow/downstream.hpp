// What a source may safely discard or skip depends on what the job does with its records. The plan finds that out, and the task tells it.
#pragma once

#include <string>

namespace weir {

class OperatorContext;

struct Downstream {
  std::string state_holder = {};  // an operator whose state needs the input that the source would acknowledge; empty: none
  bool has_lasting_rows = false;  // a sink keeps the rows of earlier jobs until it receives their deletion
  bool has_select = false;        // a sink prints the result of a bare SELECT
};

Downstream downstream_of(const OperatorContext& source);

/// Whether the source must leave its input unacknowledged, because the state that holds it ends with the process.
bool withholds_acknowledgements(const OperatorContext& source);

}  // namespace weir
