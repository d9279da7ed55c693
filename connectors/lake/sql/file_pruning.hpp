// Applies the filters of a scan to what a table's metadata says of a file or a manifest. One thread.
#pragma once

#include <weir/lake/projection.hpp>
#include <weir/parquet_tables/value_ranges.hpp>
#include <weir/tables/scan_filters.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

class FilePruning {
 public:
  /// `paths` lead from the plan's columns into the projection. The plan and the projection must outlive this object.
  FilePruning(const ReadPlan& plan, const std::vector<FieldPath>& paths, const lake::Projection& projection);

  /// Returns false if no row within the ranges can pass the filters.
  bool operator()(const lake::RangeLookup& lookup);

 private:
  ValueRange range_of(std::uint32_t column, const lake::RangeLookup& lookup) const;
  bool may_hold_for_constants(const Expression& conjunct, const ColumnRanges& ranges);

  const ReadPlan& plan_;
  const lake::Projection& projection_;
  std::vector<const ParquetField*> wanted_;  // for each column of the plan
  std::map<std::string, bool> verdicts_;     // of conjuncts with constants in place of their columns
  /// A runtime filter builds its key set again for each call, unless a caller holds it.
  std::map<const RuntimeFilter*, RuntimeFilter::Keys> keys_;
};

}  // namespace weir::rows
