// What a mirror records in the properties of the namespace's progress table, besides its positions. All mirrors into the namespace share
// them. Pure.
//
//   weir.mirror.held.VERSION := table " " name " " reason     the changes of the source table with that version are discarded
//   weir.mirror.mark.NAME    := number (" " table)*           the latest Mark of a verification, and the tables that lack earlier changes
//
// A table is its SourceTable::id, or 0 if that is unknown.
#pragma once

#include <set>

#include <weir/connectors/source_schema.hpp>
#include <weir/lake/table_log.hpp>

namespace weir::lake {

/// An empty table whose markers say up to which position all tables are complete. Tables come and go, so their own markers do not suffice.
inline constexpr const char* kProgressTable = "weir_mirror";

struct HeldTable {
  databases::SchemaVersion table = 0;
  std::string name = {};  // in the namespace
  std::string reason = {};
};
using HeldTables = std::map<databases::SchemaVersion, HeldTable>;  // by version

HeldTables held_tables_in(const Properties& properties);
TableAlteration alteration_of_holds(const HeldTables& before, const HeldTables& after);

struct VerificationMark {
  std::uint64_t number = 0;
  std::set<databases::SchemaVersion> incomplete = {};
};

VerificationMark mark_in(const Properties& properties, const std::string& name);
/// Also removes old marks of other names.
TableAlteration alteration_of_mark(const Properties& properties, const std::string& name, const VerificationMark& mark);

}  // namespace weir::lake
