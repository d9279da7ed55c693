#include <weir/sql/backfill_report.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/graph/shared_source.hpp>
#include <weir/sql/backfill_graph.hpp>
#include <weir/sql/edit_effects.hpp>
#include <weir/sql/repeatability.hpp>
#include <weir/sql/temporal_relation.hpp>

namespace weir::sql {
namespace {

class BackfillReporter {
 public:
  BackfillReporter(const PlanDifference& plans, const BackfillPlan& plan)
      : plans_(plans), old_(plans.old()), now_(plans.now()), plan_(plan) {}

  BackfillEffects report() && {
    for (const BackfillOutput& output : plan_.outputs) {
      add_once(found_.notes, note_with_backfill(output));
      if (output.action > Action::Starts) add_caveats(output);
      if (output.action > Action::View) add_delivery(output);
      if (stays_incomplete(output)) found_.notes.push_back(note_on_incomplete(found_.incomplete.emplace_back(now_.name(*output.sink))));
    }
    for (const auto& [reader, history] : plan_.catch_ups)
      found_.notes.push_back(
          {note_code::kBackfilled, old_.name(reader), "the own reader of " + history.text + " catches up, and is dropped"});
    found_.catches_up = !plan_.catch_ups.empty();
    add_operators();
    return std::move(found_);
  }

 private:
  using Action = BackfillOutput::Action;
  using Items = std::vector<std::string>;

  template <class Item>
  static void add_once(std::vector<Item>& items, const Item& item) {
    if (std::ranges::count(items, item) == 0) items.push_back(item);
  }
  void add_caveat(const std::string& text) { add_once(found_.notes, {note_code::kCaveat, "", text}); }

  api::Note note_with_backfill(const BackfillOutput& output) const {
    if (output.action <= Action::Starts || (output.action == Action::Continues && !reads_any_of(*output.sink, plan_.rebuilt)))
      return note_without_backfill(plans_, output);
    return {note_code::kBackfilled, now_.name(*output.sink), title_of(*output.sink) + backfill_text(output)};
  }

  std::string backfill_text(const BackfillOutput& output) const {
    Items inputs;
    for (const Relation* below : plan_.of_new.below(*output.sink)) {
      if (plan_.of_new.derived.contains(below)) add_once(inputs, plan_.of_new.derived.at(below).held.feed.title);
      if (plan_.of_new.tables.contains(below)) add_once(inputs, plan_.of_new.tables.at(below).text);
    }
    const std::string from = "backfilled from " + weir::joined(inputs, " and ");
    if (output.old == nullptr) return " is new, and is " + from;
    const std::string edits = edited_columns(plans_, output);
    if (output.action == Action::View) return " is " + from + edits;
    if (output.action == Action::Continues) return " keeps the rows that it has received; its query is " + from + edits;
    return " is " + from + (output.rewrites ? ", and receives every row again" : ", and receives the difference") + edits;
  }

  /// True if the result keeps incomplete or accepted state, is filled from such state, or receives a difference to rows that it may not hold.
  bool stays_incomplete(const BackfillOutput& output) const {
    const RelationSet& incomplete = plans_.incomplete();
    if (output.action == Action::Difference && !output.rewrites && incomplete.contains(output.sink)) return true;
    return any_upstream(*output.sink, [&](const Relation& below) {
      const auto derived = plan_.of_new.derived.find(&below);
      if (derived != plan_.of_new.derived.end() && incomplete.contains(old_.owner_of(old_.name(derived->second.held.node)))) return true;
      return (incomplete.contains(&below) || now_.is_accepted(below)) && !plan_.of_new.computed.contains(&below);
    });
  }

  void add_delivery(const BackfillOutput& output) {
    add_once(found_.deliveries, delivery_item(output, now_));
    const bool has_key = output.action == Action::Difference && !output.sink->table().key.empty();
    add_once(has_key ? found_.keyed_sinks : found_.other_sinks, title_of(*output.sink));
    if (output.rewrites && (output.lacks_old_rows || plans_.incomplete().contains(output.sink)))
      add_caveat(title_of(*output.sink) +
                 " keeps any keys that its query no longer produces; to remove them, empty its table before a rebuild");
    else if (const Relation* table = output.rewrites ? plan_.of_old.fixed_table_below(*output.old) : nullptr)
      add_caveat(title_of(*output.sink) + " keeps the keys of any rows that " + title_of(*table) +
                 " has lost by a TRUNCATE, or that a paused or failed job has yet to delete");
  }

  void add_caveats(const BackfillOutput& output) {
    std::vector<const Relation*> all = plan_.of_new.below(*output.sink);
    if (output.action == Action::Difference && output.old != nullptr)
      std::ranges::copy(plan_.of_old.below(*output.old), std::back_inserter(all));
    std::erase_if(all, [&](const Relation* below) { return plan_.of_new.derived.contains(below) || plan_.of_old.derived.contains(below); });
    const bool is_timed =
        std::ranges::any_of(all, [&](const Relation* below) { return now_.uses_watermark(*below) || old_.uses_watermark(*below); });
    Items causes;
    for (const Relation* below : all) {
      if (const std::string deviation = deviation_of(*below); !deviation.empty()) add_caveat(deviation);
      if ((below->inputs().empty() && below->properties().append_only() && !is_timed) || is_filter_by_clock(*below)) continue;
      for (const auto& [kind, cause] : below->describe().dependencies) {
        if (kind != Dependency::Kind::TimeToLive && kind != Dependency::Kind::Function) add_once(causes, cause);
      }
    }
    if (causes.empty()) return;
    add_caveat(title_of(*output.sink) +
               " depends on the order in which rows arrive, which a backfill does not reproduce: " + weir::joined(causes, ", "));
  }

  void add_operators() {
    for (NodeId id = 0; id < old_.graph().nodes.size(); ++id) {
      const GraphNode& node = old_.graph().nodes[id];
      if (node.kind == GraphNode::Kind::Source) add_once(found_.sources, node.name);
      // A shared source's state is found through its tables, whatever its name.
      const bool is_unused = node.kind != GraphNode::Kind::Sink && !is_shared_source(node) && !now_.node_named(node.name);
      const bool is_renamed = node.kind == GraphNode::Kind::Source && keeps_source(id);
      if (id < old_.relations().nodes && is_unused && !is_renamed) add_once(found_.dropped, node.name);
    }
    for (const RelationPtr& relation : now_.all()) {
      if (!plan_.rebuilt.contains(relation.get()) || plan_.of_new.computed.contains(relation.get())) continue;
      for (const NodeId node : now_.states(*relation)) add_once(found_.dropped, now_.name(node));
    }
    for (const RelationPtr& relation : old_.all()) {
      if (relation->inputs().empty() && !old_.states(*relation).empty() && !keeps_source(old_.source(*relation)))
        add_replaced_source(*relation);
    }
    for (const Recomputation* side : {&plan_.of_new, &plan_.of_old}) {
      for (const auto& [table, history] : side->tables) {
        if (history.source) add_once(found_.replayed, old_.name(history.live));
        if (!slot_of(*table).empty() && !history.slot_owner)
          add_caveat(slot_of(*table) + " is new to the job: drop it if the upgrade is undone");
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
    add_once(found_.dropped, old_.name(old_.source(leaf)));
    if (const std::string slot = slot_of(leaf); !slot.empty() && !reader_of_slot(slot, now_))
      add_caveat(slot + " is no longer read after the upgrade: drop it then");
  }

  const PlanDifference& plans_;
  const ScriptVersion& old_;
  const ScriptVersion& now_;
  const BackfillPlan& plan_;
  BackfillEffects found_;
};

}  // namespace

BackfillEffects backfill_report(const PlanDifference& difference, const BackfillPlan& plan) {
  return BackfillReporter(difference, plan).report();
}

}  // namespace weir::sql
