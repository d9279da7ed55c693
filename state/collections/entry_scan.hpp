// Iterates over a range of one key's overflow entries in either direction. It copies them in blocks that grow as it proceeds, so a short
// scan reads little, a long one holds little memory, and the caller may use the store between two entries.
//
// The store scans only forwards. A backward scan therefore bisects its range until the upper part fits in a block, which takes a
// logarithmic number of seeks. Borrows the entries and the key. Single-threaded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/state/overflow_entries.hpp>

namespace weir {

class EntryScan {
 public:
  /// Whole is Forward for a caller that will not stop early.
  enum class Order : std::uint8_t { Whole, Forward, Backward };
  /// Both ends are inclusive.
  struct Bounds {
    std::string_view least;
    std::string_view greatest;
    std::uint64_t entries = 0;  // an estimate
  };
  struct Entry {
    std::string_view position;
    std::string_view value;
  };

  EntryScan(OverflowEntries& entries, const StateKey& key, const Bounds& bounds, Order order);

  /// Returns the next entry, which is valid until the next call, or nothing at the end.
  std::optional<Entry> next();

 private:
  /// A part of the range that is still to be read. It ends where the next part begins, and the last one at end_.
  struct Part {
    std::string first;
    std::optional<std::string> block_end = {};  // the last position of a full block that was read from `first`
  };
  struct Copied {
    std::size_t at = 0;  // the offset of the position in bytes_; the value follows it
    std::size_t position_bytes = 0;
    std::size_t value_bytes = 0;
  };

  Entry entry_of(const Copied& copied) const;
  bool read_block(std::string_view first);
  void read_forward();
  void read_backward();

  OverflowEntries& entries_;
  const StateKey& key_;
  Order order_;
  std::vector<Part> parts_;
  std::string end_;
  std::size_t returned_ = 0;
  bool was_empty_ = false;  // the last block that was read
  std::string bytes_;
  std::vector<Copied> block_;  // the next entry is the last
};

}  // namespace weir
