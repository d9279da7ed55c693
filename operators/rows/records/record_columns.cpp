#include <weir/rows/record_columns.hpp>

#include <weir/record/logical_value.hpp>

namespace weir::rows {
namespace {

void append_record_scalar(const ValueType& type, const void* value, Vector& out) {
  switch (type.kind) {
    case Kind::Text: return out.push(type.is_string ? Text(type.text(value)) : *static_cast<const Text*>(value));
    case Kind::Float32: return out.push(weir::load<float>(value));
    case Kind::Float64: return out.push(weir::load<double>(value));
    case Kind::Decimal64:
    case Kind::Decimal128: return out.push_integer(load_decimal(type, value).units);
    case Kind::TimeOfDay: return out.push_integer(static_cast<const TimeOfDay*>(value)->nanos / kNanosPerMillisecond);
    case Kind::Timestamp: return out.push_integer(static_cast<const Timestamp*>(value)->nanos());
    default: break;
  }
  const auto number = with_integer_of(type.kind, [&]<class T>(std::type_identity<T>) { return Int128{weir::load<T>(value)}; });
  if (type.symbols.empty()) return out.push_integer(number);
  const auto name = symbol_of(type, value);
  if (!name)
    throw PermanentFailure("the enum " + std::string(type.enum_name) + " has no name for the value " +
                           std::to_string(static_cast<std::int64_t>(number)));
  out.push(Text(*name));
}

}  // namespace

void append_record_value(const ValueType& type, const void* value, Vector& out) {
  if (type.kind == Kind::Optional) {
    const std::size_t before = out.size();
    type.each(value, [&](const void* present) { append_record_value(*type.element, present, out); });
    if (out.size() == before) out.push_null();
  } else if (is_byte_vector(type)) {
    std::string bytes;
    type.each(value, [&](const void* byte) { bytes += weir::load<char>(byte); });
    out.push(Text(bytes));
  } else if (type.kind == Kind::List || type.kind == Kind::Map) {
    Vector& elements = out.edit_child();
    type.each(value, [&](const void* element) { append_record_value(*type.element, element, elements); });
    out.push_nested();
  } else if (type.kind == Kind::Record || type.kind == Kind::Tuple) {
    for (std::size_t i = 0; i < type.parts.size(); ++i)
      append_record_value(*type.parts[i].type, type.parts[i].of(value), out.edit_child(i));
    out.push_nested();
  } else {
    append_record_scalar(type, value, out);
  }
}

void append_record_column(const ValuePart& part, std::span<const void* const> records, Vector& out) {
  if (!same_storage(*part.type)) {
    out.reserve(out.size() + records.size());
    for (const void* record : records) append_record_value(*part.type, part.of(record), out);
    return;
  }
  out.resize(out.size() + records.size());
  with_entries(out.storage(), [&out, part, records]<class T>(std::type_identity<T>) {
    T* entry = out.edit<T>().last(records.size()).data();
    for (const void* record : records) {
      if constexpr (std::is_same_v<T, Text>) *entry++ = *static_cast<const Text*>(part.of(record));
      else *entry++ = weir::load<T>(part.of(record));
    }
  });
}

}  // namespace weir::rows
