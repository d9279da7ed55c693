// The text forms of Delta's partition values, statistics, durations and deletion vectors.
#pragma once

#include <weir/lake/table_schema.hpp>

namespace weir::lake::delta {

/// Returns NULL if the text is no value of the field's type. A timestamp without an offset is in UTC.
Scalar parse_value(const ParquetField& field, std::string_view text);
/// The value must not be NULL. Times have the form of ISO 8601.
std::string value_text(const ParquetField& field, const Scalar& value);
/// Whether other engines can parse the text of a value: a number must be finite, and a time within the years 1 to 9999.
bool is_portable(const ParquetField& field, const Scalar& value);

/// interval := "interval"? (number unit)+, with units from weeks to nanoseconds
std::optional<std::int64_t> parse_interval_ms(std::string_view text);

/// Decodes the Base85 variant of ZeroMQ's RFC 32.
std::optional<std::string> z85_decoded(std::string_view text);

}  // namespace weir::lake::delta
