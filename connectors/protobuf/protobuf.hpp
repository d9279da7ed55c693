// Protocol Buffers with a schema registry, for the values and keys of Kafka's messages:
//
//   pipeline.source("bids", Kafka<Bid>{.brokers = …, .topic = "bids", .codec = protobuf({.registry = "http://registry:8081"})})
//
// Records are those of WEIR_RECORD, and their fields are matched by name with the schema that the registry has. No code is generated.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/registry/schema_options.hpp>

namespace weir {

SharedCodec protobuf(SchemaOptions options);

}  // namespace weir
