#include <weir/node/job_outline.hpp>

#include <algorithm>

#include <nlohmann/json.hpp>

#include <weir/dataflow/dry_context.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/node/script_edits.hpp>
#include <weir/operators/watermark_maker.hpp>
#include <weir/record/enum_schema.hpp>

namespace weir {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KeptTable, why, files)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StateSetting, value, effect)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StateOutline, tables, labels, settings)

namespace {

void add_downstream(const JobGraph& graph, NodeId node, std::set<std::string>& found) {
  for (const GraphEdge& edge : graph.edges) {
    if (edge.from == node && found.insert(graph.nodes[edge.to].name).second) add_downstream(graph, edge.to, found);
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

/// Collects the effects of an upgrade, operator by operator.
class OutlineComparison {
 public:
  explicit OutlineComparison(const std::vector<std::string>& drop_state) : drop_state_(drop_state) {}

  void gone(const std::string& name, const StateOutline& before) {
    if (drops(name)) lose("the state of " + display_name(name) + " is dropped");
    else if (!before.tables.empty())
      note("operator " + display_name(name) + " was removed: if it has state, the job cannot be restored without --drop-state '" + name +
           "'");
  }

  /// A rollback drops a new operator's state, unless that may hold records that are still due to `old_reader`, an old operator.
  void added(const std::string& name, const StateOutline& now, const std::string& old_reader) {
    if (old_reader.empty()) effects_.added.push_back(name);
    if (now.tables.empty()) return;
    note("operator " + display_name(name) + " is new and starts without state");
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
      const bool is_compared = what != premises::kTakenBackBy && what != plan_record::kSetting;
      if (is_compared && before.settings.contains(what)) compare_setting(name, what, before.settings.at(what), setting);
    }
  }

  void lookup(const std::string& name, const KeptTable& before, const KeptTable& now) {
    if (now.why.empty() || drops(name + "/rows")) return note("lookup '" + name + "' reloads its table");
    note(kept_table_text(name, now.why));
    if (!before.why.empty() && before.files != now.files)
      effects_.refusal = "a lookup table would be read from different files, but " + effects_.notes.back();
  }

  const api::StateEffects& effects() const { return effects_; }

 private:
  bool drops(const std::string& name) const { return std::ranges::count(drop_state_, name) > 0; }
  void note(std::string text) { effects_.notes.push_back(std::move(text)); }
  void no_way_back(const std::string& why) {
    if (effects_.one_way.empty()) effects_.one_way = why;
  }
  void lose(const std::string& what) {
    note(what);
    no_way_back(what);
  }

  void view_emptied(const std::string& name, const std::string& path) {
    const std::string text = "the rows of view '" + name.substr(kViewPrefix.size()) + "' are dropped, because its columns change";
    if (drops(name) || drops(path)) return lose(text);
    note(text + ": if it has rows, the job cannot be restored without --drop-state '" + name + "'");
    effects_.added.push_back(name);
  }
  void state_gone(const std::string& path) {
    if (drops(path)) lose("state " + display_name(path) + " is dropped");
    else
      note("state " + display_name(path) + " was removed: if it has entries, the job cannot be restored without --drop-state '" + path +
           "'");
  }
  void state_added(const std::string& path) {
    effects_.added.push_back(path);
    note("state " + display_name(path) + " is new and starts empty");
  }
  void compare_label(const std::string& name, const std::string& before, const std::string& now) {
    if (before != now) note(display_name(name) + " changes from " + before + " to " + now + ": this change is not supported");
  }
  void compare_setting(const std::string& name, const std::string& what, const StateSetting& before, const StateSetting& now) {
    if (before.value != now.value)
      note(display_name(name) + " changes its " + what + " from " + before.value + " to " + now.value + ": " + now.effect);
  }
  void compare_fields(const std::string& path, const std::string& before, const std::string& now) {
    const auto old_schema = parse_schema(before);
    const auto new_schema = parse_schema(now);
    if (before == now || !old_schema || !new_schema) return;
    if (const auto bound = bind(*new_schema, *old_schema); !bound) {
      return note("state '" + path + "' cannot be read: if it has entries, the job cannot be restored; " + bound.error().message);
    }
    const FieldChanges fields = changed_fields(before, now);
    const auto says = [&](const char* verb, const std::string& field) { return "state '" + path + "' " + verb + " the field " + field; };
    for (const std::string& field : fields.dropped) lose(says("drops", field));
    for (const std::string& field : fields.added) note(says("adds", field).append(", with its default value"));
    for (const std::string& renamed : renamed_symbols(*new_schema, *old_schema)) note(("in state '" + path + "', ").append(renamed));
    if (!bind(*old_schema, *new_schema)) lose("state '" + path + "' widens a field");
  }

  const std::vector<std::string>& drop_state_;
  api::StateEffects effects_;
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

std::string to_json(const JobOutline& outline) {
  const nlohmann::json json{{"operators", outline.operators}, {"lookups", outline.lookups}, {"feeds", outline.feeds}};
  return json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<JobOutline> outline_from_json(const std::string& json) {
  try {
    const auto parsed = nlohmann::json::parse(json);
    JobOutline outline;
    parsed.at("operators").get_to(outline.operators);
    parsed.at("lookups").get_to(outline.lookups);
    parsed.at("feeds").get_to(outline.feeds);
    return outline;
  } catch (const nlohmann::json::exception& error) {
    return Error{std::string("cannot parse the job's state schema: ") + error.what()};
  }
}

api::StateEffects effects_of_upgrade(const JobOutline& before, const JobOutline& now, const std::vector<std::string>& drop_state) {
  OutlineComparison comparison(drop_state);
  for (const auto& [name, state] : before.operators) {
    if (now.operators.contains(name)) comparison.kept(name, state, now.operators.at(name));
    else comparison.gone(name, state);
  }
  for (const auto& [name, state] : now.operators) {
    if (!before.operators.contains(name)) comparison.added(name, state, old_reader_of(name, before, now));
    else if (before.lookups.contains(name) && now.lookups.contains(name))
      comparison.lookup(name, before.lookups.at(name), now.lookups.at(name));
  }
  api::StateEffects effects = comparison.effects();
  for (std::string& note : notes_on_edits(before, now)) effects.notes.push_back(std::move(note));
  return effects;
}

api::StateEffects unknown_effects(const std::string& why, const std::vector<std::string>& drop_state) {
  return {.notes = {"the effect on state is not known: " + why}, .one_way = drop_state.empty() ? "" : "state is dropped"};
}

}  // namespace weir
