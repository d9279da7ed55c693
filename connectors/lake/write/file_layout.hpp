// How new files of a table are encoded, named and described, according to its properties. Sinks and compaction share it. A value.
#pragma once

#include <weir/lake/table_log.hpp>
#include <weir/parquet/parquet_writer.hpp>

namespace weir::lake {

/// Begins the name of every file that a sink or its compaction writes.
inline constexpr const char* kFilePrefix = "part-weir-";

class FileLayout {
 public:
  /// Throws PermanentFailure for a property with an invalid value.
  FileLayout(LakeFormat format, const TableDescription& table);

  const ParquetEncoding& encoding() const { return encoding_; }
  const std::string& directory() const { return directory_; }
  std::uint64_t target_bytes() const { return target_bytes_; }

  /// Describes a file with its statistics, and gives it a new path whose last part begins with `prefix`. The caller sets the partition and
  /// stores the bytes. The file's schema must have the stored names of the table's fields.
  TableFile describe(const EncodedParquet& file, const std::string& prefix) const;

 private:
  struct Metrics {
    int id = -1;
    std::size_t bound_length = 0;  // in characters or bytes; 0: only counts
    bool is_text = false;
  };

  void choose_metrics(LakeFormat format, const TableDescription& table);

  ParquetEncoding encoding_;
  std::uint64_t target_bytes_ = 0;
  std::string directory_;                  // empty, or with a slash at the end
  std::map<ColumnPath, Metrics> metrics_;  // by stored names
};

}  // namespace weir::lake
