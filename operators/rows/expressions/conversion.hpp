// Converts a column from one type to another, as CAST and TRY_CAST do. casts_explicitly() in type_rules.hpp says which conversions exist.
// Not thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/rows/expression.hpp>

namespace weir::rows {

class Conversion {
 public:
  Conversion(DataType from, DataType to, const Session& session);

  /// Returns one entry for each entry of `in`. Entries that are flagged in `skipped`, if it is not null, are not read, and their results
  /// are arbitrary. All NULLs must be flagged.
  Vector convert(const Vector& in, const std::uint8_t* skipped);

  /// After convert(): the rows that could not be converted, ascending. This includes rows with an element or a field that could not.
  const RowNumbers& faults() const { return faults_; }

  /// Whether the conversion can fail, and whether it can turn a value into NULL.
  static bool may_fail(const DataType& from, const DataType& to, const Session& session);
  static bool may_give_null(const DataType& from, const DataType& to);

 private:
  template <class Out, class In, class F>
  Vector each(const Vector& in, F function);

  Vector to_integers(const Vector& in);
  Vector to_decimals(const Vector& in);
  Vector to_reals(const Vector& in) const;
  Vector to_times(const Vector& in);
  Vector to_texts(const Vector& in);
  Vector from_texts(const Vector& in);
  Vector to_nested(const Vector& in);
  VectorPtr convert_part(std::size_t index, const VectorPtr& in, std::vector<std::uint8_t> skipped);
  Vector decimals_as_stored(Vector units) const;
  /// A decimal that overflows becomes NULL, or an error if the session says so.
  void overflow(Vector& result, std::size_t row);

  DataType from_;
  DataType to_;
  bool overflow_fails_;
  ZoneClock clock_;
  std::vector<Conversion> parts_;  // of fields or elements

  const std::uint8_t* skipped_ = nullptr;
  RowNumbers faults_;
};

}  // namespace weir::rows
