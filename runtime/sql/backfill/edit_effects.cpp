#include <weir/sql/edit_effects.hpp>

#include <weir/base/text.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/sql/option_fingerprints.hpp>
#include <weir/sql/values.hpp>

namespace weir::sql {
namespace {

/// True if the relation has other rows than `before`, or other values in one of `columns`. A column that only one of them has is a matter
/// of the state's schema.
bool differs_logically(const PlanDifference& plans, const Relation& before, const Relation& now, const ColumnList& columns) {
  const RelationFingerprint& stored = plans.old().logical_fingerprint(before);
  const RelationFingerprint& wanted = plans.now().logical_fingerprint(now);
  return stored.rows() != wanted.rows() || std::ranges::any_of(columns, [&](std::uint32_t column) {
           return std::ranges::count(before.columns(), now.columns()[column].origin, &Attribute::origin) > 0 &&
                  std::ranges::count(stored.columns, wanted.columns[column]) == 0;
         });
}

/// True for a table whose data gives other rows than it did, because of its format or the order of its columns.
bool is_decoded_differently(const PlanDifference& plans, const Relation& relation) {
  const auto* scan = dynamic_cast<const Scan*>(&relation);
  const auto* old = scan == nullptr ? nullptr : dynamic_cast<const Scan*>(old_leaf_of(relation, plans.now(), plans.old()));
  if (old == nullptr) return false;
  const rows::TableSpec& before = old->table().table.connected.spec();
  const rows::TableSpec& now = scan->table().table.connected.spec();
  const rows::Fields& fields = old->table().fields;
  const auto has_moved = [&](std::uint32_t number) {
    if (number == scan->table().paths.size()) return false;  // a computed event time
    const auto same =
        static_cast<std::size_t>(std::ranges::find(fields, scan->table().fields[number].name, &rows::Field::name) - fields.begin());
    return same < fields.size() &&
           position_fingerprint(before, old->table().paths[same]) != position_fingerprint(now, scan->table().paths[number]);
  };
  return option_fingerprints(before).format != option_fingerprints(now).format || std::ranges::any_of(scan->spec().columns, has_moved);
}

bool has_edited_values(const PlanDifference& plans, const Relation& relation) {
  const Relation* old = listed_row_count(relation) > 0 ? old_leaf_of(relation, plans.now(), plans.old()) : nullptr;
  return old != nullptr && differs_logically(plans, *old, relation, first_columns(relation.width()));
}

/// True if a sink only gains or loses columns: it has the same rows and the same key, and its other columns have the same values.
bool only_evolves_schema(const PlanDifference& plans, const Sink& old, const Sink& now) {
  const RelationFingerprint& before = plans.old().logical_fingerprint(old.input());
  const RelationFingerprint& after = plans.now().logical_fingerprint(now.input());
  const rows::Fields& fields = old.table().fields;
  const auto is_new_or_kept = [&](std::uint32_t column) {
    const auto same = std::ranges::find(fields, now.table().fields[column].name, &rows::Field::name);
    return same == fields.end() || before.columns[static_cast<std::size_t>(same - fields.begin())] == after.columns[column];
  };
  return before.rows() == after.rows() && items_at(before.columns, old.table().key) == items_at(after.columns, now.table().key) &&
         std::ranges::all_of(first_columns(now.table().fields.size()), is_new_or_kept);
}

class EditEffectFinder {
 public:
  explicit EditEffectFinder(const PlanDifference& plans) : plans_(plans), old_(plans.old()), now_(plans.now()) {}

  PlanEffects find() && {
    for (const RelationPtr& relation : now_.all()) {
      if (!plans_.changed().contains(relation.get())) continue;
      for (const NodeId node : now_.states(*relation)) add_state(*relation, node);
    }
    for (const PlanOutput& output : plans_.outputs(plans_.changed())) add_output(output);
    for (const Sink* sink : old_.sinks()) add_if_removed(*sink);
    for (const auto& [own, shared] : plans_.rejoining_readers(plans_.changed())) {
      const std::string text = "a view can return to the shared reader of " + title_of(*own) + " only by a backfill";
      found_.effects.push_back({{note_code::kInputChanged, old_.name(old_.source(*own)), text}, consent::kRefused});
    }
    return std::move(found_);
  }

 private:
  using Action = PlanOutput::Action;

  /// Returns the names of the states of both versions of a relation, and of all states below them.
  std::vector<std::string> states_up_to(const Relation* before, const Relation& now) const {
    std::set<std::string> names;
    for (const auto& [version, top] : {std::pair(&old_, before), std::pair(&now_, &now)}) {
      for (const RelationPtr& below : top != nullptr ? upstream_of(*top) : Relations()) {
        for (const NodeId node : version->states(*below)) names.insert(version->name(node));
      }
    }
    return {names.begin(), names.end()};
  }

  bool has_other_input(const Relation& before, const Relation& now) const {
    if (before.inputs().size() != now.inputs().size()) return true;
    const std::vector<ColumnList> needed = now.needs(first_columns(now.width()));
    for (std::size_t input = 0; input < needed.size(); ++input) {
      if (differs_logically(plans_, before.input(input), now.input(input), needed[input])) return true;
    }
    return false;
  }

  void add_state(const Relation& relation, NodeId node) {
    const std::string& name = now_.name(node);
    const Relation* stored = old_.owner_of(name);
    if (stored == nullptr) return;
    if (has_edited_values(plans_, relation)) {
      const std::string text = display_name(name) + " has other rows, but VALUES is read only once: the job keeps using the old rows";
      found_.effects.push_back({{note_code::kInputChanged, name, text}, consent::kAccept});
    }
    const StateOutline& outline = old_.outline(*old_.node_named(name));
    if (name.starts_with(kViewPrefix) && outline.tables != now_.outline(node).tables) return;  // a view with other columns keeps no rows
    const auto& before = outline.settings;
    for (const auto& [what, setting] : now_.outline(node).settings) {
      if (setting.describes_plan && before.contains(what) && before.at(what).value != setting.value)
        found_.effects.push_back({note_on_setting(name, what, before.at(what), setting), setting.consent});
    }
    if (now_.outline(node).tables.empty() || !has_other_input(*stored, relation)) return;
    const std::string text = display_name(name) + " receives other rows from the edited query: " + premises::kRowsRemain;
    found_.effects.push_back({{note_code::kInputChanged, name, text}, consent::kAccept, states_up_to(stored, relation)});
  }

  /// True for a view or a keyed table that would present the rows of two queries as one result, and for a view that would lack rows.
  bool needs_consent(const PlanOutput& output) const {
    const Sink& sink = *output.sink;
    if (output.old == nullptr) return output.action == Action::View;
    if (output.action != Action::View && (output.action != Action::Difference || sink.table().key.empty())) return false;
    const bool is_edited = old_.logical_fingerprint(*output.old).base != now_.logical_fingerprint(sink).base;
    return (is_edited && (sink.table().is_view || !only_evolves_schema(plans_, *output.old, sink))) ||
           any_upstream(sink, [&](const Relation& below) { return is_decoded_differently(plans_, below); });
  }

  /// The earlier rows of an append-only sink are history. Only wrong state makes its further rows wrong.
  bool misses_backfill(const PlanOutput& output) const {
    if (output.action == Action::View || output.action == Action::Difference) return true;
    return any_upstream(*output.sink, [&](const Relation& below) {
      if (below.inputs().empty() || !plans_.changed().contains(&below)) return false;
      const NodeId state = now_.states(below).back();
      return !now_.outline(state).tables.empty() && (output.action != Action::Starts || old_.owner_of(now_.name(state)) != nullptr);
    });
  }

  void add_output(const PlanOutput& output) {
    const std::string& name = now_.name(*output.sink);
    const bool was_incomplete = reads_any_of(*output.sink, plans_.incomplete());
    if (was_incomplete || misses_backfill(output)) found_.incomplete.push_back(name);
    PlanEffect made{was_incomplete && output.action == Action::Kept ? note_on_incomplete(name) : note_without_backfill(plans_, output)};
    if (needs_consent(output)) {
      made.consent = consent::kAccept;
      made.implied_by = states_up_to(output.old, *output.sink);
    }
    found_.effects.push_back(std::move(made));
  }

  void add_if_removed(const Sink& sink) {
    const std::string& name = old_.name(old_.output(sink));
    if (now_.node_named(name)) return;
    std::vector<std::string>& operators = found_.removed[name];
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

  const PlanDifference& plans_;
  const ScriptVersion& old_;
  const ScriptVersion& now_;
  PlanEffects found_;
};

}  // namespace

PlanEffects effects_of_edit(const PlanDifference& difference) { return EditEffectFinder(difference).find(); }

api::Note note_without_backfill(const PlanDifference& difference, const PlanOutput& output) {
  const auto note = [&](ErrorCode code, const std::string& text) {
    return api::Note{code, difference.now().name(*output.sink), title_of(*output.sink) + text};
  };
  if (output.action == PlanOutput::Action::Kept) return note(note_code::kKept, " is kept");
  if (output.action == PlanOutput::Action::Starts) return note(note_code::kKept, " reads new tables from their beginning");
  if (output.old == nullptr)
    return note(note_code::kNotRecomputed, " is new, and will lack the results of the rows that the job has already read");
  if (any_upstream(*output.sink, [&](const Relation& below) { return has_edited_values(difference, below); }))
    return note(note_code::kNotRecomputed, ": earlier rows are not recomputed, and the edit of VALUES has no effect without a backfill");
  return note(note_code::kNotRecomputed, ": the edit applies only to rows from now on" + edited_columns(difference, output));
}

std::string edited_columns(const PlanDifference& difference, const PlanOutput& output) {
  const rows::Fields& before = output.old->table().fields;
  const rows::Fields& after = output.sink->table().fields;
  const RelationFingerprint& old_rows = difference.old().fingerprint(output.old->input());
  const RelationFingerprint& new_rows = difference.now().fingerprint(output.sink->input());
  std::map<std::string, std::vector<std::string>> columns;
  for (std::size_t column = 0; column < after.size(); ++column) {
    const auto same = static_cast<std::size_t>(std::ranges::find(before, after[column].name, &rows::Field::name) - before.begin());
    const bool is_equal = same < before.size() && old_rows.base == new_rows.base && old_rows.columns[same] == new_rows.columns[column];
    columns[is_equal ? "kept" : same < before.size() ? "changed" : "added"].push_back(after[column].name);
  }
  for (const rows::Field& field : before) {
    if (std::ranges::count(after, field.name, &rows::Field::name) == 0) columns["dropped"].push_back(field.name);
  }
  std::vector<std::string> parts;
  for (const char* kind : {"kept", "changed", "added", "dropped"}) {
    if (columns.contains(kind)) parts.push_back(kind + (": " + weir::joined(columns.at(kind), ", ")));
  }
  return " (columns " + weir::joined(parts, "; ") + (old_rows.filters == new_rows.filters ? ")" : "; the filter changes)");
}

}  // namespace weir::sql
