// Reads messages of Protocol Buffers into records, by way of libprotobuf's dynamic messages. The manual has the types.
//
//   body    := indexes message
//   indexes := 0 | count index*      zigzag varints: the path to the message's type among those of its file; 0 alone is the first
#pragma once

#include <weir/registry/schema_format.hpp>

namespace weir {

Result<std::unique_ptr<BodyReader>> proto_reader(const RegisteredSchema& schema, const ValueType& type, const ReadingRules& rules);

}  // namespace weir
