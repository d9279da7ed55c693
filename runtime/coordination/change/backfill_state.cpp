#include <weir/coordination/backfill_state.hpp>

#include <algorithm>
#include <sstream>

#include <weir/base/text.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/graph/catalog_links.hpp>
#include <weir/state/state_backend.hpp>

namespace weir::backfill {
namespace {

/// Returns the marks of all tasks that begin with `prefix`, without it.
std::vector<std::string> marks(const Manifest& manifest, std::string_view prefix) {
  std::vector<std::string> found;
  for (const OperatorParts& op : manifest.operators) {
    for (const PartReference& part : op.parts) {
      if (part.rows > 0 && part.table.starts_with(prefix)) found.push_back(part.table.substr(prefix.size()));
    }
  }
  return found;
}

bool inputs_are_ready(const Manifest& manifest) {
  return std::ranges::all_of(marks(manifest, kProgressMark), [](const std::string& mark) { return mark.starts_with("ready"); });
}

bool watermarks_agree(const Manifest& manifest) {
  std::map<std::string, std::string> by_group;
  return std::ranges::all_of(marks(manifest, kWatermarkMark), [&](const std::string& mark) {
    return by_group.try_emplace(mark.substr(0, mark.find(' ')), mark).first->second == mark;
  });
}

}  // namespace

bool is_backfill(const PlanStep& step) { return step.options.contains(kModeOption); }

std::vector<std::string> listed(const PlanStep& step, const std::string& option) {
  const auto found = step.options.find(option);
  return from_list(found == step.options.end() ? "" : found->second.value_or(""));
}

JobPlan plan_during(const JobPlan& old, const PendingChange& change) {
  const JobPlan target = after(old, change.step);
  PlanStep uniform;  // hidden operators need the parallelism of the operators that they follow
  uniform.options_are_read = PlanStep::Read::Anew;
  uniform.parallelism = old.slots();
  JobPlan plan = after(old, uniform);
  for (const char* name : {kModeOption, kRateOption, kAcceptedOption}) {
    if (const auto given = change.step.options.find(name); given != change.step.options.end())
      plan.options[name] = given->second.value_or("");
  }
  plan.options[kChangeOption] = std::to_string(change.id);
  plan.options[kScriptOption] = target.bundle;
  plan.options[kOptionsOption] = options_to_list(without_links(target.options));
  plan.options[kTasksOption] = std::to_string(plan.parallelism);
  if (old.options.contains(kStateBackendOption)) plan.options[kBackendOption] = old.options.at(kStateBackendOption);
  if (!change.step.revives) return plan;
  for (const std::string& source : listed(change.step, kSourcesOption)) plan.paused.insert(source);  // the old script would fail again
  return plan;
}

std::uint64_t change_in(const JobShape& shape) {
  for (const ShapeVertex& vertex : shape.vertices) {
    for (const ShapeOperator& op : vertex.operators) {
      if (const std::uint64_t change = change_of(op.name); change != 0) return change;
    }
  }
  return 0;
}

Manifest with_only(Manifest manifest, std::uint64_t change) {
  const auto is_foreign = [&](const OperatorParts& op) { return change_of(op.name) != 0 && change_of(op.name) != change; };
  if (std::erase_if(manifest.operators, is_foreign) == 0) return manifest;
  for (OperatorParts& op : manifest.operators)
    std::erase_if(op.parts, [](const PartReference& part) { return part.table.starts_with(kTablePrefix); });
  return manifest;
}

Manifest after_switch(Manifest manifest, const PendingChange& change) {
  const std::string prefix = hidden_name(change.id, "", "");
  std::vector<std::string> dropped = listed(change.step, kDroppedOption);
  std::vector<OperatorParts> adopted;
  for (const OperatorParts& op : manifest.operators) {
    if (op.name.starts_with(prefix)) dropped.push_back(adopted.emplace_back(op).name.erase(0, prefix.size()));
  }
  manifest = with_only(std::move(manifest), 0);
  std::erase_if(manifest.operators, [&](const OperatorParts& op) { return std::ranges::count(dropped, op.name) > 0; });
  std::ranges::move(adopted, std::back_inserter(manifest.operators));
  return manifest;
}

Manifest marks_of(const Manifest& manifest) {
  Manifest result;
  for (const OperatorParts& op : manifest.operators) {
    OperatorParts& kept = result.operators.emplace_back();
    kept.name = op.name;
    std::ranges::copy_if(op.parts, std::back_inserter(kept.parts), [](const PartReference& part) { return part.kind == ChunkKind::Union; });
  }
  return result;
}

bool has_caught_up(const Manifest& manifest, std::uint64_t change) {
  const auto is_hidden = [&](const OperatorParts& op) { return change_of(op.name) == change; };
  return std::ranges::any_of(manifest.operators, is_hidden) && inputs_are_ready(manifest) && watermarks_agree(manifest);
}

std::string progress_text(const Manifest& manifest) {
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> inputs;
  for (const std::string& mark : marks(manifest, kProgressMark)) {
    std::istringstream words(mark.substr(mark.find(' ')));
    std::uint64_t done = 0;
    std::uint64_t total = 0;
    std::string input;
    std::getline(words >> done >> total >> std::ws, input);
    inputs[input].first += done;
    inputs[input].second += total;
  }
  std::vector<std::string> texts;
  for (const auto& [input, rows] : inputs) {
    const auto [done, total] = rows;
    const std::string share = total == 0 ? "" : std::to_string(100 * std::min(done, total) / total) + "% of about ";
    texts.push_back(std::string(input).append(": ").append(share).append(std::to_string(total == 0 ? done : total)).append(" rows"));
  }
  if (inputs_are_ready(manifest) && !watermarks_agree(manifest)) texts.emplace_back("waiting for the watermark to advance");
  return joined(texts, "; ");
}

bool has_undelivered_rows(const Manifest& manifest) { return !marks(with_only(marks_of(manifest), 0), kUndeliveredMark).empty(); }

bool has_lost_input(const Manifest& manifest, const std::string& source) {
  const auto op = std::ranges::find(manifest.operators, source, &OperatorParts::name);
  const auto is_loss = [](const PartReference& part) { return part.table == kLostInputTable && part.rows > 0; };
  return op != manifest.operators.end() && std::ranges::any_of(op->parts, is_loss);
}

}  // namespace weir::backfill
