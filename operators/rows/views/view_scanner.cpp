#include <weir/rows/view_scanner.hpp>

#include <algorithm>
#include <map>
#include <utility>

#include <weir/rows/view_order.hpp>

namespace weir::rows {
namespace {

// A unit of work is one test of one short row.
constexpr std::size_t kPageWork = 131'072;  // a few milliseconds
constexpr std::size_t kBlockSortWork = kPageWork / 2;
constexpr std::size_t kRowBytesPerWork = 128;
constexpr std::size_t kMostTestsInOrder = 16;     // a page cannot end within a block that is read in the order of its keys
constexpr Slot kSlotsWithoutIndex = 512;          // scanning them takes a few microseconds
constexpr std::int64_t kMostRankedRows = 10'000;  // a page holds little more, so ranking would save nothing
constexpr Slot kSortedSlots = SortedViewIndex::kBlockSlots;

/// The abbreviated keys that a column may have, with both bounds.
struct KeyInterval {
  std::uint64_t low = 0;
  std::uint64_t high = ~std::uint64_t{0};
};

std::map<std::uint32_t, KeyInterval> key_intervals_of(const ViewScan& scan, const Fields& fields) {
  using enum ColumnTest::Kind;
  std::map<std::uint32_t, KeyInterval> intervals;
  for (const ColumnTest& test : scan.tests) {
    const bool is_upper = test.kind == Less || test.kind == AtMost;
    if (!is_upper && test.kind != Greater && test.kind != AtLeast && test.kind != NotLess && test.kind != NotAtMost) continue;
    const std::uint64_t key = abbreviated_key(test.values.at(0), fields[test.column].type.storage());
    KeyInterval& interval = intervals[test.column];
    interval.low = std::max<std::uint64_t>(interval.low, is_upper ? 1 : key);
    if (is_upper) interval.high = std::min(interval.high, key);
  }
  return intervals;
}

class ViewScanner {
 public:
  ViewScanner(const ScannedRows& view, const ViewScan& scan)
      : view_(view), table_(view.table), scan_(scan), filter_(scan, view.fields), order_(scan.order, view.fields) {}

  ScannedPage page_from(Slot first) && {
    Slot next = kNoSlot;
    if (scan_.columns.empty() && scan_.tests.empty()) rows_ = view_.history.totals_at(view_.snapshot).rows;
    else next = search(first);
    const bool has_enough = rows_ >= scan_.limit;
    next = std::min(next, write_best());
    if (scan_.columns.empty() && rows_ > 0) pack_integer(rows_, page_);
    return {std::move(page_), next < table_.slots() && !has_enough ? std::optional(next) : std::nullopt};
  }

 private:
  using Block = SortedViewIndex::Block;
  struct RankedSlot {
    std::uint64_t rank;
    Slot slot;
  };

  // The functions that return a slot return the first one that they have not covered.

  Slot search(Slot first) {
    if (table_.slots() <= kSlotsWithoutIndex) return visit_all(first, table_.slots());
    const Candidates found = view_.indexes.search(scan_.tests, view_.now);
    if (found.kind == Candidates::Kind::NotYet) return first;
    if (found.kind == Candidates::Kind::These) return visit_listed(found.slots, first, kNoSlot);
    intervals_ = key_intervals_of(scan_, view_.fields);
    while (first < table_.slots() && !is_full()) first = search_block(first);
    return first;
  }

  Slot search_block(Slot first) {
    const Slot end = first + std::min(table_.slots() - first, kSortedSlots - first % kSortedSlots);
    const bool in_order = !scan_.order.empty() && first % kSortedSlots == 0 && filter_.cost() <= kMostTestsInOrder;
    KeyInterval of_order;
    for (const auto& [column, interval] : intervals_) {
      if (in_order && column == scan_.order.front().column) of_order = interval;
      else if (const auto slots = few_slots_in(sorted_block(column, first), interval)) return visit_listed(*slots, first, end);
    }
    const Block* block = in_order ? sorted_block(scan_.order.front().column, first) : nullptr;
    if (block == nullptr) return visit_all(first, end);
    for (const Slot slot : block->added) visit(slot);
    visit_in_order(*block, {std::max<std::uint64_t>(of_order.low, 1), of_order.high});
    if (of_order.low == 0) visit_in_order(*block, {0, 0});
    return end;
  }

  const Block* sorted_block(std::uint32_t column, Slot slot) {
    SortedViewIndex* index = view_.indexes.sorted_by(column, view_.now);
    if (index == nullptr) return nullptr;
    if (index->prepare(slot)) work_ += kBlockSortWork;
    return index->block_of(slot).is_sorted() ? &index->block_of(slot) : nullptr;
  }

  /// Returns nullopt if a scan of the block is faster.
  static std::optional<std::vector<Slot>> few_slots_in(const Block* block, KeyInterval interval) {
    if (block == nullptr) return std::nullopt;
    const auto entries = block->between(interval.low, interval.high);
    if (entries.size() > kSortedSlots / 8) return std::nullopt;
    std::vector<Slot> slots = block->added;
    for (const SortedViewIndex::Entry& entry : entries) {
      if (block->is_current(entry)) slots.push_back(entry.slot);
    }
    std::ranges::sort(slots);
    return slots;
  }

  Slot visit_all(Slot first, Slot end) {
    for (; first < end && !is_full(); ++first) visit(first);
    return first;
  }

  Slot visit_listed(const std::vector<Slot>& ascending, Slot first, Slot end) {
    for (auto slot = std::ranges::lower_bound(ascending, first); slot != ascending.end(); ++slot) {
      if (is_full()) return *slot;
      visit(*slot);
    }
    return end;
  }

  void visit_in_order(const Block& block, KeyInterval interval) {
    const auto entries = block.between(interval.low, interval.high);
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const SortedViewIndex::Entry& entry = entries[scan_.order.front().descending ? entries.size() - 1 - i : i];
      if (is_outranked(order_.rank_of_key(entry.key))) return;
      if (block.is_current(entry)) visit(entry.slot);
    }
  }

  [[gnu::always_inline]] void visit(Slot slot) {
    ++work_;
    if (!table_.is_live(slot)) return;
    const std::string_view row = table_.key(slot).bytes;
    work_ += filter_.cost() * (1 + row.size() / kRowBytesPerWork);
    if (!filter_.passes(row)) return;
    if (scan_.order.empty()) write(slot);
    else offer({order_.rank_of_row(row), slot});
  }

  void write(Slot slot) {
    const std::int64_t count = view_.history.count_at(view_.snapshot, slot);
    rows_ += count;
    if (count == 0 || scan_.columns.empty()) return;
    pack_integer(count, page_);
    filter_.project(table_.key(slot).bytes, page_);
  }

  /// Of equal rows the one in the lower slot wins, as in a stable sort of all pages.
  void offer(RankedSlot row) {
    if (is_outranked(row.rank) || view_.history.count_at(view_.snapshot, row.slot) == 0) return;
    const auto is_before = [this](const RankedSlot& a, const RankedSlot& b) {
      ++work_;
      if (a.rank != b.rank) return a.rank < b.rank;
      const int order = order_.compare(table_.key(a.slot).bytes, table_.key(b.slot).bytes);
      return order != 0 ? order < 0 : a.slot < b.slot;
    };
    if (std::ssize(best_) == scan_.limit) {
      if (!is_before(row, best_.front())) return;
      std::ranges::pop_heap(best_, is_before);
      best_.pop_back();
    }
    best_.push_back(row);
    std::ranges::push_heap(best_, is_before);
  }

  Slot write_best() {
    std::ranges::sort(best_, {}, &RankedSlot::slot);
    for (const RankedSlot& row : best_) {
      if (page_.size() >= kViewPageBytes) return row.slot;
      write(row.slot);
    }
    return kNoSlot;
  }

  bool is_outranked(std::uint64_t rank) const { return std::ssize(best_) == scan_.limit && rank > best_.front().rank; }
  bool is_full() const { return work_ >= kPageWork || page_.size() >= kViewPageBytes || rows_ >= scan_.limit; }

  const ScannedRows& view_;
  const RowTable& table_;
  const ViewScan& scan_;
  ViewFilter filter_;
  PackedRowOrder order_;
  std::map<std::uint32_t, KeyInterval> intervals_;
  std::vector<RankedSlot> best_;  // of an ordered scan: a heap with the last row on top
  std::string page_;
  std::int64_t rows_ = 0;
  std::size_t work_ = 0;
};

}  // namespace

ScannedPage scan_view_page(const ScannedRows& rows, const ViewScan& scan, Slot first) {
  if (scan.order.empty() || scan.limit <= kMostRankedRows) return ViewScanner(rows, scan).page_from(first);
  return ViewScanner(rows, {scan.columns, scan.tests}).page_from(first);
}

}  // namespace weir::rows
