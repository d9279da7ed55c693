#include <weir/tables/stored_values.hpp>

#include <weir/record/enum_schema.hpp>
#include <weir/rows/record_types.hpp>
#include <weir/state/stored_scalars.hpp>

namespace weir::rows {
namespace {

bool is_stored_bytes(const Schema& schema) {
  return schema.kind == Kind::List && schema.fields[0].second.kind == Kind::UInt8 && schema.fields[0].second.name.empty();
}

void append_stored_number(const Schema& schema, Int128 number, Vector& out) {
  if (out.storage() != Storage::Text) return out.push_integer(schema.kind == Kind::TimeOfDay ? number / kNanosPerMillisecond : number);
  const std::vector<EnumSymbol> symbols = symbols_in(schema);
  const auto symbol = std::ranges::find(symbols, static_cast<std::int64_t>(number), &EnumSymbol::number);
  out.push(symbol != symbols.end() ? Text(symbol->name) : Text(std::to_string(static_cast<std::int64_t>(number))));
}

template <class Scalars>
void append_stored(const Schema& schema, const Scalars& in, std::size_t at, Vector& out) {
  const auto append_fields = [&](std::size_t column, Vector& row) {
    for (std::size_t i = 0; i < schema.fields.size(); ++i) {
      append_stored(schema.fields[i].second, in, column, row.edit_child(i));
      column += column_count(schema.fields[i].second);
    }
    row.push_nested();
  };
  if (!has_column(schema.kind)) return append_fields(at, out);
  if (schema.kind == Kind::Text) return out.push(Text(in.text(at)));
  if (schema.kind == Kind::Float32) return out.push(static_cast<float>(in.real(schema, at)));
  if (schema.kind == Kind::Float64) return out.push(in.real(schema, at));
  Int128 number = in.integer(schema, at);
  if (schema.fields.empty()) return append_stored_number(schema, number, out);
  const Schema& element = schema.fields[0].second;
  if (schema.kind == Kind::Optional) return number == 0 ? out.push_null() : append_stored(element, in, at + 1, out);
  std::string bytes;
  for (; number > 0; --number) {
    if (is_stored_bytes(schema)) bytes += static_cast<char>(in.integer(element, at + 1));
    else if (schema.kind == Kind::Map) append_fields(at + 1, out.edit_child());
    else append_stored(element, in, at + 1, out.edit_child());
  }
  is_stored_bytes(schema) ? out.push(Text(bytes)) : out.push_nested();
}

}  // namespace

DataType stored_type_of(const Schema& schema) {
  Fields parts;
  for (const auto& [name, field] : schema.fields)
    parts.push_back({schema.kind == Kind::Record ? name : "f" + std::to_string(parts.size()), stored_type_of(field)});
  switch (schema.kind) {
    case Kind::Optional: return parts[0].type;
    case Kind::List: return is_stored_bytes(schema) ? DataType::of(TypeId::Bytes) : DataType::array(parts[0].type);
    case Kind::Map: return DataType::map(parts[0].type, parts[1].type);
    case Kind::Record:
    case Kind::Tuple: return DataType::row(std::move(parts));
    default: return scalar_type_of(symbols_in(schema).empty() ? schema.kind : Kind::Text, schema.digits).or_null();
  }
}

void append_stored_value(const Schema& schema, Cursors& in, std::size_t at, Vector& out) {
  append_stored(schema, ColumnScalars{in}, at, out);
}

void append_stored_key(const Schema& schema, std::string_view& bytes, Vector& out) { append_stored(schema, KeyScalars{bytes}, 0, out); }

}  // namespace weir::rows
