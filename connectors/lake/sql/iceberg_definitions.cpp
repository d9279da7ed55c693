#include <weir/lake_tables/iceberg_definitions.hpp>

#include <algorithm>
#include <set>

#include <weir/base/text.hpp>
#include <weir/lake/partitioning.hpp>
#include <weir/parquet_tables/vector_columns.hpp>
#include <weir/tables/option_tables.hpp>

namespace weir::rows {
namespace {

constexpr const char* kPartitioning = "partitioning";

DataType declared_type(const lake::TableField& field);

DataType nullable_declared_type(const lake::TableField& field) {
  const auto child = [](const lake::TableField& inner) { return Field{inner.name, declared_type(inner)}; };
  switch (field.type) {
    case ParquetType::Boolean: return DataType::of(TypeId::Boolean);
    case ParquetType::Integer: return DataType::of(field.bits == 64 ? TypeId::BigInt : TypeId::Int);
    case ParquetType::Decimal: return DataType::of(TypeId::Decimal, field.digits.precision, field.digits.scale);
    case ParquetType::Date: return DataType::of(TypeId::Date);
    case ParquetType::Time: return DataType::of(TypeId::Time, kMillisPrecision);
    case ParquetType::Timestamp: return DataType::of(field.is_utc ? TypeId::TimestampLtz : TypeId::Timestamp, field.unit_ns == 1 ? 9 : 6);
    case ParquetType::Float: return DataType::of(TypeId::Float);
    case ParquetType::Double: return DataType::of(TypeId::Double);
    case ParquetType::Text: return DataType::of(TypeId::VarChar);
    case ParquetType::Bytes: return DataType::of(TypeId::Bytes);
    case ParquetType::List: return DataType::array(declared_type(field.children[0]));
    case ParquetType::Map:
      return DataType::map(declared_type(field.children[0].children[0]).or_null(), declared_type(field.children[0].children[1]));
    default: return DataType::row(mapped(field.children, child));
  }
}

/// A column of a type that Weir lacks is declared as BYTES, and only the queries that read it fail.
DataType declared_type(const lake::TableField& field) {
  const DataType type = nullable_declared_type(field);
  return field.nullable ? type : type.not_null();
}

/// The properties that planning needs. No property may override the catalog's address.
bool is_planning_option(const std::string& key) {
  static const std::set<std::string> kKeys{"auto-compaction",
                                           "compaction.file-size",
                                           "compaction.min-files",
                                           "monitor-interval",
                                           "sink.parallelism",
                                           "starting-strategy",
                                           "streaming",
                                           "upsert-enabled",
                                           "write-parallelism",
                                           "write.distribution-mode",
                                           "write.upsert.enabled"};
  return kKeys.contains(key);
}

struct SchemaDifference {
  using Kind = lake::ColumnChange::Kind;

  const lake::TableField& current;
  std::vector<lake::ColumnChange> changes = {};

  void compare(const lake::TableField& before, const lake::TableField& after, const lake::ColumnPath& path) {
    if (before.nullable && !after.nullable)
      throw PermanentFailure("its column '" + joined(path, ".") + "' may contain NULL, so it cannot become NOT NULL");
    if (!before.nullable && after.nullable) changes.push_back({Kind::MakeNullable, path});
    if (before.comment != after.comment && !after.comment.empty()) changes.push_back({Kind::Comment, path, after});
    if (table_type(LakeFormat::Iceberg, before) != table_type(LakeFormat::Iceberg, after)) changes.push_back({Kind::Widen, path, after});
    else if (after.type == ParquetType::Map) compare_children(before.children[0], after.children[0], path);
    else compare_children(before, after, path);
  }

  void compare_children(const lake::TableField& before, const lake::TableField& after, lake::ColumnPath path) {
    const auto order = mapped(after.children, &lake::TableField::name);
    auto natural_order = mapped(before.children, &lake::TableField::name);
    path.emplace_back();
    for (const lake::TableField& field : after.children) {
      path.back() = field.name;
      const lake::TableField* old = find_field(before, lake::ColumnPath{field.name});
      if (old == nullptr) natural_order.push_back(field.name);
      if (old == nullptr) old = find_field(current, path);
      if (old != nullptr) compare(*old, field, path);
      else if (field.nullable) changes.push_back({Kind::Add, path, field});
      else
        throw PermanentFailure("its existing rows have no value for the new column '" + joined(path, ".") + "', so it cannot be NOT NULL");
    }
    for (const lake::TableField& field : before.children) {
      path.back() = field.name;
      if (std::ranges::count(order, field.name) > 0) continue;
      if (path.size() > 1) throw PermanentFailure("the new type lacks the field '" + joined(path, ".") + "', whose values would be lost");
      std::erase(natural_order, field.name);
      if (find_field(current, path) != nullptr) changes.push_back({Kind::Drop, path});
    }
    for (auto name = order.rbegin(); order != natural_order && name != order.rend(); ++name) {
      path.back() = *name;
      changes.push_back({Kind::MoveFirst, path});
    }
  }
};

}  // namespace

CatalogTable catalog_table_of(const std::string& name, const lake::TableDescription& table) {
  CatalogTable declared{name};
  for (const lake::TableField& field : table.schema.children) {
    declared.columns.push_back({field.name, to_text(declared_type(field)), field.comment});
    if (std::ranges::count(table.identifier_ids, field.id) > 0) declared.primary_key.push_back(field.name);
  }
  if (declared.primary_key.size() < table.identifier_ids.size()) declared.primary_key.clear();  // SQL has no keys with nested fields
  for (const auto& [key, value] : table.properties) {
    if (key != "connector" && key != kPartitioning && !key.starts_with("weir.mirror.") && !is_secret_option(key, value))
      declared.properties[key] = value;
    if (is_planning_option(key)) declared.options[key] = value;
  }
  std::vector<lake::PartitionField> partitioning = table.spec.fields;
  std::erase_if(partitioning, [](const lake::PartitionField& field) { return field.source.empty(); });
  for (const auto& [source, transform] : partitioning) {
    if (transform.kind == lake::Transform::Kind::Identity && source.size() == 1) declared.partition_keys.push_back(source[0]);
  }
  if (declared.partition_keys.size() < partitioning.size())
    declared.options[kPartitioning] = declared.properties[kPartitioning] = lake::to_text(partitioning);
  return declared;
}

lake::TableDefinition iceberg_definition(const TableDraft& draft) {
  lake::TableDefinition table{.schema = lake::table_field(LakeFormat::Iceberg, parquet_schema(draft.columns)),
                              .primary_key = draft.primary_key,
                              .properties = {draft.properties.begin(), draft.properties.end()}};
  for (lake::TableField& field : table.schema.children) {
    if (draft.comments.contains(field.name)) field.comment = draft.comments.at(field.name);
  }
  if (const auto text = table.properties.extract(kPartitioning)) table.partitioning = lake::parse_partitioning(text.mapped());
  for (const std::string& name : draft.partition_keys) {
    if (const lake::PartitionField identity{{name}}; std::ranges::count(table.partitioning, identity) == 0)
      table.partitioning.push_back(identity);
  }
  return table;
}

lake::TableAlteration iceberg_alteration(const CatalogChange& change, const lake::TableField& current) {
  const lake::TableDefinition before = iceberg_definition(change.before);
  const lake::TableDefinition after = iceberg_definition(change.after);
  if (before.partitioning != after.partitioning)
    throw PermanentFailure("Weir cannot change its partitioning; use Spark's ALTER TABLE ... ADD PARTITION FIELD");
  lake::TableAlteration alteration;
  for (const auto& [name, old] : change.old_names) {
    if (find_field(current, lake::ColumnPath{name}) == nullptr)
      alteration.columns.push_back({SchemaDifference::Kind::Rename, {old}, {.name = name}});
  }
  if (!change.old_names.empty()) return alteration;

  SchemaDifference difference{current};
  difference.compare_children(before.schema, after.schema, {});
  alteration.columns = std::move(difference.changes);
  if (before.primary_key != after.primary_key) alteration.primary_key = after.primary_key;
  std::ranges::set_difference(after.properties, before.properties,
                              std::inserter(alteration.set_properties, alteration.set_properties.end()));
  for (const auto& [key, value] : before.properties) {
    if (!after.properties.contains(key)) alteration.removed_properties.push_back(key);
  }
  for (const char* key : {"location", "current-snapshot-id", "cherry-pick-snapshot-id"}) {  // in Flink, these are commands
    if (alteration.set_properties.contains(key)) throw PermanentFailure("Weir cannot change its '" + std::string(key) + "'");
  }
  return alteration;
}

}  // namespace weir::rows
