// The strict mode of JSON, for requests and answers rather than rows of data. It differs from the mapping in json_format.hpp so:
//
//   writing   absent optionals are left out, members are sorted by name, and a real always has a fraction or an exponent
//   reading   an absent member keeps its default; null is only an absent optional in a list; 2.0 is no integer;
//             unknown members can be refused
#pragma once

#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

std::string strict_json(const ValueType& type, const void* value);

enum class UnknownMembers : std::uint8_t { Ignore, Refuse };

/// Maps have text keys. The Error is one short line that names the field: "options.input: expected a string, found true".
Result<void> read_strict_json(std::string_view text, const ValueType& type, void* value, UnknownMembers unknown);

}  // namespace weir
