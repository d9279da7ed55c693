// Values in the text and binary formats of the PostgreSQL protocol. The functions throw Failure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include <weir/rows/datum.hpp>
#include <weir/rows/time_zone.hpp>
#include <weir/sql/postgres_types.hpp>

namespace weir::shell {

enum class PostgresFormat : std::uint8_t { Text, Binary };

/// An empty list means text for all values, and a single format applies to all.
using PostgresFormats = std::vector<PostgresFormat>;

inline PostgresFormat format_at(const PostgresFormats& formats, std::size_t index) {
  return formats.empty() ? PostgresFormat::Text : formats[std::min(index, formats.size() - 1)];
}

/// The settings that the text of a value depends on.
struct ValueStyle {
  sql::PortDialect dialect = sql::PortDialect::Postgres;
  rows::TimeZone zone = {};

  /// The value must not be NULL.
  std::string encode(const rows::Datum& value, const rows::DataType& type, PostgresFormat format) const;
};

/// Converts a parameter from the binary format to the text format. `type` is 0 or an OID that Weir knows.
std::string text_of_binary_parameter(const std::string& bytes, sql::Oid type);

}  // namespace weir::shell
