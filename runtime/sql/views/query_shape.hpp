// Separates the text of a query from its literals, so that queries that differ only in their values can share a plan. It takes linear time,
// and knows only quotes. A literal that it finds is never trusted unless the parser has found the same one (query_parameters.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/data_type.hpp>

namespace weir::sql {

struct QueryLiteral {
  std::uint32_t begin = 0;  // offsets in the query's text
  std::uint32_t end = 0;
  std::optional<std::string> text = {};    // without quotes; empty for NULL
  rows::TypeId type = rows::TypeId::Null;  // Decimal for a number; Null for a string, which takes the type of its context
  std::uint32_t parameter = 0;             // N of `$N`; the caller fills in its text and type
  bool is_array = false;                   // a parameter that is declared as an array of that type
};

struct QueryShape {
  std::string text;
  std::vector<QueryLiteral> literals;
};

QueryShape shape_of_query(std::string_view query);

}  // namespace weir::sql
