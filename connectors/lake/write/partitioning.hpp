// Assigns rows to partitions. Pure.
//
//   partitioning := (field ("," field)*)?
//   field        := column | ("years" | "months" | "days" | "hours") "(" column ")" | ("bucket" | "truncate") "(" number "," column ")"
//   column       := name ("." name)*          a name may be in backticks
#pragma once

#include <bit>

#include <weir/lake/table_schema.hpp>

namespace weir::lake {

/// Also accepts the singular forms, and the number after the column. Throws PermanentFailure.
std::vector<PartitionField> parse_partitioning(std::string_view text);
std::string to_text(const std::vector<PartitionField>& partitioning);

/// Computes the partition values of rows. A value.
class RowPartitions {
 public:
  /// `rows` describes the rows, and has the stored names of the fields of `table`. A source column that it lacks is NULL.
  RowPartitions(const std::vector<PartitionField>& partitioning, const TableField& table, const ParquetField& rows);

  bool has_all_sources() const;
  /// Returns the values as packed scalars (file_set.hpp), or nothing if the source columns equal those of the previous row.
  std::optional<std::string> of(const ParquetColumn& rows, std::size_t row) const;

 private:
  struct Source {
    Transform transform;
    TableField field = {};
    std::vector<std::size_t> indexes = {};  // from the row down to the column; empty if the rows lack it
    std::int64_t unit_ns = 0;               // of times in the rows

    const ParquetColumn& column_in(const ParquetColumn& rows) const;
  };

  std::vector<Source> sources_;
};

/// Compares two values of a column that is not nested.
inline bool has_equal_values(const ParquetColumn& column, std::size_t a, std::size_t b) {
  if (column.nulls[a] != 0 || column.nulls[b] != 0) return column.nulls[a] == column.nulls[b];
  if (!column.integers.empty()) return column.integers[a] == column.integers[b];
  if (column.reals.empty()) return column.text(a) == column.text(b);
  return std::bit_cast<std::uint64_t>(column.reals[a]) == std::bit_cast<std::uint64_t>(column.reals[b]);
}

}  // namespace weir::lake
