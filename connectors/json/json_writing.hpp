// Appends any value as JSON; the mapping is stated in json_format.hpp.
#pragma once

#include <string>
#include <string_view>

#include <weir/connectors/format.hpp>
#include <weir/encoding/json_strings.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

void append_json(std::string& out, const ValueType& type, const void* value, TimeStyle times);

/// Each value with a line feed behind it.
void append_json_lines(std::string& out, const ValueType& type, RecordRun records, TimeStyle times);

namespace detail {

template <Record T>
void append_json(std::string& out, const T& value, TimeStyle times) {
  weir::append_json(out, value_type<T>(), &value, times);
}

}  // namespace detail
}  // namespace weir
