#include <algorithm>
#include <cmath>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/avro_encoding.hpp>
#include <weir/lake/avro_container.hpp>
#include <weir/lake/iceberg_metadata_library.hpp>
#include <weir/lake/manifests.hpp>

namespace weir::lake::iceberg {
namespace {

// Avro schemas, as JSON text. A type is the name of a primitive, or a JSON object.

std::string avro_type(const std::string& type) { return type.starts_with('{') || type.starts_with('[') ? type : '"' + type + '"'; }

class RecordType {
 public:
  RecordType& required(int id, const std::string& name, const std::string& type) {
    fields_.push_back(R"({"field-id":)" + std::to_string(id) + R"(,"name":")" + name + R"(","type":)" + avro_type(type) + "}");
    return *this;
  }
  RecordType& optional(int id, const std::string& name, const std::string& type) {
    return required(id, name, R"(["null",)" + avro_type(type) + R"(],"default":null)");
  }
  std::string named(const std::string& name) const {
    return R"({"type":"record","name":")" + name + R"(","fields":[)" + joined(fields_, ",") + "]}";
  }

 private:
  std::vector<std::string> fields_;
};

std::string list_type(int element_id, const std::string& element) {
  return R"({"type":"array","element-id":)" + std::to_string(element_id) + R"(,"items":)" + avro_type(element) + "}";
}

std::string column_map_type(int key_id, const std::string& value) {
  const std::string name = "k" + std::to_string(key_id) + "_v" + std::to_string(key_id + 1);
  return R"({"type":"array","logicalType":"map","items":)" +
         RecordType().required(key_id, "key", "int").required(key_id + 1, "value", value).named(name) + "}";
}

/// The size of a value that is stored as `fixed`, or else 0.
std::size_t fixed_size(const TableField& type) {
  if (type.type != ParquetType::Decimal) return type.fixed_bytes;
  return static_cast<std::size_t>(std::ceil((type.digits.precision * std::log2(10) + 1) / 8));
}

std::string partition_value_type(const SpecField& field) {
  const TableField& type = field.type;
  if (const std::size_t size = fixed_size(type); size > 0) {
    Json fixed{{"type", "fixed"}, {"name", "fixed_" + std::to_string(field.id)}, {"size", size}};
    if (type.is_uuid) fixed["logicalType"] = "uuid";
    if (type.type == ParquetType::Decimal)
      fixed.update({{"logicalType", "decimal"}, {"precision", type.digits.precision}, {"scale", type.digits.scale}});
    return fixed.dump();
  }
  switch (type.type) {
    case ParquetType::Bytes: return "bytes";
    case ParquetType::Date: return R"({"type":"int","logicalType":"date"})";
    case ParquetType::Time: return R"({"type":"long","logicalType":"time-micros"})";
    case ParquetType::Timestamp:
      return Json{
          {"type", "long"}, {"logicalType", type.unit_ns == 1 ? "timestamp-nanos" : "timestamp-micros"}, {"adjust-to-utc", type.is_utc}}
          .dump();
    default: return table_type(LakeFormat::Iceberg, type);
  }
}

/// Avro does not allow every name, and readers identify fields by ID.
std::string avro_name(const SpecField& field) {
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  const bool is_valid = is_letter(field.name[0]) &&
                        std::ranges::all_of(field.name, [&](char c) { return is_letter(c) || (c >= '0' && c <= '9') || c == '_'; });
  return is_valid ? field.name : "_" + std::to_string(field.id);
}

std::string entry_type(int version, const Spec& spec) {
  RecordType partition;
  for (const SpecField& field : spec.fields) partition.optional(field.id, avro_name(field), partition_value_type(field));
  RecordType file;
  if (version > 1) file.required(134, "content", "int");
  file.required(100, "file_path", "string").required(101, "file_format", "string").required(102, "partition", partition.named("r102"));
  file.required(103, "record_count", "long").required(104, "file_size_in_bytes", "long");
  if (version == 1) file.required(105, "block_size_in_bytes", "long");
  file.optional(108, "column_sizes", column_map_type(117, "long")).optional(109, "value_counts", column_map_type(119, "long"));
  file.optional(110, "null_value_counts", column_map_type(121, "long")).optional(137, "nan_value_counts", column_map_type(138, "long"));
  file.optional(125, "lower_bounds", column_map_type(126, "bytes")).optional(128, "upper_bounds", column_map_type(129, "bytes"));
  file.optional(131, "key_metadata", "bytes").optional(132, "split_offsets", list_type(133, "long"));
  if (version > 1) file.optional(135, "equality_ids", list_type(136, "int"));
  file.optional(140, "sort_order_id", "int");
  if (version > 2) file.optional(142, "first_row_id", "long");
  if (version > 1) file.optional(143, "referenced_data_file", "string");
  if (version > 2) file.optional(144, "content_offset", "long").optional(145, "content_size_in_bytes", "long");
  RecordType entry;
  entry.required(0, "status", "int");
  if (version == 1) entry.required(1, "snapshot_id", "long");
  else entry.optional(1, "snapshot_id", "long").optional(3, "sequence_number", "long").optional(4, "file_sequence_number", "long");
  return entry.required(2, "data_file", file.named("r2")).named("manifest_entry");
}

std::string manifest_type(int version) {
  RecordType summary;
  summary.required(509, "contains_null", "boolean").optional(518, "contains_nan", "boolean");
  summary.optional(510, "lower_bound", "bytes").optional(511, "upper_bound", "bytes");
  RecordType type;
  type.required(500, "manifest_path", "string").required(501, "manifest_length", "long").required(502, "partition_spec_id", "int");
  if (version > 1)
    type.required(517, "content", "int").required(515, "sequence_number", "long").required(516, "min_sequence_number", "long");
  type.required(503, "added_snapshot_id", "long");
  type.required(504, "added_files_count", "int").required(505, "existing_files_count", "int").required(506, "deleted_files_count", "int");
  type.required(512, "added_rows_count", "long").required(513, "existing_rows_count", "long").required(514, "deleted_rows_count", "long");
  type.optional(507, "partitions", list_type(508, summary.named("r508"))).optional(519, "key_metadata", "bytes");
  if (version > 2) type.optional(520, "first_row_id", "long");
  return type.named("manifest_file");
}

/// Encodes the fields of a record in the order of its type.
struct RecordBytes {
  std::string out;

  RecordBytes& number(std::int64_t value) {
    append_avro_long(out, value);
    return *this;
  }
  RecordBytes& bytes(std::string_view value) {
    append_avro_bytes(out, value);
    return *this;
  }
  RecordBytes& raw(std::string_view value) {
    out += value;
    return *this;
  }
  RecordBytes& boolean(bool value) { return raw(std::string(1, static_cast<char>(value))); }
  RecordBytes& null() { return number(0); }
  RecordBytes& present() { return number(1); }
  RecordBytes& optional(std::optional<std::int64_t> value) { return value ? present().number(*value) : null(); }
  RecordBytes& optional(const Scalar& value) { return is_null(value) ? null() : present().bytes(std::get<std::string>(value)); }
  RecordBytes& array(std::int64_t count, const RecordBytes& items) {
    return (count > 0 ? present().number(count).raw(items.out) : present()).number(0);
  }

  template <class Number>
  RecordBytes& numbers(const std::vector<Number>& values) {
    RecordBytes items;
    for (const Number value : values) items.number(value);
    return values.empty() ? null() : array(std::ssize(values), items);
  }

  template <class Value>
  RecordBytes& column_map(const TableFile& file, Value ColumnStatistics::* statistic) {
    RecordBytes items;
    std::int64_t count = 0;
    for (const ColumnStatistics& column : file.columns) {
      const Value& value = column.*statistic;
      if (value == Value()) continue;
      ++count;
      if constexpr (std::is_same_v<Value, Scalar>) items.number(column.id).bytes(std::get<std::string>(value));
      else items.number(column.id).number(*value);
    }
    return array(count, items);
  }

  RecordBytes& partition_value(const TableField& type, const Scalar& value) {
    if (is_null(value)) return null();
    present();
    std::string encoded = encode_bound(type, value);
    if (const std::size_t size = fixed_size(type); size > 0) {
      if (type.type == ParquetType::Decimal && encoded.size() < size)
        encoded.insert(0, size - encoded.size(), std::get<Int128>(value) < 0 ? '\xff' : '\0');
      if (encoded.size() != size) throw PermanentFailure("a partition value does not fit the type of '" + type.name + "'");
      return raw(encoded);
    }
    if (is_real(type) || type.type == ParquetType::Boolean) return raw(encoded);
    return std::holds_alternative<Int128>(value) ? number(static_cast<std::int64_t>(std::get<Int128>(value))) : bytes(encoded);
  }
};

std::string encode_entry(int version, const Spec& spec, const ManifestEntry& entry) {
  constexpr std::int64_t kBlockBytes = 64 << 20;  // version 1 requires the field, which no reader uses
  const TableFile& file = entry.file;
  RecordBytes record;
  record.number(static_cast<int>(entry.status));
  if (version == 1) record.number(entry.snapshot);
  else record.present().number(entry.snapshot).present().number(entry.sequence).optional(entry.file_sequence);
  if (version > 1) record.number(static_cast<int>(file.content));
  record.bytes(file.path).bytes(entry.format);
  for (std::size_t i = 0; i < spec.fields.size(); ++i) record.partition_value(spec.fields[i].type, file.partition[i]);
  record.number(file.rows).number(file.bytes);
  if (version == 1) record.number(kBlockBytes);
  record.column_map(file, &ColumnStatistics::bytes).column_map(file, &ColumnStatistics::values);
  record.column_map(file, &ColumnStatistics::nulls).column_map(file, &ColumnStatistics::nans);
  record.column_map(file, &ColumnStatistics::lower).column_map(file, &ColumnStatistics::upper);
  record.null().numbers(file.split_offsets);
  if (version > 1) record.numbers(file.equality_ids);
  record.optional(entry.sort_order);
  if (version > 2) record.optional(entry.first_row_id);
  if (version > 1) record.optional(entry.referenced_file);
  if (version > 2) record.optional(entry.content_offset).optional(entry.content_bytes);
  return std::move(record.out);
}

std::string encode_listed(const Metadata& table, const Manifest& manifest) {
  const int version = table.format_version;
  RecordBytes record;
  record.bytes(manifest.path).number(manifest.bytes).number(manifest.spec_id);
  if (version > 1) record.number(manifest.has_deletes ? 1 : 0).number(manifest.sequence).number(manifest.min_sequence);
  record.number(manifest.snapshot);
  for (const EntryCounts& counts : {manifest.files, manifest.rows})
    record.number(counts[Status::Added]).number(counts[Status::Existing]).number(counts[Status::Deleted]);
  RecordBytes summaries;
  for (const PartitionSummary& summary : manifest.partitions) {
    summaries.boolean(summary.has_null);
    (summary.has_nan ? summaries.present().boolean(*summary.has_nan) : summaries.null())
        .optional(summary.bounds.lower)
        .optional(summary.bounds.upper);
  }
  // When Iceberg 1.10 for Java retries a compaction, it fails if its obsolete delete files have moved to a manifest that has summaries.
  const bool has_moved_deletes = manifest.has_deletes && manifest.files[Status::Existing] > 0;
  const bool is_summarized = !has_moved_deletes && manifest.partitions.size() == table.spec(manifest.spec_id).fields.size();
  (is_summarized ? record.array(std::ssize(manifest.partitions), summaries) : record.null()).null();
  if (version > 2) record.optional(manifest.first_row_id);
  return std::move(record.out);
}

PartitionSummary summarize_partitions(std::span<const ManifestEntry> entries, std::size_t index, const TableField& type) {
  PartitionSummary summary;
  auto& [lower, upper] = summary.bounds;
  for (const ManifestEntry& entry : entries) {
    const Scalar& value = entry.file.partition[index];
    summary.has_null |= is_null(value);
    if (is_nan(value)) summary.has_nan = true;
    if (is_null(value) || is_nan(value)) continue;
    if (is_null(lower) || value < lower) lower = value;
    if (upper < value) upper = value;
  }
  if (lower == Scalar(0.0)) lower = -0.0;
  if (upper == Scalar(0.0)) upper = 0.0;
  if (!is_null(lower)) summary.bounds = {encode_bound(type, lower), encode_bound(type, upper)};
  return summary;
}

/// Readers bind the spec to the schema in a manifest, which must therefore have its source columns.
int schema_for(const Metadata& table, const Spec& spec) {
  const auto has_sources = [&](const TableField& schema) {
    return std::ranges::all_of(spec.fields, [&](const SpecField& field) { return find_field(schema, field.source_id) != nullptr; });
  };
  if (has_sources(table.schema)) return table.schema_id;
  const auto older = std::find_if(table.schemas.rbegin(), table.schemas.rend(),
                                  [&](const auto& entry) { return has_sources(parse_schema(*entry.second)); });
  return older == table.schemas.rend() ? table.schema_id : older->first;
}

}  // namespace

std::string encode_manifest(const Metadata& table, std::span<const ManifestEntry> entries) {
  const TableFile first = entries.empty() ? TableFile{.spec_id = table.spec_id} : entries.front().file;
  const Spec& spec = table.spec(first.spec_id);
  spec.require_writable();
  const int schema_id = schema_for(table, spec);
  return avro_container({{"avro.schema", entry_type(table.format_version, spec)},
                         {"format-version", std::to_string(table.format_version)},
                         {"content", first.content == FileContent::Data ? "data" : "deletes"},
                         {"schema", table.schemas.at(schema_id)->dump()},
                         {"schema-id", std::to_string(schema_id)},
                         {"partition-spec", spec_json(spec).dump()},
                         {"partition-spec-id", std::to_string(first.spec_id)}},
                        mapped(entries, [&](const ManifestEntry& entry) { return encode_entry(table.format_version, spec, entry); }));
}

Manifest describe_manifest(const Metadata& table, const Snapshot& snapshot, std::span<const ManifestEntry> entries) {
  const TableFile& first = entries.front().file;
  Manifest manifest{.spec_id = first.spec_id,
                    .has_deletes = first.content != FileContent::Data,
                    .sequence = snapshot.sequence,
                    .min_sequence = snapshot.sequence,
                    .snapshot = snapshot.id};
  for (const ManifestEntry& entry : entries) manifest.count(entry);
  const std::vector<SpecField>& fields = table.spec(first.spec_id).fields;
  // Readers disagree about the order of UUIDs, so any bounds would make some of them skip rows.
  if (std::ranges::any_of(fields, [](const SpecField& field) { return field.type.is_uuid; })) return manifest;
  for (std::size_t i = 0; i < fields.size(); ++i) manifest.partitions.push_back(summarize_partitions(entries, i, fields[i].type));
  return manifest;
}

std::string encode_manifest_list(const Metadata& table, const Snapshot& snapshot, std::span<const Manifest> manifests) {
  return avro_container({{"avro.schema", manifest_type(table.format_version)},
                         {"format-version", std::to_string(table.format_version)},
                         {"snapshot-id", std::to_string(snapshot.id)},
                         {"parent-snapshot-id", snapshot.parent == kNoVersion ? "null" : std::to_string(snapshot.parent)},
                         {"sequence-number", std::to_string(snapshot.sequence)}},
                        mapped(manifests, [&](const Manifest& manifest) { return encode_listed(table, manifest); }));
}

}  // namespace weir::lake::iceberg
