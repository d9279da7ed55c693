#include <weir/shell/state_changes.hpp>

#include <algorithm>
#include <iostream>

#include <weir/base/version.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/script_support.hpp>
#include <weir/dataflow/task_parts.hpp>
#include <weir/node/job_outline.hpp>
#include <weir/sql/state_premises.hpp>
#include <weir/state/checkpoint_store.hpp>

namespace weir::shell {
namespace {

std::vector<std::string> stored_texts(const CheckpointStore& store, const PartReference& part) {
  std::vector<StateChunk> chunks;
  chunks.push_back({part.table, part.kind, part.schema, unpack(store.read(part.chunk).or_throw()).or_throw()});
  OperatorState state({.operator_name = "", .ownership = {}}, std::move(chunks));
  return state.list<std::string>(part.table, ChunkKind::Union);
}

/// A checkpoint has nothing of a table without rows, so the new outline stands in for those. Sources and sinks declare nothing before
/// they run, and are compared by their names alone.
StateOutline stored_outline(const CheckpointStore& store, const OperatorParts& stored, const StateOutline* now) {
  StateOutline outline = now != nullptr ? *now : StateOutline();
  if (now != nullptr && now->tables.empty()) return outline;
  for (const PartReference& part : stored.parts) {
    if (part.rows == 0 || part.kind == ChunkKind::InFlight || part.kind == ChunkKind::Tombstones || part.table == kTaskTable) continue;
    if (outline.labels.contains(part.table)) outline.labels[part.table] = stored_texts(store, part).front();
    else outline.tables[part.table] = part.schema;
    if (part.table == sql::kPremisesTable) outline.settings = sql::settings_of_premises(stored_texts(store, part));
  }
  return outline;
}

}  // namespace

std::vector<std::string> changes_of_stored_state(const std::filesystem::path& directory, const Plan& plan) {
  const auto store = CheckpointStore::open(directory, {.job = "", .weir_version = kVersion, .access = StoreAccess::ReadOnly}).or_throw();
  const JobOutline now = outline_of(plan);
  JobOutline before;
  const auto take = [&](const Manifest& manifest) -> Result<void> {
    try {
      before = {};
      for (const OperatorParts& stored : manifest.operators) {
        const auto same = now.operators.find(stored.name);
        before.operators[stored.name] = stored_outline(*store, stored, same == now.operators.end() ? nullptr : &same->second);
      }
      return {};
    } catch (const Failure& damaged) {
      return Error{damaged.what()};  // an older checkpoint is tried, as it will be when the job starts
    }
  };
  store->newest(take).or_throw();
  return before.operators.empty() ? std::vector<std::string>() : effects_of_upgrade(before, now, plan.options.drop_state).notes;
}

void require_accepted(const std::vector<std::string>& notes, const std::vector<std::string>& accepted) {
  const auto is_open = [&](const std::string& note) {
    const std::string state = sql::state_to_accept(note);
    return !state.empty() && std::ranges::count(accepted, state) == 0;
  };
  if (std::ranges::none_of(notes, is_open)) return;
  std::string text = "weir: error: nothing was changed, since the edited script changes what state means:";
  for (const std::string& note : notes) text += "\n  " + cli::printable(note);
  throw cli::ScriptRefused(text);
}

void tell_state_changes(const std::vector<std::string>& notes, const std::vector<std::string>& accepted) {
  require_accepted(notes, accepted);
  if (notes.empty()) return;
  std::cerr << "The script differs from the one that stored the state; what is not named here is kept:\n";
  for (const std::string& note : notes) std::cerr << "  " << cli::printable(note) << '\n';
}

}  // namespace weir::shell
