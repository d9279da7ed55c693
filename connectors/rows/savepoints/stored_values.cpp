#include <weir/tables/stored_values.hpp>

#include <weir/record/enum_schema.hpp>
#include <weir/rows/record_types.hpp>
#include <weir/state/entry_position.hpp>
#include <weir/state/schema_rows.hpp>

namespace weir::rows {
namespace {

bool is_stored_bytes(const Schema& schema) {
  return schema.kind == Kind::List && schema.fields[0].second.kind == Kind::UInt8 && schema.fields[0].second.name.empty();
}
bool is_stored_real(const Schema& schema) { return schema.kind == Kind::Float32 || schema.kind == Kind::Float64; }

/// The two encodings of values have the same structure, and differ only in these three functions. integer() also reads the number of an
/// optional's or a container's elements.
struct ColumnInput {
  Cursors& in;

  std::string_view text(std::size_t at) const { return in.next_text(at); }
  double real(const Schema& of, std::size_t at) const {
    return of.kind == Kind::Float32 ? in.next<float>(at, of.kind) : in.next<double>(at, of.kind);
  }
  Int128 integer(const Schema& of, std::size_t at) const {
    if (of.kind == Kind::Decimal128) return in.next<Int128>(at, of.kind);
    if (of.kind == Kind::Timestamp) {
      Timestamp time;
      in.next_logical(at, of.kind, &time);
      return time.nanos();
    }
    const Kind number = of.kind == Kind::Optional ? Kind::UInt8 : of.fields.empty() ? of.kind : Kind::UInt32;
    return with_integer_of(number, [&]<class T>(std::type_identity<T>) { return Int128{in.next<T>(at, of.kind)}; });
  }
};

struct KeyInput {
  std::string_view& bytes;

  template <class T>
  T take() const {
    return weir::load<T>(weir::take_bytes(bytes, sizeof(T)).data());
  }
  std::string_view text(std::size_t /*at*/) const { return weir::take_bytes(bytes, take<std::uint64_t>()); }
  double real(const Schema& /*of*/, std::size_t /*at*/) const { return take<double>(); }
  Int128 integer(const Schema& of, std::size_t /*at*/) const {
    if (of.kind == Kind::Optional) return take<std::uint8_t>();
    if (of.kind == Kind::Timestamp) return take<Int128>();
    if (is_decimal(of.kind)) return rescale({take<Int128>(), take<std::int8_t>()}, of.digits, Rounding::Refuse).or_throw();
    return with_integer_of(of.kind, [word = take<std::int64_t>()]<class T>(std::type_identity<T>) {
      if (static_cast<std::int64_t>(static_cast<T>(word)) != word)
        throw PermanentFailure("the primary key's type cannot hold the key " + std::to_string(word));
      return Int128{static_cast<T>(word)};
    });
  }
};

void append_stored_number(const Schema& schema, Int128 number, Vector& out) {
  if (out.storage() != Storage::Text) return out.push_integer(schema.kind == Kind::TimeOfDay ? number / kNanosPerMillisecond : number);
  const std::vector<EnumSymbol> symbols = symbols_in(schema);
  const auto symbol = std::ranges::find(symbols, static_cast<std::int64_t>(number), &EnumSymbol::number);
  out.push(symbol != symbols.end() ? Text(symbol->name) : Text(std::to_string(static_cast<std::int64_t>(number))));
}

template <class Input>
void append_stored(const Schema& schema, const Input& in, std::size_t at, Vector& out) {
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

bool has_stored_reals(const Schema& schema) {
  return is_stored_real(schema) || std::ranges::any_of(schema.fields, [](const auto& field) { return has_stored_reals(field.second); });
}

/// A key with a NaN has its key bytes as its position, so both encodings are built.
struct StoredPosition {
  std::string ordered;
  std::string key;
  bool has_nan = false;

  template <class T>
  void add_scalar(const T& value) {
    weir::detail::append_ordered(ordered, value);
    weir::append_key(key, value);
    has_nan |= weir::detail::holds_nan(value);
  }

  void add_fields(const Schema& schema, const ColumnInput& in, std::size_t at) {
    for (const auto& [name, field] : schema.fields) add(field, in, std::exchange(at, at + column_count(field)));
  }

  void add(const Schema& schema, const ColumnInput& in, std::size_t at) {
    if (!has_column(schema.kind)) return add_fields(schema, in, at);
    if (schema.kind == Kind::Text) return add_scalar(std::string(in.text(at)));
    if (is_stored_real(schema)) return add_scalar(in.real(schema, at));
    Int128 number = in.integer(schema, at);
    if (schema.kind == Kind::Timestamp) return add_scalar(Timestamp::from_nanos(number));
    if (is_decimal(schema.kind)) {
      weir::detail::append_ordered_decimal(ordered, {number, schema.digits.scale});
      return weir::detail::append_key_number(key, {number, schema.digits.scale});
    }
    if (schema.kind == Kind::Optional) key += static_cast<char>(number);
    else weir::append_key(key, static_cast<std::uint64_t>(number));
    if (schema.fields.empty()) return weir::detail::append_ordered_integer(ordered, number);
    const bool has_terminator = schema.kind != Kind::Optional || number == 0;
    for (; number > 0; --number) {
      ordered += '\1';
      add_fields(schema, in, at + 1);
    }
    if (has_terminator) ordered += '\0';
  }
};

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
  append_stored(schema, ColumnInput{in}, at, out);
}

void append_stored_key(const Schema& schema, std::string_view& bytes, Vector& out) { append_stored(schema, KeyInput{bytes}, 0, out); }

std::string stored_position(const Schema& schema, Cursors& in, std::size_t at) {
  StoredPosition position;
  if (has_stored_reals(schema)) position.ordered += '\0';
  position.add(schema, {in}, at);
  return position.has_nan ? '\1' + position.key : position.ordered;
}

}  // namespace weir::rows
