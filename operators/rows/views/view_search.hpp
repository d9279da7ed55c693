// Finds the rows of a materialized view that have given values, in a table whose keys are whole rows. A set of columns gets a hash index
// when a query first filters by it, so views that are only scanned pay nothing. Indexes exist only in memory. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/rows/row_table.hpp>
#include <weir/rows/view_sorted_index.hpp>

namespace weir::rows {

/// The slots whose rows may pass a filter.
struct Candidates {
  enum class Kind : std::uint8_t {
    All,
    These,
    NotYet,  // an index is still being built; each search adds a part
  };
  Kind kind = Kind::All;
  std::vector<Slot> slots = {};  // ascending
};

class ViewIndexes {
 public:
  /// Both arguments must outlive this object.
  ViewIndexes(const RowTable& table, const Fields& fields) : table_(table), fields_(fields) {}
  ViewIndexes(const ViewIndexes&) = delete;
  ViewIndexes& operator=(const ViewIndexes&) = delete;

  /// Call these after an entry is added to the table, and before one is removed.
  void add(Slot slot) {
    for (Index& index : indexes_) link(index, slot);
    for (auto& [column, sorted] : sorted_) sorted.index.add(slot);
  }
  void remove(Slot slot) {
    for (Index& index : indexes_) unlink(index, slot);
  }

  Candidates search(const std::vector<ColumnTest>& tests, ProcessingTime now);
  /// Returns null if there is no room for another index. Valid until the next call.
  SortedViewIndex* sorted_by(std::uint32_t column, ProcessingTime now);
  void drop_unused(ProcessingTime now);

 private:
  /// A chained hash table of slots.
  struct Index {
    struct Link {
      Slot previous = kNoSlot;
      Slot next = kNoSlot;
    };
    ColumnList columns;  // ascending
    RowSplitter splitter;
    ProcessingTime used = {};
    std::vector<Slot> chains = {};  // the first slot of each chain; the size is a power of two
    std::vector<Link> links = {};   // by slot; later slots are not indexed yet

    Slot& chain_of(std::uint64_t hash) { return chains[hash & (chains.size() - 1)]; }
    Slot& chain_of_row(std::string_view row);
  };

  struct Sorted {
    SortedViewIndex index;
    ProcessingTime used;
  };

  Index* index_for(const ColumnList& columns, ProcessingTime now);
  /// Indexes some more slots. Returns true when all are indexed.
  bool build_on(Index& index);
  void link(Index& index, Slot slot);
  void unlink(Index& index, Slot slot);

  const RowTable& table_;
  const Fields& fields_;
  std::vector<Index> indexes_;
  std::map<std::uint32_t, Sorted> sorted_;  // by column
};

}  // namespace weir::rows
