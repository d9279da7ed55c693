#include <weir/connectors/table_definition.hpp>

#include <algorithm>
#include <charconv>

#include <weir/base/result.hpp>
#include <weir/connectors/packed_row.hpp>

namespace weir::databases {
namespace {

/// Calls `visit` with the stored fields of a part of a definition, in their stored order.
template <class Part>
void visit_stored(Part& part, const auto& visit) {
  using Plain = std::remove_const_t<Part>;
  if constexpr (std::is_same_v<Plain, ColumnType>) visit(part.kind, part.size, part.scale, part.native, part.collation, part.labels);
  else if constexpr (std::is_same_v<Plain, ColumnDefinition>) visit(part.name, part.type, part.nullable, part.id, part.backfill);
  else if constexpr (std::is_same_v<Plain, UnloggedCascade>)
    visit(part.columns, part.parent, part.parent_columns, part.on_delete, part.on_update);
  else visit(part.product, part.server, part.database, part.schema, part.name, part.columns, part.key, part.cascades, part.index);
}

template <class Part>
std::string packed_part(const Part& part) {
  std::string row;
  if constexpr (std::is_same_v<Part, std::string>) {
    row = part;
  } else if constexpr (std::is_scalar_v<Part>) {
    row = std::to_string(static_cast<std::uint32_t>(part));
  } else if constexpr (requires { part.has_value(); }) {
    if (part) pack_text(row, *part);
  } else if constexpr (requires { part.begin(); }) {
    for (const auto& element : part) pack_text(row, packed_part(element));
  } else {
    visit_stored(part, [&](const auto&... fields) { (pack_text(row, packed_part(fields)), ...); });
  }
  return row;
}

template <class Part>
void unpack_part(std::string_view row, Part& part) {
  if constexpr (std::is_same_v<Part, std::string>) {
    part = row;
  } else if constexpr (std::is_scalar_v<Part>) {
    std::uint32_t number = 0;
    std::from_chars(row.data(), row.data() + row.size(), number);
    part = static_cast<Part>(number);
  } else if constexpr (requires { part.has_value(); }) {
    if (!row.empty()) part = take_value(row).text;
  } else if constexpr (requires { part.begin(); }) {
    while (!row.empty()) unpack_part(take_value(row).text, part.emplace_back());
  } else {
    constexpr bool kHasGrown = std::is_same_v<Part, TableDefinition>;  // Weir 0.21 stored it without its last field
    visit_stored(part, [&](auto&... fields) {
      std::size_t left = sizeof...(fields);
      ((--left == 0 && kHasGrown && row.empty() ? void() : unpack_part(take_value(row).text, fields)), ...);
    });
  }
}

std::string table_id_part(std::string_view name) {
  if (name.find_first_of(".\"") == std::string_view::npos) return std::string(name);
  std::string quoted = "\"";
  for (const char character : name) quoted.append(character == '"' ? 2 : 1, character);
  return quoted + '"';
}

}  // namespace

std::string TableDefinition::id() const { return table_id(schema, name); }

std::string table_id(std::string_view schema, std::string_view name) {
  return schema.empty() ? table_id_part(name) : table_id_part(schema) + "." + table_id_part(name);
}

std::string server_identity_query(Product product) {
  return product == Product::Postgres ? "SELECT extract(epoch FROM pg_postmaster_start_time()) || ':' || current_setting('port') || '/' || "
                                        "system_identifier FROM pg_control_system()"
                                      : "SELECT CONCAT_WS(':', @@hostname, @@port, @@server_id, @@datadir)";
}

std::string pack_definition(const TableDefinition& table) { return packed_part(table); }

TableDefinition unpack_definition(std::string_view packed) {
  TableDefinition table;
  unpack_part(packed, table);
  const auto is_missing = [&](std::uint32_t column) { return column >= table.columns.size(); };
  if (std::ranges::any_of(table.key, is_missing) || std::ranges::any_of(table.index, is_missing))
    throw PermanentFailure("the key of table '" + table.id() + "' has a column that the table lacks");
  return table;
}

bool is_selected(const TableFilter& filter, std::string_view schema, std::string_view name) {
  const bool is_weirs = name.starts_with("weir_markers") || name.starts_with("weir_mirror") || name == "weir_spill";
  return !is_weirs && (!filter || filter(schema, name));
}

}  // namespace weir::databases
