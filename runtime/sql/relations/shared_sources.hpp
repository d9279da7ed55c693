// Gives all scans with the same SourceProperties::shared_source one source node (graph/shared_source.hpp). Not thread-safe.
#pragma once

#include <map>

#include <weir/sql/graph_builder.hpp>
#include <weir/sql/scan.hpp>
#include <weir/tables/scan_filters.hpp>

namespace weir::sql {

/// Equal for the tables of one source. Empty if the table has a source of its own.
std::string shared_source_key(const ScannedTable& table);

class SharedSources {
 public:
  /// Adds a scan to its source, and returns the output of the operator that has the table's name. Throws TableError.
  RowStream add(GraphBuilder& builder, const ScannedTable& table, const rows::ReadPlan& plan);
  /// For scans that have separate sources.
  const std::shared_ptr<rows::SharedByScans>& values() const { return values_; }

 private:
  struct Shared {
    NodeId node = 0;
    std::vector<rows::TableRead> reads;
  };

  std::map<std::string, Shared> by_key_;
  std::shared_ptr<rows::SharedByScans> values_ = std::make_shared<rows::SharedByScans>();  // owned with the plans of the scans
};

}  // namespace weir::sql
