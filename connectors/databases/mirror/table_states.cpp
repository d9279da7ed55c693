#include <weir/connectors/table_states.hpp>

#include <algorithm>

#include <weir/connectors/dead_letters.hpp>

namespace weir::databases {
namespace {

/// Returns nothing for a table that follows its source.
std::optional<api::MirrorTableInfo> state_in_catalog(const TargetTable& table) {
  api::MirrorTableInfo info{.name = table.source.definition.id()};
  if (table.is_incomplete && !table.source.is_copying) {
    info.state = api::table_state::kHeld;
    info.reason = "the job has no copy in progress for its new definition; if that lasts, copy it again";
  } else if (table.is_incomplete) {
    info.state = api::table_state::kCopying;
  } else if (table.has_truncated_rows) {
    info.reason = kKeepsTruncatedRows;
  } else {
    return std::nullopt;
  }
  return info;
}

}  // namespace

TableStates read_table_states(const MirrorTarget& target, SchemaVersion mirror) {
  using enum TableHold::Cause;
  Backlog backlog(target.database);
  TableStates states{backlog.read_holds(), DeadLetters(target.database, mirror).count()};
  std::erase_if(states.holds, [&](const auto& hold) { return hold.second.mirror != mirror; });
  MirrorBoard::Tables& board = states.board;
  for (const auto& [id, table] : target.catalog.tables) {
    if (table.status == TargetTable::Status::Kept && table.expires_at != 0) board.retry = MirrorBoard::Retry::Periodically;
    if (table.status != TargetTable::Status::Live || table.has_ended) continue;
    if (auto info = state_in_catalog(table)) board.tables[table.source.id] = *std::move(info);
    if (const auto letters = states.dead_letters.find(table.source.id); letters != states.dead_letters.end()) {
      api::MirrorTableInfo& info = board.tables[table.source.id];
      info.name = table.source.definition.id();
      info.dead_letters = letters->second;
      board.retry = MirrorBoard::Retry::Periodically;
    }
  }
  auto bytes = states.holds.empty() ? std::map<SchemaVersion, std::uint64_t>() : backlog.bytes_by_table();
  for (const auto& [table, hold] : states.holds) {
    api::MirrorTableInfo& info = board.tables[table];
    info.name = hold.name;
    info.state = hold.cause == Pause ? api::table_state::kPaused : api::table_state::kHeld;
    info.reason = hold.cause == Pause ? std::nullopt : std::optional(hold.reason);
    info.backlog_bytes = bytes[table];
    board.retry = std::max(board.retry, hold.cause == CatchingUp ? MirrorBoard::Retry::AtOnce : MirrorBoard::Retry::Periodically);
  }
  return states;
}

}  // namespace weir::databases
