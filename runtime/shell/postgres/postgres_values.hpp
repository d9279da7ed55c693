// Values as PostgreSQL's protocol has them: results in its text and binary formats, and parameters as literals of Weir's SQL. Functions
// throw Failure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/rows/data_type.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::shell {

enum class PostgresFormat : std::uint8_t { Text, Binary };

/// `text` is a value of a query's result. `zone` is the session's.
std::string text_value(const std::string& text, const rows::DataType& type, const rows::TimeZone& zone);
std::string binary_value(const std::string& text, const rows::DataType& type);

/// Type 0, which the client left open, gives a text literal, which takes its type from its context.
std::string parameter_literal(const std::optional<std::string>& value, std::uint32_t type, PostgresFormat format);
/// For planning a statement whose parameters have no values yet.
std::string sample_literal(std::uint32_t type);

std::string text_literal(const std::string& text);

}  // namespace weir::shell
