#include <weir/rows/packed_rows.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include <weir/base/mapped.hpp>
#include <weir/encoding/varint.hpp>
#include <weir/rows/prefetch_bytes.hpp>

namespace weir::rows {
namespace {

__extension__ using UInt128 = unsigned __int128;

constexpr std::size_t kMostNumberBytes = 1 + sizeof(Int128);
constexpr std::size_t kMostVarintBytes = 5;  // for the length of a string or a list
constexpr std::size_t kRowsInCache = 64;     // this many rows stay in the L1 cache while their columns are processed

// Each put_ function writes a value and returns its end. It may overwrite the following bytes, up to most_bytes_of().

template <class T>
constexpr std::size_t most_bytes_of(const T& entry) {
  if constexpr (std::is_same_v<T, Text>) return kMostVarintBytes + std::max<std::size_t>(entry.size(), Text::kInside);
  else return sizeof entry > 8 ? kMostNumberBytes : 9;
}

template <class T>
[[gnu::always_inline]] inline char* put_entry(char* to, const T& entry) {
  if constexpr (std::is_same_v<T, Text>) {
    to = write_varint(to, entry.size() + 1);
    if (entry.size() <= Text::kInside) std::memcpy(to, entry.data(), Text::kInside);  // a constant size needs no call
    else std::memcpy(to, entry.data(), entry.size());
    return to + entry.size();
  } else if constexpr (std::is_floating_point_v<T>) {
    const double number = std::isnan(entry) ? std::numeric_limits<double>::quiet_NaN() : entry;
    *to = 1;
    std::memcpy(to + 1, &number, sizeof number);
    return to + 1 + sizeof number;
  } else if constexpr (std::is_same_v<T, Int128>) {
    const UInt128 zigzag = static_cast<UInt128>(entry) << 1 ^ static_cast<UInt128>(entry >> 127);
    const auto high = static_cast<std::uint64_t>(zigzag >> 64);
    const std::size_t bits = high != 0 ? 64 + std::bit_width(high) : std::bit_width(static_cast<std::uint64_t>(zigzag));
    *to = static_cast<char>((bits + 7) / 8 + 1);
    std::memcpy(to + 1, &zigzag, sizeof zigzag);
    return to + *to;
  } else {
    const std::int64_t number = entry;
    const std::uint64_t zigzag = to_zigzag(number);
    const std::size_t bytes = (std::bit_width(zigzag) + 7) / 8 + 1;
    *to = static_cast<char>(bytes);
    std::memcpy(to + 1, &zigzag, sizeof zigzag);
    return to + bytes;
  }
}

template <class T>
void append_entry(const T& entry, std::string& out) {
  std::array<char, kMostNumberBytes> bytes;
  if constexpr (std::is_same_v<T, Text>) out.append(bytes.data(), write_varint(bytes.data(), entry.size() + 1)).append(entry.view());
  else out.append(bytes.data(), put_entry(bytes.data(), entry));
}

[[noreturn]] void fail_packed() { throw Failure("a row in state does not have the types that its operator expects"); }

[[gnu::always_inline]] inline std::string_view take_bytes(std::string_view& bytes, std::size_t count) {
  if (count > bytes.size()) [[unlikely]]
    fail_packed();
  const char* const begin = bytes.data();
  bytes.remove_prefix(count);
  return {begin, count};
}

/// Reads the tag that begins every value. 0 means NULL.
[[gnu::always_inline]] inline std::size_t take_tag(std::string_view& bytes) {
  if (const auto number = read_varint(bytes, kMostVarintBytes)) [[likely]]
    return *number;
  fail_packed();
}

/// Reads the payload that follows a nonzero tag.
template <class T>
[[gnu::always_inline]] inline T take_entry(std::string_view& bytes, std::size_t tag) {
  if constexpr (std::is_same_v<T, Text>) {
    const bool has_padding = bytes.size() >= sizeof(Text);
    const std::string_view text = take_bytes(bytes, tag - 1);
    return has_padding && text.size() <= Text::kInside ? Text::inside(text.data(), static_cast<std::uint32_t>(text.size())) : Text(text);
  } else if constexpr (std::is_floating_point_v<T>) {
    double number = 0;
    std::memcpy(&number, take_bytes(bytes, sizeof number).data(), sizeof number);
    return static_cast<T>(number);
  } else {
    std::conditional_t<std::is_same_v<T, Int128>, UInt128, std::uint64_t> zigzag = 0;
    if (tag - 1 > sizeof zigzag) [[unlikely]]
      fail_packed();
    const char* const padded = bytes.size() >= sizeof zigzag ? bytes.data() : nullptr;
    const std::string_view digits = take_bytes(bytes, tag - 1);
    if (padded != nullptr && digits.size() < sizeof zigzag) {
      std::memcpy(&zigzag, padded, sizeof zigzag);
      zigzag &= (decltype(zigzag){1} << 8 * digits.size()) - 1;
    } else {
      for (std::size_t i = digits.size(); i-- > 0;) zigzag = zigzag << 8 | static_cast<std::uint8_t>(digits[i]);
    }
    return static_cast<T>(zigzag >> 1 ^ (0 - (zigzag & 1)));
  }
}

bool is_nested(const Vector& vector) { return vector.storage() == Storage::Row || vector.storage() == Storage::List; }

template <class T>
void unpack_column(std::span<std::string_view> rows, Vector& out) {
  const std::size_t first = out.size();
  out.resize(first + rows.size());
  T* const entries = out.edit<T>().data() + first;
  std::uint8_t* nulls = nullptr;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    std::string_view bytes = rows[row];  // a local copy stays in registers
    if (const std::size_t tag = bytes.empty() ? 0 : take_tag(bytes); tag != 0) {
      entries[row] = take_entry<T>(bytes, tag);
    } else {
      if (nulls == nullptr) nulls = out.edit_nulls().data() + first;
      nulls[row] = 1;
    }
    rows[row] = bytes;
  }
}

void unpack_nested_column(std::span<std::string_view> rows, Vector& out) {
  for (std::string_view& bytes : rows) {
    if (bytes.empty()) out.push_null();
    else unpack_value(bytes, out);
  }
}

/// Returns an upper bound on the packed size of a row without nested values.
std::size_t most_bytes_of_row(const Vectors& columns, std::size_t row) {
  std::size_t bytes = kMostNumberBytes * columns.size();
  for (const VectorPtr& column : columns) {
    if (column->storage() == Storage::Text) bytes += column->values<Text>()[row].size();
  }
  return bytes;
}

/// Adds an upper bound on the size of each row's value to the row's `end`.
void add_room(const Vector& column, std::span<PackedRows::Span> spans) {
  if (is_nested(column)) {
    std::string bytes;
    for (std::size_t row = 0; row < spans.size(); ++row) {
      bytes.clear();
      pack_value(column, row, bytes);
      spans[row].end += bytes.size();
    }
    return;
  }
  with_entries(column.storage(), [&]<class T>(std::type_identity<T>) {
    const std::span<const T> entries = column.values<T>();
    for (std::size_t row = 0; row < spans.size(); ++row) spans[row].end += most_bytes_of(entries[row]);
  });
}

/// Packs one column of the rows from `first` on.
void pack_column(const Vector& column, std::size_t first, std::span<PackedRows::Span> spans, char* bytes) {
  if (is_nested(column)) {
    std::string value;
    for (std::size_t row = 0; row < spans.size(); ++row) {
      value.clear();
      pack_value(column, first + row, value);
      spans[row].end += value.copy(bytes + spans[row].end, value.size());
    }
    return;
  }
  with_entries(column.storage(), [&]<class T>(std::type_identity<T>) {
    const std::span<const T> entries = column.values<T>().subspan(first);
    const std::span<const std::uint8_t> nulls = column.nulls().subspan(column.has_nulls() ? first : 0);
    if constexpr (std::is_same_v<T, Text>) {
      for (const Text& text : entries.first(spans.size())) prefetch_bytes(text);
    }
    for (std::size_t row = 0; row < spans.size(); ++row) {
      char* to = bytes + spans[row].end;
      if (!nulls.empty() && nulls[row] != 0) *to++ = 0;
      else to = put_entry(to, entries[row]);
      spans[row].end = static_cast<std::size_t>(to - bytes);
    }
  });
}

}  // namespace

void pack_value(const Vector& vector, std::size_t row, std::string& out) {
  if (vector.is_null(row)) {
    out += '\0';
  } else if (vector.storage() == Storage::Row) {
    out += '\1';
    pack_row(vector.children(), row, out);
  } else if (vector.storage() == Storage::List) {
    std::array<char, kMostVarintBytes> tag{};
    out.append(tag.data(), write_varint(tag.data(), vector.end_of(row) - vector.begin_of(row) + 1));
    for (std::uint32_t i = vector.begin_of(row); i < vector.end_of(row); ++i) pack_value(vector.child(), i, out);
  } else {
    with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) { append_entry(vector.values<T>()[row], out); });
  }
}

void pack_row(const Vectors& columns, std::size_t row, std::string& out) {
  if (std::ranges::any_of(columns, [](const VectorPtr& column) { return is_nested(*column); })) {
    for (const VectorPtr& column : columns) pack_value(*column, row, out);
    return;
  }
  const std::size_t begin = out.size();
  out.resize(begin + most_bytes_of_row(columns, row));
  char* to = out.data() + begin;
  for (const VectorPtr& column : columns) {
    if (column->is_null(row)) *to++ = 0;
    else to = with_entries(column->storage(), [&]<class T>(std::type_identity<T>) { return put_entry(to, column->values<T>()[row]); });
  }
  out.resize(static_cast<std::size_t>(to - out.data()));
}

void pack_integer(Int128 value, std::string& out) { append_entry(value, out); }

void unpack_value(std::string_view& bytes, Vector& out) {
  const std::size_t tag = take_tag(bytes);
  if (tag == 0) return out.push_null();
  if (!is_nested(out)) return with_entries(out.storage(), [&]<class T>(std::type_identity<T>) { out.push(take_entry<T>(bytes, tag)); });
  if (out.storage() == Storage::Row) {
    for (std::size_t i = 0; i < out.children().size(); ++i) unpack_value(bytes, out.edit_child(i));
  } else {
    for (std::size_t i = 1; i < tag; ++i) unpack_value(bytes, out.edit_child());
  }
  out.push_nested();
}

void unpack_row(std::string_view& bytes, std::span<Vector> out) {
  for (Vector& column : out) unpack_value(bytes, column);
}

Int128 unpack_integer(std::string_view& bytes) {
  const std::size_t tag = take_tag(bytes);
  return tag == 0 ? 0 : take_entry<Int128>(bytes, tag);
}

std::string_view take_value(std::string_view& bytes, const DataType& type) {
  const std::string_view all = bytes;
  const std::size_t tag = take_tag(bytes);
  if (tag == 0) return all.substr(0, 1);
  if (type.storage() == Storage::Row) {
    for (const Field& field : type.fields) take_value(bytes, field.type);
  } else if (type.storage() == Storage::List) {
    for (std::size_t i = 1; i < tag; ++i) take_value(bytes, type.element());
  } else {
    take_bytes(bytes, type.is_real() ? sizeof(double) : tag - 1);
  }
  return all.substr(0, all.size() - bytes.size());
}

void unpack_rows(std::span<std::string_view> rows, std::span<Vector> out) {
  for (Vector& column : out) column.reserve(column.size() + rows.size());
  for (std::size_t first = 0; first < rows.size(); first += kRowsInCache) {
    const auto run = rows.subspan(first, std::min(kRowsInCache, rows.size() - first));
    for (const std::string_view bytes : run) prefetch_bytes(bytes);
    for (Vector& column : out) {
      if (is_nested(column)) unpack_nested_column(run, column);
      else with_entries(column.storage(), [&]<class T>(std::type_identity<T>) { unpack_column<T>(run, column); });
    }
  }
}

Vectors columns_of_packed(std::span<const Field> fields, std::span<std::string_view> rows) {
  std::vector<Vector> columns = mapped(fields, [](const Field& field) { return Vector(field.type); });
  unpack_rows(rows, columns);
  return share(std::move(columns));
}

Vectors CopiedRows::take(const Fields& fields) {
  std::vector<std::string_view> rows;
  rows.reserve(ends_.size());
  std::size_t begin = 0;
  for (const std::size_t end : ends_) {
    rows.emplace_back(bytes_.data() + begin, end - begin);
    begin = end;
  }
  Vectors columns = columns_of_packed(fields, rows);
  bytes_.clear();
  ends_.clear();
  return columns;
}

void PackedRows::assign(const Vectors& columns, std::size_t size) {
  spans_.assign(size, {});
  for (const VectorPtr& column : columns) add_room(*column, spans_);
  std::size_t room = 0;
  for (Span& span : spans_) room += std::exchange(span, {room, room}).end;
  if (bytes_.size() <= room) bytes_.resize(room + 1);  // so that even empty rows have an address
  for (std::size_t first = 0; first < size; first += kRowsInCache) {
    const auto run = std::span(spans_).subspan(first, std::min(kRowsInCache, size - first));
    for (const VectorPtr& column : columns) pack_column(*column, first, run, bytes_.data());
  }
}

}  // namespace weir::rows
