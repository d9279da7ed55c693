// A shuffle divides each batch among its receivers, and a call costs about as much as a hundred records. Small batches of one edge are
// therefore merged again before they are processed or divided further.
#pragma once

#include <weir/dataflow/batch.hpp>

namespace weir {

/// A batch with fewer records is a fragment, which is worth copying into a larger one.
constexpr std::size_t kFragmentRecords = 128;

inline bool can_merge(const AnyBatch& one, const AnyBatch& other) {
  return one.origin.watermark == other.origin.watermark && one.origin.split_number == other.origin.split_number;
}

/// Moves the records behind those of `into`. Records of several splits have no position, so that no message names the wrong split.
void merge_batch(AnyBatch& from, AnyBatch& into);

}  // namespace weir
