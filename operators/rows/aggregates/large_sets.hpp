// The values that DISTINCT has seen, for the groups of a GroupTable on disk whose sets have outgrown their bags. Such a group is a large
// key (large_keys.hpp) with one row for each value and lane, so a row of the input costs one lookup. The group's other bags stay as they are.
//
//   head     := nothing
//   position := hash lane value        4 bytes of the value's hash, so that long values differ early, and 4 of the lane's id; big-endian
//   value    := count                  int64; always 1 for append-only input
//
// For append-only input, recent values are cached until the state memory is short. Not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include <weir/rows/aggregator.hpp>
#include <weir/rows/large_keys.hpp>
#include <weir/state/memory_budget.hpp>

namespace weir::rows {

class LargeSets {
 public:
  /// `lanes` are those of DISTINCT, and are borrowed.
  LargeSets(OperatorState& state, const std::string& table, std::span<const Lane> lanes, RowType::Signs signs);

  /// Begins a batch with the keys of its groups.
  void fetch(std::span<const RowKey> keys);
  /// Call it for each group before rows are added to it. Returns false if its sets are still in its bags.
  bool attach(const RowKey& key, const Bags& bags);
  bool are_too_large(const Bags& bags) const;
  /// Copies a group's sets out of its bags. The caller must then give the group empty sets, and attach it.
  void move_in(const RowKey& key, const Bags& bags);
  void erase(const RowKey& key);

  bool has_attached_groups() const { return !attached_.empty(); }
  bool is_attached(const Bags& bags) const { return attached_.contains(&bags); }
  /// Applies the rows of attached groups to one lane. Sets their weights to 1 where a value appears, to -1 where it disappears, and
  /// otherwise to 0.
  void add(const Lane& lane, const Group* groups, std::span<const HashedValue> values, std::span<Sign> weights);

  /// With state in memory, visits the restored values of the lanes that still exist; see LargeKeys.
  void take_restored(const std::function<void(const RowKey&, const Lane&, std::string_view value, std::int64_t count)>& visit);

 private:
  /// A distinct value of one group in the batch.
  struct Wanted {
    Slot large = kNoSlot;
    std::size_t first_row = 0;
    std::size_t position_end = 0;  // in positions_
    std::int64_t stored = 0;
    std::int64_t count = 0;
  };

  /// Returns true if the value is known to be in the set. Otherwise the caller must add it.
  bool is_cached(Slot large, const Lane& lane, std::string_view value);
  void clear_cache();
  void list_wanted(const Lane& lane, const Group* groups, std::span<const HashedValue> values, std::span<Sign> weights);
  void put(const LargeKeys::Place& place, std::int64_t count);

  std::span<const Lane> lanes_;
  bool appends_;
  LargeKeys keys_;
  std::unordered_map<const Bags*, Slot> attached_;
  MemoryBudget* budget_;  // null with state in memory
  std::optional<MemoryBudget::Holder> cache_memory_;
  MarkedValues cache_;  // the group's key, the lane's id and the value
  std::size_t cached_values_ = 0;

  // Scratch space for add().
  std::vector<Wanted> wanted_;
  SlotIndex wanted_index_;
  std::vector<std::uint32_t> wanted_by_row_;
  std::string positions_;
  std::string cached_;
  std::vector<LargeKeys::Place> places_;
};

}  // namespace weir::rows
