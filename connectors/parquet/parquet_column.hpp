// The intermediate form between Parquet and both records and SQL's rows: a tree of fields, and a tree of columns of the same shape. It
// confines Arrow's headers to the reader and the writer. All types are values.
//
//   type                     a value is in   and counts
//   Boolean, Integer         integers
//   Decimal                  integers        units of 10^-scale
//   Date; Time; Timestamp    integers        days since 1970; `unit_ns` since midnight; `unit_ns` since 1970
//   Float, Double            reals
//   Text, Bytes              bytes, up to its end
//   Struct                   each child
//   List; Map                the only child, up to its end. That of a Map is a Struct of key and value
//
// A NULL occupies a slot like any other value, also in the children of a Struct.
#pragma once

#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/record/decimal_units.hpp>

namespace weir {

enum class ParquetType : std::uint8_t { Boolean, Integer, Decimal, Date, Time, Timestamp, Float, Double, Text, Bytes, Struct, List, Map };

struct ParquetField {
  static constexpr std::int64_t kMicros = 1'000;  // as a unit
  static constexpr std::int64_t kMillis = 1'000'000;
  static constexpr std::int64_t kDays = 86'400'000'000'000;

  std::string name = {};
  ParquetType type = ParquetType::Struct;
  bool nullable = false;
  int bits = 64;  // of an Integer
  bool is_signed = true;
  DecimalType digits = {};
  std::int64_t unit_ns = kMillis;
  std::int64_t stored_unit_ns = 0;  // in which it is written; 0: `unit_ns` for a Time, and the file's unit for a Timestamp
  bool is_utc = true;               // a Timestamp is an instant, not a reading of a wall clock
  int id = -1;                      // Parquet's field_id; -1: none
  std::vector<ParquetField> children = {};
  int fixed_bytes = 0;   // Bytes are written with this fixed length; 0: with any length
  bool is_uuid = false;  // of 16 fixed bytes

  bool is_nested() const { return type >= ParquetType::Struct; }
  friend bool operator==(const ParquetField&, const ParquetField&) = default;
};

/// For messages: "int32", "decimal(10,2)", "list".
std::string type_name(const ParquetField& field);
/// The SQL type that holds all values of the field: "INT", "DECIMAL(10, 2)", "ARRAY".
std::string sql_type_name(const ParquetField& field);

struct ParquetColumn {
  /// Without values.
  explicit ParquetColumn(const ParquetField& field);

  std::size_t size() const { return nulls.size(); }
  bool has_nulls() const { return !nulls.empty() && std::memchr(nulls.data(), 1, nulls.size()) != nullptr; }
  std::size_t begin_of(std::size_t row) const { return row == 0 ? 0 : ends[row - 1]; }
  std::string_view text(std::size_t row) const { return {bytes.data() + begin_of(row), ends[row] - begin_of(row)}; }
  /// Leaves `nulls` to the caller.
  void add_text(std::string_view text) { ends.push_back((bytes += text).size()); }
  void add_null(const ParquetField& field);
  /// Adds a value of another column of the same field.
  void add(const ParquetColumn& from, std::size_t row);
  std::size_t held_bytes() const;

  std::vector<std::uint8_t> nulls;  // 1 for each NULL, else 0
  std::vector<Int128> integers;
  std::vector<double> reals;
  std::string bytes;
  std::vector<std::size_t> ends;
  std::vector<ParquetColumn> children;
  bool was_int96 = false;  // timestamps that were read: the file does not say whether they are instants
};

/// Returns the nearest double.
double nearest_double(Scaled number);
/// Formats 16 bytes in groups of 8, 4, 4, 4 and 12 hexadecimal digits.
std::string uuid_text(std::string_view bytes);

/// A count of one unit of time in another, rounded down. One unit must be a multiple of the other.
Int128 in_unit(Int128 count, std::int64_t from_ns, std::int64_t to_ns);
/// The same for many, and much quicker.
void change_unit(std::span<Int128> counts, std::int64_t from_ns, std::int64_t to_ns);

}  // namespace weir
