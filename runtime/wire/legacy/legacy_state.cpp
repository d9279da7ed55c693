#include <weir/wire/legacy_state.hpp>

#include <algorithm>

#include <weir/graph/keyed_sinks.hpp>
#include <weir/wire/worker_messages.hpp>

namespace weir::wire::legacy {

bool can_restore(std::string_view series, const Manifest& manifest) {
  const auto is_held = [](const PartReference& part) { return part.table == "held changes" && !is_chain_mark(part.kind); };
  const auto holds_changes = [&](const OperatorParts& op) { return std::ranges::any_of(op.parts, is_held); };
  return series != "0.21" || std::ranges::none_of(manifest.operators, holds_changes);
}

bool must_pin_series(const JobGraph& graph, std::uint32_t leader_protocol) {
  return leader_protocol <= kLegacyProtocol && has_keyed_sinks(graph);
}

}  // namespace weir::wire::legacy
