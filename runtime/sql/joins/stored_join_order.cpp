#include <weir/sql/stored_join_order.hpp>

#include <algorithm>
#include <string_view>
#include <vector>

#include <weir/sql/join_text.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostJoinOrders = 120;  // all orders of five conditions

/// Returns the position at which `name` contains `text` between word boundaries, or npos.
std::size_t position_in_name(const std::string& name, const std::string& text) {
  const auto is_boundary = [&](std::size_t at) {
    return at >= name.size() || std::string_view(" ,()").find(name[at]) != std::string::npos;
  };
  std::size_t at = name.find(text, 1);
  while (at != std::string::npos && !(is_boundary(at - 1) && is_boundary(at + text.size()))) at = name.find(text, at + 1);
  return at;
}

/// Returns the candidate orders of `items`, sorted by where their texts occur in `name`. A long name is truncated, so the items that it
/// lacks are appended in every permutation.
template <class Item, class TextOf>
std::vector<std::vector<Item>> orders_in_name(const std::string& name, const std::vector<Item>& items, const TextOf& text_of) {
  std::vector<std::pair<std::size_t, std::size_t>> positions;  // the position in the name, and the index of the item
  positions.reserve(items.size());
  for (const Item& item : items) positions.emplace_back(position_in_name(name, text_of(item)), positions.size());
  std::ranges::sort(positions);
  const auto lacking = std::ranges::find_if(positions, [](const auto& entry) { return entry.first == std::string::npos; });
  std::vector<std::vector<Item>> orders;
  for (bool has_next = true; has_next && orders.size() < kMostJoinOrders; has_next = std::next_permutation(lacking, positions.end())) {
    orders.emplace_back();
    for (const auto& [position, index] : positions) orders.back().push_back(items[index]);
  }
  return orders;
}

}  // namespace

NamedJoinPlan in_stored_order(const GraphBuilder& builder, const JoinClause& clause, const JoinPlan& plan) {
  const auto name_of = [&](const JoinPlan& ordered) { return builder.state_name(name_of_join(clause, ordered)); };
  const auto text_of_key = [&](const JoinKey& key) { return text_of_join_key(clause, key); };
  const auto text_of_rest = [&](const Expression& conjunct) { return clause.text_of(conjunct); };
  NamedJoinPlan named{plan, name_of(plan)};
  const std::string own = GraphBuilder::node_name(named.name);
  if (builder.stored_states().contains(own)) return named;
  for (const std::string& stored : builder.stored_states()) {
    if (stored.size() != own.size()) continue;
    const std::vector<Expressions> rests = orders_in_name(stored, plan.rest, text_of_rest);
    JoinPlan ordered = plan;
    for (const std::vector<JoinKey>& keys : orders_in_name(stored, plan.keys, text_of_key)) {
      ordered.keys = keys;
      for (const Expressions& rest : rests) {
        ordered.rest = rest;
        if (GraphBuilder::node_name(name_of(ordered)) != stored) continue;
        named.plan.keys = keys;  // the residual conditions are still evaluated in their written order
        named.name = name_of(ordered);
        return named;
      }
    }
  }
  return named;
}

}  // namespace weir::sql
