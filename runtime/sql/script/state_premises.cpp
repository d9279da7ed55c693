#include <weir/sql/state_premises.hpp>

#include <set>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/scan.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLongestPremise = 400;  // bytes; a longer one ends in a hash
constexpr std::string_view kAcceptHint = "; that wants --accept '";

/// An operator that declares and stores its premises, and is otherwise the one that it holds.
class PremisedOperator final : public Operator, public OperatorWrapper {
 public:
  PremisedOperator(std::unique_ptr<Operator> inner, std::string input) : inner_(std::move(inner)), input_(std::move(input)) {}

  Operator& wrapped() override { return *inner_; }

  void open(OperatorContext& context) override {
    inner_->open(context);
    OperatorState& state = context.state();
    const StateOutline declared = state.outline();
    if (declared.tables.empty()) return;
    const std::string hint = std::string(kAcceptHint) + context.name() + "'";
    state.setting("input", input_, "the rows that came before stay in its state" + hint);
    if (const auto calls = declared.settings.find("aggregates"); calls != declared.settings.end()) {
      state.setting(calls->first, calls->second.value, calls->second.effect + hint);
    }
    stored_ = &state.list<std::string>(kPremisesTable, ChunkKind::Union);
    if (context.task() != 0) return;
    for (const auto& [name, setting] : state.outline().settings) entries_.push_back(name + "\n" + setting.value);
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
  bool drained() const override { return inner_->drained(); }
  void on_complete(CheckpointId checkpoint) override { inner_->on_complete(checkpoint); }

 private:
  std::unique_ptr<Operator> inner_;
  std::string input_;
  std::vector<std::string> entries_;
  std::vector<std::string>* stored_ = nullptr;  // null if the operator has no state after all
};

/// Down to the tables, or to the next states: a change below one of those is that one's to tell.
std::string input_in_words(const Relation& relation, const GraphBuilder& builder) {
  std::set<std::string> origins;
  std::set<std::string> conditions;
  std::set<const Relation*> seen;
  for (Relations open = relation.inputs(); !open.empty();) {
    const RelationPtr below = std::move(open.back());
    open.pop_back();
    if (!seen.insert(below.get()).second) continue;
    if (const auto* calc = dynamic_cast<const Calc*>(below.get())) {
      for (const Expression& conjunct : rows::conjuncts_of(calc->condition())) {
        if (!conjunct.is_true()) conditions.insert(calc->input().text_of(conjunct));
      }
    }
    const auto states = builder.states().find(below.get());
    const bool built = states != builder.states().end();
    if (const auto* scan = dynamic_cast<const Scan*>(below.get())) {
      // By its source's name: a second source for the table would read again what the state has counted.
      origins.insert(built ? builder.node({states->second.front()}).name : scan->table().table.connected.spec().name);
    } else if (built) {
      origins.insert("'" + builder.node({states->second.back()}).name + "'");
    } else {
      open.insert(open.end(), below->inputs().begin(), below->inputs().end());
    }
  }
  std::string text = joined({origins.begin(), origins.end()}, ", ");
  if (!conditions.empty()) text += " where " + joined({conditions.begin(), conditions.end()}, " AND ");
  return shortened(std::move(text), kLongestPremise);
}

}  // namespace

Premises premises_of(const GraphBuilder& builder) {
  Premises premises;
  for (const auto& [relation, nodes] : builder.states()) {
    if (relation->inputs().empty()) continue;
    const std::string input = input_in_words(*relation, builder);
    for (const NodeId node : nodes) premises[node] = input;
  }
  return premises;
}

JobGraph with_premises(JobGraph graph, const Premises& premises) {
  for (const auto& [node, input] : premises) {
    OperatorFactory& make = graph.nodes[node].make;
    make = [inner = std::move(make), words = input] { return std::make_unique<PremisedOperator>(inner(), words); };
  }
  return graph;
}

std::map<std::string, StateSetting> settings_of_premises(const std::vector<std::string>& entries) {
  std::map<std::string, StateSetting> settings;
  for (const std::string& entry : entries) settings[entry.substr(0, entry.find('\n'))].value = entry.substr(entry.find('\n') + 1);
  return settings;
}

std::string state_to_accept(const std::string& note) {
  const std::size_t hint = note.rfind(kAcceptHint);
  if (hint == std::string::npos || !note.ends_with('\'')) return "";
  const std::size_t begin = hint + kAcceptHint.size();
  return note.substr(begin, note.size() - 1 - begin);
}

}  // namespace weir::sql
