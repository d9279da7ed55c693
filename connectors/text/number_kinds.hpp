// Readers and writers know a number by its Kind. This turns the kind into a type, so that one generic function serves all ten.
#pragma once

#include <cstdint>

#include <weir/record/schema.hpp>

namespace weir {

constexpr bool is_integer(Kind kind) { return kind >= Kind::Int8 && kind <= Kind::UInt64; }
constexpr bool is_real(Kind kind) { return kind == Kind::Float32 || kind == Kind::Float64; }

/// Returns visit(Integer{}). Kinds that are no integers give std::int64_t, in which times and durations are held.
template <class Visit>
auto visit_integer(Kind kind, Visit visit) {
  switch (kind) {
    case Kind::Int8: return visit(std::int8_t{});
    case Kind::Int16: return visit(std::int16_t{});
    case Kind::Int32: return visit(std::int32_t{});
    case Kind::UInt8: return visit(std::uint8_t{});
    case Kind::UInt16: return visit(std::uint16_t{});
    case Kind::UInt32: return visit(std::uint32_t{});
    case Kind::UInt64: return visit(std::uint64_t{});
    default: return visit(std::int64_t{});
  }
}

/// The same, also with float and double.
template <class Visit>
auto visit_number(Kind kind, Visit visit) {
  if (kind == Kind::Float64) return visit(double{});
  return kind == Kind::Float32 ? visit(float{}) : visit_integer(kind, visit);
}

}  // namespace weir
