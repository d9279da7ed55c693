// Stored state that an operator no longer declares is dropped only on request.
#pragma once

#include <string>
#include <vector>

namespace weir {

/// Throws Failure unless `drop_state` names the operator's state.
void require_dropped(const std::string& operator_name, const std::string& state, const std::vector<std::string>& drop_state);

}  // namespace weir
