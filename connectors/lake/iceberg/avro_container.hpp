// Avro's object container files as Iceberg uses them, with fields that are identified by their attribute `field-id`.
// connectors/avro_framing.hpp has their layout.
#pragma once

#include <weir/lake/table_log.hpp>

namespace weir::lake::iceberg {

/// The accessors throw Failure for a value of another type.
struct AvroValue {
  int id = -1;                        // of a record's field
  Scalar scalar = {};                 // of a primitive; a decimal is its units, and a UUID its 16 bytes
  std::vector<AvroValue> items = {};  // fields or elements; of a map, keys and values in turn

  /// Null if the record has no such field.
  const AvroValue& field(int field_id) const;
  std::optional<std::int64_t> optional_number() const;
  std::int64_t number() const;
  const std::string& bytes() const;
};

/// Throws PermanentFailure that names the file if it is corrupt, or if `visit` throws a Failure. The work is linear in the uncompressed size.
void read_avro_container(std::string_view file, const std::string& name, const std::function<void(const AvroValue&)>& visit);

/// Returns only the metadata, and throws in the same way.
Properties avro_container_metadata(std::string_view file, const std::string& name);

/// Takes encoded records. The metadata must include "avro.schema".
std::string avro_container(Properties metadata, std::span<const std::string> records);

}  // namespace weir::lake::iceberg
