#include <weir/state/restoring_store.hpp>

#include <utility>

namespace weir {

RestoringStore::RestoringStore(std::unique_ptr<KeyValueStore> store, StoreFactory& disk) : store_(std::move(store)), sorter_(disk) {}

void RestoringStore::gather(const std::function<void()>& restore) {
  gathers_ = true;
  restore();
  gathers_ = false;
}

void RestoringStore::change(Change change, std::string_view key, std::string_view value) {
  if (gathers_) sorter_.add({change, key, value});
  else finished().change(change, key, value);
}

void RestoringStore::commit() {
  if (!gathers_) store_->commit();
  else if (sorter_.is_full()) finish();
}

void RestoringStore::finish() {
  if (sorter_.bytes() == 0) return;
  store_->load(sorter_.merge(store_->bytes() == 0 ? ChangeSorter::Into::EmptyStore : ChangeSorter::Into::AnyStore));
}

}  // namespace weir
