// Indexes a table's pages by their next deadline: a timer, a window end or an expiry. The index is kept in the table's store.
//
//   'd' lane time order page -> one byte        8-byte big-endian numbers; the time's sign bit is flipped
//
// Every page with a deadline has an entry at or before it. When a deadline moves later, the entry is updated only once its old time is
// reached, so a time to live that every record renews costs no writes. Single-threaded.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include <weir/state/hot_table.hpp>
#include <weir/state/key_value_store.hpp>

namespace weir {

class DueIndex {
 public:
  /// Borrows the store, which may already contain entries.
  explicit DueIndex(KeyValueStore& store);

  /// These two functions write to the store, and the caller must commit.
  void add(DueLane lane, DueAt at, PageId page);
  void erase(DueLane lane, DueAt at, PageId page);

  std::optional<DueAt> next(DueLane lane) const;
  /// Returns the pages of the next entries up to `until`. The entries remain in the store, and so in its copies, until erase_taken().
  std::vector<PageId> take(DueLane lane, std::int64_t until, std::size_t most = 256);
  /// Returns the pages of the erased entries, which are now unindexed in those lanes.
  std::vector<std::pair<DueLane, PageId>> erase_taken();
  std::size_t taken() const { return taken_.size(); }

 private:
  struct Entry {
    DueLane lane = DueLane::First;
    DueAt at;
    PageId page = 0;

    friend auto operator<=>(const Entry&, const Entry&) = default;
  };

  static std::string key_of(const Entry& entry);
  std::unique_ptr<StoreScan> scan_from(const Entry& first);
  static std::optional<Entry> next_of(StoreScan& scan);

  KeyValueStore& store_;
  std::array<std::optional<Entry>, 2> next_;  // by lane: the earliest entry that may not have been taken yet
  std::vector<Entry> taken_;
};

}  // namespace weir
