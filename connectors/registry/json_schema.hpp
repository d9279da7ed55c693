// JSON with a schema registry, for the values and keys of Kafka's messages:
//
//   hot_items.sink("hot", KafkaTopic{.brokers = …, .topic = "hot", .codec = json_schema({.registry = "http://registry:8081"})});
//
// A sink checks its records against the schema. A source reads them as it reads any JSON, and does not.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/registry/schema_options.hpp>

namespace weir {

SharedCodec json_schema(SchemaOptions options);

}  // namespace weir
