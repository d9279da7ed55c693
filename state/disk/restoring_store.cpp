#include <weir/state/restoring_store.hpp>

#include <utility>

namespace weir {

RestoringStore::RestoringStore(std::unique_ptr<ColdStore> store, ColdDisk& disk) : store_(std::move(store)), sorter_(disk) {}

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
  constexpr std::uint64_t kWorthAFileBytes = 256 << 10;
  if (sorter_.bytes() == 0) return;
  const bool is_little = sorter_.bytes() < kWorthAFileBytes;
  const bool is_empty = !is_little && !store_->scan({}, "\xff")->next();
  const SortedChanges changes = sorter_.merge(is_empty ? ChangeSorter::Into::EmptyStore : ChangeSorter::Into::AnyStore);
  if (is_little) store_->ColdStore::load(changes);
  else store_->load(changes);
}

}  // namespace weir
