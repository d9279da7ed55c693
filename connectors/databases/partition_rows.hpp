// The rows that a partition had, as a condition on one column. A value. Savepoints hold the packed form:
//
//   rows := column lower upper value*       a packed row; NULL is no limit
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace weir::databases {

/// The texts are those of table_definition.hpp.
struct PartitionRows {
  std::uint32_t column = 0;               // its position in the table's definition
  std::optional<std::string> lower = {};  // inclusive
  std::optional<std::string> upper = {};  // exclusive
  std::vector<std::string> values = {};   // if there are any, the column has one of them

  std::string packed() const;
  static PartitionRows unpacked(std::string_view packed);
  /// In SQL. `name` is that of the column, quoted.
  std::string condition(const std::string& name, const auto& literal_of) const {
    std::string text = name + " IS NOT NULL";
    if (lower) text += " AND " + name + " >= " + literal_of(*lower);
    if (upper) text += " AND " + name + " < " + literal_of(*upper);
    for (const std::string& value : values) text += (&value == values.data() ? " AND " + name + " IN (" : ", ") + literal_of(value);
    return values.empty() ? text : text + ")";
  }
};

}  // namespace weir::databases
