// A batch on its way to a combiner (combiner.hpp). Its sender has chosen the receiver of each record, so that user code runs only in tasks.
// It never leaves its process, and is never stored.
#pragma once

#include <weir/dataflow/batch.hpp>

namespace weir {

class RoutedBatch final : public AnyBatch {
 public:
  std::size_t size() const override { return targets.size(); }
  const RecordType& type() const override { return records->type(); }

  BatchPtr records;
  std::vector<std::uint32_t> targets;
};

}  // namespace weir
