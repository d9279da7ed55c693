#include <weir/sql/signature_operator.hpp>

#include <set>
#include <utility>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/multiway_relation.hpp>

namespace weir::sql {
namespace {

void declare_signature(const StateSignature& of_rows, OperatorContext& context) {
  OperatorState& state = context.state();
  const std::string verdict = premises::wants_accept(context.name());
  for (const auto& [name, own] : state.outline().settings) {
    if (name == premises::kAggregates || name.starts_with(premises::kFormOf)) state.setting(name, own.value, own.effect + verdict);
  }
  for (const auto& [name, text] : of_rows.texts)
    state.setting(name, text, name == plan_record::kSetting ? "" : "rows from before the change remain in its state" + verdict);
  const std::string refused(premises::kRefusedEdit);
  if (!of_rows.columns.empty()) state.setting("columns", of_rows.columns, "its stored rows cannot be read with the new columns" + refused);
  if (!of_rows.updating_input.empty())
    state.setting("changing input", of_rows.updating_input, "it would receive retractions of rows that it never saw" + refused);
}

/// Wraps an operator to declare and store its state signature, and forwards everything else.
class SignatureOperator final : public Operator, public OperatorWrapper {
 public:
  SignatureOperator(std::unique_ptr<Operator> inner, StateSignature signature)
      : inner_(std::move(inner)), signature_(std::move(signature)) {}

  Operator& wrapped() override { return *inner_; }

  void open(OperatorContext& context) override {
    inner_->open(context);
    OperatorState& state = context.state();
    if (state.outline().tables.empty()) return;
    declare_signature(signature_, context);
    stored_ = &state.list<std::string>(premises::kTable, ChunkKind::Union);
    const std::map<std::string, StateSetting> settings = state.outline().settings;
    if (!signature_.retracted_by.empty()) state.setting(premises::kTakenBackBy, weir::joined(signature_.retracted_by, "\n"), "");
    if (context.task() != 0) return;
    for (const auto& [name, setting] : settings) entries_.push_back(name + "\n" + setting.value);
    if (const auto* view = dynamic_cast<const KeptView*>(inner_.get()))
      entries_.push_back(std::string(rows::kStoredViewColumns) + hex_text(view->view_columns()) + "\n" + view->view_name());
  }

  void before_snapshot(CheckpointId checkpoint) override {
    if (stored_ != nullptr) *stored_ = entries_;
    inner_->before_snapshot(checkpoint);
  }

  bool opens_ahead() const override { return inner_->opens_ahead(); }
  bool opens_dry() const override { return inner_->opens_dry(); }
  void catch_up() override { inner_->catch_up(); }
  void process(BatchPtr batch, std::uint32_t input) override { inner_->process(std::move(batch), input); }
  Progress on_watermark(EventTime time) override { return inner_->on_watermark(time); }
  Progress on_processing_time(ProcessingTime time) override { return inner_->on_processing_time(time); }
  void on_wake() override { inner_->on_wake(); }
  void on_input_end(std::uint32_t input, EventTime reached) override { inner_->on_input_end(input, reached); }
  void on_idle() override { inner_->on_idle(); }
  void on_split(const SplitEvent& event) override { inner_->on_split(event); }
  bool wants_split(const std::string& split) override { return inner_->wants_split(split); }
  std::optional<EventTime> split_time(const std::string& split) override { return inner_->split_time(split); }
  Progress finish() override { return inner_->finish(); }
  bool accepts(std::uint32_t input) const override { return inner_->accepts(input); }
  double capacity_in_use() const override { return inner_->capacity_in_use(); }
  bool makes_watermarks() const override { return inner_->makes_watermarks(); }
  std::string watermark_holder() const override { return inner_->watermark_holder(); }
  std::optional<Duration> lateness_horizon() const override { return inner_->lateness_horizon(); }
  void show_figures() override { inner_->show_figures(); }
  bool drained() const override { return inner_->drained(); }
  void on_complete(CheckpointId checkpoint) override { inner_->on_complete(checkpoint); }

 private:
  std::unique_ptr<Operator> inner_;
  StateSignature signature_;
  std::vector<std::string> entries_;
  std::vector<std::string>* stored_ = nullptr;  // null if the operator has no state after all
};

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
      if (!builder.reads_table(node)) by_node[node] = signature_of(*relation, builder, job.names);
      if (as_regular_join(*relation) != nullptr || dynamic_cast<const MultiwayJoin*>(relation) != nullptr) joins.insert(node);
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
