#include <weir/node/job_outline.hpp>

#include <algorithm>

#include <nlohmann/json.hpp>

#include <weir/dataflow/dry_context.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/graph/chained_readers.hpp>
#include <weir/graph/job_script.hpp>
#include <weir/node/script_edits.hpp>
#include <weir/operators/watermark_maker.hpp>
#include <weir/record/enum_schema.hpp>

namespace weir {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KeptTable, why, files)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StateSetting, value, effect, consent, describes_plan)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StateOutline, tables, labels, settings, optional_tables)
namespace api {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Note, code, subject, text, consent)
}
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PlanEffect, note, consent, implied_by)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BackfillEffects, notes, incomplete, keyed_sinks, other_sinks, deliveries, dropped, sources, replayed,
                                   catches_up)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PlanEffects, effects, incomplete, removed, is_compared, obstacle, backfill)

namespace {

void add_downstream(const JobGraph& graph, NodeId node, std::set<std::string>& found) {
  for (const GraphEdge& edge : graph.edges) {
    if (edge.from != node) continue;
    if (const NodeId reader = reader_of(graph, edge); found.insert(graph.nodes[reader].name).second) add_downstream(graph, reader, found);
  }
}

StateOutline declared_by(TaskNode node, std::uint32_t key_groups) {
  if (!node.op->opens_dry()) return {};
  DryContext context(node, key_groups);
  const std::unique_ptr<Operator> op = std::move(node.op);  // destroyed before its state
  const MetricScope scope(node.metrics.get());
  op->open(context);
  return context.state().outline();
}

api::Note note_on_removal(const std::string& name) {
  const std::string title = name.starts_with(kViewPrefix) ? output_title(name) : "operator " + display_name(name);
  return with_consent({note_code::kRemoved, name, title + " was removed: if it has state"}, consent::kDropIfStored);
}

/// Collects the effects of an upgrade, operator by operator.
class OutlineComparison {
 public:
  OutlineComparison(const JobOutline& now, const std::vector<std::string>& drop_state)
      : drop_state_(drop_state), has_plans_(now.effects && now.effects->is_compared) {}

  void gone(const std::string& name, const StateOutline& before) {
    if (drops(name)) lose(note_code::kDropped, name, "the state of " + display_name(name) + " is dropped");
    else if (!before.tables.empty()) notes_.push_back(note_on_removal(name));
  }

  /// A rollback drops a new operator's state, unless that may hold records that are still due to `old_reader`, an old operator.
  void added(const std::string& name, const StateOutline& now, const std::string& old_reader) {
    if (old_reader.empty()) effects_.added.push_back(name);
    if (now.tables.empty()) return;
    note(note_code::kAdded, name, "operator " + display_name(name) + " is new and starts without state");
    if (!old_reader.empty()) no_way_back("'" + name + "' may hold records for '" + old_reader + "'");
  }

  void kept(const std::string& name, const StateOutline& before, const StateOutline& now) {
    const auto path_of = [&](const std::string& state) { return name + "/" + state; };
    const auto removed = std::ranges::find_if(before.tables, [&](const auto& table) { return !now.tables.contains(table.first); });
    if (name.starts_with(kViewPrefix) && removed != before.tables.end()) return view_emptied(name, path_of(removed->first));
    for (const auto& [table, schema] : before.tables) {
      if (now.tables.contains(table)) compare_fields(path_of(table), schema, now.tables.at(table));
      else state_gone(path_of(table));
    }
    for (const auto& [table, schema] : now.tables) {
      if (!before.tables.contains(table)) state_added(path_of(table));
    }
    for (const auto& [label, text] : now.labels) {
      if (before.labels.contains(label)) compare_label(name, before.labels.at(label), text);
      else effects_.added.push_back(path_of(label));
    }
    for (const auto& [what, setting] : now.settings) {
      const bool is_compared = what != premises::kTakenBackBy && what != plan_record::kSetting && !(has_plans_ && setting.describes_plan);
      if (is_compared && before.settings.contains(what)) compare_setting(name, what, before.settings.at(what), setting);
    }
  }

  void lookup(const std::string& name, const KeptTable& before, const KeptTable& now) {
    if (now.why.empty() || drops(name + "/rows")) return note(note_code::kCaveat, name, "lookup '" + name + "' reloads its table");
    note(note_code::kCaveat, name, kept_table_text(name, now.why));
    if (!before.why.empty() && before.files != now.files)
      effects_.refusal = "a lookup table would be read from different files, but " + notes_.back().text;
  }

  const api::StateEffects& effects() const { return effects_; }
  const StateNotes& notes() const { return notes_; }

 private:
  bool drops(const std::string& name) const { return std::ranges::count(drop_state_, name) > 0; }
  void note(ErrorCode code, const std::string& subject, std::string text, const std::string& required = {}) {
    notes_.push_back(with_consent({code, subject, std::move(text)}, required));
  }
  void ask_to_drop(const std::string& subject, std::string text) {
    note(note_code::kRemoved, subject, std::move(text), consent::kDropIfStored);
  }
  void no_way_back(const std::string& why) {
    if (effects_.one_way.empty()) effects_.one_way = why;
  }
  void lose(ErrorCode code, const std::string& subject, const std::string& what) {
    note(code, subject, what);
    no_way_back(what);
  }

  void view_emptied(const std::string& name, const std::string& path) {
    const std::string text = "the rows of view '" + name.substr(kViewPrefix.size()) + "' are dropped, because its columns change";
    if (drops(name) || drops(path)) return lose(note_code::kDropped, name, text);
    ask_to_drop(name, text + ": if it has rows");
    effects_.added.push_back(name);
  }
  void state_gone(const std::string& path) {
    if (drops(path)) lose(note_code::kDropped, path, "state " + display_name(path) + " is dropped");
    else ask_to_drop(path, "state " + display_name(path) + " was removed: if it has entries");
  }
  void state_added(const std::string& path) {
    effects_.added.push_back(path);
    note(note_code::kAdded, path, "state " + display_name(path) + " is new and starts empty");
  }
  void compare_label(const std::string& name, const std::string& before, const std::string& now) {
    if (before != now)
      note(note_code::kChanged, name, display_name(name) + " changes from " + before + " to " + now + ": this change is not supported",
           consent::kUnreadable);
  }
  void compare_setting(const std::string& name, const std::string& what, const StateSetting& before, const StateSetting& now) {
    if (before.value != now.value) notes_.push_back(with_consent(note_on_setting(name, what, before, now), now.consent));
  }
  void compare_fields(const std::string& path, const std::string& before, const std::string& now) {
    const auto old_schema = parse_schema(before);
    const auto new_schema = parse_schema(now);
    if (before == now || !old_schema || !new_schema) return;
    if (const auto bound = bind(*new_schema, *old_schema); !bound) {
      return note(note_code::kChanged, path,
                  "state '" + path + "' cannot be read: if it has entries, the job cannot be restored; " + bound.error().message,
                  consent::kUnreadable);
    }
    const FieldChanges fields = changed_fields(before, now);
    const auto says = [&](const char* verb, const std::string& field) { return "state '" + path + "' " + verb + " the field " + field; };
    for (const std::string& field : fields.dropped) lose(note_code::kChanged, path, says("drops", field));
    for (const std::string& field : fields.added) note(note_code::kChanged, path, says("adds", field).append(", with its default value"));
    for (const std::string& renamed : renamed_symbols(*new_schema, *old_schema))
      note(note_code::kChanged, path, ("in state '" + path + "', ").append(renamed));
    if (!bind(*old_schema, *new_schema)) lose(note_code::kChanged, path, "state '" + path + "' widens a field");
  }

  const std::vector<std::string>& drop_state_;
  bool has_plans_;
  api::StateEffects effects_;
  StateNotes notes_;
};

/// Returns an operator of the old code that is downstream of this new one, or an empty string.
std::string old_reader_of(const std::string& name, const JobOutline& before, const JobOutline& now) {
  const auto feeds = now.feeds.find(name);
  if (feeds == now.feeds.end()) return {};
  const auto found = std::ranges::find_if(feeds->second, [&](const std::string& reader) { return before.operators.contains(reader); });
  return found == feeds->second.end() ? std::string() : *found;
}

}  // namespace

JobOutline outline_of(const Plan& plan) {
  JobOutline outline;
  if (plan.graph.effects) outline.effects = *plan.graph.effects;
  if (plan.graph.script) outline.script = plan.graph.script->encoded();
  const LookupTables tables = lookup_tables(plan.graph, {});
  for (NodeId id = 0; id < plan.graph.nodes.size(); ++id) {
    const GraphNode& node = plan.graph.nodes[id];
    StateOutline& state = outline.operators[node.name];
    const bool is_view = node.kind == GraphNode::Kind::Sink && node.name.starts_with(kViewPrefix);
    if ((node.kind != GraphNode::Kind::Operator && !is_view) || tables.feeding.contains(id)) continue;
    TaskNode made = make_node(node.name, node.make);
    if (dynamic_cast<WatermarkMaker*>(made.op.get()) == nullptr) add_downstream(plan.graph, id, outline.feeds[node.name]);
    state = declared_by(std::move(made), plan.options.key_groups);
    if (tables.kept.contains(id)) outline.lookups[node.name] = tables.kept.at(id);
    if (!tables.anew.contains(id)) continue;
    outline.lookups.try_emplace(node.name);
    if (state.tables.contains("rows")) state.tables["rows"].clear();  // they are not restored, so their fields do not matter
  }
  return outline;
}

JobOutline outline_after(const Plan& plan, const std::string& earlier_script) {
  JobOutline outline = outline_of(plan);
  if (plan.graph.script && !earlier_script.empty()) outline.effects = plan.graph.script->effects_on(earlier_script);
  return outline;
}

void with_dry_context(const std::function<void(OperatorContext&)>& work) {
  const TaskNode node{.name = "dry run"};
  DryContext context(node, kDefaultKeyGroups);
  const MetricScope scope(node.metrics.get());
  work(context);
}

std::string to_json(const JobOutline& outline) {
  nlohmann::json json{{"operators", outline.operators}, {"lookups", outline.lookups}, {"feeds", outline.feeds}};
  if (outline.effects) json["effects"] = *outline.effects;
  if (!outline.script.empty()) json["script"] = outline.script;
  return json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<JobOutline> outline_from_json(const std::string& json) {
  try {
    const auto parsed = nlohmann::json::parse(json);
    JobOutline outline;
    parsed.at("operators").get_to(outline.operators);
    parsed.at("lookups").get_to(outline.lookups);
    parsed.at("feeds").get_to(outline.feeds);
    outline.script = parsed.value("script", "");
    if (parsed.contains("effects")) outline.effects = parsed.at("effects").get<PlanEffects>();
    return outline;
  } catch (const nlohmann::json::exception& error) {
    return Error{std::string("cannot parse the job's state schema: ") + error.what()};
  }
}

api::StateEffects effects_of_upgrade(const JobOutline& before, const JobOutline& now, const std::vector<std::string>& drop_state) {
  OutlineComparison comparison(now, drop_state);
  for (const auto& [name, state] : before.operators) {
    if (now.operators.contains(name)) comparison.kept(name, state, now.operators.at(name));
    else comparison.gone(name, state);
  }
  for (const auto& [name, state] : now.operators) {
    if (!before.operators.contains(name)) comparison.added(name, state, old_reader_of(name, before, now));
    else if (before.lookups.contains(name) && now.lookups.contains(name))
      comparison.lookup(name, before.lookups.at(name), now.lookups.at(name));
  }
  return with_notes(comparison.effects(), with_script_effects(comparison.notes(), before, now));
}

api::StateEffects with_removed_connectors(const api::StateEffects& effects, const JobOutline& before, const JobOutline& now) {
  StateNotes notes = effects.details.value_or(StateNotes());
  for (const auto& [name, state] : before.operators) {
    if (now.operators.contains(name) || before.feeds.contains(name) || std::ranges::count(notes, name, &api::Note::subject) > 0) continue;
    notes.push_back(note_on_removal(name));
  }
  return with_notes(effects, std::move(notes));
}

api::StateEffects with_notes(api::StateEffects effects, StateNotes notes) {
  effects.notes = note_texts(notes);
  effects.details = std::move(notes);
  return effects;
}

api::StateEffects unknown_effects(const std::string& why, const std::vector<std::string>& drop_state) {
  return with_notes({.one_way = drop_state.empty() ? "" : "state is dropped"},
                    {{note_code::kUnknown, "unknown", "the effect on state is not known: " + why}});
}

}  // namespace weir
