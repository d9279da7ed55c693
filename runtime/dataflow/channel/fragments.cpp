#include <weir/dataflow/fragments.hpp>

#include <algorithm>

namespace weir {

void merge_batch(AnyBatch& from, AnyBatch& into) {
  Origin& origin = into.origin;
  if (origin.split && (!from.origin.split || *from.origin.split != *origin.split)) origin.split.reset();
  origin.position = std::min(origin.position, from.origin.position);
  if (from.origin.read_ns != 0 && (origin.read_ns == 0 || from.origin.read_ns < origin.read_ns)) origin.read_ns = from.origin.read_ns;
  from.type().append(from, into);
}

}  // namespace weir
