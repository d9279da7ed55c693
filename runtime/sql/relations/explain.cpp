#include <weir/sql/explain.hpp>

#include <algorithm>
#include <cmath>

#include <weir/sql/determinism.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/sink.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLongestStep = 400;   // bytes
constexpr std::size_t kWidestColumn = 70;   // longer steps do not move the others' notes to the right
constexpr std::size_t kDeepestIndent = 40;  // levels
constexpr std::size_t kMostNamedStates = 6;

std::string text_of_changes(const Relation& relation) {
  const Properties& properties = relation.properties();
  if (properties.changes != Changes::Upserts) return properties.append_only() ? "append-only" : "updating";
  const bool keyed = !properties.unique_keys.empty() && !properties.unique_keys.front().empty();
  return keyed ? "upsert by " + relation.text_of(properties.unique_keys.front()) : "upsert";
}

/// Rounds to two digits, and separates thousands.
std::string text_of_estimate(double rows) {
  constexpr double kMostShown = 1e18;
  rows = std::min(rows, kMostShown);
  std::int64_t unit = 1;
  while (rows >= 100) {
    rows /= 10;
    unit *= 10;
  }
  std::string digits = std::to_string(std::llround(rows) * unit);
  for (std::size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, 1, ',');
  return "about " + digits + (digits == "1" ? " row" : " rows");
}

/// Returns a line for each join that compares all pairs of rows, unless one of its sides has at most one row.
std::string warnings_of_cross_products(const Relations& sinks) {
  std::string text;
  for (const RelationPtr& relation : inputs_first(sinks)) {
    const Join* const join = as_regular_join(*relation);
    if (join == nullptr || !join->plan().keys.empty() || !rows::makes_pairs(join->clause().type) || join->clause().single_match) continue;
    if (std::ranges::any_of(join->inputs(), [](const RelationPtr& side) { return side->properties().is_unique({}); })) continue;
    text += "warning: the join at " + join->location().where() + " is a cross product: it has no equality between its sides\n";
  }
  return text;
}

class PlanWriter {
 public:
  PlanWriter(const Relations& sinks, const GraphBuilder& builder, const EstimatedRows& estimates)
      : readers_(readers_of(sinks)), builder_(builder), estimates_(estimates) {
    for (const RelationPtr& sink : sinks) add(*sink, 0);
  }

  std::string text() const {
    std::size_t width = 0;
    for (const Line& line : lines_) width = std::max(width, line.step.size() <= kWidestColumn ? line.step.size() : 0);
    std::string text;
    for (const Line& line : lines_) {
      text += line.step;
      if (!line.notes.empty()) text += std::string(width - std::min(width, line.step.size()) + 3, ' ') + line.notes;
      text += "\n";
    }
    return text;
  }

 private:
  struct Line {
    std::string step;
    std::string notes;
  };

  void add(const Relation& relation, std::size_t level) {
    std::string step = level == 0 ? "" : std::string(2 * std::min(level, kDeepestIndent), ' ') + "<- ";
    if (const auto shown = numbers_.find(&relation); shown != numbers_.end()) {
      lines_.push_back({step + "[" + std::to_string(shown->second) + "]", {}});
      return;
    }
    const Description description = relation.describe();
    if (description.text.empty() && description.states.empty() && relation.inputs().size() == 1 && !is_shared(relation)) {
      return add(relation.input(), level);
    }
    if (is_shared(relation)) step += "[" + std::to_string(numbers_.emplace(&relation, numbers_.size() + 1).first->second) + "] ";
    step += description.text.empty() ? "columns " + relation.text_of(first_columns(relation.width())) : description.text;
    std::vector<std::string> notes = builder_.exchanges_of(relation);
    if (level > 0) notes.insert(notes.begin(), text_of_changes(relation));
    if (const auto rows = estimates_.find(&relation); level > 0 && rows != estimates_.end())
      notes.insert(notes.begin(), text_of_estimate(rows->second));
    for (const StateNote& state : description.states) {
      notes.push_back("state: " + state.grows_by + ", " + (state.until.empty() ? "kept forever" : state.until));
    }
    Line& line = lines_.emplace_back(Line{shortened(std::move(step), kLongestStep), {}});
    for (const std::string& note : notes) line.notes += (line.notes.empty() ? "" : "; ") + note;
    for (const RelationPtr& input : relation.inputs()) add(*input, level + 1);
  }

  bool is_shared(const Relation& relation) const {
    const auto found = readers_.find(&relation);
    return found != readers_.end() && found->second.size() > 1;
  }

  Readers readers_;
  const GraphBuilder& builder_;
  const EstimatedRows& estimates_;
  std::map<const Relation*, std::size_t> numbers_;
  std::vector<Line> lines_;
};

}  // namespace

std::string explain(const Relations& sinks, const GraphBuilder& builder, const EstimatedRows& estimates) {
  return PlanWriter(sinks, builder, estimates).text() + warnings_of_cross_products(sinks) + determinism_of(sinks) + "\n";
}

std::string endless_state(const Relations& sinks) {
  std::string listed;
  std::size_t count = 0;
  std::size_t of_sinks = 0;  // no time to live applies to these
  for (const RelationPtr& relation : inputs_first(sinks)) {
    const auto ends = [](const RelationPtr& input) { return input->properties().bounded; };
    if (relation->inputs().empty() ? relation->properties().bounded : std::ranges::all_of(relation->inputs(), ends)) continue;
    for (const StateNote& state : relation->describe().states) {
      if (!state.until.empty() || state.grows_by == "one row") continue;
      if (dynamic_cast<const Sink*>(relation.get()) != nullptr) ++of_sinks;
      if (++count > kMostNamedStates) continue;
      listed += (listed.empty() ? "" : "; ") + state.grows_by + " (" + relation->location().where() + ")";
    }
  }
  if (count > kMostNamedStates) listed += "; and " + std::to_string(count - kMostNamedStates) + " more";
  if (count > of_sinks) listed += ". SET 'table.exec.state.ttl' to make it expire";
  if (count > of_sinks && of_sinks > 0) listed += "; the TTL does not apply to materialized views";
  return count == 0 ? "" : "state that never expires: " + listed;
}

}  // namespace weir::sql
