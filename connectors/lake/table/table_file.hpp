// A data file or a delete file, as the metadata of a table describes it. All types are values.
#pragma once

#include <weir/lake/table_schema.hpp>

namespace weir::lake {

/// Describes one primitive field that is not inside a list or a map.
struct ColumnStatistics {
  int id = -1;           // identifies the field in Iceberg
  ColumnPath path = {};  // of stored names; identifies the field in Delta
  std::optional<std::int64_t> bytes = {};
  std::optional<std::int64_t> values = {};  // including NULL and NaN
  std::optional<std::int64_t> nulls = {};
  std::optional<std::int64_t> nans = {};
  /// Inclusive bounds of the values other than NULL and NaN; NULL if unknown. Those of strings and bytes may be truncated.
  Scalar lower = {};
  Scalar upper = {};
};

/// The numbers are those of Iceberg's specification.
enum class FileContent : std::uint8_t { Data, PositionDeletes, EqualityDeletes };

struct TableFile {
  /// As `spec_id` of equality deletes that apply to all partitions. The commit adds a spec without fields if the table has none.
  static constexpr int kAllPartitions = -1;

  std::string path = {};  // relative to the table, or an absolute path or URL; not percent-encoded
  FileContent content = FileContent::Data;
  std::int64_t rows = 0;
  std::int64_t bytes = 0;
  int spec_id = 0;                             // need not be the table's current spec
  std::vector<Scalar> partition = {};          // one transformed value for each field of that spec
  std::vector<ColumnStatistics> columns = {};  // may name fields that were dropped since the file was written
  std::vector<int> equality_ids = {};
  std::vector<std::int64_t> split_offsets = {};  // where its row groups begin
};

}  // namespace weir::lake
