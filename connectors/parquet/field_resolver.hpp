// A table format identifies the columns of its files by field IDs or physical names, and keeps some values outside of the files. Its
// resolver replaces the matching by name that ParquetFile does otherwise.
#pragma once

#include <optional>

#include <weir/parquet/parquet_column.hpp>

namespace weir {

class FieldResolver {
 public:
  struct Stored {
    std::string_view name;
    int id = -1;  // -1: none
  };

  virtual ~FieldResolver() = default;
  /// Finds a child of a wanted Struct among the fields that the file has in that Struct.
  virtual std::optional<std::size_t> find(const ParquetField& wanted, std::span<const Stored> stored) const = 0;
  /// Returns a column with the one value that a field has in all rows if it is not found, or nothing for NULL.
  virtual std::optional<ParquetColumn> constant(const ParquetField& wanted) const = 0;
};

}  // namespace weir
