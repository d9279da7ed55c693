// Avro with a schema registry, for the values and keys of Kafka's messages:
//
//   const auto codec = avro({.registry = "http://registry:8081"});
//   pipeline.source("bids", Kafka<Bid>{.brokers = …, .topic = "bids", .codec = codec})
//
// A source asks for a schema when it first meets its id. A sink registers its records' schema when it starts, or writes by one that is
// agreed on. Both wait while the registry is away.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/registry/schema_options.hpp>

namespace weir {

using AvroOptions = SchemaOptions;

SharedCodec avro(AvroOptions options);

}  // namespace weir
