// Avro without a schema registry, as Flink's format "avro" writes it: a message is one value and does not name its schema.
//
//   pipeline.source("bids", Kafka<Bid>{.brokers = …, .topic = "bids", .codec = plain_avro({.schema = kBidSchema})})
//
// A source must have exactly the schema that the messages were written with. Fields are matched with the record's by name.
#pragma once

#include <weir/registry/fixed_schema_codec.hpp>

namespace weir {

enum class AvroEncoding : std::uint8_t { Binary, Json };

struct PlainAvroOptions {
  std::string schema = {};  // as JSON; if it is empty, the schema is derived from the record's type
  AvroEncoding encoding = AvroEncoding::Binary;
  ExtraFields extra_fields = ExtraFields::Refuse;
  MissingFields missing_fields = MissingFields::Refuse;
};

FixedSchema plain_avro_schema(const PlainAvroOptions& options);
inline SharedCodec plain_avro(const PlainAvroOptions& options = {}) { return fixed_schema_codec(plain_avro_schema(options)); }

}  // namespace weir
