#include <weir/lake/iceberg_metadata_library.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/lake/transforms.hpp>

namespace weir::lake::iceberg {
namespace {

constexpr int kNewestFormatVersion = 3;

[[noreturn]] void refuse_undefined(const std::string& kind, std::int64_t id) {
  throw PermanentFailure("its metadata does not define the " + kind + " " + std::to_string(id));
}

std::string without_final_slashes(const std::string& url) { return url.substr(0, url.find_last_not_of('/') + 1); }
VersionId snapshot_id_in(const Json& id) { return id.is_null() ? kNoVersion : id.get<VersionId>(); }

int supported_version(const Json& file) {
  const int version = file.at("format-version");
  if (version < 1 || version > kNewestFormatVersion)
    throw PermanentFailure("it has the format version " + std::to_string(version) + ", and only versions 1 to 3 are supported");
  return version;
}

Spec parse_spec(const Metadata& table, const Json& fields) {
  Spec spec;
  for (const Json& given : fields) {
    SpecField field{.id = given.value("field-id", kFirstPartitionId + static_cast<int>(spec.fields.size())),
                    .source_id = given.value("source-id", -1),
                    .name = given.at("name"),
                    .transform = transform_named(ascii::lowercase(given.at("transform").get<std::string>()))};
    if (const Json& sources = member(given, "source-ids"); sources.size() == 1) field.source_id = sources.at(0);
    const TableField source = table.field(field.source_id).value_or(TableField{});
    if (!can_transform(field.transform, source)) field.transform = {Transform::Kind::Unknown};
    field.type = transformed_type(field.transform, source);
    spec.fields.push_back(std::move(field));
  }
  return spec;
}

std::map<std::string, Reference> parse_references(const Json& file) {
  std::map<std::string, Reference> references;
  const Json& all = member(file, "refs");
  for (auto entry = all.begin(); entry != all.end(); ++entry) {
    references[entry.key()] = {.snapshot = entry->at("snapshot-id"),
                               .is_branch = entry->at("type") == "branch",
                               .min_snapshots = optional_count(*entry, "min-snapshots-to-keep")};
    // An age may be the largest number, which means forever.
    if (const Json& age = member(*entry, "max-snapshot-age-ms"); !age.is_null())
      references[entry.key()].max_snapshot_age_ms = age.get<std::int64_t>();
    if (const Json& age = member(*entry, "max-ref-age-ms"); !age.is_null()) references[entry.key()].max_age_ms = age.get<std::int64_t>();
  }
  if (const VersionId current = snapshot_id_in(member(file, "current-snapshot-id")); current != kNoVersion)
    references[kMainBranch].snapshot = current;
  return references;
}

}  // namespace

std::optional<std::int64_t> optional_count(const Json& object, std::string_view key) {
  const Json& value = member(object, key);
  if (value.is_null()) return std::nullopt;
  if (!value.is_number_integer() || value.get<std::uint64_t>() > INT64_MAX / 2)
    throw PermanentFailure("its metadata has an invalid " + std::string(key));
  return value.get<std::int64_t>();
}

bool Spec::is_unpartitioned() const {
  return std::ranges::all_of(fields, [](const SpecField& field) { return field.transform.kind == Transform::Kind::Void; });
}

void Spec::require_writable() const {
  for (const SpecField& field : fields) {
    if (field.transform.kind == Transform::Kind::Unknown)
      throw PermanentFailure("the transform of its partition field '" + field.name + "' is not supported");
  }
}

Json spec_json(const Spec& spec) {
  Json fields = Json::array();
  for (const SpecField& field : spec.fields)
    fields.push_back(
        {{"field-id", field.id}, {"source-id", field.source_id}, {"name", field.name}, {"transform", transform_name(field.transform)}});
  return fields;
}

Metadata::Metadata(MetadataPtr source)
    : file(std::move(source)),
      json(&file->fields),
      format_version(supported_version(*json)),
      uuid(json->value("table-uuid", "")),
      location(without_final_slashes(json->at("location"))),
      last_sequence(optional_count(*json, "last-sequence-number").value_or(0)),
      updated_ms(optional_count(*json, "last-updated-ms").value_or(0)),
      snapshots(file->snapshots),
      references(parse_references(*json)) {
  if (const Json& given = member(*json, "properties"); !given.is_null()) given.get_to(properties);
  if (properties.contains("encryption.key-id") || !member(*json, "encryption-keys").empty())
    throw PermanentFailure("it is encrypted, which is not supported");

  for (const Json& entry : member(*json, "schemas")) schemas[entry.at("schema-id")] = &entry;
  schema_id = schemas.empty() ? json->at("schema").value("schema-id", 0) : json->at("current-schema-id").get<int>();
  if (schemas.empty()) schemas[schema_id] = &json->at("schema");
  if (!schemas.contains(schema_id)) refuse_undefined("schema", schema_id);
  schema = parse_schema(*schemas.at(schema_id));

  for (const Json& entry : member(*json, "partition-specs")) specs[entry.at("spec-id")] = parse_spec(*this, entry.at("fields"));
  if (specs.empty()) specs[0] = parse_spec(*this, json->at("partition-spec"));
  else spec_id = json->at("default-spec-id");

  for (const Snapshot& entry : snapshots.entries()) {
    if (entry.id == kNoVersion || entry.sequence > last_sequence)
      throw PermanentFailure("its metadata has an invalid snapshot " + std::to_string(entry.id));
  }
  for (const auto& [name, reference] : references) {
    if (!snapshot(reference.snapshot)) refuse_undefined("snapshot", reference.snapshot);
  }
}

VersionId Metadata::head() const { return references.contains(kMainBranch) ? references.at(kMainBranch).snapshot : kNoVersion; }

const Spec& Metadata::spec(int id) const {
  if (!specs.contains(id)) refuse_undefined("partition spec", id);
  return specs.at(id);
}

std::optional<TableField> Metadata::field(int id) const {
  if (const TableField* current = find_field(schema, id)) return *current;
  for (auto entry = schemas.rbegin(); entry != schemas.rend(); ++entry) {
    const TableField older = parse_schema(*entry->second);
    if (const TableField* dropped = find_field(older, id)) return *dropped;
  }
  return std::nullopt;
}

std::string Metadata::property(const std::string& key) const { return properties.contains(key) ? properties.at(key) : ""; }
bool Metadata::disables(const std::string& key) const { return properties.contains(key) && ascii::lowercase(property(key)) != "true"; }

std::string Metadata::url_of(const std::string& path) const {
  const std::size_t slash = path.find('/');
  const bool is_absolute = slash != std::string::npos && (slash == 0 || path[slash - 1] == ':');
  return is_absolute ? path : location + "/" + path;
}

std::string Metadata::metadata_url(const std::string& name) const {
  const std::string folder = without_final_slashes(property("write.metadata.path"));
  return url_of((folder.empty() ? "metadata" : folder) + "/" + name);
}

}  // namespace weir::lake::iceberg
