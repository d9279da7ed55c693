#include <weir/sql/determinism.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>

#include <weir/rows/function.hpp>
#include <weir/sql/optimiser.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostCauses = 3;     // listed per kind of dependency
constexpr std::size_t kLongestCause = 80;  // bytes
constexpr std::array<std::string_view, 5> kDependencyNames = {"idleness", "TTL", "processing time", "arrival order", "functions"};

std::string text_of_causes(const std::vector<std::string>& causes) {
  std::string text;
  for (std::size_t i = 0; i < std::min(causes.size(), kMostCauses); ++i) text += (i == 0 ? "" : ", ") + shortened(causes[i], kLongestCause);
  return causes.size() > kMostCauses ? text + ", and more" : text;
}

bool has_event_time(const Relation& relation) {
  return std::ranges::any_of(relation.columns(), [](const Attribute& column) { return column.time == TimeKind::Event || column.window; });
}

}  // namespace

std::string determinism_of(const Relations& sinks) {
  std::map<Dependency::Kind, std::vector<std::string>> found;
  std::set<const Relation*> with_late_rows;
  for (const RelationPtr& relation : inputs_first(sinks)) {
    Description description = relation->describe();
    const auto has_late_rows = [&](const RelationPtr& input) { return with_late_rows.contains(input.get()) && has_event_time(*input); };
    const bool gets_late_rows = std::ranges::any_of(relation->inputs(), has_late_rows);
    if (gets_late_rows || description.forwards_late_rows) with_late_rows.insert(relation.get());
    if (gets_late_rows && !description.states.empty() && std::ranges::count(sinks, relation) == 0)
      description.depends_on(Dependency::Kind::ArrivalOrder, "late rows after OVER or ORDER BY");
    for (Dependency& dependency : description.dependencies) {
      std::vector<std::string>& causes = found[dependency.kind];
      if (causes.size() <= kMostCauses && std::ranges::count(causes, dependency.cause) == 0) causes.push_back(std::move(dependency.cause));
    }
  }
  if (found.empty()) return "deterministic: the final rows depend only on the input";
  std::string text;
  for (const auto& [kind, causes] : found) {
    text += text.empty() ? "not deterministic: depends on " : "; ";
    text.append(kDependencyNames.at(static_cast<std::size_t>(kind))).append(" (").append(text_of_causes(causes)).append(")");
  }
  return text;
}

void describe_varying_calls(const Expression& expression, Description& description) {
  using Varies = rows::Function::Varies;
  rows::walk(expression, [&](const Expression& part) {
    if (part.is_call() && part.function().varies != Varies::Never) {
      const Dependency::Kind kind = part.is_call("CURRENT_WATERMARK")          ? Dependency::Kind::ArrivalOrder
                                    : part.function().varies == Varies::ByTime ? Dependency::Kind::ProcessingTime
                                                                               : Dependency::Kind::Function;
      description.depends_on(kind, std::string(part.name()));
    }
    return !part.is_deterministic();
  });
}

bool depends_on_order(const rows::AggregateCall& call) {
  using enum rows::AggregateKind;
  if (call.kind >= Sum && call.kind <= StddevSamp) return call.type.is_real();
  return call.kind == User || call.kind == FirstValue || call.kind == LastValue || call.kind == ListAgg || call.kind == ArrayAgg ||
         call.kind == JsonArray;
}

}  // namespace weir::sql
