#include <weir/sql/backfill_plan.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/sql/repeatability.hpp>
#include <weir/sql/union_all.hpp>

namespace weir::sql {
namespace {

using Fate = BackfillOutput::Fate;
using RelationSet = std::set<const Relation*>;

template <class Test>
bool any_upstream(const Relation& relation, const Test& test) {
  return std::ranges::any_of(upstream_of(relation), [&](const RelationPtr& below) { return test(*below); });
}

bool reads_any_of(const Relation& relation, const RelationSet& set) {
  return any_upstream(relation, [&](const Relation& below) { return set.contains(&below); });
}

bool restores_unchanged(const StateOutline& before, const StateOutline& now) {
  return before.tables == now.tables && before.labels == now.labels && std::ranges::all_of(now.settings, [&](const auto& setting) {
           const auto& [name, value] = setting;
           const bool is_compared = name != premises::kAggregates && name != premises::kTakenBackBy && name != plan_record::kSetting;
           return !is_compared || !before.settings.contains(name) || before.settings.at(name).value == value.value;
         });
}

std::vector<std::string> column_layout(const Sink& sink, const ColumnList& columns) {
  return mapped(items_at(sink.table().fields, columns),
                [](const rows::Field& field) { return field.name + rows::to_text(field.type.or_null()); });
}

bool has_same_options(const Sink& a, const Sink& b) {
  return a.table().table.connected.spec().options.all() == b.table().table.connected.spec().options.all();
}

bool writes_same_table(const Sink& a, const Sink& b) {
  if (a.table().is_view || b.table().is_view) return a.table().is_view == b.table().is_view && a.name() == b.name();
  return a.name() == b.name() || (a.table().table.connected.connector() != "print" && has_same_options(a, b));
}

class BackfillPlanner {
 public:
  BackfillPlanner(const ScriptVersion& old, const ScriptVersion& now, const BackfillOptions& options)
      : old_(old), now_(now), options_(options), held_(held_rows_of(old, options.backend)) {}

  BackfillPlan run() && {
    for (const RelationPtr& relation : now_.all()) {
      if (!keeps_state(*relation)) plan_.rebuilt.insert(relation.get());
    }
    const std::vector<BackfillOutput> edited = outputs();
    try {
      for (std::size_t before = SIZE_MAX; std::exchange(before, plan_size()) != plan_size();) extend();
      plan_sinks();
    } catch (const BackfillObstacle& obstacle) {
      plan_.obstacle = obstacle.what();
      plan_.outputs = edited;
    }
    return std::move(plan_);
  }

 private:
  std::size_t plan_size() const { return plan_.rebuilt.size() + plan_.of_new.computed.size(); }
  bool is_new_table(const Relation& relation) const { return relation.inputs().empty() && old_leaf_of(relation, now_, old_) == nullptr; }
  bool reads_only_new_tables(const Sink& sink) const {
    return !any_upstream(sink, [&](const Relation& below) { return below.inputs().empty() && !is_new_table(below); });
  }

  bool keeps_state(const Relation& relation) const {
    const RelationPrint& print = now_.print(relation);
    return std::ranges::all_of(now_.states(relation), [&](NodeId node) {
      const Relation* stored = old_.owner_of(now_.name(node));
      if (stored == nullptr) return false;
      if (dynamic_cast<const Scan*>(&relation) != nullptr && node == now_.states(relation).front()) return true;
      const RelationPrint& before = old_.print(*stored);
      const auto is_stored = [&](Fingerprint column) { return std::ranges::count(before.columns, column) > 0; };
      const bool has_columns = relation.inputs().empty() || std::ranges::all_of(print.columns, is_stored);
      return before.rows() == print.rows() && has_columns &&
             restores_unchanged(old_.outline(*old_.node_named(now_.name(node))), now_.outline(node));
    });
  }

  /// Of several statements that write the table, one with the same query is preferred.
  const Sink* old_sink_of(const Sink& sink) const {
    const Sink* found = nullptr;
    for (const Sink* other : old_.sinks()) {
      if (writes_same_table(sink, *other) && (found == nullptr || old_.print(*other).base == now_.print(sink).base)) found = other;
    }
    return found;
  }

  Fate fate_of(const Sink& sink, const Sink* old) const {
    if (old != nullptr && old_.print(*old).base == now_.print(sink).base && !reads_any_of(sink, plan_.rebuilt)) return Fate::Kept;
    const bool appends = sink.input().properties().append_only() && (old == nullptr || old->input().properties().append_only());
    const bool is_log = !sink.table().is_view && ((appends && !is_keyed_sink(sink)) || sink.table().writing.takes_any);
    if ((old == nullptr || is_log) && reads_only_new_tables(sink) && !reads_any_of(sink, plan_.of_new.computed)) return Fate::Starts;
    if (sink.table().is_view) return Fate::View;
    if (!is_log) return Fate::Difference;
    return old == nullptr && !sink.table().writing.takes_any ? Fate::History : Fate::Continues;
  }

  std::vector<BackfillOutput> outputs() const {
    return mapped(now_.sinks(),
                  [&](const Sink* sink) { return BackfillOutput{sink, old_sink_of(*sink), fate_of(*sink, old_sink_of(*sink))}; });
  }

  /// State above rebuilt state is rebuilt. So is state that has to be computed again, because its copy may differ, as in a ranking's ties.
  void extend() {
    for (const RelationPtr& relation : now_.all()) {
      if (!now_.states(*relation).empty() && reads_any_of(*relation, plan_.rebuilt)) plan_.rebuilt.insert(relation.get());
    }
    plan_.outputs = outputs();
    RelationSet roots;
    for (const BackfillOutput& output : plan_.outputs) {
      if (output.fate >= Fate::View) roots.insert(output.sink);
      for (const RelationPtr& below : output.fate == Fate::Continues ? upstream_of(*output.sink) : Relations()) {
        if (plan_.rebuilt.contains(below.get())) roots.insert(below.get());
      }
    }
    roots.insert(new_readers_.begin(), new_readers_.end());
    plan_.of_new = recompute(now_, roots);
    for (const Relation* relation : plan_.of_new.computed) {
      if (now_.states(*relation).size() > (relation->inputs().empty() ? 1U : 0U)) plan_.rebuilt.insert(relation);
    }
    for (const auto& [table, history] : plan_.of_new.tables) {
      for (const RelationPtr& other : history.kind == TableHistory::Kind::Replay ? Relations() : now_.all()) {
        if (other->inputs().empty() && now_.source(*other) == now_.source(*table)) new_readers_.insert(other.get());
      }
    }
    plan_.rebuilt.insert(new_readers_.begin(), new_readers_.end());
  }

  Recomputation recompute(const ScriptVersion& version, const RelationSet& roots) const {
    Recomputation made;
    std::map<const Relation*, RowDemand> demands;
    for (auto next = version.all().rbegin(); next != version.all().rend(); ++next) {
      const Relation& relation = **next;
      if (!roots.contains(&relation) && !demands.contains(&relation)) continue;
      const RowDemand& demand = demands[&relation];
      const bool is_kept = !roots.contains(&relation) && !reads_any_of(relation, plan_.rebuilt);
      if (auto derived = is_kept ? derive_rows(version, relation, demand, held_) : std::nullopt) {
        made.derived.emplace(&relation, *std::move(derived));
        continue;
      }
      require_repeatable(relation);
      require_request(deviation_of(relation));
      made.computed.insert(&relation);
      if (relation.inputs().empty()) made.tables.emplace(&relation, history_for(relation, version, demand));
      for (const RelationPtr& input : relation.inputs()) {
        RowDemand& below = demands[input.get()];
        below.history = below.history || demand.history || version.uses_watermark(relation) || needs_arrival_order(relation);
        below.key_order = below.key_order || needs_key_order(relation) || (demand.key_order && version.states(relation).empty());
        below.readers.push_back(&relation);
      }
    }
    return made;
  }

  TableHistory history_for(const Relation& leaf, const ScriptVersion& version, const RowDemand& demand) const {
    TableHistory history = history_of(leaf, version, old_, options_);
    if (history.kind == TableHistory::Kind::Snapshot && demand.history && !version.print(leaf).watermarks.empty())
      require_request("a new snapshot of " + title_of(leaf) + " lacks the earlier versions of its rows, and is not ordered by event time");
    return history;
  }

  void require_request(const std::string& deviation) const {
    if (!deviation.empty() && !options_.requested) throw BackfillObstacle(deviation + "; to backfill anyway, pass --backfill on");
  }

  void plan_sinks() {
    RelationSet old_sinks;
    for (const BackfillOutput& output : plan_.outputs) {
      if (output.fate == Fate::Continues && !output.sink->table().writing.takes_any) check_continuation(output);
      if (output.fate != Fate::Difference) continue;
      if (output.sink->table().writing.only_final || (output.sink->table().writing.takes == rows::RowChanges::Appends))
        throw BackfillObstacle(title_of(*output.sink) + " accepts no corrections");
      if (output.old != nullptr) old_sinks.insert(output.old);
    }
    plan_.of_old = recompute(old_, old_sinks);
    for (BackfillOutput& output : plan_.outputs) {
      if (output.fate == Fate::Difference && output.old != nullptr) output.rewrites = !knows_old_rows(*output.sink, *output.old);
    }
  }

  /// Returns false if only the keys of the old rows are known. Throws BackfillObstacle if that is not enough.
  bool knows_old_rows(const Sink& sink, const Sink& old) const {
    const auto shares_table = [&](const Sink* other) { return writes_same_table(sink, *other); };
    if (std::ranges::count_if(now_.sinks(), shares_table) > 1 || std::ranges::count_if(old_.sinks(), shares_table) > 1)
      throw BackfillObstacle("several statements write " + title_of(sink));
    if (!has_same_options(sink, old) || column_layout(sink, sink.table().key) != column_layout(old, old.table().key))
      throw BackfillObstacle("the options or the primary key of " + title_of(sink) + " change too; write to a new table instead");
    const bool is_inexact = std::ranges::any_of(plan_.of_old.below(old), [&](const Relation* below) {
      return plan_.of_old.computed.contains(below) && ((options_.retained && below->inputs().empty()) || !deviation_of(*below).empty());
    });
    if (!is_inexact && column_layout(sink, first_columns(sink.input().width())) == column_layout(old, first_columns(old.input().width())))
      return true;
    if (is_keyed_sink(sink)) return false;
    throw BackfillObstacle("the rows that " + title_of(sink) + " has received cannot be " +
                           (is_inexact ? "reproduced for their retraction" : "retracted with other columns") +
                           "; write to a new table instead");
  }

  /// An append-only sink receives each row once only if both queries are at the same point of the same input at the switch.
  void check_continuation(const BackfillOutput& output) const {
    const Sink& sink = *output.sink;
    const bool adds_rows = reads_only_new_tables(sink) || any_upstream(sink, is_union_all);
    for (const RelationPtr& below : upstream_of(sink)) {
      const auto table = plan_.of_new.tables.find(below.get());
      if (table == plan_.of_new.tables.end()) continue;
      if (table->second.kind == TableHistory::Kind::Snapshot || (adds_rows && is_new_table(*below)))
        throw BackfillObstacle("the append-only " + title_of(sink) + " would miss or repeat rows of " + title_of(*below));
    }
    const auto watermarks_of = [](const ScriptVersion& version, const Sink& root) {
      std::set<std::set<Fingerprint>> found;
      for (const RelationPtr& below : upstream_of(root)) {
        if (version.uses_watermark(*below)) found.insert(version.print(*below).watermarks);
      }
      return found;
    };
    const auto before = watermarks_of(old_, *output.old);
    const auto after = watermarks_of(now_, sink);
    if (before != after && reads_any_of(sink, plan_.rebuilt))
      throw BackfillObstacle("the append-only " + title_of(sink) +
                             " would miss or repeat rows, because the edit changes the watermark that they wait for");
  }

  const ScriptVersion& old_;
  const ScriptVersion& now_;
  const BackfillOptions& options_;
  const std::vector<HeldRows> held_;
  RelationSet new_readers_;  // the tables of the sources that continue after the switch
  BackfillPlan plan_;
};

}  // namespace

std::vector<const Relation*> Recomputation::below(const Relation& relation) const {
  const Relations all = upstream_of(relation);
  RelationSet reached{&relation};
  std::vector<const Relation*> found;
  for (auto next = all.rbegin(); next != all.rend(); ++next) {
    if (!reached.contains(next->get())) continue;
    if (computed.contains(next->get()) || derived.contains(next->get())) found.insert(found.begin(), next->get());
    for (const RelationPtr& input : derived.contains(next->get()) ? Relations() : (*next)->inputs()) reached.insert(input.get());
  }
  return found;
}

BackfillPlan plan_backfill(const ScriptVersion& old, const ScriptVersion& now, const BackfillOptions& options) {
  return BackfillPlanner(old, now, options).run();
}

Fingerprint watermark_group(const ScriptVersion& version, const Relation& relation) {
  Fingerprint group = 0;
  for (const Fingerprint watermark : version.print(relation).watermarks) group = hash_join(group, watermark);
  for (const RelationPtr& below : upstream_of(relation)) {  // these may delay the watermark
    if (below.get() != &relation && version.uses_watermark(*below)) group = hash_join(group, version.print(*below).base);
  }
  return group;
}

}  // namespace weir::sql
