// When the pages of a table are due: timers, the ends of windows, times to live. It lies in the table's store.
//
//   'd' lane time order page -> one byte        numbers of 8 bytes, the highest first; the time's sign bit is flipped
//
// Every page that is due has an entry at that time or before. An entry stays when its page becomes due later, and is put off when its own
// time comes, so a time to live that each record renews costs no write. One thread.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include <weir/state/cold_store.hpp>
#include <weir/state/hot_table.hpp>

namespace weir {

class DueIndex {
 public:
  /// Borrows the store, which may have entries.
  explicit DueIndex(ColdStore& store);

  /// These two change the store, for the caller to commit.
  void add(DueLane lane, DueAt at, PageId page);
  void erase(DueLane lane, DueAt at, PageId page);

  std::optional<DueAt> next(DueLane lane) const;
  /// The pages of the next entries up to a time. The entries stay in the store, so that a copy of it has them, until erase_taken().
  std::vector<PageId> take(DueLane lane, std::int64_t until, std::size_t most = 256);
  /// Returns their pages, which have no entries in these lanes now.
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
  std::unique_ptr<ColdScan> scan_from(const Entry& first);
  static std::optional<Entry> next_of(ColdScan& scan);

  ColdStore& store_;
  std::array<std::optional<Entry>, 2> next_;  // by lane: none before it is left to be taken
  std::vector<Entry> taken_;
};

}  // namespace weir
