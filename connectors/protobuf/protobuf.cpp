#include <weir/protobuf/protobuf.hpp>

#include <weir/protobuf/proto_reading.hpp>
#include <weir/protobuf/proto_writing.hpp>

namespace weir {

SharedCodec protobuf(SchemaOptions options) {
  return registry_codec(std::move(options), {"PROTOBUF", "protobuf()", proto_reader, proto_schema_text, proto_writer});
}

}  // namespace weir
