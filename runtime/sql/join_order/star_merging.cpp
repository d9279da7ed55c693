#include <weir/sql/star_merging.hpp>

#include <algorithm>
#include <set>

#include <weir/sql/calc.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/star_shape.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostStarJoins = 31;       // a change of any input searches all others
constexpr double kMostBroadcastRows = 100'000;   // about 15 MB in each task
constexpr double kLeastRowsPerBroadcastRow = 4;  // in the first input; with fewer, the copies soon take what the star saves
constexpr const char* kNoStar = "-";             // in the plan record, for a single join

using JoinChain = std::vector<const Join*>;

const Join* member_below(const Join& join) { return StarShape::as_member(below_projection(join.input(kLeftSide))); }

/// Returns the shape of as many of the joins, from the first on, as form a tree.
StarShape shape_of_joins(std::span<const Join* const> joins) {
  StarShape shape;
  while (shape.joins() < joins.size() && shape.add(*joins[shape.joins()])) {}
  return shape;
}

/// Later joins store only the rows that such a join keeps, while a star join would index and search all of them.
bool is_selective(const Join& join) {
  return join.clause().type == JoinType::Inner && std::ranges::any_of(inputs_first({join.inputs().back()}), [](const RelationPtr& below) {
           const auto* calc = dynamic_cast<const Calc*>(below.get());
           const Join* const lower = as_regular_join(*below);
           return (calc != nullptr && !calc->condition().is_true()) || (lower != nullptr && lower->clause().type == JoinType::Semi);
         });
}

/// Chooses the stars of a new job.
class StarChooser {
 public:
  StarChooser(const LogicalPlan& plan, JoinOrdering& ordering) : plan_(plan), readers_(readers_of(plan.sinks)), ordering_(ordering) {}

  /// Adds to the stored choices. The joins that those leave separate stay so.
  PlanChoices::Entries choose() {
    PlanChoices::Entries chosen = ordering_.stored.trees;
    std::set<const Join*> merged;
    for (const RelationPtr& relation : inputs_first(plan_.sinks)) {
      const Join* const first = StarShape::as_member(*relation);
      if (first == nullptr || merged.contains(first)) continue;
      for (JoinChain chain = chain_from(*first); chain.size() > 1 && !chain.back()->properties().append_only(); chain.pop_back()) {
        const StarShape shape = shape_of_joins(chain);
        const StarShape::Distribution distribution = shape.joins() == chain.size() ? best_distribution(shape, chain) : "";
        if (distribution.empty()) continue;
        chosen.emplace(shape.key(), distribution);
        merged.insert(chain.begin(), chain.end());
        break;
      }
    }
    return chosen;
  }

 private:
  const Relation* only_reader(const Relation& relation) const {
    const std::vector<const Relation*>& readers = readers_.at(&relation);
    return readers.size() == 1 ? readers.front() : nullptr;
  }

  const Join* member_above(const Join& join) const {
    const Relation* reader = only_reader(join);
    if (reader != nullptr && &below_projection(*reader) != reader) reader = only_reader(*reader);
    const Join* const above = reader != nullptr ? StarShape::as_member(*reader) : nullptr;
    return above != nullptr && member_below(*above) == &join ? above : nullptr;
  }

  JoinChain chain_from(const Join& first) const {
    JoinChain chain;
    for (const Join* join = &first; join != nullptr && chain.size() < kMostStarJoins; join = member_above(*join)) {
      if (join->clause().batch || !join->plan().keeps_all_rows() || ordering_.stored.trees.contains(shape_of_joins({&join, 1}).key()))
        break;
      chain.push_back(join);
      if (is_selective(*join)) break;
    }
    return chain;
  }

  bool may_broadcast(const Join& join, const Join& first) {
    if (join.clause().is_broadcast) return true;
    const std::optional<double> rows = ordering_.sizes.most_rows(join.inputs().back());
    if (!rows || *rows > kMostBroadcastRows) return false;
    const RelationPtr& facts = first.inputs().front();
    return !facts->properties().bounded || *rows * kLeastRowsPerBroadcastRow <= ordering_.sizes.of(facts).rows;
  }

  /// Returns the distribution that broadcasts the fewest rows, or an empty one if the joins are better left separate.
  StarShape::Distribution best_distribution(const StarShape& shape, const JoinChain& chain) {
    std::map<double, StarShape::Distribution> by_rows;
    for (std::size_t partitioning = 0; partitioning < chain.size(); ++partitioning) {
      const StarShape::Distribution distribution = shape.partitioned_as(partitioning);
      bool is_allowed = !distribution.empty();
      double rows = 0;
      for (std::size_t i = 0; i < chain.size() && is_allowed; ++i) {
        const RelationPtr& right = chain[i]->inputs().back();
        const bool is_broadcast = distribution[i] == StarShape::kBroadcast;
        // A regular join stores a large append-only input more compactly.
        if (is_broadcast || right->properties().append_only()) is_allowed = may_broadcast(*chain[i], *chain.front());
        if (is_broadcast && is_allowed) rows += ordering_.sizes.of(right).rows;
      }
      if (is_allowed) by_rows.emplace(rows, distribution);
    }
    return by_rows.empty() ? "" : by_rows.begin()->second;
  }

  const LogicalPlan& plan_;
  Readers readers_;
  JoinOrdering& ordering_;
};

struct PlanWithStars {
  LogicalPlan plan;
  PlanChoices::Entries applied;
};

/// New and restored jobs are both planned by this function, so the plan depends only on the script and on the record.
///
/// One star may equal the beginning of another. Each join therefore becomes the longest star that it can end, whatever has become of the
/// joins below it. A shorter star remains only if it has another reader.
PlanWithStars with_stars(const LogicalPlan& plan, const PlanChoices::Entries& choices) {
  struct Replacement {
    RelationPtr join;
    PlanChoices::Entries::value_type choice;
  };
  std::map<RelationPtr, Replacement> stars;
  const auto join_below = [&](const Join& join) {
    const auto star = stars.find(below_projection(join.input(kLeftSide)).shared_from_this());
    return star != stars.end() ? StarShape::as_member(*star->second.join) : member_below(join);
  };
  PlanWithStars made;
  made.plan = rewrite_plan(plan, [&](const Relation&, const RelationPtr& now) {
    JoinChain chain;
    for (const Join* join = StarShape::as_member(*now); join != nullptr && chain.size() < kMostStarJoins; join = join_below(*join))
      chain.insert(chain.begin(), join);
    for (std::span<const Join* const> joins = chain; joins.size() > 1; joins = joins.subspan(1)) {
      const StarShape shape = shape_of_joins(joins);
      const auto choice = shape.joins() == joins.size() ? choices.find(shape.key()) : choices.end();
      if (RelationPtr star = choice != choices.end() ? shape.relation(choice->second) : nullptr) {
        stars.emplace(star, Replacement{now, *choice});
        return star;
      }
    }
    return now;
  });
  for (const RelationPtr& relation : inputs_first(made.plan.sinks)) {
    if (stars.contains(relation)) made.applied.insert(stars.at(relation).choice);
  }
  return made;
}

}  // namespace

void merge_stars(LogicalPlan& plan, JoinOrdering& ordering) {
  PlanWithStars made = ordering.stored.has(PlanChoices::kStar) ? with_stars(plan, ordering.stored.trees) : PlanWithStars{plan, {}};
  // If an edit has changed the tables or keys of a star, its replacements start without state and may be merged again.
  const bool has_lost_star = std::ranges::any_of(ordering.stored.trees, [&](const auto& choice) {
    return choice.first.starts_with(PlanChoices::kStar) && choice.second != kNoStar && !made.applied.contains(choice.first);
  });
  if (ordering.chooses_freely() || (has_lost_star && ordering.reorders)) made = with_stars(plan, StarChooser(made.plan, ordering).choose());
  if (made.applied.empty()) return;
  plan = std::move(made.plan);
  ordering.made.trees.merge(made.applied);
  for (const RelationPtr& relation : inputs_first(plan.sinks)) {
    if (const Join* join = StarShape::as_member(*relation)) ordering.made.trees.emplace(shape_of_joins({&join, 1}).key(), kNoStar);
  }
}

}  // namespace weir::sql
