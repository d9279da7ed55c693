#include <numeric>

#include <weir/lake/library.hpp>
#include <weir/parquet/parquet_reader.hpp>
#include <weir/parquet/parquet_writer.hpp>

namespace weir::lake {
namespace {

constexpr std::size_t kActionsAtOnce = 1024;

/// The actions of the tables that are supported, from "Checkpoint Schema" in Delta's protocol.
ParquetField checkpoint_schema(Actions wanted) {
  using Type = ParquetType;
  const auto field = [](const char* name, Type type, std::vector<ParquetField> children = {}) {
    return ParquetField{.name = name, .type = type, .nullable = true, .children = std::move(children)};
  };
  const auto text = [&](const char* name) { return field(name, Type::Text); };
  const auto flag = [&](const char* name) { return field(name, Type::Boolean); };
  const auto number = [](const char* name, int bits = 64) { return ParquetField{name, Type::Integer, true, bits}; };
  const auto list = [&](const char* name) { return field(name, Type::List, {text("element")}); };
  const auto map = [&](const char* name) { return field(name, Type::Map, {{.children = {{"key", Type::Text}, text("value")}}}); };
  ParquetField schema;
  const auto action = [&](const char* name, std::vector<ParquetField> fields) {
    schema.children.push_back(field(name, Type::Struct, std::move(fields)));
  };
  action("protocol", {number("minReaderVersion", 32), number("minWriterVersion", 32), list("readerFeatures"), list("writerFeatures")});
  action("metaData", {text("id"), text("name"), text("description"), field("format", Type::Struct, {text("provider"), map("options")}),
                      text("schemaString"), list("partitionColumns"), number("createdTime"), map("configuration")});
  action("txn", {text("appId"), number("version"), number("lastUpdated")});
  if (wanted == Actions::WithoutFiles) return schema;
  action("add", {text("path"), map("partitionValues"), number("size"), number("modificationTime"), flag("dataChange"), text("stats"),
                 map("tags")});
  action("remove", {text("path"), number("deletionTimestamp"), flag("dataChange"), flag("extendedFileMetadata"), map("partitionValues"),
                    number("size")});
  return schema;
}

void add_json(ParquetColumn& column, const ParquetField& field, const Json& value) {
  if (value.is_null()) return column.add_null(field);
  column.nulls.push_back(0);
  switch (field.type) {
    case ParquetType::Text: return column.add_text(value.get_ref<const std::string&>());
    case ParquetType::Boolean: return column.integers.push_back(value.get<bool>() ? 1 : 0);
    case ParquetType::Integer: return column.integers.push_back(value.get<std::int64_t>());
    case ParquetType::Struct:
      for (std::size_t i = 0; const ParquetField& child : field.children) add_json(column.children[i++], child, member(value, child.name));
      return;
    default:
      for (const auto& [key, element] : value.items())
        add_json(column.children[0], field.children[0], field.type == ParquetType::List ? element : Json{{"key", key}, {"value", element}});
      column.ends.push_back(column.children[0].size());
  }
}

}  // namespace

Json json_at(const ParquetColumn& column, const ParquetField& field, std::size_t row) {
  if (column.nulls[row] != 0) return nullptr;
  if (field.type == ParquetType::Text) return column.text(row);
  if (field.type == ParquetType::Boolean) return column.integers[row] != 0;
  if (!field.is_nested()) return static_cast<std::int64_t>(column.integers[row]);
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

void read_checkpoint(TableFolder& folder, const std::string& name, Actions wanted, const ActionVisitor& visit) {
  const ParquetField schema = checkpoint_schema(wanted);
  ParquetReader reader({name, parquet_in_memory(required_file(folder, name)), schema});
  while (const auto rows = reader.read(kActionsAtOnce)) {
    for (std::size_t row = 0; row < rows->size(); ++row) visit(json_at(*rows, schema, row));
  }
}

std::int64_t write_checkpoint(TableFolder& folder, const std::string& name, const std::function<void(const ActionVisitor&)>& list) {
  const ParquetField schema = checkpoint_schema(Actions::All);
  ParquetWriter writer(schema, {});
  ParquetColumn rows(schema);
  const auto flush = [&] {
    std::vector<std::uint32_t> numbers(rows.size());
    std::iota(numbers.begin(), numbers.end(), 0);
    writer.write(std::exchange(rows, ParquetColumn(schema)), numbers);
  };
  list([&](const Json& action) {
    if (rows.size() == kActionsAtOnce) flush();
    add_json(rows, schema, action);
  });
  flush();
  const EncodedParquet file = writer.finish();
  folder.create(name, file.bytes);
  return file.rows;
}

}  // namespace weir::lake
