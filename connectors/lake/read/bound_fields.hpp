// A changelog reads the rows that it retracts from the table's files, and finds their columns by name. If a column is dropped and added
// again, the same name gives other values than those that were inserted. The source detects that by storing the field of each name.
#pragma once

#include <weir/lake/projection.hpp>
#include <weir/record/record.hpp>

namespace weir::lake {

struct BoundField {
  std::string column;    // its path, joined with dots
  std::string identity;  // Iceberg's field ID, or Delta's physical name

  friend bool operator==(const BoundField&, const BoundField&) = default;
};
WEIR_LAZY_RECORD(BoundField, column, identity);

/// Returns the fields that the projection reads, including nested ones.
std::vector<BoundField> bound_fields(const Projection& projection, LakeFormat format);
/// Throws PermanentFailure if a column is in both lists, but with different fields.
void require_same_fields(const std::vector<BoundField>& before, const std::vector<BoundField>& now);

}  // namespace weir::lake
