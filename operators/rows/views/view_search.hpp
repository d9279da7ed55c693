// Finds the rows of a materialized view that have certain values, in a table whose keys are whole rows. A column gets a hash index when a
// query first asks for its values, so views that are only read whole pay nothing. Indexes are in memory only. One thread.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/rows/row_table.hpp>

namespace weir::rows {

/// A filter as view_rows.hpp has it. Borrows its bytes and the fields.
class ViewFilter {
 public:
  struct Wanted {
    std::uint32_t column = 0;
    std::vector<std::string_view> values = {};  // packed, ascending
  };

  /// Throws Failure.
  ViewFilter(std::string_view bytes, const Fields& fields);

  const std::vector<Wanted>& wanted() const { return wanted_; }
  bool passes(std::string_view row) const;

 private:
  const Fields* fields_;
  std::vector<Wanted> wanted_;
};

/// The slots whose rows may pass a filter.
struct Candidates {
  enum class Kind : std::uint8_t {
    All,
    These,
    NotYet,  // an index is being built, a part with each search
  };
  Kind kind = Kind::All;
  std::vector<Slot> slots = {};  // ascending
};

class ViewIndexes {
 public:
  /// Both outlive it.
  ViewIndexes(const RowTable& table, const Fields& fields) : table_(table), fields_(fields) {}
  ViewIndexes(const ViewIndexes&) = delete;
  ViewIndexes& operator=(const ViewIndexes&) = delete;

  /// After the table has got an entry, and before it loses one.
  void add(Slot slot) {
    for (Index& index : indexes_) link(index, slot);
  }
  void remove(Slot slot) {
    for (Index& index : indexes_) unlink(index, slot);
  }

  Candidates search(const ViewFilter& filter, ProcessingTime now);
  void drop_unused(ProcessingTime now);

 private:
  /// The slots whose values have one hash are a chain.
  struct Index {
    struct Link {
      Slot previous = kNoSlot;
      Slot next = kNoSlot;
    };
    std::uint32_t column = 0;
    ProcessingTime used = {};
    std::vector<Slot> chains = {};  // their first slots; a power of two
    std::vector<Link> links = {};   // by slot; later slots are not indexed yet

    Slot& chain_of(std::string_view value);
  };

  Index* index_of(std::uint32_t column);
  /// Whether it has all slots now.
  bool build_on(Index& index);
  void link(Index& index, Slot slot);
  void unlink(Index& index, Slot slot);

  const RowTable& table_;
  const Fields& fields_;
  std::vector<Index> indexes_;
};

}  // namespace weir::rows
