#include <weir/rows/vector_codec.hpp>

#include <algorithm>
#include <set>
#include <string>

#include <weir/record/calendar.hpp>

namespace weir::rows {
namespace {

constexpr std::int64_t kNanosPerMilli = 1'000'000;

Kind stored_kind(const DataType& type) {
  if (type.is_timestamp()) return type.storage() == Storage::Int64 ? Kind::Time : Kind::Timestamp;
  if (type.id == TypeId::Decimal) return kind_of(type.digits());
  if (type.id == TypeId::Date) return Kind::Date;
  if (type.id == TypeId::Time) return Kind::TimeOfDay;
  switch (type.storage()) {
    case Storage::Bool: return Kind::Bool;
    case Storage::Int32: return Kind::Int32;
    case Storage::Float: return Kind::Float32;
    case Storage::Double: return Kind::Float64;
    case Storage::Text: return Kind::Text;
    default: return Kind::Int64;
  }
}

/// Returns the indexes of the non-NULL rows.
RowNumbers present_rows(std::span<const std::uint8_t> nulls) {
  RowNumbers present;
  for (std::uint32_t row = 0; row < nulls.size(); ++row) {
    if (nulls[row] == 0) present.push_back(row);
  }
  return present;
}

void write_entries(const Vector& vector, Kind kind, Column& column) {
  if (kind == Kind::Text) {
    std::size_t bytes = 0;
    for (const Text& text : vector.values<Text>()) bytes += text.size();
    TextRun run = column.extend_texts(vector.size(), bytes);
    for (const Text& text : vector.values<Text>()) run.put(text);
  } else if (kind == Kind::TimeOfDay) {
    for (const std::int32_t ms : vector.values<std::int32_t>()) column.data.append(ms * kNanosPerMilli);
  } else if (kind == Kind::Timestamp) {
    for (const Int128 nanos : vector.values<Int128>()) column.data.append(Timestamp::from_nanos(nanos));
  } else {
    with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) {
      column.data.append(std::string_view(reinterpret_cast<const char*>(vector.values<T>().data()), vector.size() * sizeof(T)));
    });
  }
}

/// Writes a vector that has no NULLs.
std::size_t write_values(const Vector& vector, const DataType& type, Columns& block, std::size_t at) {
  if (type.storage() == Storage::Row) return write_vectors(vector.children(), type.fields, block, at);
  if (type.storage() == Storage::List) {
    for (std::size_t row = 0; row < vector.size(); ++row) block.columns[at].data.append(vector.end_of(row) - vector.begin_of(row));
    return write_vector(vector.child(), type.element(), block, at + 1);
  }
  write_entries(vector, stored_kind(type), block.columns[at]);
  return at + 1;
}

template <class T>
void read_numbers(Vector& vector, Kind kind, Cursors& in, std::size_t at) {
  const std::span<T> entries = vector.edit<T>();
  if (is_logical(kind)) {
    for (T& entry : entries) in.next_logical(at, kind, &entry);
  } else {
    in.next_run<T>(at, kind, entries.size(), [&](std::size_t i, T entry) { entries[i] = entry; });
  }
}

Vector read_entries(const DataType& type, std::size_t count, Cursors& in, std::size_t at) {
  const Kind kind = stored_kind(type);
  Vector vector(type, count);
  if (kind == Kind::TimeOfDay) {
    for (std::int32_t& ms : vector.edit<std::int32_t>()) ms = static_cast<std::int32_t>(in.next<std::int64_t>(at, kind) / kNanosPerMilli);
  } else if (kind == Kind::Timestamp) {
    for (Int128& nanos : vector.edit<Int128>()) {
      Timestamp time;
      in.next_logical(at, kind, &time);
      nanos = time.nanos();
    }
  } else {
    with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) {
      if constexpr (std::is_same_v<T, Text>) {
        in.next_texts(at, count, [texts = vector.edit<Text>()](std::size_t i, std::string_view text) { texts[i] = text; });
      } else {
        read_numbers<T>(vector, kind, in, at);
      }
    });
  }
  return vector;
}

Vector read_values(const DataType& type, std::size_t count, Cursors& in, std::size_t at) {
  if (type.storage() == Storage::Row) return Vector::rows_of(read_vectors(type.fields, count, in, at), count);
  if (type.storage() != Storage::List) return read_entries(type, count, in, at);
  RowNumbers ends;
  std::size_t elements = 0;
  in.next_run<std::uint32_t>(at, Kind::List, count, [&](std::size_t, std::uint32_t length) {
    elements += length;
    ends.push_back(static_cast<std::uint32_t>(elements));
  });
  if (elements >= kNoRow) throw Failure("a block of columns is corrupt: the lists of column " + std::to_string(at) + " are too long");
  return Vector::lists_of(share(read_vector(type.element(), elements, in, at + 1)), ends);
}

}  // namespace

Schema schema_of(const DataType& type) {
  Schema value{stored_kind(type), {}, {}, type.id == TypeId::Decimal ? type.digits() : DecimalType{}};
  if (type.storage() == Storage::Row) value = schema_of(type.fields);
  if (type.storage() == Storage::List) value = {Kind::List, {}, {{{}, schema_of(type.element())}}};
  return {Kind::Optional, {}, {{{}, value}}};
}

Schema schema_of(const Fields& fields) {
  Schema record;
  std::set<std::string> names = {"", "$sign"};
  for (const Field& field : fields) {
    std::string name = field.name;
    std::ranges::replace_if(name, [](char c) { return std::string_view(" ,{}:").find(c) != std::string_view::npos; }, '_');
    while (!names.insert(name).second) name += "_" + std::to_string(record.fields.size());
    record.fields.emplace_back(std::move(name), schema_of(field.type));
  }
  return record;
}

std::size_t write_vector(const Vector& vector, const DataType& type, Columns& block, std::size_t at) {
  std::byte* const presence = block.columns[at].data.extend(vector.size());
  for (std::size_t row = 0; row < vector.size(); ++row) presence[row] = vector.is_null(row) ? std::byte{0} : std::byte{1};
  if (!vector.has_nulls()) return write_values(vector, type, block, at + 1);
  return write_values(*gather(vector, present_rows(vector.nulls())), type, block, at + 1);
}

Vector read_vector(const DataType& type, std::size_t count, Cursors& in, std::size_t at) {
  if (in.absent(at)) return Vector::nulls_of(type, count);
  if (in.always_present(at)) return read_values(type, count, in, at + 1);
  RowNumbers places;  // for each row, the index of its value among the non-NULL values
  std::uint32_t present = 0;
  in.next_run<std::uint8_t>(at, Kind::Optional, count,
                            [&](std::size_t, std::uint8_t has) { places.push_back(has != 0 ? present++ : kNoRow); });
  Vector values = read_values(type, present, in, at + 1);
  if (present == count) return values;
  Vector all(type);
  all.append(values, places);
  return all;
}

std::size_t write_vectors(const Vectors& vectors, const Fields& fields, Columns& block, std::size_t at) {
  for (std::size_t i = 0; i < fields.size(); ++i) at = write_vector(*vectors[i], fields[i].type, block, at);
  return at;
}

Vectors read_vectors(const Fields& fields, std::size_t count, Cursors& in, std::size_t at) {
  Vectors vectors;
  for (const Field& field : fields) {
    vectors.push_back(share(read_vector(field.type, count, in, at)));
    at += column_count(schema_of(field.type));
  }
  return vectors;
}

}  // namespace weir::rows
