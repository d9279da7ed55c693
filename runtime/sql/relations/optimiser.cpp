#include <weir/sql/optimiser.hpp>

#include <algorithm>
#include <functional>
#include <numeric>
#include <unordered_map>
#include <unordered_set>

#include <weir/rows/calls.hpp>
#include <weir/rows/json_writer.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/batch_rewriter.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/changelog_compaction.hpp>
#include <weir/sql/changelog_conversion.hpp>
#include <weir/sql/changelog_metadata.hpp>
#include <weir/sql/filter_pushdown.hpp>
#include <weir/sql/hash_aggregation.hpp>
#include <weir/sql/index_sharing.hpp>
#include <weir/sql/join_merging.hpp>
#include <weir/sql/join_ordering.hpp>
#include <weir/sql/over_window.hpp>
#include <weir/sql/paused_views.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/shared_sources.hpp>
#include <weir/sql/sink.hpp>
#include <weir/sql/star_merging.hpp>
#include <weir/sql/updating_windows.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLargestRepeated = 40;  // the size in nodes up to which an expression of a shared Calc may be copied into each reader

void list_inputs_first(const RelationPtr& relation, std::unordered_set<const Relation*>& seen, Relations& order) {
  if (!seen.insert(relation.get()).second) return;
  for (const RelationPtr& input : relation->inputs()) list_inputs_first(input, seen, order);
  order.push_back(relation);
}

bool passes_all(const Calc& calc) {
  if (!calc.condition().is_true() || calc.width() != calc.input().width()) return false;
  for (std::uint32_t i = 0; i < calc.width(); ++i) {
    const Expression& result = calc.results()[i];
    if (!result.is_column() || result.index() != i || result.type().not_null() != calc.input().columns()[i].type.not_null()) return false;
  }
  return true;
}

ColumnList columns_taken_by(const Calc& reader) {
  ColumnList taken = rows::columns_of(reader.condition());
  for (const Expression& result : reader.results()) add_columns(taken, result);
  return taken;
}

/// Returns true if `reader` uses a result that constructs JSON. JSON functions nest such a value only where they see the constructing call,
/// so the Calcs must merge even if the lower one is shared.
bool takes_built_json(const Calc& shared, const Calc& reader) {
  return shared.condition().is_deterministic() &&
         std::ranges::any_of(columns_taken_by(reader), [&](std::uint32_t column) { return rows::builds_json(shared.results()[column]); });
}

/// Returns true if `reader` can cheaply compute for itself what it takes from the shared Calc.
bool is_cheap_to_repeat(const Calc& shared, const Calc& reader) {
  if (!shared.condition().is_true()) return false;
  return std::ranges::all_of(columns_taken_by(reader), [&](std::uint32_t column) {
    const Expression& result = shared.results()[column];
    return result.is_call("PROCTIME") || (!result.is_guarded() && result.size() <= kLargestRepeated);
  });
}

/// Returns the two Calcs merged into one, or nullopt if they cannot be merged.
std::optional<Calc::Spec> merged(const Calc& lower, const Calc::Spec& upper) {
  const std::optional<Expression> condition = lower.below(upper.condition);
  if (!condition || lower.condition().size() + condition->size() >= Expression::kLargest) return std::nullopt;
  Calc::Spec spec{rows::all_of({lower.condition(), *condition}), {}, upper.names};
  // Copies of a large expression share their nodes and are cheap to make, but expensive to traverse.
  std::size_t size = 0;
  std::size_t allowed = Expression::kLargest / 100;
  for (const Expression& result : lower.results()) allowed += result.size();
  for (const Expression& result : upper.results) {
    std::optional<Expression> moved = lower.below(result);
    if (!moved) return std::nullopt;
    size += moved->size();
    allowed += result.size();
    if (size > allowed) return std::nullopt;
    spec.results.push_back(std::move(*moved));
  }
  return spec;
}

/// Simplifies the condition, and the results under that condition. A plain column is left alone, so that it keeps its properties.
Calc::Spec simplified(Calc::Spec spec) {
  spec.condition = rows::simplify_condition(spec.condition);
  Expressions assumptions = rows::conjuncts_of(spec.condition);
  std::erase_if(assumptions, [](const Expression& assumption) { return !assumption.is_deterministic(); });
  for (Expression& result : spec.results) {
    if (!result.is_column()) result = rows::simplify(result, assumptions);
  }
  return spec;
}

bool calls_current_watermark(const Relation& relation) {
  const auto* calc = dynamic_cast<const Calc*>(&relation);
  if (calc == nullptr) return false;
  bool found = false;
  const auto look = [&](const Expression& part) {
    found = found || part.is_call("CURRENT_WATERMARK");
    return !part.is_deterministic();
  };
  rows::walk(calc->condition(), look);
  for (const Expression& result : calc->results()) rows::walk(result, look);
  return found;
}

/// Returns true if the relation may depend on the watermarks of its inputs, which is assumed if it reads or produces an event-time column.
bool asks_for_watermark(const Relation& relation) {
  if (const auto* sink = dynamic_cast<const Sink*>(&relation)) {
    const auto& options = sink->table().table.connected.spec().options.all();
    return std::ranges::any_of(options, [](const auto& option) { return option.second == "partition-time"; });
  }
  const auto is_timed = [](const Relation& one) {
    return std::ranges::any_of(one.columns(), [](const Attribute& column) {
      return column.time == TimeKind::Event || column.after_watermark_ms || (column.window && column.window->shape.time == TimeKind::Event);
    });
  };
  if (is_timed(relation) || std::ranges::any_of(relation.inputs(), [&](const RelationPtr& input) { return is_timed(*input); })) return true;
  return calls_current_watermark(relation);
}

/// Rejects a plan that scans a consuming source, such as a queue, twice. All uses of a table share one Scan, unless their hints differ or
/// only some of them read it as a versioned table.
void refuse_second_readers(const Relations& sinks) {
  std::unordered_map<std::string, const Scan*> readers;
  for (const RelationPtr& relation : inputs_first(sinks)) {
    const auto* scan = dynamic_cast<const Scan*>(relation.get());
    if (scan == nullptr || scan->table().reading.consumes.empty()) continue;
    const auto [first, is_first] = readers.try_emplace(scan->table().reading.consumes, scan);
    const std::string shared = shared_source_key(scan->table());
    if (is_first || (!shared.empty() && shared == shared_source_key(first->second->table()))) continue;
    const std::string why =
        first->second->spec().as_upserts == scan->spec().as_upserts ? "" : ", since a temporal join reads its versions separately";
    throw SqlError(scan->location(), first->first + " can have only one reader, and this job would have two" + why +
                                         "; declare a separate table with a different one for each reader");
  }
}

/// Runs the passes in a fixed order. Relations are immutable, so each pass builds a new plan and carries the owners over to it.
class Optimiser {
 public:
  explicit Optimiser(LogicalPlan plan) : plan_(std::move(plan)) {}

  LogicalPlan run(JoinOrdering& ordering) && {
    share_equals();
    merge_calcs();
    share_equals();
    push_filters(plan_);
    merge_calcs();
    if (order_joins(plan_, ordering)) tidy_ordered_joins();
    if (plan_.batch_operators) use_batch_operators();
    else arrange_join_state(ordering);
    limit_ranks();
    narrow_scans();
    send_upserts();
    refuse_second_readers(plan_.sinks);
    return std::move(plan_);
  }

 private:
  void rewrite(const RewriteStep& step) { plan_ = rewrite_plan(plan_, step); }

  void share_equals() {
    std::unordered_map<std::string, RelationPtr> known;
    rewrite([&](const Relation&, const RelationPtr& now) {
      std::string identity;
      for (const RelationPtr& input : now->inputs()) identity += std::to_string(reinterpret_cast<std::uintptr_t>(input.get())) + ",";
      identity += now->identity();
      return known.try_emplace(std::move(identity), now).first->second;
    });
  }

  void merge_calcs() {
    const Readers readers = readers_of(plan_.sinks);
    std::unordered_set<const Relation*> shared;  // the rewritten relations that have several readers
    rewrite([&](const Relation& old, RelationPtr now) {
      if (const auto* calc = dynamic_cast<const Calc*>(now.get())) now = merge_calc(*calc, shared);
      if (const auto found = readers.find(&old); found != readers.end() && found->second.size() > 1) shared.insert(now.get());
      return now;
    });
  }

  static RelationPtr merge_calc(const Calc& calc, const std::unordered_set<const Relation*>& shared) {
    RelationPtr input = calc.inputs().front();
    Calc::Spec spec = calc.spec();
    const auto* lower = dynamic_cast<const Calc*>(input.get());
    if (lower != nullptr && (!shared.contains(lower) || is_cheap_to_repeat(*lower, calc) || takes_built_json(*lower, calc))) {
      if (std::optional<Calc::Spec> both = merged(*lower, spec)) {
        spec = std::move(*both);
        input = lower->inputs().front();
      }
    }
    spec = simplified(std::move(spec));
    if (const auto* scan = dynamic_cast<const Scan*>(input.get())) {
      spec.condition = scan->with_fields_as_columns(spec.condition);
      for (Expression& result : spec.results) result = scan->with_fields_as_columns(result);
    }
    auto made = std::make_shared<Calc>(input, std::move(spec), calc.location());
    return passes_all(*made) ? input : made;
  }

  /// A streaming plan's filters stay where they are, so that the order of one statement's joins does not change the state of another.
  void tidy_ordered_joins() {
    if (plan_.batch_operators) push_filters(plan_);
    merge_calcs();
  }

  void use_batch_operators() {
    BatchRewriter rewriter(plan_.sinks);
    rewrite([&](const Relation& old, const RelationPtr& now) { return rewriter.rewrite(old, now); });
    merge_calcs();
    prune();
    rewrite([](const Relation&, const RelationPtr& now) { return with_hash_aggregates(now); });
  }

  /// Shared indexes must be in place before columns are pruned, but are chosen among the joins that remain after merging. A new job that
  /// gets some is therefore planned twice.
  void arrange_join_state(JoinOrdering& ordering) {
    const LogicalPlan unpruned = plan_;
    const PlanChoices ordered = ordering.made;
    const auto arrange = [&](const PlanChoices& choices) {
      plan_ = unpruned;
      ordering.made = ordered;
      if (choices.has(PlanChoices::kIndex)) ordering.made.trees.merge(share_indexes(plan_, choices.trees));
      prune();
      merge_stars(plan_, ordering);
      merge_joins(plan_, ordering);
    };
    arrange(ordering.stored);
    if (!ordering.chooses_freely()) return;
    if (const PlanChoices indexes{.trees = choose_shared_indexes(plan_, ordering.sizes)}; !indexes.trees.empty()) arrange(indexes);
  }

  void prune() {
    prune_columns();
    merge_calcs();
    prune_columns();
    merge_calcs();
    share_equals();
  }

  void prune_columns() {
    const Relations order = inputs_first(plan_.sinks);
    const auto [wanted, needs] = column_usage_of(plan_.sinks);
    std::unordered_map<const Relation*, Rebuilt> made;
    Owners owners;
    for (const RelationPtr& old : order) {
      std::vector<Rebuilt> inputs;
      for (std::size_t i = 0; i < old->inputs().size(); ++i) {
        const Rebuilt& input = made.at(&old->input(i));
        const ColumnList& needed = needs.at(old.get()).at(i);
        if (dynamic_cast<const Calc*>(old.get()) != nullptr) inputs.push_back(input);
        else
          inputs.push_back(
              {with_columns(input.relation, renumbered(needed, input.mapping)), inverse_mapping(needed, old->input(i).width())});
      }
      const Rebuilt& now = made[old.get()] = old->rebuilt(wanted.at(old.get()), inputs);
      if (const auto owner = plan_.owners.find(old); owner != plan_.owners.end()) claim(owners, now.relation, owner->second);
    }
    for (RelationPtr& sink : plan_.sinks) sink = made.at(sink.get()).relation;
    plan_.owners = std::move(owners);
  }

  /// Passes to an OVER the limit that its only reader puts on a rank. The pass runs late, so that a shared OVER is not duplicated for its
  /// readers.
  void limit_ranks() {
    const Readers readers = readers_of(plan_.sinks);
    rewrite([&](const Relation& old, const RelationPtr& now) {
      const auto* over = dynamic_cast<const OverWindow*>(now.get());
      if (over == nullptr || readers.at(&old).size() != 1) return now;
      const auto* filter = dynamic_cast<const Calc*>(readers.at(&old).front());
      const RelationPtr limited = filter != nullptr ? over->limited_by(filter->condition()) : nullptr;
      return limited != nullptr ? limited : now;
    });
  }

  /// Removes watermarks that no operator uses, and pushes the filters that all readers of a scan share into its connector.
  void narrow_scans() {
    const Readers readers = readers_of(plan_.sinks);
    const Relations order = inputs_first(plan_.sinks);
    std::unordered_set<const Relation*> timed;
    std::unordered_map<const Relation*, std::int64_t> grids;
    for (auto relation = order.rbegin(); relation != order.rend(); ++relation) {
      // CURRENT_WATERMARK exposes every advance of the watermark, so none may be delayed to the end of its batch.
      const std::int64_t grid = calls_current_watermark(**relation) ? 1 : std::gcd(grids[relation->get()], watermark_grid_of(**relation));
      for (const RelationPtr& input : (*relation)->inputs()) grids[input.get()] = std::gcd(grids[input.get()], grid);
      if (!timed.contains(relation->get()) && !asks_for_watermark(**relation)) continue;
      timed.insert(relation->get());
      for (const RelationPtr& input : (*relation)->inputs()) timed.insert(input.get());
    }
    const std::set<const Relation*> compacted = scans_to_compact(plan_.sinks);
    const std::set<const Relation*> matched = scans_with_matched_metadata(plan_.sinks);
    const std::set<const Relation*> ordered = scans_read_as_changes(plan_.sinks);
    const std::set<const Relation*> paired = scans_with_own_reader(plan_.sinks);
    rewrite([&](const Relation& old, RelationPtr now) {
      if (dynamic_cast<const Scan*>(now.get()) == nullptr) return now;
      Scan::Spec spec = static_cast<const Scan&>(*now).spec();
      spec.timed = timed.contains(&old);
      spec.compacted = compacted.contains(&old);
      spec.metadata_matched = matched.contains(&old);
      spec.in_order = ordered.contains(&old);
      spec.watermark_grid = Duration(grids.at(&old));
      const auto scan = std::make_shared<Scan>(std::move(spec), now->location());
      if (paired.contains(&old)) return RelationPtr(scan);
      const std::optional<std::uint64_t> limit = limit_on(old, readers);
      const RelationPtr narrowed = limit ? scan->with_limit(*limit) : scan->with_pushed_filters(common_conjuncts(readers.at(&old)));
      return narrowed != nullptr ? narrowed : RelationPtr(scan);
    });
  }

  /// Returns how many rows are needed if the relation is read only by a LIMIT without ORDER BY, directly or through projections.
  static std::optional<std::uint64_t> limit_on(const Relation& relation, const Readers& readers) {
    if (readers.at(&relation).size() != 1) return std::nullopt;
    const Relation* const reader = readers.at(&relation).front();
    if (const auto* calc = dynamic_cast<const Calc*>(reader)) return calc->condition().is_true() ? limit_on(*calc, readers) : std::nullopt;
    const auto* ranked = dynamic_cast<const RankedRows*>(reader);
    if (ranked == nullptr || ranked->spec().ranks.last == rows::RankRange::kAll) return std::nullopt;
    const Partitions& partitions = ranked->spec().partitions;
    if (!partitions.order.columns.empty() || partitions.by_arrival || !partitions.keys.empty()) return std::nullopt;
    return ranked->spec().ranks.last;
  }

  /// Returns conditions that hold for every row that any reader accepts. With several readers, only conditions on one column are
  /// considered.
  static Expressions common_conjuncts(const std::vector<const Relation*>& readers) {
    std::map<std::uint32_t, Expressions> arms;  // for each column, one conjunct of each reader
    for (std::size_t done = 0; done < readers.size(); ++done) {
      const auto* calc = dynamic_cast<const Calc*>(readers[done]);
      if (calc == nullptr) return {};
      if (readers.size() == 1) return rows::conjuncts_of(calc->condition());
      for (const Expression& conjunct : rows::conjuncts_of(calc->condition())) {
        const ColumnList named = rows::columns_of(conjunct);
        const bool lists_values = conjunct.is_call("=") || conjunct.is_call("IN") || conjunct.is_call("OR");
        if (lists_values && named.size() == 1 && arms[named.front()].size() == done) arms[named.front()].push_back(conjunct);
      }
    }
    Expressions common;
    for (auto& [column, conditions] : arms) {
      if (conditions.size() == readers.size()) common.push_back(rows::any_of(std::move(conditions)));
    }
    for (const std::uint32_t column : rows::columns_of(static_cast<const Calc&>(*readers.front()).condition())) {
      const Expression either = any_condition_on(column, readers);
      if (!either.is_true() && std::ranges::count(common, either) == 0) common.push_back(either);
    }
    return common;
  }

  /// Returns the disjunction of what each reader, a Calc, requires of this column alone.
  static Expression any_condition_on(std::uint32_t column, const std::vector<const Relation*>& readers) {
    Expressions arms;
    std::size_t size = 0;
    for (const Relation* reader : readers) {
      Expressions own = rows::conjuncts_of(static_cast<const Calc&>(*reader).condition());
      std::erase_if(own, [&](const Expression& conjunct) { return rows::columns_of(conjunct) != ColumnList{column}; });
      const Expression arm = rows::all_of(std::move(own));
      size += arm.size();
      if (arm.is_true() || size >= Expression::kLargest || arm.depth() >= Expression::kDeepest) return rows::boolean_of(true);
      if (std::ranges::count(arms, arm) == 0) arms.push_back(arm);
    }
    return rows::any_of(std::move(arms));
  }

  /// Omits the retraction of an update where a sink needs only the newest row of each key, unless a shared relation would have to be
  /// computed twice for that.
  void send_upserts() {
    const Readers readers = readers_of(plan_.sinks);
    for (RelationPtr& root : plan_.sinks) {
      const std::optional<ColumnList> key = static_cast<const Sink&>(*root).upsert_key();
      const RelationPtr upserts = key ? root->input().as_upserts(*key) : nullptr;
      if (upserts == nullptr) continue;
      const Relations kept = inputs_first({upserts});
      const std::unordered_set<RelationPtr> stays(kept.begin(), kept.end());
      const auto is_doubled = [&](const RelationPtr& old) { return !stays.contains(old) && readers.at(old.get()).size() > 1; };
      if (std::ranges::any_of(inputs_first(root->inputs()), is_doubled)) continue;
      const RelationPtr sink = with_inputs(*root, {upserts});
      inherit_owners(root, sink);
      root = sink;
    }
  }

  /// Copies the owners from one plan to another of the same shape.
  void inherit_owners(const RelationPtr& old, const RelationPtr& now) {
    if (plan_.owners.contains(now) || !plan_.owners.contains(old)) return;
    plan_.owners[now] = plan_.owners.at(old);
    for (std::size_t i = 0; i < std::min(old->inputs().size(), now->inputs().size()); ++i)
      inherit_owners(old->inputs()[i], now->inputs()[i]);
  }

  LogicalPlan plan_;
};

}  // namespace

LogicalPlan optimise(LogicalPlan plan, JoinOrdering& ordering) { return Optimiser(std::move(plan)).run(ordering); }

void claim(Owners& owners, const RelationPtr& relation, const std::string& owner) {
  if (!owners.try_emplace(relation, owner).second) return;
  for (const RelationPtr& input : relation->inputs()) claim(owners, input, owner);
}

LogicalPlan rewrite_plan(const LogicalPlan& plan, const RewriteStep& step) {
  std::unordered_map<const Relation*, RelationPtr> made;
  const auto replacement_of = [&](const RelationPtr& old) { return made.at(old.get()); };
  Owners owners;
  for (const RelationPtr& old : inputs_first(plan.sinks)) {
    const RelationPtr& now = made[old.get()] = step(*old, with_inputs(*old, mapped(old->inputs(), replacement_of)));
    if (const auto owner = plan.owners.find(old); owner != plan.owners.end()) claim(owners, now, owner->second);
  }
  return {mapped(plan.sinks, replacement_of), std::move(owners), plan.batch_operators};
}

Relations inputs_first(const Relations& roots) {
  Relations order;
  std::unordered_set<const Relation*> seen;
  for (const RelationPtr& root : roots) list_inputs_first(root, seen, order);
  return order;
}

ColumnUsage column_usage_of(const Relations& roots) {
  const Relations order = inputs_first(roots);
  ColumnUsage usage;
  for (auto relation = order.rbegin(); relation != order.rend(); ++relation) {
    ColumnList& own = usage.wanted[relation->get()];
    own = as_set(std::move(own));
    std::vector<ColumnList>& needed = usage.needs[relation->get()] = (*relation)->needs(own);
    for (std::size_t i = 0; i < needed.size(); ++i) {
      needed[i] = as_set(std::move(needed[i]));
      ColumnList& theirs = usage.wanted[&(*relation)->input(i)];
      theirs.insert(theirs.end(), needed[i].begin(), needed[i].end());
    }
  }
  return usage;
}

Readers readers_of(const Relations& roots) {
  Readers readers;
  for (const RelationPtr& relation : inputs_first(roots)) {
    for (const RelationPtr& input : relation->inputs()) readers[input.get()].push_back(relation.get());
  }
  return readers;
}

}  // namespace weir::sql
