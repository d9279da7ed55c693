// The SQL type of each C++ record type. The manual has the table, in cpp/sql.md.
#pragma once

#include <weir/record/integer_kinds.hpp>
#include <weir/record/value_type.hpp>
#include <weir/rows/data_type.hpp>

namespace weir::rows {

/// For a kind without parts. The result is NOT NULL.
DataType scalar_type_of(Kind kind, DecimalType digits);
DataType sql_type_of(const ValueType& type);

/// The parts of a record or a tuple. Any other value is its own single part.
std::vector<ValuePart> column_parts(const ValueType& type);
/// A field for each of these parts. Those without a name are f0, f1 and so on, as in Flink.
Fields columns_of_record(const ValueType& type);

bool is_byte_vector(const ValueType& type);

/// Returns the storage whose entries have exactly the bytes of such a value, if there is one.
std::optional<Storage> same_storage(const ValueType& type);

inline constexpr std::int64_t kNanosPerMillisecond = 1'000'000;

}  // namespace weir::rows
