// Converts values for the PostgreSQL protocol: results to its binary format, and parameters to literals of Weir's SQL. The
// functions throw Failure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/rows/data_type.hpp>

namespace weir::shell {

enum class PostgresFormat : std::uint8_t { Text, Binary };

/// `text` is a value of a query's result.
std::string binary_value(const std::string& text, const rows::DataType& type);

/// Type 0 (unspecified by the client) produces a string literal, which takes its type from its context.
std::string parameter_literal(const std::optional<std::string>& value, std::uint32_t type, PostgresFormat format);
/// Returns a placeholder literal, for planning a statement whose parameters are not bound yet.
std::string sample_literal(std::uint32_t type);

}  // namespace weir::shell
