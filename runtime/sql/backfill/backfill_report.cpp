#include <weir/sql/backfill_report.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/graph/shared_source.hpp>
#include <weir/sql/backfill_graph.hpp>
#include <weir/sql/repeatability.hpp>

namespace weir::sql {
namespace {

class BackfillReporter {
 public:
  BackfillReporter(const ScriptVersion& old, const ScriptVersion& now, const BackfillPlan& plan) : old_(old), now_(now), plan_(plan) {}

  std::map<std::string, std::string> report() && {
    const bool runs = plan_.obstacle.empty() && plan_.is_needed();
    for (const BackfillOutput& output : plan_.outputs) {
      add(backfill::kPlainNotesReport, note_without_backfill(output));
      if (!runs) continue;
      add(backfill::kNotesReport, note_with_backfill(output));
      if (output.fate > Fate::Starts) add_caveats(output);
      if (output.fate > Fate::View) add_delivery(output);
    }
    for (const Sink* sink : old_.sinks()) add_if_removed(*sink);
    if (runs) add_operators();
    for (const std::string& note : plan_.code_notes) {
      add(backfill::kPlainNotesReport, note);
      if (runs) add(backfill::kNotesReport, note);
    }
    std::map<std::string, std::string> entries{{backfill::kObstacleReport, plan_.obstacle}};
    for (const auto& [name, items] : lists_) entries[name] = backfill::to_list(items);
    return entries;
  }

 private:
  using Fate = BackfillOutput::Fate;
  using Items = std::vector<std::string>;

  static void add_once(Items& items, const std::string& item) {
    if (std::ranges::count(items, item) == 0) items.push_back(item);
  }
  void add(const std::string& list, const std::string& item) { add_once(lists_[list], item); }

  std::string note_without_backfill(const BackfillOutput& output) const {
    const std::string title = title_of(*output.sink);
    if (output.fate == Fate::Kept) return title + " is kept";
    if (output.fate == Fate::Starts) return title + " reads new tables from their beginning";
    if (output.old != nullptr) return title + ": the edit applies only to rows from now on" + edits_of(output);
    return title + " is new, and will lack the results of the rows that the job has already read";
  }

  std::string note_with_backfill(const BackfillOutput& output) const {
    Items inputs;
    for (const Relation* below : plan_.of_new.below(*output.sink)) {
      if (plan_.of_new.derived.contains(below)) add_once(inputs, plan_.of_new.derived.at(below).held.feed.title);
      if (plan_.of_new.tables.contains(below)) add_once(inputs, plan_.of_new.tables.at(below).text);
    }
    const auto is_rebuilt = [&](const RelationPtr& below) { return plan_.rebuilt.contains(below.get()); };
    if (output.fate <= Fate::Starts || (output.fate == Fate::Continues && std::ranges::none_of(upstream_of(*output.sink), is_rebuilt)))
      return note_without_backfill(output);
    const std::string title = title_of(*output.sink);
    const std::string from = "backfilled from " + weir::joined(inputs, " and ");
    if (output.old == nullptr) return title + " is new, and is " + from;
    if (output.fate == Fate::View) return title + " is " + from + edits_of(output);
    if (output.fate == Fate::Continues) return title + " keeps the rows that it has received; its query is " + from + edits_of(output);
    return title + " is " + from + (output.rewrites ? ", and receives every row again" : ", and receives the difference") +
           edits_of(output);
  }

  /// Returns a text such as " (columns kept: shop; added: total)".
  std::string edits_of(const BackfillOutput& output) const {
    const rows::Fields& before = output.old->table().fields;
    const rows::Fields& after = output.sink->table().fields;
    const RelationPrint& old_print = old_.print(output.old->input());
    const RelationPrint& new_print = now_.print(output.sink->input());
    std::map<std::string, Items> columns;
    for (std::size_t column = 0; column < after.size(); ++column) {
      const auto same = static_cast<std::size_t>(std::ranges::find(before, after[column].name, &rows::Field::name) - before.begin());
      const bool is_equal =
          same < before.size() && old_print.base == new_print.base && old_print.columns[same] == new_print.columns[column];
      columns[is_equal ? "kept" : same < before.size() ? "changed" : "added"].push_back(after[column].name);
    }
    for (const rows::Field& field : before) {
      if (std::ranges::count(after, field.name, &rows::Field::name) == 0) columns["dropped"].push_back(field.name);
    }
    Items parts;
    for (const char* kind : {"kept", "changed", "added", "dropped"}) {
      if (columns.contains(kind)) parts.push_back(kind + (": " + weir::joined(columns.at(kind), ", ")));
    }
    return " (columns " + weir::joined(parts, "; ") + (old_print.filters == new_print.filters ? ")" : "; the filter changes)");
  }

  void add_delivery(const BackfillOutput& output) {
    add(backfill::kSinksOption, delivery_item(output, now_));
    const bool has_key = output.fate == Fate::Difference && !output.sink->table().key.empty();
    add(has_key ? backfill::kKeyedSinksReport : backfill::kOtherSinksReport, title_of(*output.sink));
  }

  void add_caveats(const BackfillOutput& output) {
    std::vector<const Relation*> all = plan_.of_new.below(*output.sink);
    if (output.fate == Fate::Difference && output.old != nullptr)
      std::ranges::copy(plan_.of_old.below(*output.old), std::back_inserter(all));
    std::erase_if(all, [&](const Relation* below) { return plan_.of_new.derived.contains(below) || plan_.of_old.derived.contains(below); });
    const bool is_timed =
        std::ranges::any_of(all, [&](const Relation* below) { return now_.uses_watermark(*below) || old_.uses_watermark(*below); });
    Items causes;
    for (const Relation* below : all) {
      if (const std::string deviation = deviation_of(*below); !deviation.empty()) add(backfill::kNotesReport, deviation);
      if (below->inputs().empty() && below->properties().append_only() && !is_timed) continue;
      for (const auto& [kind, cause] : below->describe().dependencies) {
        if (kind != Dependency::Kind::TimeToLive && kind != Dependency::Kind::Function) add_once(causes, cause);
      }
    }
    if (causes.empty()) return;
    add(backfill::kNotesReport,
        title_of(*output.sink) +
            " depends on the order in which rows arrive, which a backfill does not reproduce: " + weir::joined(causes, ", "));
  }

  void add_if_removed(const Sink& sink) {
    const std::string& name = old_.name(old_.output(sink));
    if (now_.node_named(name)) return;
    Items& operators = lists_[backfill::kRemovedReport + name];
    std::set<NodeId> nodes{old_.output(sink)};
    for (auto edge = old_.graph().edges.rbegin(); edge != old_.graph().edges.rend(); ++edge) {
      if (nodes.contains(edge->to)) nodes.insert(edge->from);
    }
    for (const NodeId node : nodes) {
      const GraphNode& one = old_.graph().nodes[node];
      const bool has_state =
          old_.owner_of(one.name) != nullptr || one.kind == GraphNode::Kind::Source || one.times == GraphNode::Times::Given;
      if (has_state && one.name != name && !now_.node_named(one.name) && !serves_remaining_sink(one.name)) operators.push_back(one.name);
    }
  }

  bool serves_remaining_sink(const std::string& state) const {
    const Relation* owner = old_.owner_of(state);
    return std::ranges::any_of(old_.sinks(), [&](const Sink* sink) {
      const auto is_owner = [&](const RelationPtr& below) { return below.get() == owner; };
      return now_.node_named(old_.name(old_.output(*sink))) && std::ranges::any_of(upstream_of(*sink), is_owner);
    });
  }

  void add_operators() {
    for (NodeId id = 0; id < old_.graph().nodes.size(); ++id) {
      const GraphNode& node = old_.graph().nodes[id];
      if (node.kind == GraphNode::Kind::Source) add(backfill::kSourcesReport, node.name);
      // A shared source's state is found through its tables, whatever its name.
      const bool is_unused = node.kind != GraphNode::Kind::Sink && !is_shared_source(node) && !now_.node_named(node.name);
      if (id < old_.relations().nodes && is_unused) add(backfill::kDroppedReport, node.name);
    }
    for (const RelationPtr& relation : now_.all()) {
      if (!plan_.rebuilt.contains(relation.get()) || plan_.of_new.computed.contains(relation.get())) continue;
      for (const NodeId node : now_.states(*relation)) add(backfill::kDroppedReport, now_.name(node));
    }
    for (const RelationPtr& relation : old_.all()) {
      if (relation->inputs().empty() && !keeps_source(old_.source(*relation))) add_replaced_source(*relation);
    }
    for (const Recomputation* side : {&plan_.of_new, &plan_.of_old}) {
      for (const auto& [table, history] : side->tables) {
        if (history.kind == TableHistory::Kind::Replay) add(backfill::kReplayedReport, old_.name(history.live));
        if (!slot_of(*table).empty() && !history.slot_owner)
          add(backfill::kNotesReport, slot_of(*table) + " is new to the job: drop it if the upgrade is undone");
      }
    }
  }

  bool keeps_source(NodeId source) const {
    return std::ranges::any_of(now_.all(), [&](const RelationPtr& relation) {
      const Relation* live = relation->inputs().empty() ? old_leaf_of(*relation, now_, old_) : nullptr;
      const auto table = plan_.of_new.tables.find(relation.get());
      return live != nullptr && old_.source(*live) == source &&
             (table == plan_.of_new.tables.end() || table->second.kind == TableHistory::Kind::Replay);
    });
  }

  void add_replaced_source(const Relation& leaf) {
    add(backfill::kDroppedReport, old_.name(old_.source(leaf)));
    if (const std::string slot = slot_of(leaf); !slot.empty() && !reader_of_slot(slot, now_))
      add(backfill::kNotesReport, slot + " is no longer read after the upgrade: drop it then");
  }

  const ScriptVersion& old_;
  const ScriptVersion& now_;
  const BackfillPlan& plan_;
  std::map<std::string, Items> lists_;
};

}  // namespace

std::map<std::string, std::string> backfill_report(const ScriptVersion& old, const ScriptVersion& now, const BackfillPlan& plan) {
  return BackfillReporter(old, now, plan).report();
}

}  // namespace weir::sql
