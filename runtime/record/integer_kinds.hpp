// Selects the C++ type of an integer whose kind is known only at run time.
#pragma once

#include <cstdint>
#include <type_traits>

#include <weir/record/schema.hpp>

namespace weir {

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

}  // namespace weir
