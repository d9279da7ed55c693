#include <weir/avro/schema_registry.hpp>

namespace weir {

Result<AvroSchema> SchemaRegistry::fetch(std::uint32_t id, const StopSignal& stop) const {
  const Result<RegisteredSchema> schema = SchemaRegistry(options_, stop).fetch(SchemaKey{"", id});
  if (!schema) return schema.error();
  return parse_avro_schema(schema->text, schema->imports);
}

std::uint32_t SchemaRegistry::add(const std::string& subject, const std::string& schema, const StopSignal& stop) const {
  return or_fail_permanently(SchemaRegistry(options_, stop).add(subject, registration_of("AVRO", schema, {})));
}

}  // namespace weir
