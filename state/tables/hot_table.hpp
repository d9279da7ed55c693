// The interface of a table whose rows can spill to disk. Rows move in pages; a page holds all rows with one key hash, which is usually one
// row or the rows of one key. The table tells its pager (disk/paged_table.hpp) which pages it is about to use, and the pager loads them.
// Pages are evicted only between two calls of the operator, so references stay valid during a call.
//
// A table has no pager until it exceeds its memory. From then on, its size and iteration cover only the resident rows, and the operator
// reaches the other rows through their deadlines: wake() loads the pages whose deadline has passed. Single-threaded.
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

/// The hash by which a page is looked up on disk.
using PageId = std::uint64_t;

enum class PageBy : std::uint8_t {
  Key,        // hash_of() the whole key
  Group,      // its group_hash()
  GroupHalf,  // the upper half of group_hash(), by which SQL partitions rows
};

/// Each page can have two independent deadlines, for example in event time and in processing time.
enum class DueLane : std::uint8_t { First, Second };
inline constexpr DueLane kByWatermark = DueLane::First;
inline constexpr DueLane kByClock = DueLane::Second;

struct DueAt {
  std::int64_t time = 0;
  std::uint64_t order = 0;  // breaks ties between pages with the same time

  friend auto operator<=>(const DueAt&, const DueAt&) = default;
};

/// The deadlines by which a row must be loaded. When the operator handles a deadline, it must postpone it or erase the row.
struct Dues {
  std::array<std::optional<std::int64_t>, 2> times = {};  // by lane
  std::uint64_t order = 0;

  static Dues at(DueLane lane, std::optional<std::int64_t> time, std::uint64_t order = 0);
  /// Keeps the earlier deadline in each lane.
  void add(const Dues& other);
};

/// A borrowed, strided array of hashes.
struct PageHashes {
  const std::uint64_t* first = nullptr;
  std::size_t count = 0;
  std::size_t distance_bytes = sizeof(std::uint64_t);
};

class Pager {
 public:
  virtual ~Pager() = default;

  /// Makes the pages with these hashes resident. Missing pages are read in one batch.
  virtual void fetch(PageHashes hashes) = 0;
  /// Returns a lower bound on the deadlines of the pages on disk, or nothing if they have none.
  virtual std::optional<DueAt> next_due(DueLane lane) const = 0;
  /// Loads the next few hundred pages whose deadline may be at or before `until`. The operator must handle the earliest deadline in the
  /// same call, or it may get the same pages forever. The result is valid until the next wake().
  virtual std::span<const PageId> wake(DueLane lane, std::int64_t until) = 0;
};

class HotTable : public Table {
 public:
  /// Settings and hooks that the operator provides. The hooks run between calls of the operator.
  struct Paging {
    PageBy by = PageBy::Key;
    bool has_dues = false;
    std::function<void()> settle = {};   // moves data that the operator caches into the table, before a flush or an eviction
    std::function<void()> evicted = {};  // called after rows were evicted
    std::string form = {};               // identifies the row format, where the schema alone does not
  };
  Paging paging;

  // For the operator.
  bool is_on_disk() const { return pager_ != nullptr; }
  void fetch(std::uint64_t hash) const {
    if (pager_ != nullptr) [[unlikely]]
      pager_->fetch({&hash, 1});
  }
  /// Accepts any array whose elements have a `hash` member.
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
  /// Records that the restore modified stored rows, so the next checkpoint cannot be incremental.
  void note_rewritten() { rewritten_ = true; }

  // For the pager.
  /// Attaches the pager. From now on changes are tracked, even without checkpoints.
  virtual void page_through(Pager& pager) = 0;
  /// Returns the schema of the table's entry chunks.
  virtual std::string stored_schema() const { return row_schema(); }
  /// Inserts whole pages, and marks them as clean.
  virtual void load(const StateChunk& chunk) = 0;
  /// Removes a page without a tombstone. Returns false and keeps the page if one of its rows changed since the last freeze.
  virtual bool evict(PageId page) = 0;
  /// The hashes of keys erased since the last freeze, without the first `skipped`.
  virtual std::vector<std::uint64_t> erased_hashes(std::size_t skipped) const = 0;
  /// Returns the deadlines of a resident page.
  virtual Dues dues_of(PageId page) = 0;
  /// Returns the deadlines of each row in a chunk that this table wrote.
  virtual std::vector<Dues> dues_of_rows(const StateChunk& chunk) const = 0;
  /// Estimates the memory of the resident rows, including the heap memory that they own.
  virtual std::size_t held_bytes() = 0;
  bool was_rewritten() const { return rewritten_; }

 protected:
  void use(Pager& pager) { pager_ = &pager; }

  /// Calls visit(page) for about `budget` pages that are due.
  template <class Visit>
  void each_woken(DueLane lane, std::int64_t until, std::size_t budget, Visit&& visit) {
    constexpr std::size_t kMostPages = 16'384;  // per call, which then takes a fraction of a second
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
