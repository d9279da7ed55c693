// Maps the tables, columns and values of a source database to Iceberg's. Pure.
#pragma once

#include <weir/connectors/mirror_policy.hpp>
#include <weir/connectors/source_schema.hpp>
#include <weir/lake/table_log.hpp>

namespace weir::lake {

/// The table property with the source's definition that the table has reached: SourceTable::packed() in Base64.
inline constexpr const char* kMirrorSource = "weir.mirror.source";
/// The table property that says what the table keeps although the source has discarded it: "data", or the whole "table".
inline constexpr const char* kMirrorKeeps = "weir.mirror.keeps";
/// Set if the table has rows that the source has truncated. A new copy replaces such a table.
inline constexpr const char* kMirrorTruncated = "weir.mirror.truncated-rows";

std::string source_property(const databases::SourceTable& source);
std::optional<databases::SourceTable> source_in(const Properties& properties);

std::string mirrored_name(const databases::TableDefinition& source);
/// The name to which an event moves a table or a column that is in its way.
std::string retired_name(const std::string& name, databases::SchemaVersion event);

/// Without properties.
TableDefinition mirrored_table(const databases::TableDefinition& source);

/// Returns nothing if the field cannot hold the value.
std::optional<Scalar> mirrored_value(std::string_view text, const databases::ColumnType& type, const TableField& field);
/// The message for such a value.
std::string unstorable_value(const databases::TableDefinition& source, const TableField& field, std::string_view text);
/// The inverse of mirrored_value(), except for padding. The value is not NULL.
std::string source_text(const Scalar& value, const databases::ColumnType& type, const TableField& field);
void append_scalar(ParquetColumn& column, const ParquetField& field, const Scalar& value);

/// Returns how a table follows an event, or nothing if Iceberg cannot evolve it that way.
std::optional<TableAlteration> mirror_alteration(const TableDescription& table, const databases::SchemaEvent& event,
                                                 SchemaChangeBehavior behavior, TruncatedRows truncated_rows);

}  // namespace weir::lake
