#include <weir/lake/table_schema.hpp>

#include <algorithm>
#include <set>

#include <weir/base/check.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::lake {

const TableField* find_field(const TableField& schema, const ColumnPath& path) {
  const TableField* field = &schema;
  for (const std::string& name : path) {
    const auto& children = field->type == ParquetType::Map ? field->children[0].children : field->children;
    const auto child = std::ranges::find(children, name, &TableField::name);
    if (child == children.end()) return nullptr;
    field = &*child;
  }
  return field;
}

const TableField* find_field(const TableField& schema, int id) {
  if (id < 0) return nullptr;
  for (const TableField& child : schema.children) {
    if (const TableField* found = child.id == id ? &child : find_field(child, id)) return found;
  }
  return nullptr;
}

std::string table_type(LakeFormat format, const TableField& field) {
  const bool is_delta = format == LakeFormat::Delta;
  const int bits = field.bits;
  if (!field.unsupported_type.empty()) return field.unsupported_type;
  if (field.is_uuid) return "uuid";
  if (field.fixed_bytes > 0) return "fixed[" + std::to_string(field.fixed_bytes) + "]";
  switch (field.type) {
    case ParquetType::Integer: return bits == 64 ? "long" : !is_delta ? "int" : bits == 32 ? "integer" : bits == 16 ? "short" : "byte";
    case ParquetType::Timestamp:
      if (is_delta) return field.is_utc ? "timestamp" : "timestamp_ntz";
      return std::string(field.is_utc ? "timestamptz" : "timestamp") + (field.unit_ns == 1 ? "_ns" : "");
    case ParquetType::List: return is_delta ? "array" : "list";
    default: return type_name(ParquetField{.type = field.type, .digits = field.digits});
  }
}

TableField table_field(LakeFormat format, const ParquetField& field) {
  const bool is_delta = format == LakeFormat::Delta;
  TableField column{.name = field.name, .type = field.type, .nullable = field.nullable};
  if (field.type == ParquetType::Integer) column.bits = std::max(field.is_signed ? field.bits : 2 * field.bits, is_delta ? 8 : 32);
  if (field.type == ParquetType::Decimal) column.digits = field.digits;
  if (field.type == ParquetType::Timestamp) column.is_utc = field.is_utc;
  if (column.bits > 64 || (is_delta && field.type == ParquetType::Time))
    throw PermanentFailure(std::string(is_delta ? "Delta" : "Iceberg") + " has no type for '" + field.name + "', a " + type_name(field));
  std::set<std::string> names;
  for (const ParquetField& child : field.children) {
    if (is_delta && !names.insert(ascii::lowercase(child.name)).second)
      throw PermanentFailure("Delta ignores the case of names, so it would have two columns '" + child.name + "'");
    column.children.push_back(table_field(format, child));
  }
  return column;
}

ParquetField stored_field(const TableField& field) {
  ParquetField stored{.name = field.stored_name(),
                      .type = field.type,
                      .nullable = field.nullable,
                      .bits = field.bits,
                      .digits = field.digits,
                      .unit_ns = field.unit_ns,
                      .stored_unit_ns = field.unit_ns,
                      .is_utc = field.is_utc,
                      .id = field.id,
                      .fixed_bytes = field.fixed_bytes,
                      .is_uuid = field.is_uuid};
  for (const TableField& child : field.children) stored.children.push_back(stored_field(child));
  return stored;
}

Scalar scalar_at(const ParquetColumn& column, std::size_t row) {
  if (column.nulls[row] != 0) return {};
  if (!column.integers.empty()) return column.integers[row];
  if (!column.reals.empty()) return column.reals[row];
  return std::string(column.text(row));
}

}  // namespace weir::lake
