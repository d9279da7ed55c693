#include <weir/avro/avro.hpp>

#include <weir/avro/avro_reading.hpp>
#include <weir/avro/avro_writing.hpp>

namespace weir {

SharedCodec avro(AvroOptions options) {
  const auto schema_of = [](const ValueType& type, const SchemaOptions& given) {
    return avro_schema_text(type, given.name, given.name_field);
  };
  return registry_codec(std::move(options), {"AVRO", "avro()", avro_body_reader, schema_of, avro_body_writer});
}

}  // namespace weir
