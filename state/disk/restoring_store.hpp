// Speeds up the restore of a store. A restore delivers rows unordered and often repeatedly, and each ordinary write would be indexed and
// compacted several times. This wrapper collects the rows in a ChangeSorter instead, and bulk-loads them in key order before the store is
// used in any other way. Single-threaded.
#pragma once

#include <memory>

#include <weir/state/change_sorter.hpp>

namespace weir {

class RestoringStore final : public KeyValueStore {
 public:
  /// Borrows the disk.
  RestoringStore(std::unique_ptr<KeyValueStore> store, StoreFactory& disk);

  /// Runs `restore`, and buffers the changes that it makes.
  void gather(const std::function<void()>& restore);
  /// Spills the buffered changes to disk, which frees held_bytes().
  void set_aside() { sorter_.set_aside(); }
  std::size_t held_bytes() const { return sorter_.bytes() == 0 ? 0 : sorter_.held_bytes(); }
  /// Loads the buffered changes into the store, which takes about a second per million.
  void finish();

  void read(std::span<const std::string_view> keys, std::vector<std::string>& values) override { finished().read(keys, values); }
  std::unique_ptr<StoreScan> scan(std::string first, std::string end) override { return finished().scan(std::move(first), std::move(end)); }
  void change(Change change, std::string_view key, std::string_view value) override;
  void commit() override;

  CopyId begin_copy() override { return finished().begin_copy(); }
  bool await_copy(Duration limit) override { return store_->await_copy(limit); }
  void keep_copies(std::span<const CopyId> wanted) override { store_->keep_copies(wanted); }
  std::uint64_t bytes() const override { return store_->bytes() + sorter_.bytes(); }
  bool is_stalled() const override { return store_->is_stalled(); }

 private:
  KeyValueStore& finished() {
    finish();
    return *store_;
  }

  std::unique_ptr<KeyValueStore> store_;
  ChangeSorter sorter_;
  bool gathers_ = false;
};

}  // namespace weir
