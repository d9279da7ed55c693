// A table whose rows may leave memory. Rows come and go by the page: all rows whose keys have one hash, mostly a single row or all of one
// key. The table tells its pager which pages it is about to use, and the pager (disk/paged_table.hpp) loads those that are on disk. Pages
// leave only between two calls of the operator, so references hold within a call.
//
// A table has no pager until it outgrows its memory. From then on its size and its walks cover only the rows in memory, and an operator
// learns of the others by their dues: it wakes the pages whose time has come. One thread.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include <weir/state/table.hpp>

namespace weir {

/// A hash that rows on disk are found by.
using PageId = std::uint64_t;

enum class PageBy : std::uint8_t {
  Key,        // hash_of() the whole key
  Group,      // its group_hash()
  GroupHalf,  // the upper half of that, by which SQL deals rows out
};

/// Each page may be due in two ways, such as by the watermark and by the clock.
enum class DueLane : std::uint8_t { First, Second };
inline constexpr DueLane kByWatermark = DueLane::First;
inline constexpr DueLane kByClock = DueLane::Second;

struct DueAt {
  std::int64_t time = 0;
  std::uint64_t order = 0;  // among pages of one time

  friend auto operator<=>(const DueAt&, const DueAt&) = default;
};

/// When a row must be in memory at the latest. Once the operator has been there, the row must be due later or be gone.
struct Dues {
  std::array<std::optional<std::int64_t>, 2> times = {};  // by lane
  std::uint64_t order = 0;

  static Dues at(DueLane lane, std::optional<std::int64_t> time, std::uint64_t order = 0);
  /// Becomes the earlier in each lane.
  void add(const Dues& other);
};

/// Hashes at equal distances. Borrowed.
struct PageHashes {
  const std::uint64_t* first = nullptr;
  std::size_t count = 0;
  std::size_t distance_bytes = sizeof(std::uint64_t);
};

class Pager {
 public:
  virtual ~Pager() = default;

  /// Has the pages with these hashes in memory; those that are not are read together.
  virtual void fetch(PageHashes hashes) = 0;
  /// No page on disk is due before this. Empty: none is due ever.
  virtual std::optional<DueAt> next_due(DueLane lane) const = 0;
  /// Fetches the next some hundred pages that may be due at `until` or before. The operator must do the first thing that is due in the same
  /// call, or it may get the same pages for ever. Valid until the next wake.
  virtual std::span<const PageId> wake(DueLane lane, std::int64_t until) = 0;
};

class HotTable : public Table {
 public:
  /// What the operator adds. The functions are called between its calls.
  struct Paging {
    PageBy by = PageBy::Key;
    bool has_dues = false;
    std::function<void()> settle = {};   // puts into the table what the operator keeps beside it: rows are about to be written or to leave
    std::function<void()> evicted = {};  // rows have left
    std::string form = {};               // what the bytes of rows mean, where their schema does not say it
  };
  Paging paging;

  // For the operator.
  bool is_on_disk() const { return pager_ != nullptr; }
  void fetch(std::uint64_t hash) const {
    if (pager_ != nullptr) [[unlikely]]
      pager_->fetch({&hash, 1});
  }
  /// Of anything whose elements have a `hash`.
  template <class Lookups>
  void fetch_all(const Lookups& lookups) const {
    if (pager_ != nullptr && lookups.size() > 0) [[unlikely]]
      pager_->fetch({&lookups[0].hash, lookups.size(), sizeof lookups[0]});
  }
  std::optional<DueAt> next_on_disk(DueLane lane) const { return pager_ == nullptr ? std::nullopt : pager_->next_due(lane); }
  bool is_due_on_disk(DueLane lane, DueAt until) const {
    const auto next = next_on_disk(lane);
    return next && *next <= until;
  }
  bool is_due_on_disk(DueLane lane, std::int64_t until) const { return is_due_on_disk(lane, {until, ~std::uint64_t{0}}); }
  std::span<const PageId> wake(DueLane lane, std::int64_t until) const {
    return is_due_on_disk(lane, until) ? pager_->wake(lane, until) : std::span<const PageId>();
  }
  /// Stored rows were rewritten as they were restored, so the next checkpoint cannot build on the last.
  void note_rewritten() { rewritten_ = true; }

  // For the pager.
  /// From now on changes are recorded, with or without checkpoints.
  virtual void page_through(Pager& pager) = 0;
  /// Of its chunks of entries.
  virtual std::string stored_schema() const { return row_schema(); }
  /// Takes in whole pages, as unchanged.
  virtual void load(const StateChunk& chunk) = 0;
  /// Drops a page without a tombstone. False, and nothing goes, when one of its rows has changed since the last freeze.
  virtual bool evict(PageId page) = 0;
  /// The hashes of keys erased since the last freeze, without the first `skipped`.
  virtual std::vector<std::uint64_t> erased_hashes(std::size_t skipped) const = 0;
  /// Of a page in memory.
  virtual Dues dues_of(PageId page) = 0;
  /// Of each row of a chunk that it has written.
  virtual std::vector<Dues> dues_of_rows(const StateChunk& chunk) const = 0;
  /// An estimate of the memory that its rows take, with what they own.
  virtual std::size_t held_bytes() = 0;
  bool was_rewritten() const { return rewritten_; }

 protected:
  void use(Pager& pager) { pager_ = &pager; }

  /// Calls visit(page) for about `budget` pages that are due.
  template <class Visit>
  void each_woken(DueLane lane, std::int64_t until, std::size_t budget, Visit&& visit) {
    constexpr std::size_t kMostPages = 16'384;  // in one call: a fraction of a second
    for (std::size_t woken = 0; woken < std::min(budget, kMostPages) && is_due_on_disk(lane, until); ++woken) {
      for (const PageId page : wake(lane, until)) {
        visit(page);
        ++woken;
      }
    }
  }

 private:
  Pager* pager_ = nullptr;
  bool rewritten_ = false;
};

/// HotTable::dues_of_rows for rows that end in a Kept.
std::vector<Dues> expiry_of_rows(const StateChunk& chunk);
Dues expiry_at(std::int64_t expires_ms);

}  // namespace weir
