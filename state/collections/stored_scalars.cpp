#include <weir/state/stored_scalars.hpp>

#include <algorithm>

#include <weir/record/integer_kinds.hpp>
#include <weir/record/value_type.hpp>
#include <weir/state/entry_position.hpp>
#include <weir/state/schema_rows.hpp>
#include <weir/state/state_key.hpp>

namespace weir {
namespace {

template <class T>
T take_key_scalar(std::string_view& bytes) {
  return load<T>(take_bytes(bytes, sizeof(T)).data());
}

bool is_stored_real(const Schema& schema) { return schema.kind == Kind::Float32 || schema.kind == Kind::Float64; }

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
    detail::append_ordered(ordered, value);
    append_key(key, value);
    has_nan |= detail::holds_nan(value);
  }

  void add_fields(const Schema& schema, const ColumnScalars& in, std::size_t at) {
    for (const auto& [name, field] : schema.fields) add(field, in, std::exchange(at, at + column_count(field)));
  }

  void add(const Schema& schema, const ColumnScalars& in, std::size_t at) {
    if (!has_column(schema.kind)) return add_fields(schema, in, at);
    if (schema.kind == Kind::Text) return add_scalar(std::string(in.text(at)));
    if (is_stored_real(schema)) return add_scalar(in.real(schema, at));
    Int128 number = in.integer(schema, at);
    if (schema.kind == Kind::Timestamp) return add_scalar(Timestamp::from_nanos(number));
    if (is_decimal(schema.kind)) {
      detail::append_ordered_decimal(ordered, {number, schema.digits.scale});
      return detail::append_key_number(key, {number, schema.digits.scale});
    }
    if (schema.kind == Kind::Optional) key += static_cast<char>(number);
    else append_key(key, static_cast<std::uint64_t>(number));
    if (schema.fields.empty()) return detail::append_ordered_integer(ordered, number);
    const bool has_terminator = schema.kind != Kind::Optional || number == 0;
    for (; number > 0; --number) {
      ordered += '\1';
      add_fields(schema, in, at + 1);
    }
    if (has_terminator) ordered += '\0';
  }
};

}  // namespace

double ColumnScalars::real(const Schema& of, std::size_t at) const {
  return of.kind == Kind::Float32 ? in.next<float>(at, of.kind) : in.next<double>(at, of.kind);
}

Int128 ColumnScalars::integer(const Schema& of, std::size_t at) const {
  if (of.kind == Kind::Decimal128) return in.next<Int128>(at, of.kind);
  if (of.kind == Kind::Timestamp) {
    Timestamp time;
    in.next_logical(at, of.kind, &time);
    return time.nanos();
  }
  const Kind number = of.kind == Kind::Optional ? Kind::UInt8 : of.fields.empty() ? of.kind : Kind::UInt32;
  return with_integer_of(number, [&]<class T>(std::type_identity<T>) { return Int128{in.next<T>(at, of.kind)}; });
}

std::string_view KeyScalars::text(std::size_t /*at*/) const { return take_bytes(bytes, take_key_scalar<std::uint64_t>(bytes)); }

double KeyScalars::real(const Schema& /*of*/, std::size_t /*at*/) const { return take_key_scalar<double>(bytes); }

Int128 KeyScalars::integer(const Schema& of, std::size_t /*at*/) const {
  if (of.kind == Kind::Optional) return take_key_scalar<std::uint8_t>(bytes);
  if (of.kind == Kind::Timestamp) return take_key_scalar<Int128>(bytes);
  if (is_decimal(of.kind))
    return rescale({take_key_scalar<Int128>(bytes), take_key_scalar<std::int8_t>(bytes)}, of.digits, Rounding::Refuse).or_throw();
  return with_integer_of(of.kind, [word = take_key_scalar<std::int64_t>(bytes)]<class T>(std::type_identity<T>) {
    if (static_cast<std::int64_t>(static_cast<T>(word)) != word)
      throw PermanentFailure("the primary key's type cannot hold the key " + std::to_string(word));
    return Int128{static_cast<T>(word)};
  });
}

std::string stored_position(const Schema& schema, Cursors& in, std::size_t at) {
  StoredPosition position;
  if (has_stored_reals(schema)) position.ordered += '\0';
  position.add(schema, {in}, at);
  return position.has_nan ? '\1' + position.key : position.ordered;
}

}  // namespace weir
