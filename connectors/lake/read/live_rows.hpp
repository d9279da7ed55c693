// Reads whole rows of a table's data files, without those that are deleted. Calls block. One thread.
#pragma once

#include <weir/lake/table_scan.hpp>

namespace weir::lake {

class PlanDeletes;

class LiveRows {
 public:
  /// All arguments must outlive this object. It reads each delete file at most once.
  LiveRows(TableFolder& folder, const ScanSchema& schema, const ScanPlan& plan);
  ~LiveRows();
  LiveRows(const LiveRows&) = delete;
  LiveRows& operator=(const LiveRows&) = delete;

  /// `rows` is a column of stored_field(schema.root), with partition values and defaults. `live` has the indexes of the remaining rows.
  using Consumer = std::function<void(const ParquetColumn& rows, std::span<const std::uint32_t> live)>;
  /// Reads a file of the plan. Throws PermanentFailure if it is missing or corrupt, or if a column has an unsupported type.
  void read(const ScanFile& file, const Consumer& consume);

 private:
  TableFolder& folder_;
  const ScanSchema& schema_;
  const std::unique_ptr<PlanDeletes> deletes_;
};

}  // namespace weir::lake
