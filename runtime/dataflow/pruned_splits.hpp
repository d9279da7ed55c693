// For an AnySource that does not list the splits of which its readers would drop every record, such as the partitions that a filter excludes.
#pragma once

#include <weir/dataflow/source.hpp>

namespace weir {

class PrunedSplits {
 public:
  virtual ~PrunedSplits() = default;

  /// A checkpoint may have begun such a split, under another filter or an earlier release. The split then counts as read to its end.
  virtual bool is_pruned(const std::string& split) const = 0;
};

}  // namespace weir
