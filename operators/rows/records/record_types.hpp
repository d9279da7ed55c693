// The SQL type of each C++ record type. The manual has the table, in cpp/sql.md.
#pragma once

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

/// Calls visit(std::type_identity<T>) with the C++ type that holds a kind of integer, or the number of a date, an event time or a duration.
template <class Visit>
decltype(auto) with_integer_of(Kind kind, const Visit& visit) {
  switch (kind) {
    case Kind::Bool:
    case Kind::UInt8: return visit(std::type_identity<std::uint8_t>());
    case Kind::UInt16: return visit(std::type_identity<std::uint16_t>());
    case Kind::UInt32: return visit(std::type_identity<std::uint32_t>());
    case Kind::UInt64: return visit(std::type_identity<std::uint64_t>());
    case Kind::Int8: return visit(std::type_identity<std::int8_t>());
    case Kind::Int16: return visit(std::type_identity<std::int16_t>());
    case Kind::Date:
    case Kind::Int32: return visit(std::type_identity<std::int32_t>());
    default: return visit(std::type_identity<std::int64_t>());
  }
}

/// Returns the storage whose entries have exactly the bytes of such a value, if there is one.
std::optional<Storage> same_storage(const ValueType& type);

inline constexpr std::int64_t kNanosPerMillisecond = 1'000'000;

}  // namespace weir::rows
