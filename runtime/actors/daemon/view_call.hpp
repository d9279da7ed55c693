// A request about materialized views, from a node's client ports to its actor.
#pragma once

#include <functional>
#include <vector>

#include <weir/wire/view_messages.hpp>

namespace weir {

struct ViewCall {
  wire::ViewQuestion wanted;  // `request` and `asker` are ignored
  /// Called once, on any thread, with the answers that arrived in time. If all nodes were asked and some answers are missing, an extra
  /// answer with job 0 is appended.
  std::function<void(std::vector<wire::TaskViews>)> answer;
};

}  // namespace weir
