// The numbers are the field IDs of the specification. The schemas in manifest_writing.cpp give their names.
#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/lake/avro_container.hpp>
#include <weir/lake/iceberg_metadata_library.hpp>
#include <weir/lake/manifests.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr std::int64_t kMaxCount = std::int64_t{1} << 48;  // of rows or bytes; leaves room for sums

std::int64_t count_in(const AvroValue& value, std::int64_t most = kMaxCount) {
  const std::int64_t count = value.optional_number().value_or(0);
  if (count < 0 || count > most) throw Failure("a number is out of range");
  return count;
}

Scalar optional_bytes(const AvroValue& value) { return is_null(value.scalar) ? Scalar() : Scalar(value.bytes()); }

std::string format_name(std::string name) {
  for (char& letter : name) letter = letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
  return name;
}

void require_unencrypted(const AvroValue& key_metadata) {
  if (!is_null(key_metadata.scalar) && !key_metadata.bytes().empty())
    throw PermanentFailure("it has encrypted files, which are not supported");
}

std::vector<ColumnStatistics> parse_statistics(const AvroValue& file) {
  std::vector<ColumnStatistics> columns;
  const auto column = [&](const AvroValue& key) -> ColumnStatistics& {
    const auto id = static_cast<int>(key.number());
    const auto place = std::ranges::lower_bound(columns, id, {}, &ColumnStatistics::id);
    return place != columns.end() && place->id == id ? *place : *columns.insert(place, ColumnStatistics{.id = id});
  };
  columns.reserve(file.field(108).items.size());
  for (const AvroValue& pair : file.field(108).items) column(pair.field(117)).bytes = pair.field(118).optional_number();
  for (const AvroValue& pair : file.field(109).items) column(pair.field(119)).values = pair.field(120).optional_number();
  for (const AvroValue& pair : file.field(110).items) column(pair.field(121)).nulls = pair.field(122).optional_number();
  for (const AvroValue& pair : file.field(137).items) column(pair.field(138)).nans = pair.field(139).optional_number();
  for (const AvroValue& pair : file.field(125).items) column(pair.field(126)).lower = optional_bytes(pair.field(127));
  for (const AvroValue& pair : file.field(128).items) column(pair.field(129)).upper = optional_bytes(pair.field(130));
  return columns;
}

std::vector<Scalar> parse_partition(const AvroValue& tuple, const Spec& spec) {
  std::vector<Scalar> values;
  for (const SpecField& field : spec.fields) {
    const AvroValue* value = &tuple.field(field.id);
    if (value->id < 0 && tuple.items.size() == spec.fields.size()) value = &tuple.items[values.size()];  // version 1 did not track IDs
    else if (value->id < 0 && field.transform.kind != Transform::Kind::Void) throw Failure("a partition value is missing");
    if (field.transform.kind != Transform::Kind::Unknown && !fits(field.type, value->scalar))
      throw Failure("a partition value has the wrong type");
    values.push_back(value->scalar);
  }
  return values;
}

ManifestEntry parse_entry(const AvroValue& record, const Manifest& manifest, const Spec& spec) {
  const AvroValue& file = record.field(2);
  require_unencrypted(file.field(131));
  ManifestEntry entry{.status = static_cast<Status>(count_in(record.field(0), 2)),
                      .snapshot = record.field(1).optional_number().value_or(manifest.snapshot),
                      .sequence = record.field(3).optional_number().value_or(manifest.sequence),
                      .file_sequence = record.field(4).optional_number(),
                      .format = format_name(file.field(101).bytes()),
                      .sort_order = file.field(140).optional_number(),
                      .first_row_id = file.field(142).optional_number(),
                      .referenced_file = optional_bytes(file.field(143)),
                      .content_offset = file.field(144).optional_number(),
                      .content_bytes = file.field(145).optional_number()};
  entry.file = {.path = file.field(100).bytes(),
                .content = static_cast<FileContent>(count_in(file.field(134), 2)),
                .rows = file.field(103).number() == -1 ? -1 : count_in(file.field(103)),  // unknown for some imported files
                .bytes = count_in(file.field(104)),
                .spec_id = manifest.spec_id,
                .partition = parse_partition(file.field(102), spec),
                .columns = parse_statistics(file),
                .equality_ids = mapped(file.field(135).items, [](const AvroValue& id) { return static_cast<int>(id.number()); }),
                .split_offsets = mapped(file.field(132).items, &AvroValue::number)};
  const bool inherits = entry.status == Status::Added || manifest.sequence == 0;
  if (inherits && !entry.file_sequence) entry.file_sequence = manifest.sequence;
  if (is_null(record.field(0).scalar) || (!inherits && entry.is_live() && is_null(record.field(3).scalar)) ||
      manifest.has_deletes == (entry.file.content == FileContent::Data) ||
      (entry.file.content == FileContent::EqualityDeletes && entry.file.equality_ids.empty()) ||
      (entry.is_vector() && (is_null(entry.referenced_file) || entry.content_offset < 0 || entry.content_bytes < 0)))
    throw Failure("an entry is incomplete");
  return entry;
}

Manifest parse_manifest(const AvroValue& record) {
  require_unencrypted(record.field(519));
  Manifest manifest{.path = record.field(500).bytes(),
                    .bytes = count_in(record.field(501)),
                    .spec_id = static_cast<int>(record.field(502).number()),
                    .has_deletes = count_in(record.field(517), 1) == 1,
                    .sequence = record.field(515).optional_number().value_or(0),
                    .min_sequence = record.field(516).optional_number().value_or(0),
                    .snapshot = record.field(503).optional_number().value_or(kNoVersion),
                    .files = {{count_in(record.field(505)), count_in(record.field(504)), count_in(record.field(506))}},
                    .rows = {{count_in(record.field(513)), count_in(record.field(512)), count_in(record.field(514))}}};
  if (!is_null(record.field(520).scalar)) manifest.first_row_id = count_in(record.field(520), INT64_MAX / 2);
  for (const AvroValue& field : record.field(507).items) {
    manifest.partitions.push_back(
        {.has_null = field.field(509).number() != 0,
         .has_nan = is_null(field.field(518).scalar) ? std::nullopt : std::optional(field.field(518).number() != 0),
         .bounds = {optional_bytes(field.field(510)), optional_bytes(field.field(511))}});
  }
  for (const int id : {503, 504, 505, 506, 512, 513, 514}) {
    if (is_null(record.field(id).scalar)) manifest.files = {};
  }
  return manifest;
}

std::int64_t entry_count(const Manifest& manifest) { return manifest.files.live() + manifest.files[Status::Deleted]; }

/// Early writers of version 1 named the manifests in the metadata file.
Manifest unlisted_manifest(TableFolder& folder, const std::string& path) {
  const std::string bytes = required_file(folder, path);
  const std::int64_t spec_id = number_property(avro_container_metadata(bytes, path), "partition-spec-id", 0);
  return {.path = path, .bytes = std::ssize(bytes), .spec_id = static_cast<int>(spec_id)};
}

}  // namespace

const ColumnStatistics& ManifestEntry::column(int id) const {
  static const ColumnStatistics kUnknown;
  const auto found = std::ranges::lower_bound(file.columns, id, {}, &ColumnStatistics::id);
  return found != file.columns.end() && found->id == id ? *found : kUnknown;
}

void Manifest::count(const ManifestEntry& entry) {
  files[entry.status] += 1;
  rows[entry.status] += std::max<std::int64_t>(entry.file.rows, 0);
  if (entry.is_live()) min_sequence = std::min(min_sequence, entry.sequence);
  if (snapshot == kNoVersion && entry.status != Status::Existing) snapshot = entry.snapshot;
}

std::vector<Manifest> read_manifest_list(TableFolder& folder, const Metadata& table, const Snapshot& snapshot) {
  std::vector<Manifest> manifests;
  if (const std::string path = snapshot.manifest_list(); path.empty()) {
    for (const Json json = snapshot.json(); const Json& name : json.at("manifests")) manifests.push_back(unlisted_manifest(folder, name));
  } else {
    read_avro_container(required_file(folder, path), path, [&](const AvroValue& record) { manifests.push_back(parse_manifest(record)); });
    // A file that was cut after its header is valid Avro.
    if (manifests.empty() && number_setting(snapshot.summary(), "total-data-files", 0) > 0) refuse_corrupt(path);
  }
  for (Manifest& manifest : manifests) {
    if (entry_count(manifest) > 0) continue;
    manifest.rows = {};
    for (const ManifestEntry& entry : read_manifest(folder, table, manifest)) manifest.count(entry);
  }
  return manifests;
}

std::vector<ManifestEntry> read_manifest(TableFolder& folder, const Metadata& table, const Manifest& manifest) {
  const std::string bytes = required_file(folder, manifest.path);
  const Spec& spec = table.spec(manifest.spec_id);
  std::optional<std::int64_t> next_row_id = manifest.first_row_id;
  std::vector<ManifestEntry> entries;
  read_avro_container(bytes, manifest.path, [&](const AvroValue& record) {
    ManifestEntry& entry = entries.emplace_back(parse_entry(record, manifest, spec));
    if (!next_row_id || entry.first_row_id || !entry.is_live()) return;
    entry.first_row_id = next_row_id;
    *next_row_id += entry.file.rows;
  });
  // Tools that relocate a table leave the listed size stale, so the size alone does not prove a truncation.
  if (std::ssize(bytes) < manifest.bytes && (entries.empty() || std::ssize(entries) != entry_count(manifest)))
    refuse_corrupt(manifest.path);
  return entries;
}

std::vector<ManifestEntry> read_live_entries(TableFolder& folder, const Metadata& table, const Manifest& manifest) {
  if (manifest.files.live() == 0) return {};
  std::vector<ManifestEntry> entries = read_manifest(folder, table, manifest);
  std::erase_if(entries, [](const ManifestEntry& entry) { return !entry.is_live(); });
  return entries;
}

}  // namespace weir::lake::iceberg
