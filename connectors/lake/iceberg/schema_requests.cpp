#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/lake/iceberg_log.hpp>
#include <weir/lake/iceberg_metadata_library.hpp>
#include <weir/lake/single_values.hpp>
#include <weir/lake/snapshot_expiry_library.hpp>
#include <weir/lake/transforms.hpp>

namespace weir::lake::iceberg {
namespace {

std::string quoted_path(const ColumnPath& path) { return "'" + joined(path, ".") + "'"; }

std::string type_text(const TableField& field) { return table_type(LakeFormat::Iceberg, field); }

const TableField& required_field(const TableField& schema, const ColumnPath& path) {
  const TableField* field = path.empty() ? nullptr : find_field(schema, path);
  if (!field) throw PermanentFailure("it has no column " + quoted_path(path));
  return *field;
}

/// Writes new fields as JSON, and assigns their IDs.
struct FieldNumbering {
  std::int64_t last_id = 0;

  Json field_json(const TableField& field) {
    Json json{{"id", ++last_id}, {"name", field.name}, {"required", !field.nullable}};
    json["type"] = type_json(field);
    if (!field.comment.empty()) json["doc"] = field.comment;
    return json;
  }

  Json type_json(const TableField& field) {
    if (!field.is_nested()) return type_text(field);
    Json type{{"type", type_text(field)}};
    if (field.type == ParquetType::Struct) {
      type["fields"] = Json::array();
      for (const TableField& child : field.children) type["fields"].push_back(field_json(child));
      return type;
    }
    for (const TableField& child : field.type == ParquetType::Map ? field.children[0].children : field.children) {
      type[child.name + "-id"] = ++last_id;
      type[child.name] = type_json(child);
      if (child.name != "key") type[child.name + "-required"] = !child.nullable;
    }
    return type;
  }
};

/// The names are those that Spark chooses.
std::string partition_name(const PartitionField& field) {
  std::string source = joined(field.source, ".");
  switch (field.transform.kind) {
    case Transform::Kind::Identity: return source;
    case Transform::Kind::Bucket: return source + "_bucket";
    case Transform::Kind::Truncate: return source + "_trunc";
    case Transform::Kind::Void: return source + "_null";
    default: return source + "_" + transform_name(field.transform);
  }
}

bool is_period(const Transform& transform) { return transform.kind >= Transform::Kind::Year && transform.kind <= Transform::Kind::Hour; }

Spec first_spec(const TableField& schema, const std::vector<PartitionField>& partitioning) {
  Spec spec;
  for (const PartitionField& field : partitioning) {
    const TableField& source = required_field(schema, field.source);
    if (path_of(schema, source.id).empty())
      throw PermanentFailure("it cannot be partitioned by " + quoted_path(field.source) + ", which is in a list or a map");
    if (source.is_nested() || !can_transform(field.transform, source))
      throw PermanentFailure("the partition transform " + transform_name(field.transform) + " cannot be applied to " +
                             quoted_path(field.source) + ", which has the type " + type_text(source));
    for (const SpecField& other : spec.fields) {
      if (other.source_id == source.id &&
          (other.transform == field.transform || (is_period(other.transform) && is_period(field.transform))))
        throw PermanentFailure("it cannot be partitioned twice by " + quoted_path(field.source));
    }
    std::string name = partition_name(field);
    const auto is_taken = [&] {
      return find_field(schema, ColumnPath{name}) || std::ranges::count(spec.fields, name, &SpecField::name) > 0;
    };
    while (field.transform.kind != Transform::Kind::Identity && is_taken()) name += '_';
    spec.fields.push_back({kFirstPartitionId + static_cast<int>(spec.fields.size()), source.id, name, field.transform});
  }
  return spec;
}

bool can_promote(const TableField& from, const TableField& to) {
  if (from.type != to.type) return from.type == ParquetType::Float && to.type == ParquetType::Double;
  if (from.type == ParquetType::Decimal) return from.digits.scale == to.digits.scale && from.digits.precision <= to.digits.precision;
  return from.type == ParquetType::Integer ? from.bits <= to.bits : !from.is_nested() && type_text(from) == type_text(to);
}

void set_identifiers(Json& schema, const std::vector<std::string>& primary_key) {
  const TableField columns = parse_schema(schema);
  schema.erase("identifier-field-ids");
  for (const std::string& name : primary_key) {
    const ColumnPath path{name};
    const TableField& key = required_field(columns, path);
    if (key.is_nested() || is_real(key))
      throw PermanentFailure("Iceberg does not allow '" + name + "' in a primary key, because it has the type " + type_text(key));
    schema["identifier-field-ids"].push_back(key.id);
  }
}

/// Edits the JSON of the current schema, so that attributes that Weir does not know are preserved.
class SchemaEditor {
 public:
  explicit SchemaEditor(const Metadata& table)
      : schema(*table.schemas.at(table.schema_id)), numbering{table.json->at("last-column-id").get<int>()}, table_(table) {}

  void apply(const ColumnChange& change) {
    using Kind = ColumnChange::Kind;
    const TableField before = parse_schema(schema);
    if (change.kind == Kind::Add) return add(before, change.path, change.field);
    const TableField& field = required_field(before, change.path);
    Json& parent = parent_type(change.path);
    const bool in_struct = parent.contains("fields");
    if (change.kind == Kind::Widen) {
      if (!can_promote(field, change.field))
        throw PermanentFailure("Iceberg cannot change the type of " + quoted_path(change.path) + " from " + type_text(field) + " to " +
                               type_text(change.field));
      child_type(parent, field.name) = type_text(change.field);
    } else if (change.kind == Kind::MakeNullable) {
      require_no_identifier(field);
      (in_struct ? child(parent, field.name)->at("required") : parent[field.name + "-required"]) = false;
    } else if (!in_struct) {
      throw PermanentFailure(quoted_path(change.path) + " is part of a list or a map, and cannot be renamed or dropped");
    } else if (change.kind == Kind::Rename) {
      require_unused(parent, change.field.name);
      child(parent, field.name)->at("name") = change.field.name;
    } else if (change.kind == Kind::Comment) {
      (*child(parent, field.name))["doc"] = change.field.comment;
    } else if (change.kind == Kind::MoveFirst) {
      std::rotate(parent.at("fields").begin(), child(parent, field.name), child(parent, field.name) + 1);
    } else {
      drop(parent, field);
    }
  }

  Json schema;
  FieldNumbering numbering;

 private:
  static Json::iterator child(Json& type, const std::string& name) {
    return std::find_if(type.at("fields").begin(), type.at("fields").end(), [&](const Json& field) { return field.at("name") == name; });
  }
  static Json& child_type(Json& type, const std::string& name) {
    return type.contains("fields") ? child(type, name)->at("type") : type.at(name);
  }
  static bool includes(const TableField& field, int id) { return field.id == id || find_field(field, id); }

  Json& parent_type(const ColumnPath& path) {
    Json* type = &schema;
    for (std::size_t i = 0; i < path.size(); ++i) {
      if (path[i] == "key" && type->contains("key")) throw PermanentFailure("Iceberg cannot change the key of a map: " + quoted_path(path));
      if (i + 1 < path.size()) type = &child_type(*type, path[i]);
    }
    return *type;
  }

  void add(const TableField& before, const ColumnPath& path, TableField field) {
    const ColumnPath outer(path.begin(), path.end() - 1);
    if (!outer.empty() && required_field(before, outer).type != ParquetType::Struct)
      throw PermanentFailure("its column " + quoted_path(outer) + " is not a struct");
    field.name = path.back();
    field.nullable = true;
    Json& parent = parent_type(path);
    require_unused(parent, field.name);
    parent.at("fields").push_back(numbering.field_json(field));
  }

  void drop(Json& parent, const TableField& field) const {
    require_no_identifier(field);
    for (const SpecField& partition : table_.spec(table_.spec_id).fields) {
      if (includes(field, partition.source_id) && partition.transform.kind != Transform::Kind::Void)
        throw PermanentFailure("its column '" + field.name + "' cannot be dropped, because the table is partitioned by it");
    }
    for (const Json& order : member(*table_.json, "sort-orders")) {
      if (order.at("order-id") != member(*table_.json, "default-sort-order-id")) continue;
      for (const Json& key : order.at("fields")) {
        if (includes(field, key.value("source-id", -1)))
          throw PermanentFailure("its column '" + field.name + "' cannot be dropped, because the table is sorted by it");
      }
    }
    if (parent.at("fields").size() == 1)
      throw PermanentFailure("its column '" + field.name + "' cannot be dropped, because it is the only one");
    parent.at("fields").erase(child(parent, field.name));
  }

  void require_unused(Json& parent, const std::string& name) const {
    if (child(parent, name) != parent.at("fields").end()) throw PermanentFailure("it already has a column '" + name + "'");
    for (const SpecField& field : table_.spec(table_.spec_id).fields) {
      if (&parent == &schema && field.name == name && field.transform.kind != Transform::Kind::Identity)
        throw PermanentFailure("it already has a partition field '" + name + "'");
    }
  }

  void require_no_identifier(const TableField& field) const {
    for (const Json& id : member(schema, "identifier-field-ids")) {
      if (includes(field, id))
        throw PermanentFailure("its column '" + field.name + "' is part of the primary key, and cannot be dropped or made nullable");
    }
  }

  const Metadata& table_;
};

}  // namespace

Json create_request(const TableDefinition& definition) {
  TableField columns = definition.schema;
  for (TableField& column : columns.children) column.nullable &= std::ranges::count(definition.primary_key, column.name) == 0;
  Json schema = FieldNumbering().type_json(columns);
  schema["schema-id"] = 0;
  columns = parse_schema(schema);
  set_identifiers(schema, definition.primary_key);
  const Properties properties = with_iceberg_defaults(definition.properties);
  if (const std::string& version = properties.at("format-version"); version != "1" && version != "2" && version != "3")
    throw PermanentFailure("'format-version' must be 1, 2 or 3, but is '" + version + "'");
  require_valid_retention(properties);
  const Json spec{{"spec-id", 0}, {"fields", spec_json(first_spec(columns, definition.partitioning))}};
  return {{"schema", schema}, {"partition-spec", spec}, {"properties", properties}};
}

void CommitRequest::change_properties(const Properties& set, const std::vector<std::string>& removed) {
  if (!removed.empty()) updates.push_back({{"action", "remove-properties"}, {"removals", removed}});
  if (!set.empty()) updates.push_back({{"action", "set-properties"}, {"updates", set}});
}

CommitRequest alter_request(const MetadataPtr& metadata, const TableAlteration& alteration) {
  const Metadata table(metadata);
  CommitRequest request;
  Properties properties = alteration.set_properties;
  require_valid_retention(properties);
  if (const auto version = properties.extract("format-version"); version && version.mapped() != std::to_string(table.format_version)) {
    if (version.mapped() != "3" && (version.mapped() != "2" || table.format_version > 2))
      throw PermanentFailure("its format version can only be raised, to 3 at most, and not set to '" + version.mapped() + "'");
    request.updates.push_back({{"action", "upgrade-format-version"}, {"format-version", std::stoi(version.mapped())}});
  }
  request.change_properties(properties, alteration.removed_properties);
  SchemaEditor editor(table);
  const std::int64_t last_id = editor.numbering.last_id;
  for (const ColumnChange& change : alteration.columns) editor.apply(change);
  if (alteration.primary_key) set_identifiers(editor.schema, *alteration.primary_key);
  if (editor.schema == *table.schemas.at(table.schema_id)) return request;
  request.requirements.push_back({{"type", "assert-current-schema-id"}, {"current-schema-id", table.schema_id}});
  request.requirements.push_back({{"type", "assert-last-assigned-field-id"}, {"last-assigned-field-id", last_id}});
  request.requirements.push_back({{"type", "assert-default-spec-id"}, {"default-spec-id", table.spec_id}});
  // A catalog does not add a schema that equals an earlier one.
  for (const auto& [id, earlier] : table.schemas) {
    editor.schema["schema-id"] = id;
    if (editor.schema != *earlier) continue;
    request.updates.push_back({{"action", "set-current-schema"}, {"schema-id", id}});
    return request;
  }
  editor.schema["schema-id"] = std::int64_t{table.schemas.rbegin()->first} + 1;
  request.updates.push_back({{"action", "add-schema"}, {"schema", editor.schema}, {"last-column-id", editor.numbering.last_id}});
  request.updates.push_back({{"action", "set-current-schema"}, {"schema-id", -1}});
  return request;
}

}  // namespace weir::lake::iceberg
