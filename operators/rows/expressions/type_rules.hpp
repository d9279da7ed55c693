// Which types go together, and what comes of them. The rules are Flink's. Thread-safe.
#pragma once

#include <optional>
#include <span>

#include <weir/rows/data_type.hpp>

namespace weir::rows {

/// The type of CASE, ARRAY[…], a sum and a column of UNION or VALUES; empty if there is none. It is nullable if one of them is. Of FLOAT
/// and DOUBLE the first wins, and so it does of TIMESTAMP and TIMESTAMP_LTZ of one precision.
std::optional<DataType> common_type(const DataType& a, const DataType& b);
std::optional<DataType> common_type(std::span<const DataType> types);
/// The same for the arguments of COALESCE and other functions, for which Flink has other rules: their order counts only in that a
/// DECIMAL behind a FLOAT makes a DOUBLE, and one before it does not.
std::optional<DataType> merged_type(const DataType& a, const DataType& b);

/// The type to which both sides of =, or the keys of a join, are cast; empty if they cannot be compared.
std::optional<DataType> comparison_type(const DataType& a, const DataType& b);

/// Whether INSERT takes a value for a column, and a function for a parameter, without a CAST. Where NULL is allowed does not count.
bool casts_implicitly(const DataType& from, const DataType& to);
/// Whether CAST is allowed.
bool casts_explicitly(const DataType& from, const DataType& to);
/// Whether a cast leaves every entry as it is, as that of INT NOT NULL to INT, or of CHAR(3) to STRING.
bool keeps_entries(const DataType& from, const DataType& to);

/// The DECIMAL that holds every value of an exact type: DECIMAL(10, 0) for INT.
DataType as_decimal(const DataType& exact);

/// The digits of a + b and a - b, of a * b, of a / b and of a % b.
DecimalType digits_of_sum(DecimalType a, DecimalType b);
DecimalType digits_of_product(DecimalType a, DecimalType b);
DecimalType digits_of_quotient(DecimalType a, DecimalType b);
DecimalType digits_of_remainder(DecimalType a, DecimalType b);

}  // namespace weir::rows
