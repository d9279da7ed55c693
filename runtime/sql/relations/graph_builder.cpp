#include <weir/sql/graph_builder.hpp>

#include <algorithm>

#include <weir/connectors/refused_rows.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/graph/chained_readers.hpp>
#include <weir/graph/shared_source.hpp>
#include <weir/operators/version_funnel.hpp>
#include <weir/rows/calc_operator.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/consolidation.hpp>
#include <weir/rows/row_keys.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/limit_links.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/sink.hpp>
#include <weir/tables/dead_letters.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLongestName = 200;  // bytes; names go into metrics and messages

std::string names_of_columns(const RowStream& stream, const ColumnList& columns) {
  return weir::joined(mapped(columns, [&](std::uint32_t column) { return stream.type->fields()[column].name; }), ", ");
}

/// Whether the name comes from state_name(), and is no bare verb.
bool is_name_of_state(const std::string& name) { return name.find('/') != std::string::npos; }

/// The state of these relations only converts one form of changes into another. Each input row has its result at once.
bool only_converts_changes(const Relation* relation) {
  return dynamic_cast<const Scan*>(relation) != nullptr || dynamic_cast<const Calc*>(relation) != nullptr ||
         dynamic_cast<const Sink*>(relation) != nullptr;
}

/// A checkpoint may store the rows that wait for a chained operator, and a rescale must move them with their key. Changes that no longer
/// contain it are not stored, since a later retraction could overtake them.
void keep_with_key(GraphEdge& edge, const RowStream& stream, const GraphNode& reader) {
  if (edge.routing.kind != Routing::Kind::Forward) return;
  if (!stream.partitioned_by.empty() && reader.kind == GraphNode::Kind::Operator)
    edge.key_routing = rows::key_routing(stream.partitioned_by.front());
  else edge.inherits_key_order = stream.type->has_signs();
}

}  // namespace

Routing holding(Routing routing, rows::RowTypePtr type) {
  return {routing.kind, [make = std::move(routing.partitioner), type = std::move(type)](const EdgeShape& shape) { return make(shape); }};
}

RowInput forwarded(RowStream stream) { return {std::move(stream), RowInput::Kind::Forward}; }
RowInput to_one_task(RowStream stream) { return {std::move(stream), RowInput::Kind::OneTask}; }
RowInput broadcast(RowStream stream) { return {std::move(stream), RowInput::Kind::Broadcast}; }

RowInput partitioned_by(RowStream stream, ColumnList columns) {
  if (columns.empty()) return to_one_task(std::move(stream));
  return {std::move(stream), RowInput::Kind::Hash, std::move(columns)};
}

RowInput grouped_by(RowStream stream, const ColumnList& keys) {
  const ColumnList wanted = as_set(keys);
  const auto part = std::ranges::find_if(stream.partitioned_by, [&](const ColumnList& partitioned) {
    return !partitioned.empty() && std::ranges::includes(wanted, as_set(partitioned));
  });
  if (part == stream.partitioned_by.end() || *part == keys) return partitioned_by(std::move(stream), keys);
  ColumnList columns = *part;  // before the stream is moved
  ColumnList mapping = renumbered(columns, inverse_mapping(keys, wanted.back() + 1));
  return {std::move(stream), RowInput::Kind::Hash, std::move(columns), std::move(mapping)};
}

MiniBatchInput consolidated_by(std::uint32_t input, ColumnList key, const std::vector<ColumnList>& unique_keys) {
  for (const ColumnList& unique : unique_keys) key.insert(key.end(), unique.begin(), unique.end());
  return rows::consolidated_input(input, as_set(std::move(key)));
}

RowStream GraphBuilder::stream_of(const Relation& relation) {
  if (const auto built = streams_.find(&relation); built != streams_.end()) return built->second;
  const Relation* reader = std::exchange(building_, &relation);
  if (!owners_.contains(&relation) && reader != nullptr) owners_[&relation] = owners_[reader];
  RowStream stream = relation.build(*this);
  building_ = reader;
  WEIR_CHECK(stream.type == nullptr || stream.type->fields().size() == relation.width(),
             "a relation built a stream with the wrong number of columns:", relation.describe().text);
  return streams_[&relation] = std::move(stream);
}

RowStream GraphBuilder::add(NewOperator spec) {
  GraphNode node;
  node.name = is_name_of_state(spec.name) ? spec.name : state_name(spec.name);
  for (const RowInput& input : spec.inputs) {
    if (!input.part_of_keys.empty()) node.name += ", dealt by key " + identity_of(input.part_of_keys);
  }
  node.make = std::move(spec.make);
  node.holds_records = node.starts_task = spec.starts_task;
  node.inserted = spec.inserted;
  const bool keyed = std::ranges::count(spec.inputs, RowInput::Kind::Hash, &RowInput::kind) > 0;
  // A checkpoint waits for the rows in lookups and calls, and a final LIMIT tells its source how far to acknowledge.
  const bool is_gathered = keyed || std::ranges::count(spec.inputs, RowInput::Kind::OneTask, &RowInput::kind) > 0;
  node.accumulates = is_name_of_state(spec.name) && is_gathered && !spec.starts_task && building_ != nullptr &&
                     !only_converts_changes(building_) && !limits().progress_of(*building_);
  if (keyed && in_one_task_.contains(building_)) {
    node.parallelism = 1;
    exchanges_[building_].emplace_back("single task");
  }
  RowStream stream = add(std::move(node), spec.inputs, std::move(spec.type));
  if (is_name_of_state(spec.name)) states_[building_].push_back(stream.node);
  // Each operator chain has its own key group assignment, and only a hash exchange follows it. So partitioning survives only inside a
  // chain.
  const bool fused = spec.inputs.size() == 1 && !spec.starts_task;
  if (keyed || (fused && spec.inputs.front().kind == RowInput::Kind::Forward)) stream.partitioned_by = std::move(spec.partitioned_by);
  std::erase(stream.partitioned_by, ColumnList());
  return stream;
}

RowStream GraphBuilder::add(GraphNode node, const std::vector<RowInput>& inputs, rows::RowTypePtr type) {
  const auto id = static_cast<NodeId>(graph_.nodes.size());
  const std::string wanted = node_name(node.name);
  node.name = next_name(wanted);
  if (node.name != wanted) ++names_[wanted];
  ++names_[node.name];
  // A source task without a file would hold the watermark back until it has ended.
  if (node.kind == GraphNode::Kind::Source && !node.parallelism && in_one_task_.contains(building_)) node.parallelism = 1;
  set_parallelism(node, inputs);
  const bool fusable = inputs.size() == 1 && !node.starts_task && node.fusable;
  for (std::uint32_t number = 0; number < inputs.size(); ++number) {
    const RowInput& input = inputs[number];
    const auto channel = input.kind == RowInput::Kind::Broadcast  ? InputChannel::Kind::Table
                         : input.kind == RowInput::Kind::Versions ? InputChannel::Kind::Copies
                                                                  : InputChannel::Kind::Ordinary;
    graph_.edges.push_back({input.stream.node, input.stream.port, id, number, holding(routing_of(input, node, fusable), input.stream.type),
                            input.stream.type.get(), channel});
    if (input.kind == RowInput::Kind::Chained) graph_.edges.back().routing = chained_routing();  // the head's own input holds the type
    if (input.kind == RowInput::Kind::Hash) graph_.edges.back().key_routing = rows::key_routing(input.partitioned_by);
    if (input.kind == RowInput::Kind::Forward && fusable) keep_with_key(graph_.edges.back(), input.stream, node);
  }
  const bool is_view = node.kind == GraphNode::Kind::Sink && node.name.starts_with(kViewPrefix);
  if (inputs.empty() ? !is_shared_source(node) : is_shared_source(graph_.nodes[inputs.front().stream.node])) tables_.insert(id);
  if (reads_table(id) || is_view) states_[building_].push_back(id);
  graph_.nodes.push_back(std::move(node));
  return {id, std::move(type)};
}

RowStream GraphBuilder::add_calc(const RowStream& input, const Expression& condition, const Expressions& results, rows::RowTypePtr type) {
  const ColumnList sources = mapped(results, [&](const Expression& result) { return result.is_column() ? result.index() : kNoColumn; });
  return add({.name = "calc",
              .make = rows::calc_operator({condition, results, type}),
              .inputs = {forwarded(input)},
              .type = std::move(type),
              .partitioned_by = surviving_keys(input.partitioned_by, inverse_mapping(sources, input.type->fields().size()))});
}

OperatorFactory GraphBuilder::mini_batched(OperatorFactory make, std::vector<MiniBatchInput> inputs) const {
  if (!mini_batches_.is_enabled || inputs.empty()) return make;
  for (MiniBatchInput& input : inputs) input.limits = mini_batches_.limits;
  return rows::with_mini_batches(std::move(make), std::move(inputs));
}

RowStream GraphBuilder::dead_letters_of(const RowStream& sink) {
  const rows::RowTypePtr type = rows::dead_letter_type();
  const RowStream rejected{.node = sink.node, .type = type, .port = BadRowHandler::kPort};
  RowStream letters = add({.name = "rejected", .make = rows::dead_letter_rows(type), .inputs = {forwarded(rejected)}, .type = type});
  graph_.edges.back().type = &record_type<RefusedRow>();
  graph_.edges.back().routing = rebalance_routing();  // never chained, as in Stream::sink_with_bad_rows()
  return letters;
}

RowInput GraphBuilder::versions_of(const RowStream& input) {
  GraphNode node = version_funnel();
  node.name = state_name("versions");
  RowStream funnel = add(std::move(node), {to_one_task(input)}, input.type);
  exchanges_[building_].clear();  // the operator that reads the versions can have any parallelism
  funnels_.push_back(funnel.node);
  return {std::move(funnel), RowInput::Kind::Versions};
}

RowInput GraphBuilder::broadcast_changes(const RowStream& input) {
  const rows::CalcSpec relay{rows::boolean_of(true), rows::all_columns(input.type->fields()), input.type};
  RowStream relayed = add({.name = "broadcast", .make = rows::calc_operator(relay), .inputs = {to_one_task(input)}, .type = input.type});
  exchanges_[building_].clear();
  return {std::move(relayed), RowInput::Kind::Versions};
}

void GraphBuilder::set_parallelism(GraphNode& node, const std::vector<RowInput>& inputs) const {
  if (std::ranges::count(inputs, RowInput::Kind::OneTask, &RowInput::kind) > 0) {
    node.parallelism = node.most_parallelism = 1;
    return;
  }
  if (const auto head = std::ranges::find(inputs, RowInput::Kind::Chained, &RowInput::kind); head != inputs.end())
    node.parallelism = graph_.nodes[head->stream.node].parallelism;
  if (node.parallelism || std::ranges::count(inputs, RowInput::Kind::Hash, &RowInput::kind) > 0) return;
  const GraphNode* widest = nullptr;
  for (const RowInput& input : inputs) {
    if (input.kind != RowInput::Kind::Forward) continue;
    const GraphNode& sender = graph_.nodes[input.stream.node];
    if (widest == nullptr || !sender.parallelism || (widest->parallelism && sender.parallelism > widest->parallelism)) widest = &sender;
  }
  if (widest == nullptr) return;
  node.parallelism = widest->parallelism;
  if (!node.most_parallelism) node.most_parallelism = widest->most_parallelism;
  if (node.parallelism && node.most_parallelism) node.parallelism = std::min(node.parallelism, node.most_parallelism);
}

bool GraphBuilder::splits_chain_at(const RowInput& input) {
  const bool splits = may_split_chains_ && input.needs_mini_batches;
  has_split_chain_ |= splits;
  return splits;
}

Routing GraphBuilder::routing_of(const RowInput& input, const GraphNode& node, bool fusable) {
  const GraphNode& sender = graph_.nodes[input.stream.node];
  const bool as_parallel = sender.parallelism == node.parallelism;
  std::vector<std::string>& notes = exchanges_[building_];
  switch (input.kind) {
    case RowInput::Kind::Versions:
    case RowInput::Kind::Broadcast: notes.emplace_back("broadcast"); return broadcast_routing();
    case RowInput::Kind::OneTask:
      if (notes.empty()) notes.emplace_back("single task");
      return as_parallel && sender.most_parallelism == 1 && !splits_chain_at(input) ? forward_routing() : global_routing();
    case RowInput::Kind::Hash: {
      const bool may_stay = fusable && as_parallel && std::ranges::count(input.stream.partitioned_by, input.partitioned_by) > 0;
      const bool stays = may_stay && !splits_chain_at(input);
      if (!stays || notes.empty())
        notes.push_back("hash-partitioned by " + names_of_columns(input.stream, input.partitioned_by) + (stays ? " (no shuffle)" : ""));
      return stays ? forward_routing() : rows::key_routing(input.partitioned_by);
    }
    case RowInput::Kind::Chained:
    case RowInput::Kind::Forward: break;
  }
  if (as_parallel) return forward_routing();
  const bool spreads = node.kind == GraphNode::Kind::Sink && node.parallelism != 1;
  if (node.parallelism == 1 || (sender.parallelism == 1 && !spreads)) return global_routing();
  if (input.stream.type->has_signs()) return rows::key_routing(first_columns(input.stream.type->fields().size()));
  return rebalance_routing();
}

std::string GraphBuilder::node_name(std::string name) { return shortened(std::move(name), kLongestName); }

std::string GraphBuilder::next_name(const std::string& name) const {
  const auto taken = names_.find(name);
  if (taken == names_.end()) return name;
  int number = taken->second + 1;
  while (names_.contains(name + "-" + std::to_string(number))) ++number;
  return name + "-" + std::to_string(number);
}

std::string GraphBuilder::state_name(const std::string& what) const {
  const auto owner = owners_.find(building_);
  return (owner == owners_.end() ? "" : owner->second) + "/" + what;
}

std::string GraphBuilder::state_name(const std::string& verb, const Relation& keyed, const ColumnList& keys) const {
  return state_name(keys.empty() ? verb : verb + " by " + keyed.text_of(keys));
}

std::vector<std::string> GraphBuilder::exchanges_of(const Relation& relation) const {
  const auto found = exchanges_.find(&relation);
  return found == exchanges_.end() ? std::vector<std::string>() : found->second;
}

JobGraph GraphBuilder::finish() && {
  for (const NodeId funnel : funnels_) narrow_before_funnel(graph_, funnel);
  return std::move(graph_);
}

}  // namespace weir::sql
