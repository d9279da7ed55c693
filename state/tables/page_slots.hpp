// Maps each page to the slots of its rows, oldest first, for tables whose pages have many rows with different hashes. The slots form a
// circular list, which pages with the same lower 32 bits of their ids share. A value; single-threaded.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/state/slot_index.hpp>

namespace weir {

class PageSlots {
 public:
  static constexpr std::size_t kBytesPerSlot = 2 * sizeof(std::uint32_t) + SlotIndex::kBytesPerSlot;  // an upper bound

  void add(std::uint64_t page, std::uint32_t slot);
  void remove(std::uint64_t page, std::uint32_t slot);
  void find_all(std::uint64_t page, std::vector<std::uint32_t>& slots) const;

 private:
  struct Links {
    std::uint32_t earlier = SlotIndex::kNone;
    std::uint32_t later = SlotIndex::kNone;
  };

  SlotIndex oldest_;
  std::vector<Links> links_;  // by slot
};

}  // namespace weir
