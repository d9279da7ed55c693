#include <weir/shell/state_listing.hpp>

#include <weir/base/text.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_table.hpp>
#include <weir/node/api_json.hpp>
#include <weir/tables/saved_function.hpp>

namespace weir::shell {
namespace {

struct ListedState {
  std::string name;
  std::string kind;
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0;
  std::optional<std::string> type = {};  // if SQL can read it
};
WEIR_LAZY_RECORD(ListedState, name, kind, rows, bytes, type);

struct ListedOperator {
  std::string name;
  std::uint32_t parallelism = 1;
  std::optional<std::string> key = {};
  std::vector<ListedState> states = {};
};
WEIR_LAZY_RECORD(ListedOperator, name, parallelism, key, states);

struct ListedSavepoint {
  std::string job;
  std::string kind;
  std::uint64_t checkpoint = 0;
  std::int64_t completed_ms = 0;
  std::string version;
  std::uint64_t bytes = 0;  // also of the engine's own tables, which are not listed
  std::vector<ListedOperator> operators = {};
};
WEIR_LAZY_RECORD(ListedSavepoint, job, kind, checkpoint, completed_ms, version, bytes, operators);

ListedOperator listed_operator(const rows::OpenSavepoint& savepoint, const OperatorParts& stored) {
  std::map<std::string, ListedState> tables;
  for (const PartReference& part : stored.parts) {
    const bool is_in_flight = part.kind == ChunkKind::InFlight;
    const std::string table = is_in_flight ? "records" : rows::owning_table(part);
    if (table.starts_with('~')) continue;
    ListedState& state =
        tables.try_emplace(is_in_flight ? "" : table, ListedState{table, is_in_flight ? "in flight" : "operator"}).first->second;
    if (is_keyed(part.kind)) state.kind = "keyed";
    if (part.kind != ChunkKind::Tombstones) state.rows += part.rows;
    state.bytes += part.bytes;
  }
  ListedOperator listed{stored.name, stored.parallelism};
  const rows::SavedFunction function(savepoint, stored);
  for (const rows::SavedState& state : function.states()) {
    ListedState& readable = tables[state.table];
    readable = {state.name, "keyed", readable.rows, readable.bytes, rows::to_text(state.column_type())};
  }
  if (function.has_keyed_state()) listed.key = rows::to_text(function.key_type({}));
  for (auto& [table, state] : tables) listed.states.push_back(std::move(state));
  return listed;
}

}  // namespace

std::string state_listing(const std::string& location, cli::Output output) {
  const rows::OpenSavepoint savepoint(location);
  const Manifest& manifest = savepoint.manifest;
  ListedSavepoint listed{manifest.job, manifest.kind == ManifestKind::Savepoint ? "savepoint" : "checkpoint", manifest.checkpoint,
                         manifest.completed_ms, manifest.weir_version};
  for (const OperatorParts& stored : manifest.operators) {
    for (const PartReference& part : stored.parts) listed.bytes += part.bytes;
    if (ListedOperator one = listed_operator(savepoint, stored); !one.states.empty()) listed.operators.push_back(std::move(one));
  }
  if (output == cli::Output::Json) return api::to_json(listed) + '\n';
  cli::TextTable table({{"OPERATOR"}, {"STATE"}, {"KIND"}, {"ROWS", cli::kRight}, {"SIZE", cli::kRight}, {"KEY"}, {"TYPE"}});
  for (const ListedOperator& one : listed.operators) {
    for (const ListedState& state : one.states)
      table.add({one.name, state.name, state.kind, std::to_string(state.rows), bytes_text(state.bytes),
                 state.type ? one.key.value_or("") : "", state.type.value_or("")});
  }
  return cli::printable(listed.kind + " " + std::to_string(listed.checkpoint) + " of job '" + listed.job + "', taken " +
                        to_text(EventTime{listed.completed_ms}) + " by Weir " + listed.version + ", " + bytes_text(listed.bytes)) +
         "\n\n" + table.text();
}

}  // namespace weir::shell
