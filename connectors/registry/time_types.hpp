// A time in a message is mostly an integer, and its schema names the unit: by a logical type of Avro, or by the name of a type of Kafka
// Connect or Debezium. Pure.
#pragma once

#include <weir/registry/plain_values.hpp>

namespace weir {

struct TimeType {
  std::string_view name;
  ValueSort sort;  // Instant, Day or Span
  std::int64_t unit_nanos;

  /// As the functions of plain_values.hpp. An integer takes the number as it is.
  bool put(std::int64_t number, ValueSlot to) const;
  bool takes(const ValueType& type) const { return converts_to(sort, type) || sort_of(type) == ValueSort::Integer; }
  Int128 number_of(const ValueType& type, const void* value) const;
};

/// Null if it is none: "timestamp-micros", "io.debezium.time.MicroTimestamp". The result lives as long as the program.
const TimeType* time_type_named(std::string_view name);

}  // namespace weir
