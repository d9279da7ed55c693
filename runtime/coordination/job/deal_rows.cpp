#include <weir/coordination/deal_rows.hpp>

#include <cstring>

#include <weir/base/hash.hpp>
#include <weir/record/codec.hpp>

namespace weir {
namespace {

/// Reads stored rows by their schema.
class Rows {
 public:
  Rows(const Columns& block, const Schema& schema) : in_(block, bind(schema, schema).or_throw()) {}

  /// What group_hash() gives for the next key. StateKey and Scoped are the library's own records around users' keys.
  std::uint64_t group_hash(const Schema& key) {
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

  /// What hash_of() gives for the next value of this schema, whose columns begin at `at`.
  std::uint64_t hash(const Schema& schema, std::size_t at) {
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
      case Kind::Decimal64: return hash_decimal({next<std::int64_t>(schema, at), schema.digits.scale});
      case Kind::Decimal128: return hash_decimal({next<Int128>(schema, at), schema.digits.scale});
      case Kind::Timestamp: {
        Timestamp time;
        in_.next_logical(at, schema.kind, &time);
        return hash_timestamp(time);
      }
    }
    return 0;
  }

  /// Copies the next value of this schema.
  void copy(const Schema& schema, std::size_t at, Columns& to) {
    const auto& fields = schema.fields;
    if (schema.kind == Kind::Record || schema.kind == Kind::Tuple) {
      for (const auto& [name, field] : fields) {
        copy(field, at, to);
        at += column_count(field);
      }
      return;
    }
    std::uint32_t children = 0;
    switch (width_of(schema.kind)) {
      case 0: to.columns[at].append_text(in_.next_text(at)); break;
      case 1: children = copy_number<std::uint8_t>(schema, at, to); break;
      case 2: copy_number<std::uint16_t>(schema, at, to); break;
      case 4: children = copy_number<std::uint32_t>(schema, at, to); break;
      case 16: copy_number<Int128>(schema, at, to); break;
      default: copy_number<std::uint64_t>(schema, at, to);
    }
    if (fields.empty()) return;
    for (; children > 0; --children) {
      std::size_t child = at + 1;
      for (const auto& [name, field] : fields) {
        copy(field, child, to);
        child += column_count(field);
      }
    }
  }

 private:
  static std::uint64_t hash_number(double number) { return hash_integer(key_bits(number)); }

  template <class Number>
  Number next(const Schema& schema, std::size_t at) {
    return in_.next<Number>(at, schema.kind);
  }

  template <class Number>
  Number copy_number(const Schema& schema, std::size_t at, Columns& to) {
    const auto number = next<Number>(schema, at);
    to.columns[at].data.append(number);
    return number;
  }

  Cursors in_;
};

}  // namespace

std::vector<StateChunk> deal_rows(const StateChunk& chunk, const KeyRanges& ranges) {
  const Schema schema = parse_schema(chunk.schema).or_throw();
  const bool entries = chunk.kind == ChunkKind::Entries;
  if (entries && (schema.kind != Kind::Tuple || schema.fields.size() != 2)) return {};
  const Schema& key = entries ? schema.fields.front().second : schema;
  std::vector<StateChunk> dealt;
  for (std::uint32_t task = 0; task < ranges.tasks; ++task) {
    dealt.push_back({chunk.table, chunk.kind, chunk.schema, Columns(chunk.block.columns.size())});
  }
  Rows keys(chunk.block, schema);
  Rows rows(chunk.block, schema);
  for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
    Columns& owned = dealt[ranges.task_of(key_group_of(keys.group_hash(key), ranges.groups))].block;
    rows.copy(schema, 0, owned);
    ++owned.rows;
  }
  return dealt;
}

}  // namespace weir
