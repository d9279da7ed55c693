// Reads from a target which tables of a mirror do not simply follow their sources.
#pragma once

#include <weir/connectors/mirror_board.hpp>
#include <weir/connectors/table_ddl.hpp>
#include <weir/connectors/table_holds.hpp>

namespace weir::databases {

struct TableStates {
  TableHolds holds = {};
  std::map<SchemaVersion, std::uint64_t> dead_letters = {};  // by source table
  MirrorBoard::Tables board = {};
};

/// The catalog must be current. Only the holds and dead letters of this mirror are returned; see MirrorBoard::mirror().
TableStates read_table_states(const MirrorTarget& target, SchemaVersion mirror);

}  // namespace weir::databases
