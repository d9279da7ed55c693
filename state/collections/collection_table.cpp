#include <weir/state/collection_table.hpp>

#include <weir/state/large_collections.hpp>

namespace weir {

CollectionTable::CollectionTable() = default;
CollectionTable::~CollectionTable() = default;

void CollectionTable::note_loaded(const StateChunk& chunk) {
  if (large_keys_) large_keys_->note_loaded(chunk);
}

void CollectionTable::before_freeze() {
  if (large_keys_) large_keys_->take_restored();
}

}  // namespace weir
