#include <algorithm>

#include <arrow/type.h>
#include <arrow/type_traits.h>
#include <arrow/util/key_value_metadata.h>

#include <weir/base/mapped.hpp>
#include <weir/connectors/field_names.hpp>
#include <weir/parquet/library.hpp>

namespace weir {
namespace {

using StoredField = parquet::arrow::SchemaField;

/// Most conversions between neighboring types also check each value.
bool converts(arrow::Type::type stored, const ParquetField& wanted) {
  using arrow::Type;
  if (stored == Type::NA) return true;
  switch (wanted.type) {
    case ParquetType::Boolean: return stored == Type::BOOL;
    case ParquetType::Integer:
    case ParquetType::Double: return arrow::is_integer(stored) || arrow::is_floating(stored) || stored == Type::DECIMAL128;
    case ParquetType::Decimal: return stored == Type::DECIMAL128 || arrow::is_integer(stored);
    case ParquetType::Date: return stored == Type::DATE32 || stored == Type::TIMESTAMP;
    case ParquetType::Time: return stored == Type::TIME32 || stored == Type::TIME64;
    case ParquetType::Timestamp: return stored == Type::TIMESTAMP || (stored == Type::DATE32 && !wanted.is_utc);
    case ParquetType::Float: return arrow::is_floating(stored);
    case ParquetType::Text:
    case ParquetType::Bytes: return stored == Type::STRING || stored == Type::BINARY || stored == Type::FIXED_SIZE_BINARY;
    case ParquetType::Struct: return stored == Type::STRUCT;
    case ParquetType::List: return stored == Type::LIST;
    case ParquetType::Map: return stored == Type::MAP;
  }
  return false;
}

/// Arrow gives these as plain bytes, which may happen to be UTF-8.
bool is_binary_encoding(const parquet::LogicalType& type) {
  return type.is_interval() || type.is_BSON() || type.is_geometry() || type.is_geography();
}

/// Empty for a type that only Arrow converts.
std::optional<ParquetField> logical_type_of(const arrow::DataType& type) {
  using arrow::Type;
  if (arrow::is_integer(type.id()))
    return ParquetField{.type = ParquetType::Integer, .bits = type.bit_width(), .is_signed = arrow::is_signed_integer(type.id())};
  switch (type.id()) {
    case Type::BOOL: return ParquetField{.type = ParquetType::Boolean};
    case Type::DECIMAL128: {
      const auto& decimal = static_cast<const arrow::DecimalType&>(type);
      return ParquetField{.type = ParquetType::Decimal, .digits = {decimal.precision(), decimal.scale()}};
    }
    case Type::DATE32: return ParquetField{.type = ParquetType::Date};
    case Type::TIME32:
    case Type::TIME64: return ParquetField{.type = ParquetType::Time, .unit_ns = unit_ns_of(type)};
    case Type::TIMESTAMP: return ParquetField{.type = ParquetType::Timestamp, .unit_ns = unit_ns_of(type)};
    case Type::FLOAT: return ParquetField{.type = ParquetType::Float};
    case Type::DOUBLE: return ParquetField{.type = ParquetType::Double};
    case Type::STRING:
    case Type::BINARY: return ParquetField{.type = ParquetType::Bytes};
    default: return std::nullopt;
  }
}

std::string declaration_of(const arrow::DataType& type) {
  using arrow::Type;
  switch (type.id()) {
    case Type::STRING: return "STRING";
    case Type::FIXED_SIZE_BINARY: return "BYTES";
    case Type::HALF_FLOAT: return "FLOAT";
    case Type::STRUCT: return "ROW";
    case Type::LIST: return "ARRAY";
    case Type::MAP: return "MAP";
    default: break;
  }
  std::optional<ParquetField> field = logical_type_of(type);
  if (!field) return type.ToString();
  field->is_utc = type.id() == Type::TIMESTAMP && !static_cast<const arrow::TimestampType&>(type).timezone().empty();
  return sql_type_name(*field);
}

FieldResolver::Stored name_and_id(const StoredField& stored) {
  const auto notes = stored.field->metadata();
  const int note = notes ? notes->FindKey("PARQUET:field_id") : -1;
  return {stored.field->name(), note < 0 ? -1 : std::stoi(notes->value(note))};
}

std::optional<FlatColumn> flat_column_of(const parquet::ColumnDescriptor& column, const arrow::DataType& type) {
  static_assert(static_cast<int>(FlatColumn::Physical::FixedBytes) == parquet::Type::FIXED_LEN_BYTE_ARRAY);
  std::optional<ParquetField> stored = logical_type_of(type);
  if (!stored || column.max_repetition_level() > 0 || column.max_definition_level() > 1) return std::nullopt;
  stored->nullable = column.max_definition_level() == 1;
  const auto physical = static_cast<FlatColumn::Physical>(column.physical_type());
  const int width = physical == FlatColumn::Physical::FixedBytes  ? column.type_length()
                    : physical == FlatColumn::Physical::ByteArray ? 0
                                                                  : parquet::GetTypeByteSize(column.physical_type());
  return FlatColumn{physical, static_cast<std::size_t>(width), *stored};
}

/// The field of that name, or else the only one that is spelled alike.
const StoredField* stored_field(const std::vector<StoredField>& fields, const std::string& name) {
  for (const Likeness least : {Likeness::Exact, Likeness::Alike}) {
    const auto fits = [&](const StoredField& field) { return likeness(field.field->name(), name) >= least; };
    const auto count = std::ranges::count_if(fields, fits);
    if (count > 1) throw PermanentFailure("it has several columns with a name like '" + name + "'");
    if (count == 1) return &*std::ranges::find_if(fields, fits);
  }
  return nullptr;
}

/// Finds each requested field in a file's schema, checks its type, and collects the leaf columns to read.
class ColumnMatcher {
 public:
  ColumnMatcher(const parquet::arrow::SchemaManifest& file, const FieldResolver* resolver) : file_(file), resolver_(resolver) {}

  FileMatch match_all(const ParquetField& wanted) && {
    found_.root = {&wanted, "", true, false, "", {}};
    match_children(found_.root, file_.schema_fields);
    std::ranges::sort(found_.leaves);
    found_.leaves.erase(std::unique(found_.leaves.begin(), found_.leaves.end()), found_.leaves.end());
    return std::move(found_);
  }

 private:
  void match_children(ColumnMatch& outer, const std::vector<StoredField>& stored) {
    const auto names = resolver_ != nullptr ? mapped(stored, name_and_id) : std::vector<FieldResolver::Stored>();
    const auto find = [&](const ParquetField& wanted) {
      if (resolver_ == nullptr) return stored_field(stored, wanted.name);
      const std::optional<std::size_t> index = resolver_->find(wanted, names);
      return index ? &stored[*index] : nullptr;
    };
    for (const ParquetField& wanted : outer.wanted->children) {
      const std::string path = outer.path + (outer.path.empty() ? "" : ".") + wanted.name;
      if (const StoredField* field = find(wanted)) {
        outer.children.push_back(match(wanted, *field, path));
        continue;
      }
      ColumnMatch& absent = outer.children.emplace_back(ColumnMatch{&wanted, path, false, false, "", {}});
      if (resolver_ != nullptr) absent.constant = resolver_->constant(wanted);
      if (absent.constant) continue;
      if (!wanted.nullable) throw PermanentFailure("it has no column '" + path + "', which cannot be NULL");
      found_.missing.push_back(path);
    }
  }

  ColumnMatch match(const ParquetField& wanted, const StoredField& stored, const std::string& path) {
    const arrow::DataType& type = *stored.field->type();
    ColumnMatch column{&wanted, path, true, false, stored.field->name(), {}};
    column.stored_type = declaration_of(type);
    column.converts = converts(type.id(), wanted);
    if (!column.converts && !(stored.is_leaf() && wanted.nullable)) refuse_stored_type(column);
    if (stored.is_leaf()) {
      found_.leaves.push_back(stored.column_index);
      column.leaf = stored.column_index;
      if (column.converts) column.flat = flat_column_of(*file_.descr->Column(stored.column_index), type);
      column.is_int96 = file_.descr->Column(stored.column_index)->physical_type() == parquet::Type::INT96;
      found_.needs_int96_nanos |= column.is_int96 && wanted.unit_ns == 1;
      const parquet::LogicalType& meaning = *file_.descr->Column(stored.column_index)->logical_type();
      column.is_uuid = meaning.is_UUID();
      if (wanted.type == ParquetType::Text && is_binary_encoding(meaning))
        throw PermanentFailure("its column '" + path + "' has the type " + meaning.ToString() +
                               ", which is not a string type; read it as bytes");
    } else if (wanted.type == ParquetType::List) {
      column.children.push_back(match(wanted.children[0], stored.children.at(0), path));
    } else if (wanted.type == ParquetType::Map) {
      ColumnMatch entry{wanted.children.data(), path, true, false, "", {}};
      for (std::size_t i = 0; const ParquetField& side : entry.wanted->children)
        entry.children.push_back(match(side, stored.children.at(0).children.at(i++), path + "." + side.name));
      column.children.push_back(std::move(entry));
    } else {
      const std::size_t before = found_.leaves.size();
      match_children(column, stored.children);
      if (found_.leaves.size() == before) found_.leaves.push_back(first_leaf(stored));  // tells where the struct is NULL
    }
    return column;
  }

  static int first_leaf(const StoredField& field) { return field.is_leaf() ? field.column_index : first_leaf(field.children.at(0)); }

  const parquet::arrow::SchemaManifest& file_;
  const FieldResolver* resolver_;
  FileMatch found_;
};

}  // namespace

void refuse_stored_type(const ColumnMatch& match) {
  throw PermanentFailure("its column '" + match.path + "' cannot be read as " + sql_type_name(*match.wanted) + "; declare it as " +
                         match.stored_type);
}

FileMatch match_columns(const ParquetField& wanted, const parquet::arrow::SchemaManifest& file, const FieldResolver* resolver) {
  return ColumnMatcher(file, resolver).match_all(wanted);
}

}  // namespace weir
