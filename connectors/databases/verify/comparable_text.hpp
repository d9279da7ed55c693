// Computes in the job what database_reader.hpp has the servers compute, so that the keys in the stream can be matched with their rows.
#pragma once

#include <weir/connectors/packed_row.hpp>
#include <weir/connectors/table_definition.hpp>

namespace weir::databases {

inline constexpr char kValueSeparator = '\x1f';

/// The positions of the columns that identify a row: the key, or else all.
std::vector<std::uint32_t> identifying_columns(const TableDefinition& table);

/// The bytes of the identifying values of a row.
std::string identity_of_row(const TableDefinition& table, const std::vector<PackedValue>& row);

}  // namespace weir::databases
