#include <weir/state/schema_rows.hpp>

#include <array>
#include <cstring>

#include <weir/encoding/varint.hpp>
#include <weir/record/codec.hpp>

namespace weir {
namespace {

std::uint64_t hash_number(double number) { return hash_integer(key_bits(number)); }

/// Calls visit(field, its first column) for the fields of a schema, `times` over.
template <class Visit>
void each_field(const Schema& schema, std::size_t first, std::uint32_t times, Visit&& visit) {
  for (; times > 0 && !schema.fields.empty(); --times) {
    std::size_t at = first;
    for (const auto& [name, field] : schema.fields) {
      visit(field, at);
      at += field.fields.empty() && has_column(field.kind) ? 1 : column_count(field);
    }
  }
}

[[noreturn]] void fail_damaged_page() { throw Failure("a row of state on disk is damaged"); }

}  // namespace

void append_length(std::string& bytes, std::size_t length) { append_varint(bytes, length); }

std::size_t take_length(std::string_view& bytes) {
  if (const auto length = read_varint(bytes)) return *length;
  fail_damaged_page();
}

std::string_view take_bytes(std::string_view& bytes, std::size_t count) {
  if (count > bytes.size()) fail_damaged_page();
  const std::string_view taken = bytes.substr(0, count);
  bytes.remove_prefix(count);
  return taken;
}

std::uint64_t SchemaRows::group_hash(const Schema& key) {
  if (key.name == "StateKey") {
    const auto hash = in_.next<std::uint64_t>(0, Kind::UInt64);
    in_.next_text(1);
    return hash;
  }
  if (key.name != "Scoped" || key.fields.size() != 2 || key.fields[1].first != "scope") return hash(key, 0);
  const std::uint64_t group = group_hash(key.fields[0].second);
  hash(key.fields[1].second, column_count(key.fields[0].second));
  return group;
}

std::uint64_t SchemaRows::hash(const Schema& schema, std::size_t at) {
  const auto& fields = schema.fields;
  switch (schema.kind) {
    case Kind::Record:
    case Kind::Tuple: {
      std::uint64_t hashed = 0;
      for (const auto& [name, field] : fields) {
        hashed = hash_join(hashed, hash(field, at));
        at += column_count(field);
      }
      return hashed;
    }
    case Kind::Optional: return next<std::uint8_t>(schema, at) == 0 ? 0 : hash_join(1, hash(fields[0].second, at + 1));
    case Kind::List: {
      const auto size = next<std::uint32_t>(schema, at);
      std::uint64_t hashed = size;
      for (std::uint32_t i = 0; i < size; ++i) hashed = hash_join(hashed, hash(fields[0].second, at + 1));
      return hashed;
    }
    case Kind::Map: {
      const auto size = next<std::uint32_t>(schema, at);
      const std::size_t mapped = at + 1 + column_count(fields[0].second);
      std::uint64_t hashed = size;
      for (std::uint32_t i = 0; i < size; ++i) {
        hashed = hash_join(hashed, hash(fields[0].second, at + 1));
        hashed = hash_join(hashed, hash(fields[1].second, mapped));
      }
      return hashed;
    }
    case Kind::Text: return hash_bytes(in_.next_text(at));
    case Kind::Float32: return hash_number(next<float>(schema, at));
    case Kind::Float64: return hash_number(next<double>(schema, at));
    case Kind::Int8: return hash_integer(static_cast<std::uint64_t>(next<std::int8_t>(schema, at)));
    case Kind::Int16: return hash_integer(static_cast<std::uint64_t>(next<std::int16_t>(schema, at)));
    case Kind::Date:
    case Kind::Int32: return hash_integer(static_cast<std::uint64_t>(next<std::int32_t>(schema, at)));
    case Kind::Bool:
    case Kind::UInt8: return hash_integer(next<std::uint8_t>(schema, at));
    case Kind::UInt16: return hash_integer(next<std::uint16_t>(schema, at));
    case Kind::UInt32: return hash_integer(next<std::uint32_t>(schema, at));
    case Kind::Int64:
    case Kind::UInt64:
    case Kind::Time:
    case Kind::TimeOfDay:
    case Kind::Duration: return hash_integer(next<std::uint64_t>(schema, at));
    case Kind::Decimal64: {
      std::int64_t units = 0;
      in_.next_logical(at, schema.kind, &units);
      return hash_decimal({units, schema.digits.scale});
    }
    case Kind::Decimal128: {
      Int128 units = 0;
      in_.next_logical(at, schema.kind, &units);
      return hash_decimal({units, schema.digits.scale});
    }
    case Kind::Timestamp: {
      Timestamp time;
      in_.next_logical(at, schema.kind, &time);
      return hash_timestamp(time);
    }
  }
  return 0;
}

template <class Number>
Number SchemaRows::copy_number(const Schema& schema, std::size_t at, Columns& to) {
  const auto number = next<Number>(schema, at);
  to.columns[at].data.append(number);
  return number;
}

void SchemaRows::copy(const Schema& schema, std::size_t at, Columns& to) {
  const auto copy_field = [&](const Schema& field, std::size_t first) { copy(field, first, to); };
  if (!has_column(schema.kind)) return each_field(schema, at, 1, copy_field);
  std::uint32_t children = 0;
  switch (width_of(schema.kind)) {
    case 0: to.columns[at].append_text(in_.next_text(at)); break;
    case 1: children = copy_number<std::uint8_t>(schema, at, to); break;
    case 2: copy_number<std::uint16_t>(schema, at, to); break;
    case 4: children = copy_number<std::uint32_t>(schema, at, to); break;
    case 16: copy_number<Int128>(schema, at, to); break;
    default: copy_number<std::uint64_t>(schema, at, to);
  }
  each_field(schema, at + 1, children, copy_field);
}

template <class Number>
Number SchemaRows::pack_number(const Schema& schema, std::size_t at, std::string& bytes) {
  const auto number = next<Number>(schema, at);
  bytes.append(reinterpret_cast<const char*>(&number), sizeof number);
  return number;
}

void SchemaRows::pack(const Schema& schema, std::size_t at, std::string& bytes) {
  const auto pack_field = [&](const Schema& field, std::size_t first) { pack(field, first, bytes); };
  if (!has_column(schema.kind)) return each_field(schema, at, 1, pack_field);
  const std::size_t width = width_of(schema.kind);
  std::uint32_t children = 0;
  if (is_logical(schema.kind)) {
    alignas(Int128) std::array<char, sizeof(Int128)> value{};
    in_.next_logical(at, schema.kind, value.data());
    bytes.append(value.data(), width);
  } else if (schema.kind == Kind::Float64) {
    pack_number<double>(schema, at, bytes);
  } else if (width == 0) {
    const std::string_view text = in_.next_text(at);
    append_length(bytes, text.size());
    bytes += text;
  } else if (width == 1) {
    children = pack_number<std::uint8_t>(schema, at, bytes);
  } else if (width == 2) {
    pack_number<std::uint16_t>(schema, at, bytes);
  } else if (width == 4) {
    children = pack_number<std::uint32_t>(schema, at, bytes);
  } else {
    pack_number<std::uint64_t>(schema, at, bytes);
  }
  each_field(schema, at + 1, children, pack_field);
}

void SchemaRows::unpack(const Schema& schema, std::size_t at, std::string_view& bytes, Columns& to) {
  const auto unpack_field = [&](const Schema& field, std::size_t first) { unpack(field, first, bytes, to); };
  if (!has_column(schema.kind)) return each_field(schema, at, 1, unpack_field);
  if (schema.kind == Kind::Text) return to.columns[at].append_text(take_bytes(bytes, take_length(bytes)));
  const std::string_view number = take_bytes(bytes, width_of(schema.kind));
  to.columns[at].data.append(number);
  if (schema.fields.empty()) return;
  std::uint32_t children = 0;
  std::memcpy(&children, number.data(), number.size());
  each_field(schema, at + 1, children, unpack_field);
}

}  // namespace weir
