// Protocol Buffers without a schema registry, as generated code and Flink's format "protobuf" write them: a message has no header.
//
//   const auto codec = plain_protobuf({.message = "shop.Bid", .schema_file = "/etc/shop/bids.proto"});
//   pipeline.source("bids", Kafka<Bid>{.brokers = …, .topic = "bids", .codec = codec})
//
// Each task reads the schema's files when it starts. Fields are matched with the record's by name, and the message must have them all.
#pragma once

#include <weir/registry/fixed_schema_codec.hpp>

namespace weir {

/// Which fields that a message does not set are read as absent. All others are read as their default values.
enum class UnsetFields : std::uint8_t {
  ByPresence,  // those that track presence: messages, members of a oneof, and optional fields
  AsFlink,     // messages, empty repeated fields and, only in proto2, scalars
  Defaults,    // none
};

struct PlainProtobufOptions {
  std::string message = {};      // its full name, or the name of its generated Java class; if it is empty, the schema's first message
  std::string schema = {};       // the text of a .proto file; without this and the next, the schema is derived from the record's type
  std::string schema_file = {};  // a .proto file or, with any other extension, a FileDescriptorSet
  std::vector<std::string> import_paths = {};  // folders that are searched for imports, before the folder of `schema_file`
  UnsetFields unset_fields = UnsetFields::ByPresence;
};

FixedSchema plain_protobuf_schema(const PlainProtobufOptions& options);
inline SharedCodec plain_protobuf(const PlainProtobufOptions& options = {}) { return fixed_schema_codec(plain_protobuf_schema(options)); }

}  // namespace weir
