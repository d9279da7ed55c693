// Avro with a schema registry, for the values of Kafka's messages:
//
//   const auto codec = avro({.registry = "http://registry:8081"});
//   pipeline.source("bids", Kafka<Bid>{.brokers = …, .topic = "bids", .codec = codec})
//
//   message := 0 id:u32 value       big-endian; the registry has the value's schema under that id
//
// A source asks for a schema when it first meets its id, and a sink registers its records' schema when it starts. Both wait while the
// registry is away.
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/secret.hpp>

namespace weir {

struct AvroOptions {
  std::string registry = {};  // the URL of Confluent's API or one like it
  std::string user = {};      // for HTTP's basic authentication
  Secret password = {};
  std::string authorities = {};  // PEM file for https; empty: those of the system
  std::string subject = {};      // under which a sink registers; empty: TOPIC-value
  std::string name = "Record";   // of a sink's record in its schema, with its namespace if it has one
};

SharedCodec avro(AvroOptions options);

}  // namespace weir
