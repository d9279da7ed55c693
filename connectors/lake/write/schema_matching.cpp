#include <weir/lake/schema_matching.hpp>

#include <algorithm>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/lake/file_layout.hpp>
#include <weir/lake/partitioning.hpp>
#include <weir/lake/transforms.hpp>

namespace weir::lake {
namespace {

/// Prefers the exact name. Otherwise ignores case, unless the job also has a field with that other spelling.
const TableField* column_named(const TableField& table, const std::string& name, const TableField& job) {
  auto found = std::ranges::find(table.children, name, &TableField::name);
  if (found != table.children.end()) return &*found;
  found = std::ranges::find(table.children, ascii::lowercase(name), [](const TableField& field) { return ascii::lowercase(field.name); });
  return found == table.children.end() || std::ranges::count(job.children, found->name, &TableField::name) > 0 ? nullptr : &*found;
}

ColumnPath path_below(ColumnPath path, const std::string& name) {
  if (!name.empty()) path.push_back(name);
  return path;
}

void collect_changes(const TableField& job, const TableField& table, const ColumnPath& path, TableAlteration& alteration) {
  if (!holds_values_of(table, job) && holds_values_of(job, table)) alteration.columns.push_back({ColumnChange::Kind::Widen, path, job});
  if (job.type != table.type) return;
  for (const TableField& field : job.children) {
    if (const TableField* column = column_named(table, field.name, job)) {
      collect_changes(field, *column, path_below(path, column->name), alteration);
    } else {
      alteration.columns.push_back({ColumnChange::Kind::Add, path_below(path, field.name), field});
      alteration.columns.back().field.nullable = true;
    }
  }
}

TableField match_field(LakeFormat format, const TableField& job, const TableField& table, const ColumnPath& path) {
  const std::string evolve = ", or set 'sink.schema-evolution' = 'true'";
  if (!holds_values_of(table, job)) {
    std::string remedy = holds_values_of(job, table) ? "; widen the column" + evolve : "";
    if (table.type == ParquetType::Timestamp) remedy = table.is_utc ? "; declare it as TIMESTAMP_LTZ" : "; declare it as TIMESTAMP";
    throw PermanentFailure("its column '" + joined(path, ".") + "' has the type " + table_type(format, table) + ", but the job writes " +
                           table_type(format, job) + remedy);
  }
  TableField matched = table;
  matched.children.clear();
  const auto is_matched = [&](const TableField& column) {
    return std::ranges::count(matched.children, column.name, &TableField::name) > 0;
  };
  for (const TableField& field : job.children) {
    const TableField* column = column_named(table, field.name, job);
    if (column == nullptr || is_matched(*column))
      throw PermanentFailure("it has no column '" + joined(path_below(path, field.name), ".") + "'; add it to the table" + evolve);
    matched.children.push_back(match_field(format, field, *column, path_below(path, column->name)));
  }
  for (const TableField& column : table.children) {
    if (column.has_default && !is_matched(column))
      throw PermanentFailure("its column '" + joined(path_below(path, column.name), ".") +
                             "' has a default value, which Weir does not compute; write the column in the job");
    if (!column.nullable && !is_matched(column))
      throw PermanentFailure("its column '" + joined(path_below(path, column.name), ".") +
                             "' cannot be NULL, but the job does not write it");
  }
  return matched;
}

void check_partition_field(LakeFormat format, const TableField& schema, const PartitionField& partition) {
  const std::string name = joined(partition.source, ".");
  const TableField* field = &schema;
  for (const std::string& step : partition.source) {
    field = field->type == ParquetType::Struct ? find_field(*field, ColumnPath{step}) : nullptr;
    if (field == nullptr) throw PermanentFailure("there is no column '" + name + "' to partition by");
  }
  const bool lacks_text_form = field->type == ParquetType::Float || field->type == ParquetType::Double || field->type == ParquetType::Bytes;
  if (field->is_nested() || (format == LakeFormat::Delta && lacks_text_form))
    throw PermanentFailure("a table cannot be partitioned by '" + name + "', which has the type " + table_type(format, *field));
  if (format == LakeFormat::Delta && (partition.transform.kind != Transform::Kind::Identity || partition.source.size() > 1))
    throw PermanentFailure("Delta partitions only by top-level columns, not by " + to_text(std::vector{partition}));
  if (!can_transform(partition.transform, *field))
    throw PermanentFailure("the partition transform " + transform_name(partition.transform) + " cannot be applied to '" + name +
                           "', which has the type " + table_type(format, *field));
}

void parse_uuids(ParquetColumn& column, const ParquetField& field) {
  constexpr std::size_t kUuidBytes = 16;
  ParquetColumn parsed(field);
  parsed.nulls = column.nulls;
  for (std::size_t row = 0; row < column.size(); ++row) {
    std::string digits(column.text(row));
    std::erase(digits, '-');
    parsed.add_text(parse_hex(digits).value_or(""));
    if (column.nulls[row] == 0 && parsed.text(row).size() != kUuidBytes)
      throw PermanentFailure("the column '" + field.name + "' holds UUIDs, but the job writes a string that is not a UUID");
  }
  column = std::move(parsed);
}

}  // namespace

bool holds_values_of(const TableField& wide, const TableField& narrow) {
  using enum ParquetType;
  if (!wide.unsupported_type.empty() || !narrow.unsupported_type.empty()) return false;
  if (wide.type != narrow.type) return (wide.type == Double && narrow.type == Float) || (wide.is_uuid && narrow.type == Text);
  if (wide.type == Integer) return wide.bits >= narrow.bits;
  if (wide.type == Decimal) return wide.digits.scale == narrow.digits.scale && wide.digits.precision >= narrow.digits.precision;
  return wide.type != Timestamp || wide.is_utc == narrow.is_utc;
}

TableDefinition table_definition(const SinkOptions& options) {
  TableDefinition table{table_field(options.format, options.schema), options.partitioning, {}, options.properties};
  for (const PartitionField& partition : table.partitioning) {
    check_partition_field(options.format, table.schema, partition);
    if (std::ranges::count(table.partitioning, partition) > 1)
      throw PermanentFailure("a table cannot be partitioned twice by " + to_text(std::vector{partition}));
  }
  [[maybe_unused]] const FileLayout checked(options.format, options.configured({.schema = table.schema}));
  if (options.format == LakeFormat::Delta) {
    if (options.upserts) throw PermanentFailure("a Delta sink only appends; upserts need an Iceberg table");
    if (table.partitioning.size() == table.schema.children.size())
      throw PermanentFailure("a table needs a column that it is not partitioned by");
    return table;
  }
  table.primary_key = options.primary_key;
  for (const std::string& name : options.primary_key) {
    const TableField* field = find_field(table.schema, ColumnPath{name});
    if (field == nullptr) throw PermanentFailure("the primary key has the unknown column '" + name + "'");
    // Iceberg does not allow these as identifier fields.
    if (field->nullable || field->is_nested() || field->type == ParquetType::Float || field->type == ParquetType::Double)
      table.primary_key.clear();
  }
  return table;
}

TableDescription prepare_table(TableLog& log, const SinkOptions& options) {
  constexpr int kAttempts = 100;  // each failed one means that another writer has committed
  const TableDefinition definition = table_definition(options);
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    const TableDescription* table = log.refresh();
    if (table == nullptr) {
      log.create(definition);
      continue;
    }
    const std::string actual = to_text(table->spec.fields);
    const std::string declared = to_text(options.partitioning);
    if (options.format == LakeFormat::Delta && !declared.empty() && ascii::lowercase(actual) != ascii::lowercase(declared))
      throw PermanentFailure("it is partitioned by (" + actual + "), but the job by (" + to_text(options.partitioning) + ")");
    TableAlteration alteration;
    if (options.evolves_schema) collect_changes(definition.schema, table->schema, {}, alteration);
    if (alteration.columns.empty()) return options.configured(*table);
    log.alter(alteration);
  }
  throw Failure("cannot create or alter the table " + options.address.text() + ", because other writers keep changing it");
}

TableField matched_fields(LakeFormat format, const ParquetField& job, const TableField& table) {
  return match_field(format, table_field(format, job), table, {});
}

ParquetField file_schema(const ParquetField& job, const TableField& matched) {
  ParquetField field = stored_field(matched);
  field.unit_ns = job.unit_ns;
  for (std::size_t i = 0; i < job.children.size(); ++i) field.children[i] = file_schema(job.children[i], matched.children[i]);
  return field;
}

void conform_values(ParquetColumn& column, const ParquetField& job, const TableField& matched) {
  for (std::size_t i = 0; i < job.children.size(); ++i) conform_values(column.children[i], job.children[i], matched.children[i]);
  if (matched.is_uuid && job.type == ParquetType::Text) parse_uuids(column, job);
  for (std::size_t row = 0; matched.max_characters > 0 && row < column.size(); ++row) {
    const auto characters = std::ranges::count_if(column.text(row), [](char byte) { return (byte & 0xc0) != 0x80; });
    if (characters <= matched.max_characters || column.nulls[row] != 0) continue;
    throw PermanentFailure("the column '" + matched.name + "' holds at most " + std::to_string(matched.max_characters) +
                           " characters, but the job writes " + std::to_string(characters) + "; shorten the value or widen the column");
  }
}

}  // namespace weir::lake
