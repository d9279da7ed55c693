// A restore gives a store all its rows, most of them several times and in no order. Taken one by one, each would be indexed in a write
// buffer and then be compacted several times. So what is restored waits in a ChangeSorter and is loaded in order, at the latest when the
// store is used in any other way. One thread.
#pragma once

#include <memory>

#include <weir/state/change_sorter.hpp>

namespace weir {

class RestoringStore final : public ColdStore {
 public:
  /// Borrows the disk.
  RestoringStore(std::unique_ptr<ColdStore> store, ColdDisk& disk);

  /// Changes that `restore` makes are held back.
  void gather(const std::function<void()>& restore);
  /// Frees held_bytes().
  void set_aside() { sorter_.set_aside(); }
  std::size_t held_bytes() const { return sorter_.bytes() == 0 ? 0 : sorter_.held_bytes(); }
  /// Loads them, which takes about a second for a million.
  void finish();

  void read(std::span<const std::string_view> keys, std::vector<std::string>& values) override { finished().read(keys, values); }
  std::unique_ptr<ColdScan> scan(std::string first, std::string end) override { return finished().scan(std::move(first), std::move(end)); }
  void change(Change change, std::string_view key, std::string_view value) override;
  void commit() override;

  CopyId begin_copy() override { return finished().begin_copy(); }
  bool await_copy(Duration limit) override { return store_->await_copy(limit); }
  void keep_copies(std::span<const CopyId> wanted) override { store_->keep_copies(wanted); }
  std::uint64_t bytes() const override { return store_->bytes() + sorter_.bytes(); }
  bool is_stalled() const override { return store_->is_stalled(); }

 private:
  ColdStore& finished() {
    finish();
    return *store_;
  }

  std::unique_ptr<ColdStore> store_;
  ChangeSorter sorter_;
  bool gathers_ = false;
};

}  // namespace weir
