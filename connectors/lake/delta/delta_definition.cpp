// Creates and alters schemas. Changes are made to the JSON form, so that the metadata of other engines survives.
#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/lake/delta_library.hpp>

namespace weir::lake::delta {
namespace {

Json new_field(TableState& table, const TableField& field);

/// Also adds to the table the features and column IDs that the type needs.
Json new_type(TableState& table, const TableField& field) {
  if (field.type == ParquetType::Timestamp && !field.is_utc) add_feature(table, "timestampNtz");
  if (!field.is_nested()) return table_type(LakeFormat::Delta, field);
  if (field.type == ParquetType::Struct) {
    Json fields = Json::array();
    for (const TableField& child : field.children) fields.push_back(new_field(table, child));
    return {{"type", "struct"}, {"fields", fields}};
  }
  const TableField& inner = field.children.at(0);
  if (field.type == ParquetType::List)
    return {{"type", "array"}, {"elementType", new_type(table, inner)}, {"containsNull", inner.nullable}};
  return {{"type", "map"},
          {"keyType", new_type(table, inner.children[0])},
          {"valueType", new_type(table, inner.children[1])},
          {"valueContainsNull", inner.children[1].nullable}};
}

Json new_field(TableState& table, const TableField& field) {
  Json metadata = Json::object();
  if (!field.comment.empty()) metadata["comment"] = field.comment;
  if (column_mapping(table) != ColumnMapping::None) {
    const std::int64_t id = static_cast<int>(number_setting(table.properties(), "delta.columnMapping.maxColumnId", 0)) + std::int64_t{1};
    table.metadata["configuration"]["delta.columnMapping.maxColumnId"] = std::to_string(id);
    metadata["delta.columnMapping.id"] = id;
    metadata["delta.columnMapping.physicalName"] = "col-" + random_uuid();
  } else if (field.name.find_first_of(" ,;{}()\n\t=") != std::string::npos) {
    throw PermanentFailure("the column name '" + field.name +
                           "' has white space or one of ,;{}()= and so needs column mapping; rename the column, or create the table with "
                           "'delta.columnMapping.mode' = 'name'");
  }
  return {{"name", field.name}, {"type", new_type(table, field)}, {"nullable", field.nullable}, {"metadata", metadata}};
}

/// Points into a schema.
struct FieldLocation {
  Json* type = nullptr;
  Json* nullable = nullptr;  // null for the key of a map
  Json* metadata = nullptr;  // of the nearest struct field
  ColumnPath inner = {};     // from that struct field
};

FieldLocation locate_field(Json& schema, std::span<const std::string> path) {
  FieldLocation at{&schema};
  for (const std::string& name : path) {
    Json& outer = *at.type;
    if (outer.contains("fields")) {
      Json& fields = outer["fields"];
      const auto field = std::find_if(fields.begin(), fields.end(), [&](const Json& other) { return other.at("name") == name; });
      if (field == fields.end()) throw PermanentFailure("it has no column '" + name + "'");
      at = {&field->at("type"), &field->at("nullable"), &(*field)["metadata"]};
    } else {
      at.type = &outer.at(name + "Type");
      at.nullable = name == "key" ? nullptr : &outer.at(name == "value" ? "valueContainsNull" : "containsNull");
      at.inner.push_back(name);
    }
  }
  return at;
}

void widen_field(TableState& table, const FieldLocation& at, const ColumnChange& change) {
  const auto from = at.type->get<std::string>();
  const std::string to = table_type(LakeFormat::Delta, change.field);
  const std::string refusal = "its column '" + joined(change.path, ".") + "' cannot be widened from " + from + " to " + to;
  if (!is_widening(from, to)) throw PermanentFailure(refusal);
  if (!table.is_enabled("delta.enableTypeWidening"))
    throw PermanentFailure(refusal + " unless its property delta.enableTypeWidening is true");
  if (!supports(table, "typeWidening-preview")) add_feature(table, "typeWidening");
  Json record{{"fromType", from}, {"toType", to}};
  if (!at.inner.empty()) record["fieldPath"] = joined(at.inner, ".");
  (*at.metadata)["delta.typeChanges"].push_back(record);
  *at.type = new_type(table, change.field);
}

void store_schema(TableState& table, const Json& schema) {
  table.metadata["schemaString"] = schema.dump();
  if (!table.is_enabled("delta.enableChangeDataFeed")) return;
  for (const Json& field : schema.at("fields")) {
    const auto name = field.at("name").get<std::string>();
    if (name == "_change_type" || name == "_commit_version" || name == "_commit_timestamp")
      throw PermanentFailure("its change data feed reserves the column name '" + name + "'; rename the column");
  }
}

}  // namespace

TableState new_table(const TableDefinition& definition) {
  TableState table;
  table.protocol = {{"minReaderVersion", 1}, {"minWriterVersion", 2}};
  table.metadata = {{"id", random_uuid()},
                    {"format", {{"provider", "parquet"}, {"options", Json::object()}}},
                    {"partitionColumns", Json::array()},
                    {"configuration", Json::object()},
                    {"createdTime", now_ms()}};
  for (const auto& [key, value] : definition.properties) set_property(table, key, value);
  for (const PartitionField& field : definition.partitioning) {
    if (field.source.size() != 1 || field.transform != Transform())
      throw PermanentFailure("Delta partitions only by top-level columns, and has no partition transforms");
    table.metadata["partitionColumns"].push_back(field.source[0]);
  }
  if (partition_columns(table, definition.schema).size() >= definition.schema.children.size())
    throw PermanentFailure("a table needs a column that it is not partitioned by");
  store_schema(table, new_type(table, definition.schema));
  return table;
}

TableState altered(TableState table, const TableAlteration& alteration) {
  if (!alteration.set_properties.empty() || !alteration.removed_properties.empty())
    throw PermanentFailure("Weir does not change the properties of an existing Delta table");
  Json schema = schema_json(table);
  for (const ColumnChange& change : alteration.columns) {
    if (change.kind == ColumnChange::Kind::Add) {
      TableField field = change.field;
      field.name = change.path.back();
      field.nullable = true;
      locate_field(schema, std::span(change.path).first(change.path.size() - 1)).type->at("fields").push_back(new_field(table, field));
    } else if (change.kind == ColumnChange::Kind::Widen) {
      widen_field(table, locate_field(schema, change.path), change);
    } else if (change.kind == ColumnChange::Kind::MakeNullable) {
      if (Json* nullable = locate_field(schema, change.path).nullable) *nullable = true;
    } else {
      throw PermanentFailure("Weir does not rename or drop the columns of a Delta table");
    }
  }
  store_schema(table, schema);
  return table;
}

}  // namespace weir::lake::delta
