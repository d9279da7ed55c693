// Up to protocol 5 (Weir 0.21), a message has no schema, and its receiver expects exactly the fields that it knows. This file has those
// fields for every record of that time. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <weir/record/schema.hpp>

namespace weir::wire::legacy {

/// Returns the record's fields in the order of protocol 5. A later record has none.
std::vector<std::string> protocol_5_fields(std::string_view record);
/// Returns the schema with only those fields, at every depth.
Schema protocol_5_schema(Schema schema);

}  // namespace weir::wire::legacy
