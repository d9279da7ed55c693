#include <weir/lake/delta_replay_library.hpp>

namespace weir::lake::delta {

ParquetField action_columns(std::initializer_list<std::string_view> kinds) {
  using Type = ParquetType;
  const auto field = [](std::string_view name, Type type, std::vector<ParquetField> children = {}) {
    return ParquetField{.name = std::string(name), .type = type, .nullable = true, .children = std::move(children)};
  };
  const auto text = [&](const char* name) { return field(name, Type::Text); };
  const auto flag = [&](const char* name) { return field(name, Type::Boolean); };
  const auto number = [](const char* name, int bits = 64) { return ParquetField{name, Type::Integer, true, bits}; };
  const auto list = [&](const char* name) { return field(name, Type::List, {text("element")}); };
  const auto map = [&](const char* name) { return field(name, Type::Map, {{.children = {{"key", Type::Text}, text("value")}}}); };
  const ParquetField vector =
      field("deletionVector", Type::Struct,
            {text("storageType"), text("pathOrInlineDv"), number("offset", 32), number("sizeInBytes", 32), number("cardinality")});
  std::map<std::string_view, std::vector<ParquetField>> fields;
  fields["add"] = {text("path"),
                   map("partitionValues"),
                   number("size"),
                   number("modificationTime"),
                   flag("dataChange"),
                   map("tags"),
                   vector,
                   number("baseRowId"),
                   number("defaultRowCommitVersion"),
                   text("clusteringProvider"),
                   text("stats")};
  fields["remove"] = {text("path"),
                      number("deletionTimestamp"),
                      flag("dataChange"),
                      flag("extendedFileMetadata"),
                      map("partitionValues"),
                      number("size"),
                      vector,
                      number("baseRowId"),
                      number("defaultRowCommitVersion")};
  fields["protocol"] = {number("minReaderVersion", 32), number("minWriterVersion", 32), list("readerFeatures"), list("writerFeatures")};
  fields["metaData"] = {text("id"),
                        text("name"),
                        text("description"),
                        field("format", Type::Struct, {text("provider"), map("options")}),
                        text("schemaString"),
                        list("partitionColumns"),
                        number("createdTime"),
                        map("configuration")};
  fields["txn"] = {text("appId"), number("version"), number("lastUpdated")};
  fields["domainMetadata"] = {text("domain"), text("configuration"), flag("removed")};
  fields["sidecar"] = {text("path")};
  ParquetField columns;
  for (const std::string_view kind : kinds) columns.children.push_back(field(kind, Type::Struct, std::move(fields.at(kind))));
  return columns;
}

Json json_at(const ParquetColumn& column, const ParquetField& field, std::size_t row) {
  if (column.nulls[row] != 0) return nullptr;
  if (field.type == ParquetType::Text) return column.text(row);
  if (field.type == ParquetType::Boolean) return column.integers[row] != 0;
  if (field.type == ParquetType::Integer) return static_cast<std::int64_t>(column.integers[row]);
  if (!field.is_nested()) return value_text(field, scalar_at(column, row));
  Json whole = field.type == ParquetType::List ? Json::array() : Json::object();
  if (field.type == ParquetType::Struct) {
    for (std::size_t i = 0; i < field.children.size(); ++i) {
      if (column.children[i].nulls[row] == 0) whole[field.children[i].name] = json_at(column.children[i], field.children[i], row);
    }
    return whole;
  }
  for (std::size_t index = column.begin_of(row); index < column.ends[row]; ++index) {
    const Json element = json_at(column.children[0], field.children[0], index);
    if (whole.is_array()) whole.push_back(element);
    else whole[element.at("key").get<std::string>()] = member(element, "value");
  }
  return whole;
}

void append_json(ParquetColumn& column, const ParquetField& field, const Json& value) {
  if (value.is_null() || value.is_structured() != field.is_nested()) return column.add_null(field);
  if (field.type == ParquetType::Struct) {
    for (std::size_t i = 0; const ParquetField& child : field.children) append_json(column.children[i++], child, member(value, child.name));
  } else if (field.is_nested()) {
    for (const auto& [key, element] : value.items())
      append_json(column.children[0], field.children[0],
                  field.type == ParquetType::List ? element : Json{{"key", key}, {"value", element}});
    column.ends.push_back(column.children[0].size());
  } else {
    const Scalar scalar = parse_value(field, value.is_string() ? value.get<std::string>() : value.dump());
    if (const auto* number = std::get_if<Int128>(&scalar)) column.integers.push_back(*number);
    else if (const auto* real = std::get_if<double>(&scalar)) column.reals.push_back(*real);
    else if (const auto* text = std::get_if<std::string>(&scalar)) column.add_text(*text);
    else return column.add_null(field);
  }
  column.nulls.push_back(0);
}

}  // namespace weir::lake::delta
