#include <weir/dataflow/unclaimed_state.hpp>

#include <algorithm>

#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/state_effects.hpp>

namespace weir {

void require_dropped(const std::string& operator_name, const std::string& state, const std::vector<std::string>& drop_state) {
  const std::string name = operator_name + "/" + state;
  if (std::ranges::count(drop_state, name) > 0) return;
  if (!operator_name.starts_with(kViewPrefix)) {
    throw Failure("operator '" + operator_name + "' no longer has the state '" + state +
                      "' that the checkpoint holds for it; declare it again, or drop it with --drop-state '" + name + "'",
                  unclaimed_state_details(name));
  }
  if (std::ranges::count(drop_state, operator_name) > 0) return;
  throw Failure("the stored rows of view '" + operator_name.substr(kViewPrefix.size()) +
                    "' have other columns; restore its old query, or drop the rows with --drop-state '" + operator_name + "'",
                unclaimed_state_details(operator_name));
}

}  // namespace weir
