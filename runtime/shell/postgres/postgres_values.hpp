// Values as PostgreSQL's protocol has them: results in its text and binary formats, and parameters as literals of Weir's SQL. Functions
// throw Failure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/rows/data_type.hpp>

namespace weir::shell {

enum class PostgresFormat : std::uint8_t { Text, Binary };

/// `text` is a value of a query's result.
std::string postgres_value(const std::string& text, const rows::DataType& type, PostgresFormat format);

/// Type 0, which the client left open, is taken for text.
std::string parameter_literal(const std::optional<std::string>& value, std::uint32_t type, PostgresFormat format);
/// For planning a statement whose parameters have no values yet.
std::string sample_literal(std::uint32_t type);

std::string text_literal(const std::string& text);

}  // namespace weir::shell
