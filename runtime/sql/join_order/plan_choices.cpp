#include <weir/sql/plan_choices.hpp>

#include <algorithm>
#include <array>
#include <sstream>

#include <weir/base/hash.hpp>
#include <weir/base/result.hpp>
#include <weir/dataflow/plan_record.hpp>

namespace weir::sql {
namespace {

constexpr std::array<std::string_view, 3> kPlanKinds = {plan_record::kWritten, plan_record::kStreaming, plan_record::kBatch};

}  // namespace

std::string PlanChoices::key_of(char letter, std::string_view description) {
  return letter + std::to_string(static_cast<std::uint32_t>(hash_bytes(description)));
}

bool PlanChoices::has(char letter) const {
  return std::ranges::any_of(trees, [letter](const auto& entry) { return entry.first.starts_with(letter); });
}

PlanChoices PlanChoices::parse(std::string_view record) {
  std::istringstream in{std::string(record)};
  std::string kind;
  std::getline(in, kind, ';');
  if (kind == plan_record::kIndexed) kind = plan_record::kStreaming;
  const auto* const known = std::ranges::find(kPlanKinds, kind);
  if (known == kPlanKinds.end())
    throw PermanentFailure("this version of Weir cannot read the job's stored plan, which begins with '" + kind + "'");
  PlanChoices choices{static_cast<Kind>(known - kPlanKinds.begin())};
  for (std::string key, tree; std::getline(in, key, '=') && std::getline(in, tree, ';');) choices.trees[key] = tree;
  return choices;
}

std::string PlanChoices::record() const {
  const bool is_indexed = has(kStar) || has(kIndex) || has(kChain);
  std::string text(is_indexed ? plan_record::kIndexed : kPlanKinds[static_cast<std::size_t>(kind)]);
  for (const auto& [key, tree] : trees) text.append(";").append(key).append("=").append(tree);
  return text;
}

}  // namespace weir::sql
