#include <weir/kafka_tables/message_shape.hpp>

#include <algorithm>
#include <utility>

#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

ColumnList named_key_columns(const TableSpec& table) {
  ColumnList columns;
  for (const std::string& name : table.options.list("key.fields")) {
    const auto found = std::ranges::find(table.columns, name, &TableColumn::name);
    if (found == table.columns.end() || found->metadata) table.options.refuse("key.fields", "names no physical column: '" + name + "'");
    columns.push_back(static_cast<std::uint32_t>(found - table.columns.begin()));
  }
  if (columns.empty() && table.options.has("key.format")) table.options.refuse("key.format", "needs 'key.fields'");
  return columns;
}

MessageSide key_side(const TableSpec& table, const ColumnList& columns) {
  const std::string prefix = table.options.text("key.fields-prefix").value_or("");
  Fields fields = fields_of(table, columns);
  for (Field& field : fields) {
    if (!field.name.starts_with(prefix)) table.options.refuse("key.fields-prefix", "is missing in the key's column '" + field.name + "'");
    field.name.erase(0, prefix.size());
  }
  MessageSide side = message_side(table.options, "key.format", columns, std::move(fields));
  if (side.facts.changes != RowChanges::Appends) table.options.refuse("key.format", "must not be a changelog format");
  return side;
}

}  // namespace

MessageShape message_shape_of(KafkaTable kind, const TableSpec& table) {
  const TableOptions& options = table.options;
  const bool upserts = kind == KafkaTable::Upsert;
  if (upserts && table.primary_key.empty())
    throw TableError("the connector 'upsert-kafka' needs a PRIMARY KEY, which messages have as their key");
  const ColumnList keys = upserts ? table.primary_key : named_key_columns(table);
  const bool has_all = options.is("value.fields-include", "ALL");
  if (has_all && !options.text("key.fields-prefix").value_or("").empty())
    options.refuse("key.fields-prefix", "needs 'value.fields-include' = 'EXCEPT_KEY'");
  if (options.has("format") && options.has("value.format")) options.refuse("value.format", "cannot be given with 'format'");

  const std::string format = upserts || options.has("value.format") ? "value.format" : "format";
  const ColumnList values = physical_columns(table, has_all ? ColumnList() : keys);
  MessageShape shape{.value = message_side(options, format, values, fields_of(table, values)), .upserts = upserts};
  if (!keys.empty()) shape.key = key_side(table, keys);
  const bool appends = shape.value.facts.changes == RowChanges::Appends;
  if (upserts && !appends) options.refuse(format, "must not be a changelog format");
  if (!upserts && appends && !table.primary_key.empty())
    throw TableError("the connector 'kafka' cannot keep a PRIMARY KEY with the format '" + options.required(format) +
                     "'; use 'upsert-kafka'");
  return shape;
}

}  // namespace weir::rows
