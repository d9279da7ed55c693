#include <weir/node/script_edits.hpp>

#include <algorithm>
#include <optional>
#include <sstream>

#include <weir/base/text.hpp>
#include <weir/base/version.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/plan_record.hpp>
#include <weir/dataflow/premises.hpp>
#include <weir/dataflow/task_parts.hpp>
#include <weir/graph/inserted_operators.hpp>
#include <weir/record/enum_schema.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/savepoint_storage.hpp>
#include <weir/state/snapshot_rows.hpp>

namespace weir {
namespace {

std::string setting_of(const StateOutline& state, const std::string& name) {
  const auto found = state.settings.find(name);
  return found == state.settings.end() ? "" : found->second.value;
}

/// Returns an operator that keeps its state from before the edit and may retract rows from this one.
std::optional<std::string> old_retracting_operator(const StateOutline& now, const JobOutline& before) {
  std::istringstream lines(setting_of(now, premises::kTakenBackBy));
  for (std::string name; std::getline(lines, name);) {
    if (before.operators.contains(name)) return name;
  }
  return std::nullopt;
}

/// Whether each aggregate has counted all rows that its input has now. Removing one changes nothing for the others.
bool has_counted_all(const std::string& state, const StateOutline& before, const StateOutline& now, const StateNotes& notes) {
  if (!now.settings.contains(premises::kAggregates)) return true;
  if (std::ranges::any_of(notes, [&](const api::Note& note) { return note.is(note_code::kInputChanged) && note.subject == state; }))
    return false;
  const std::string counted = ", " + setting_of(before, premises::kAggregates) + ", ";
  const auto holds = [&](const auto& entry) {
    const auto& [name, setting] = entry;
    if (const auto old = before.settings.find(name); old != before.settings.end()) {
      return old->second.value == setting.value || name == premises::kAggregates || setting.describes_plan ||
             setting.consent != consent::kAccept;
    }
    return !name.starts_with(premises::kFormOf) || counted.find(", " + name.substr(premises::kFormOf.size()) + ", ") != std::string::npos;
  };
  return std::ranges::all_of(now.settings, holds) &&
         std::ranges::all_of(before.tables, [&](const auto& table) { return now.tables.contains(table.first); });
}

/// True if the user has to decide about one of the operators that cover the effect.
bool is_implied(const PlanEffect& one, const StateNotes& notes) {
  return std::ranges::any_of(notes, [&](const api::Note& note) {
    const auto is_about = [&](const std::string& name) { return note.subject == name || note.subject.starts_with(name + "/"); };
    return (!note.consent.empty() || note.is(note_code::kDropped)) && std::ranges::any_of(one.implied_by, is_about);
  });
}

/// Returns the MEANING of a name "OWNER/MEANING".
std::string meaning_of_state(const std::string& name) { return name.substr(name.find('/') + 1); }

std::string sql_literal(const std::string& text) {
  std::string quoted = "'";
  for (const char c : text) quoted.append(c == '\'' ? 2 : 1, c);
  return quoted + "'";
}

/// Returns a removed state that has the same meaning as this new one.
std::optional<std::string> former_name(const std::string& name, const JobOutline& before, const JobOutline& now) {
  for (const auto& [old_name, state] : before.operators) {
    const bool is_gone = !now.operators.contains(old_name) && state.tables.contains(premises::kTable);
    if (is_gone && meaning_of_state(old_name) == meaning_of_state(name)) return old_name;
  }
  return std::nullopt;
}

std::vector<std::string> stored_texts(const SavepointReader& store, const PartReference& part) {
  std::vector<StateChunk> chunks;
  chunks.push_back({part.table, part.kind, part.schema, unpack(store.read(part.chunk).or_throw()).or_throw()});
  OperatorState state({.operator_name = "", .ownership = {}}, std::move(chunks));
  return state.list<std::string>(part.table, ChunkKind::Union);
}

/// Parses stored settings. Their `effect` is not stored and stays empty.
std::map<std::string, StateSetting> stored_settings(const std::vector<std::string>& entries) {
  std::map<std::string, StateSetting> settings;
  for (const std::string& entry : entries) settings[entry.substr(0, entry.find('\n'))].value = entry.substr(entry.find('\n') + 1);
  return settings;
}

/// False for opaque SQL rows, which the operator's settings describe. A join stores its rows in that form only on disk.
bool has_fields(const PartReference& part) {
  static const std::string of_bytes = SnapshotRows<StateKey, std::string>::schema();
  return is_keyed(part.kind) && part.schema != of_bytes;
}

/// Reconstructs an operator's state schema from a checkpoint. Empty tables are not stored, so the new schema fills in for them. Sources and
/// sinks declare nothing before they run, and a keyed table may have a list beside its rows, so these are compared only by name.
StateOutline stored_outline(const SavepointReader& store, const OperatorParts& stored, const StateOutline* now) {
  StateOutline outline = now != nullptr ? *now : StateOutline();
  if (now != nullptr && now->tables.empty()) return outline;
  for (const PartReference& part : stored.parts) {
    if (part.rows == 0 || part.kind == ChunkKind::InFlight || part.kind == ChunkKind::Tombstones || part.table == kTaskTable) continue;
    const std::string owner = is_overflow(part.table) ? owner_of_overflow(part.table) : part.table;
    if (owner.starts_with(kOnlyOnDisk) || part.table == kLateTable) continue;
    if (is_overflow(part.table)) outline.tables.try_emplace(owner, part.schema);
    else if (outline.labels.contains(part.table)) outline.labels[part.table] = stored_texts(store, part).front();
    else if (has_fields(part) || !outline.tables.contains(part.table)) outline.tables[part.table] = part.schema;
    if (part.table == premises::kTable) outline.settings = stored_settings(stored_texts(store, part));
  }
  return outline;
}

}  // namespace

std::set<std::string> stored_operators(const StorageLocation& directory) {
  std::set<std::string> names;
  const auto take = [&](const Manifest& manifest) -> Result<void> {
    for (const OperatorParts& stored : manifest.operators) {
      if (backfill::change_of(stored.name) == 0) names.insert(stored.name);
    }
    return {};
  };
  SavepointReader(directory).newest(take).or_throw();
  return names;
}

std::set<std::string> joins_among(std::set<std::string> operators) {
  std::erase_if(operators, [](const std::string& name) { return name.find("join ") == std::string::npos; });
  return operators;
}

std::string stored_plan_record(const StorageLocation& directory) {
  const SavepointReader store(directory);
  JobOutline outline;
  const auto take = [&](const Manifest& manifest) -> Result<void> {
    try {
      outline = {};
      for (const OperatorParts& stored : manifest.operators) {
        if (backfill::change_of(stored.name) != 0) continue;
        StateOutline& state = outline.operators[stored.name];
        for (const PartReference& part : stored.parts) {
          if (part.table == premises::kTable && part.rows > 0) state.settings = stored_settings(stored_texts(store, part));
        }
      }
      return {};
    } catch (const Failure& damaged) {
      return Error{damaged.what()};
    }
  };
  store.newest(take).or_throw();
  return plan_record_of(outline);
}

std::string plan_record_of(const JobOutline& outline) {
  std::set<std::string> names;
  for (const auto& [name, state] : outline.operators) {
    if (state.settings.contains(plan_record::kSetting)) return setting_of(state, plan_record::kSetting);
    names.insert(name);
  }
  return joins_among(std::move(names)).empty() ? plan_record::kStreaming : plan_record::kWritten;
}

std::string stored_script(const StorageLocation& directory) {
  const SavepointReader store(directory);
  std::string script;
  const auto take = [&](const Manifest& manifest) -> Result<void> {
    try {
      for (const OperatorParts& stored : manifest.operators) {
        for (const PartReference& part : stored.parts) {
          if (part.table == premises::kScriptTable && part.rows > 0) script = stored_texts(store, part).front();
        }
      }
      return {};
    } catch (const Failure& damaged) {
      return Error{damaged.what()};
    }
  };
  store.newest(take).or_throw();
  return script;
}

StateNotes with_script_effects(StateNotes notes, const JobOutline& before, const JobOutline& now) {
  for (const PlanEffect& one : now.effects ? now.effects->effects : std::vector<PlanEffect>()) {
    if (!is_implied(one, notes)) notes.push_back(with_consent(one.note, one.consent));
    else if (!one.note.is(note_code::kInputChanged)) notes.push_back(one.note);
  }
  for (const auto& [name, state] : now.operators) {
    const auto old = before.operators.find(name);
    const bool is_new = old == before.operators.end();
    if (const auto former = is_new && state.tables.contains(premises::kTable) ? former_name(name, before, now) : std::nullopt) {
      notes.push_back({note_code::kRenamed, *former,
                       "to keep the state of '" + *former + "', begin the script with SET " +
                           sql_literal(std::string(premises::kNameSetting) + name) + " = " + sql_literal(*former) + ";"});
    }
    if (const auto retracting = old_retracting_operator(state, before);
        retracting && (is_new || !has_counted_all(name, old->second, state, notes))) {
      const std::string text = display_name(*retracting) + " would retract rows that " + display_name(name) + " has not counted";
      notes.push_back(with_consent({note_code::kInputChanged, name, text}, consent::kRefused));
    }
  }
  return notes;
}

StateNotes notes_on_stored_state(const StorageLocation& directory, const JobOutline& now, const std::vector<std::string>& drop_state) {
  const SavepointReader store(directory);
  JobOutline before;
  const auto take = [&](const Manifest& manifest) -> Result<void> {
    try {
      before = {};
      for (const OperatorParts& stored : manifest.operators) {
        if (backfill::change_of(stored.name) != 0) continue;
        const auto same = now.operators.find(stored.name);
        before.operators[stored.name] = stored_outline(store, stored, same == now.operators.end() ? nullptr : &same->second);
      }
      return {};
    } catch (const Failure& damaged) {
      return Error{damaged.what()};  // an older checkpoint is tried, as it will be when the job starts
    }
  };
  store.newest(take).or_throw();
  return before.operators.empty() ? StateNotes() : effects_of_upgrade(before, now, drop_state).details.value_or(StateNotes());
}

Result<void> check_rows_in_flight(const StorageLocation& directory, const Plan& plan) {
  const auto fits = [&](const PartReference& part) {
    if (part.kind != ChunkKind::InFlight || part.schema == to_text(Codec<EventTime>::schema())) return true;
    for (std::size_t edge = 0; edge < plan.labels.size(); ++edge) {
      const auto is_on = [&](const std::string& label) { return part.table.find(":" + label + ":") != std::string::npos; };
      const std::string former = label_before_insertion(plan, edge);
      if (is_on(plan.labels[edge]) || (!former.empty() && is_on(former))) {
        const Schema schema = plan.graph.edges[edge].type->schema();
        return part.schema == to_text(schema) || part.schema == to_text(without_symbols(schema));
      }
    }
    return backfill::is_hidden_edge(part.table);
  };
  bool all_fit = true;
  const auto look = [&](const Manifest& manifest) -> Result<void> {
    all_fit = std::ranges::all_of(manifest.operators, [&](const OperatorParts& one) { return std::ranges::all_of(one.parts, fits); });
    return {};
  };
  SavepointReader(directory).newest(look).or_throw();
  if (all_fit) return {};
  return Error{
      "the checkpoint is unaligned and has in-flight rows that the edited script cannot read; resume the old script, stop it "
      "with --savepoint DIR, and start the edited one from there"};
}

}  // namespace weir
