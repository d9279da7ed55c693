#include <weir/rows/python_columns.hpp>

#include <algorithm>
#include <cstring>

namespace weir::rows {
namespace {

constexpr int kNanosInMicrosecond = 1000;

bool travels_in_microseconds(const DataType& type) { return type.is_timestamp() && type.storage() == Storage::Int128; }
bool travels_wider(const DataType& type) { return type.id == TypeId::Decimal && type.storage() == Storage::Int64; }

void write_python_texts(MessageWriter& message, const Vector& vector) {
  std::vector<std::uint32_t> offsets{0};
  offsets.reserve(vector.size() + 1);
  std::string bytes;
  const std::span<const Text> texts = vector.values<Text>();
  for (std::size_t row = 0; row < texts.size(); ++row) {
    if (!vector.is_null(row)) bytes.append(texts[row].view());
    offsets.push_back(static_cast<std::uint32_t>(bytes.size()));
  }
  message.add_entries<std::uint32_t>(offsets).add(bytes);
}

void write_python_entries(MessageWriter& message, const Vector& vector, const DataType& type) {
  if (travels_wider(type)) {
    const std::span<const std::int64_t> units = vector.values<std::int64_t>();
    message.add_entries<Int128>(std::vector<Int128>(units.begin(), units.end()));
  } else if (travels_in_microseconds(type)) {
    std::vector<std::int64_t> times;
    times.reserve(vector.size());
    for (const Int128 nanos : vector.values<Int128>())
      times.push_back(static_cast<std::int64_t>(nanos / kNanosInMicrosecond - (nanos % kNanosInMicrosecond < 0 ? 1 : 0)));
    message.add_entries<std::int64_t>(times);
  } else {
    with_entries(type.storage(), [&]<class T>(std::type_identity<T>) { message.add_entries(vector.values<T>()); });
  }
}

std::span<const std::uint32_t> read_python_offsets(MessageReader& message, std::size_t size) {
  const auto offsets = message.take_entries<std::uint32_t>(size + 1);
  if (offsets.front() != 0 || !std::ranges::is_sorted(offsets)) fail_python_message();
  return offsets;
}

Vector read_python_texts(MessageReader& message, std::size_t size) {
  const auto offsets = read_python_offsets(message, size);
  const std::string_view bytes = message.take_exactly(offsets.back());
  Vector texts(Storage::Text);
  texts.reserve(size);
  for (std::size_t row = 0; row < size; ++row) texts.push(Text(bytes.substr(offsets[row], offsets[row + 1] - offsets[row])));
  return texts;
}

Vector read_python_entries(MessageReader& message, const DataType& type, std::size_t size) {
  if (travels_wider(type)) {
    const auto halves = message.take_entries<std::int64_t>(2 * size);
    Vector units(type);
    for (std::size_t row = 0; row < size; ++row) units.push(halves[2 * row]);
    return units;
  }
  if (travels_in_microseconds(type)) {
    Vector times(type);
    for (const std::int64_t time : message.take_entries<std::int64_t>(size)) times.push(Int128{time} * kNanosInMicrosecond);
    return times;
  }
  return with_entries(type.storage(), [&]<class T>(std::type_identity<T>) {
    const std::string_view bytes = message.take_exactly(size * sizeof(T));
    Vector entries(type, size);
    if constexpr (!std::is_same_v<T, Text>) std::ranges::copy(bytes, reinterpret_cast<char*>(entries.edit<T>().data()));
    return entries;
  });
}

Vector read_python_values(MessageReader& message, const DataType& type, std::size_t size) {
  if (type.storage() == Storage::Text) return read_python_texts(message, size);
  if (type.storage() == Storage::Row) return Vector::rows_of(read_columns(message, type.fields, size), size);
  if (type.storage() != Storage::List) return read_python_entries(message, type, size);
  const auto offsets = read_python_offsets(message, size);
  return Vector::lists_of(share(read_column(message, type.element(), offsets.back())), offsets.subspan(1));
}

}  // namespace

void write_fields(MessageWriter& message, const Fields& fields) {
  message.add_number(static_cast<std::int64_t>(fields.size()));
  for (const auto& [name, type] : fields) {
    message.add(name).add(to_text(type.or_null())).add_number(type.precision).add_number(type.scale);
    write_fields(message, type.fields);
  }
}

void write_column(MessageWriter& message, const Vector& vector, const DataType& type) {
  message.add_entries(vector.nulls());
  if (type.storage() == Storage::Text) return write_python_texts(message, vector);
  if (type.storage() == Storage::Row) return write_columns(message, vector.children(), type.fields);
  if (type.storage() != Storage::List) return write_python_entries(message, vector, type);
  std::vector<std::uint32_t> offsets{0};
  offsets.reserve(vector.size() + 1);
  for (std::size_t row = 0; row < vector.size(); ++row) offsets.push_back(vector.end_of(row));
  message.add_entries<std::uint32_t>(offsets);
  write_column(message, vector.child(), type.element());
}

void write_columns(MessageWriter& message, const Vectors& vectors, const Fields& fields) {
  for (std::size_t i = 0; i < fields.size(); ++i) write_column(message, *vectors[i], fields[i].type);
}

Vector read_column(MessageReader& message, const DataType& type, std::size_t size) {
  const std::string_view nulls = message.take();
  if (!nulls.empty() && nulls.size() != size) fail_python_message();
  Vector vector = read_python_values(message, type, size);
  for (std::size_t row = 0; row < nulls.size(); ++row) {
    if (nulls[row] != 0) vector.set_null(row);
  }
  return vector;
}

Vectors read_columns(MessageReader& message, const Fields& fields, std::size_t size) {
  Vectors vectors;
  for (const Field& field : fields) vectors.push_back(share(read_column(message, field.type, size)));
  return vectors;
}

}  // namespace weir::rows
