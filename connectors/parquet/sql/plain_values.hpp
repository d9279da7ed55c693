// Converts values in Parquet's plain encoding straight to the entries of a vector. It serves pages, dictionaries and statistics alike, and
// keeps the order of values. It covers the usual pairs of stored and declared types, and the values that fit. For all others it declines,
// and the caller turns to ParquetRows, which converts them or names the fault. A value type.
#pragma once

#include <optional>
#include <string_view>

#include <weir/parquet/parquet_file.hpp>
#include <weir/rows/datum.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::rows {

class PlainValues {
 public:
  struct Bounds {
    Datum min;
    Datum max;
  };

  /// Empty if the column is not flat, or the pair of types is not covered.
  static std::optional<PlainValues> of(const std::optional<FlatColumn>& column, const DataType& type, const TimeZone& int96_zone);

  const FlatColumn& column() const { return column_; }
  const DataType& type() const { return type_; }

  /// Appends values of a fixed width, where a boolean takes one byte. Returns false if one does not fit.
  bool append(std::string_view values, Vector& to) const;
  /// Empty if there are none, or if they do not fit.
  std::optional<Bounds> bounds(const ChunkStatistics& statistics) const;

 private:
  PlainValues(FlatColumn column, DataType type) : column_(std::move(column)), type_(std::move(type)) {}

  bool plan_number();
  bool plan_time(const TimeZone& int96_zone);
  template <class Out>
  bool convert(std::string_view values, Out* out) const;
  template <class Wide, class Out, class Load>
  bool convert_integers(std::size_t count, Out* out, const Load& load) const;

  FlatColumn column_;
  DataType type_;
  // A stored integer is divided, rounding down. It must then be within these bounds, and is multiplied.
  std::int64_t divisor_ = 1;
  Int128 least_ = 0;
  Int128 most_ = 0;
  std::int64_t factor_ = 1;
};

}  // namespace weir::rows
