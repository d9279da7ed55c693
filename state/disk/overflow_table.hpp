// An ordered map from bytes to bytes, for the rows of keys that are too large to be paged as a whole. Each row is an entry of the store, so
// a write reads nothing, a lookup reads one block, and a scan reads only its range. Writes go straight to the store's write buffer. The
// store is opened by the first of them.
//
//   key -> value                  if the key is shorter than kCutKeyBytes
//   cut key -> page               otherwise; the records of the page have the rests of the keys (page_codec.hpp)
//
// Keys and values must fit the format of overflow_rows.hpp. Single-threaded; functions throw Failure.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/state/cold_snapshots.hpp>
#include <weir/state/disk_table.hpp>
#include <weir/state/overflow_changes.hpp>
#include <weir/state/restoring_store.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {

class StoredTimeToLive;

class OverflowTable final : public DiskTable {
 public:
  /// A file's index pads all its keys to the longest, so this limit keeps the index below 6% of the file.
  static constexpr std::size_t kCutKeyBytes = 160;

  /// Returns false to end the scan. The arguments are valid only during the call.
  using Visit = std::function<bool(std::string_view key, std::string_view value)>;

  /// `life` is null unless a time to live was declared for this table. A local copy is used only if its values have the same `form`.
  OverflowTable(std::string name, const StateScope& scope, const StoredTimeToLive* life, const std::string& form = {});

  /// Reads one value per key. The value of an absent key is empty.
  void read(std::span<const std::string_view> keys, std::vector<std::string>& values);
  /// Visits the keys from `first` on that start with `prefix`, in order. The scan does not see changes that `visit` makes.
  void scan(std::string_view prefix, std::string_view first, const Visit& visit);
  /// An empty value erases the key.
  void write(std::string_view key, std::string_view value);

  /// Call it after restore() if the rows were converted, so that the next checkpoint does not build on the restored one.
  void break_chain() { snapshots_->break_chain(); }

  bool open_copy(const std::vector<StoreCopy>& copies) override;
  void end_first_round() override { is_from_copy_ = false; }
  void end_round() override;
  void set_terms(const SnapshotTerms& terms) override { terms_ = terms; }
  Relief relieve() override;
  bool is_flushing() const override { return false; }
  const KeyValueStore* store() const override { return rows_.stored.get(); }

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  std::size_t memory_bytes() const override { return rows_.stored ? rows_.stored->held_bytes() : 0; }

 private:
  struct Rows final : SweptStore {
    KeyValueStore& store() const override { return *stored; }
    std::uint64_t version() const override { return commits; }
    std::unique_ptr<StoreScan> scan_rows(const std::string& first) override;
    void add_rows(const StoreScan::Entry& entry, Columns& rows) const override;

    std::unique_ptr<RestoringStore> stored;
    std::uint64_t commits = 0;
  };

  void use_store(std::unique_ptr<KeyValueStore> store);
  void change_store(std::string_view key, std::string_view value);
  void commit();
  void log_changes();

  StateDisk& disk_;
  KeyOwnership ownership_;
  PageCodec codec_;
  StoreCopy copy_;  // without an id
  Rows rows_;
  std::optional<MemoryBudget::Holder> restored_rows_;  // while they are sorted
  std::optional<ColdSnapshots> snapshots_;
  OverflowChanges unlogged_;
  SnapshotTerms terms_;
  std::size_t uncommitted_bytes_ = 0;
  bool continues_chain_;  // the next checkpoint may build on the restored one
  bool is_from_copy_ = false;

  // Scratch space.
  std::vector<std::string_view> cut_keys_;
  std::string record_;
};

}  // namespace weir
