#include <weir/state/state_cell.hpp>

#include <weir/state/large_collections.hpp>

namespace weir {

CellContext::CellContext(OperatorState& state, std::function<ProcessingTime()> clock)
    : state_(state), rows_(std::make_shared<KeyRows>()), clock_(std::move(clock)) {}

void CellContext::allow_large_keys(CollectionTable& table, const std::string& name, const StateOptions& options, const EntryType& type) {
  std::erase(large_, &table);
  collections_.push_back(&LargeCollections::declare(*this, table, {name, options, type, clock_}));
}

void CellContext::fetch_collections(PageHashes hashes) const {
  if (state_.scope().disk == nullptr) return;
  for (LargeCollections* collection : collections_) collection->fetch(hashes);
}

void CellContext::begin_record() {
  end_record();
  for (LargeCollections* collection : collections_) collection->begin_record(key_);
}

void CellContext::end_record() {
  if (state_.scope().disk == nullptr) {
    for (LargeCollections* collection : std::exchange(collections_, {})) collection->take_restored();
  }
  for (LargeCollections* collection : collections_) collection->end_record();
}

void CellContext::expire_large_keys(std::size_t budget) {
  end_record();
  if (collections_.empty()) return;
  rows_->leave();
  for (LargeCollections* collection : collections_) collection->expire_some(budget);
}

void detail::fail_without_value() { throw Failure("state was read that has no value for this key; check first: if (handle) ..."); }

}  // namespace weir
