#include <weir/sql/signature_operator.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/dataflow/state_effects.hpp>
#include <weir/rows/forwarding_operator.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/multiway_relation.hpp>
#include <weir/sql/star_relation.hpp>

namespace weir::sql {
namespace {

void declare_signature(const StateSignature& of_rows, OperatorContext& context) {
  OperatorState& state = context.state();
  for (const auto& [name, own] : state.outline().settings) {
    if (name == premises::kAggregates || name.starts_with(premises::kFormOf))
      state.setting(name, {own.value, own.effect, consent::kAccept});
  }
  for (const auto& [name, text] : of_rows.texts) {
    if (name == plan_record::kSetting) state.setting(name, text, "");
    else state.setting(name, {.value = text, .effect = premises::kRowsRemain, .consent = consent::kAccept, .describes_plan = true});
  }
  for (const auto& [name, layout] : of_rows.raw_layouts)
    state.setting("class " + name, {layout, "its stored values would be read into the wrong fields", consent::kAccept});
  if (!of_rows.columns.empty())
    state.setting("columns", {of_rows.columns, "its stored rows cannot be read with the new columns", consent::kRefused});
  if (!of_rows.updating_input.empty())
    state.setting("changing input", {of_rows.updating_input, "it would receive retractions of rows that it never saw", consent::kRefused});
}

/// Wraps an operator to declare and store its state signature, and forwards everything else.
class SignatureOperator final : public rows::ForwardingOperator, public OperatorWrapper {
 public:
  SignatureOperator(std::unique_ptr<Operator> inner, StateSignature signature)
      : ForwardingOperator(std::move(inner)), signature_(std::move(signature)) {}

  Operator& wrapped() override { return innermost(); }

  void open(OperatorContext& context) override {
    ForwardingOperator::open(context);
    OperatorState& state = context.state();
    if (state.outline().tables.empty()) return;
    declare_signature(signature_, context);
    stored_ = &state.list<std::string>(premises::kTable, ChunkKind::Union);
    const std::map<std::string, StateSetting> settings = state.outline().settings;
    if (!signature_.retracted_by.empty()) state.setting(premises::kTakenBackBy, weir::joined(signature_.retracted_by, "\n"), "");
    if (context.task() != 0) return;
    for (const auto& [name, setting] : settings) entries_.push_back(name + "\n" + setting.value);
    if (const auto* view = dynamic_cast<const KeptView*>(&innermost()))
      entries_.push_back(std::string(rows::kStoredViewColumns) + hex_text(view->view_columns()) + "\n" + view->view_name());
  }

  void before_snapshot(CheckpointId checkpoint) override {
    if (stored_ != nullptr) *stored_ = entries_;
    ForwardingOperator::before_snapshot(checkpoint);
  }

 private:
  StateSignature signature_;
  std::vector<std::string> entries_;
  std::vector<std::string>* stored_ = nullptr;  // null if the operator has no state after all
};

bool has_nested_field(const rows::DataType& type, const std::string& name) {
  return std::ranges::any_of(type.fields,
                             [&](const rows::Field& field) { return field.name == name || has_nested_field(field.type, name); });
}

/// Selects the layouts of the RAW types that occur in the columns of the relation or of its inputs.
std::map<std::string, std::string> raw_layouts_in(const Relation& relation, std::map<std::string, std::string> layouts) {
  std::erase_if(layouts, [&](const auto& layout) {
    const auto has_type = [&](const Relation& each) {
      return std::ranges::any_of(each.columns(), [&](const Attribute& column) { return has_nested_field(column.type, layout.first); });
    };
    return !has_type(relation) && std::ranges::none_of(relation.inputs(), [&](const RelationPtr& input) { return has_type(*input); });
  });
  return layouts;
}

void rename_states(JobGraph& graph, const StateNames& names, const Location& location) {
  std::set<std::string> taken;
  for (GraphNode& node : graph.nodes) {
    node.name = name_of_state(node.name, names);
    if (!taken.insert(node.name).second) throw SqlError(location, "the script's settings give two states the name '" + node.name + "'");
  }
}

}  // namespace

JobGraph finish_with_signatures(GraphBuilder builder, const SignedJob& job, const Location& location) {
  std::map<NodeId, StateSignature> by_node;
  std::set<NodeId> joins;
  for (const auto& [relation, nodes] : builder.states()) {
    for (const NodeId node : nodes) {
      if (!builder.reads_table(node)) {
        by_node[node] = signature_of(*relation, builder, job.names);
        by_node[node].raw_layouts = raw_layouts_in(*relation, job.raw_layouts);
      }
      if (as_regular_join(*relation) != nullptr || dynamic_cast<const MultiwayJoin*>(relation) != nullptr ||
          dynamic_cast<const StarJoin*>(relation) != nullptr)
        joins.insert(node);
    }
  }
  // The record of a job with joins is long, so only one of them stores it. Any other operator may turn out to have no state.
  for (auto& [node, found] : by_node) {
    if (joins.empty() || node == *joins.begin()) found.texts[plan_record::kSetting] = job.plan_record;
  }
  JobGraph graph = std::move(builder).finish();
  for (auto& [node, found] : by_node) {
    OperatorFactory& make = graph.nodes[node].make;
    make = [inner = std::move(make), signature = std::move(found)] { return std::make_unique<SignatureOperator>(inner(), signature); };
  }
  rename_states(graph, job.names, location);
  return graph;
}

}  // namespace weir::sql
