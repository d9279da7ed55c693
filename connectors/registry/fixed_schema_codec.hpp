// A codec for messages that do not name their schema, because producers and consumers have agreed on one. It needs no registry, and a
// message is only its body.
#pragma once

#include <weir/registry/schema_format.hpp>

namespace weir {

/// Both functions throw PermanentFailure if the schema cannot be loaded or does not fit the type. Their results borrow the type.
struct FixedSchema {
  std::function<std::unique_ptr<BodyReader>(const ValueType& type, std::optional<TimeUnit> time_unit)> reader;
  std::function<BodyWriter(const ValueType& type)> writer;
};

SharedCodec fixed_schema_codec(FixedSchema schema);

}  // namespace weir
