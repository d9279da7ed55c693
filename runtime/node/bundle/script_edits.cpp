#include <weir/node/script_edits.hpp>

#include <algorithm>
#include <optional>
#include <sstream>

#include <weir/base/text.hpp>
#include <weir/base/version.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/kept_view.hpp>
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

constexpr std::string_view kWantsDrop = "; to confirm that, pass --drop-state '";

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
bool has_counted_all(const StateOutline& before, const StateOutline& now) {
  if (!now.settings.contains(premises::kAggregates)) return true;
  const std::string counted = ", " + setting_of(before, premises::kAggregates) + ", ";
  const auto holds = [&](const auto& entry) {
    const auto& [name, setting] = entry;
    if (const auto old = before.settings.find(name); old != before.settings.end()) {
      return old->second.value == setting.value || name == premises::kAggregates ||
             setting.effect.find(premises::kWantsAccept) == std::string::npos;
    }
    return !name.starts_with(premises::kFormOf) || counted.find(", " + name.substr(premises::kFormOf.size()) + ", ") != std::string::npos;
  };
  return std::ranges::all_of(now.settings, holds) &&
         std::ranges::all_of(before.tables, [&](const auto& table) { return now.tables.contains(table.first); });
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
    if (part.table.starts_with(kOnlyOnDisk) || part.table == kLateTable) continue;
    if (is_overflow(part.table)) outline.tables.try_emplace(owner_of_overflow(part.table), part.schema);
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

std::string display_name(const std::string& stored) {
  constexpr std::string_view kViewRows = "/rows of ";  // "view/NAME/rows of COLUMNS as TYPES, dealt by INDEXES", with ':' for each '/'
  constexpr std::string_view kPartitioning = ", dealt by ";
  if (const std::size_t rows = stored.find(kViewRows); stored.starts_with(kViewPrefix) && rows != std::string::npos) {
    std::string columns = stored.substr(rows + kViewRows.size());
    columns.resize(std::min(columns.size(), columns.rfind(" as ")));
    for (std::size_t at = columns.find(" : "); at != std::string::npos; at = columns.find(" : ", at)) columns[at + 1] = '/';
    return "'" + stored.substr(0, rows) + "' (the rows of a materialized view with the columns " + columns + ")";
  }
  const std::size_t suffix = stored.find(kPartitioning);
  if (suffix == std::string::npos) return "'" + stored + "'";
  return "'" + stored.substr(0, suffix) + "' (partitioned like its input)";
}

std::vector<std::string> notes_on_edits(const JobOutline& before, const JobOutline& now) {
  std::vector<std::string> notes;
  for (const auto& [name, state] : now.operators) {
    const auto old = before.operators.find(name);
    const bool is_new = old == before.operators.end();
    if (const auto former = is_new && state.tables.contains(premises::kTable) ? former_name(name, before, now) : std::nullopt) {
      notes.push_back("to keep the state of '" + *former + "', begin the script with SET " +
                      sql_literal(std::string(premises::kNameSetting) + name) + " = " + sql_literal(*former) + ";");
    }
    if (const auto retracting = old_retracting_operator(state, before); retracting && (is_new || !has_counted_all(old->second, state))) {
      notes.push_back(display_name(*retracting) + " would retract rows that " + display_name(name) + " has not counted" +
                      std::string(premises::kRefusedEdit));
    }
  }
  return notes;
}

std::vector<std::string> notes_on_stored_state(const StorageLocation& directory, const JobOutline& now,
                                               const std::vector<std::string>& drop_state) {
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
  return before.operators.empty() ? std::vector<std::string>() : effects_of_upgrade(before, now, drop_state).notes;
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

std::string wants_drop(const std::string& name) { return std::string(kWantsDrop) + name + "'"; }

Result<void> check_accepted(const std::vector<std::string>& notes, const std::vector<std::string>& accepted) {
  std::vector<std::string> open;
  for (const std::string& note : notes) {
    const bool asks = note.ends_with('\'') && note.find(premises::kWantsAccept) != std::string::npos;
    const auto answers = [&](const std::string& name) { return note.ends_with(premises::wants_accept(name)); };
    const bool is_refusal = note.ends_with(premises::kRefusedEdit) || note.find(kWantsDrop) != std::string::npos;
    if (is_refusal || (asks && std::ranges::none_of(accepted, answers))) open.push_back(note);
  }
  if (open.empty()) return {};
  const auto reason = std::ranges::find_if(notes, [](const std::string& note) { return note.starts_with(backfill::kNoBackfill); });
  if (reason != notes.end()) open.insert(open.begin(), *reason);
  return Error{"the edited script changes the meaning of its state: " + joined(open, ". ")};
}

}  // namespace weir
