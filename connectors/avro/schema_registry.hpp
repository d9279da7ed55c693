// The two requests that Avro needs of a schema registry. Both block, and throw Failure where waiting may help. Any thread.
#pragma once

#include <weir/avro/avro.hpp>
#include <weir/avro/avro_schema.hpp>
#include <weir/objects/http_client.hpp>

namespace weir {

class SchemaRegistry {
 public:
  /// Throws PermanentFailure when the URL cannot be used.
  explicit SchemaRegistry(AvroOptions options);

  /// An error if the registry has no such schema, or one that is not Avro.
  Result<AvroSchema> fetch(std::uint32_t id, const StopSignal& stop) const;
  /// The schema's id, also if the subject has it already. Throws PermanentFailure when the registry does not allow the schema.
  std::uint32_t add(const std::string& subject, const std::string& schema, const StopSignal& stop) const;

 private:
  StoreAnswer send(StoreRequest request, const StopSignal& stop) const;
  std::string refusal(const StoreAnswer& answer) const;

  AvroOptions options_;
  std::string title_;
};

}  // namespace weir
