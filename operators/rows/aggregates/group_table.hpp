// The state of an aggregating operator: for each key a head, the cells of its aggregates, and their bags. Heads and cells are the entries
// of a RowTable. Bags live in memory, and their journals are written to a second table before each checkpoint or flush.
//
//   "groups"       key -> rows time time cell*          int64s; the cells are those of cell_aggregators.cpp
//   "values"       key 0 -> checkpoint piece            4 bytes after the group's key number the pieces of its journal (bags.hpp). When the
//                  key n -> piece                       pieces outgrow the bags they are rewritten; `checkpoint`, 8 bytes, says when,
//                                                       or is a hash of small bags that were written between checkpoints
//   "aggregates"   the identity and shape of each call, the offset of its cell, and the number of its lanes
//
// The calls may therefore differ from the stored ones. Each takes over the state of the stored call with the same identity and shape, or
// of the call in its place if that was edited (edited_aggregate.hpp), or
// else starts empty. The names of the first two tables end in the packed_shape() of the key, so keys of other types are never misread. Not
// thread-safe.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/aggregates.hpp>
#include <weir/rows/large_sets.hpp>
#include <weir/rows/row_table.hpp>
#include <weir/rows/unpacked_slots.hpp>

namespace weir::rows {

struct GroupHead {
  std::int64_t rows = 0;                   // rows added minus rows retracted
  std::array<std::int64_t, 2> times = {};  // for the operator's own use
};

/// The group must belong to a GroupTable or a SpareGroups.
inline GroupHead& head_of(Group group) { return *(reinterpret_cast<GroupHead*>(group.cells) - 1); }

/// Temporary groups outside the state, into which other groups are merged.
class SpareGroups {
 public:
  explicit SpareGroups(const Aggregates& aggregates) : aggregates_(aggregates) {}

  /// Returns empty groups, which are valid until the next call.
  std::span<const Group> make(std::size_t count);
  /// The head and the cells of each group, one group after the other.
  std::span<const std::int64_t> words() const { return words_; }

 private:
  const Aggregates& aggregates_;
  std::vector<std::int64_t> words_;
  std::vector<std::unique_ptr<Bags>> bags_;
  std::vector<Group> groups_;
};

/// Merges both the aggregates and the row counts.
void merge_groups(Aggregates& aggregates, Group to, Group from);
void merge_groups_but_for_values(Aggregates& aggregates, Group to, Group from);

struct StoredAggregates;

class GroupTable {
 public:
  struct Options {
    Fields key;
    // As in RowTable::Options.
    std::function<void(Slot, const RowKey&, const GroupHead&)> forgetting = {};
    std::function<void(Slot, const RowKey&, const GroupHead&)> restored = {};
    // As in RowTable::OnDisk.
    bool by_partition = false;
    std::function<RowTable::Due(const GroupHead&)> due = {};
    std::string form = {};
    bool moves_large_sets = false;  // on disk, to LargeSets; groups must then not be merged
    bool packs_small_bags = false;  // pack_oldest() may free bags, and keep only their journals
  };

  /// Declares the state. The context and the aggregates must outlive the table.
  GroupTable(OperatorContext& context, Aggregates& aggregates, Options options);
  GroupTable(const GroupTable&) = delete;
  GroupTable& operator=(const GroupTable&) = delete;

  /// Call these from the Operator functions of the same names.
  void catch_up();
  void before_snapshot(CheckpointId checkpoint);

  std::size_t size() const { return groups_->size(); }
  const RowTable& groups() const { return *groups_; }
  /// Call it at the start of each batch.
  void prefetch(std::span<const RowKey> keys) {
    pack_oldest();
    if (large_sets_) prepare_large_sets(keys);
    groups_->prefetch(keys);
    if (values_->is_on_disk()) fetch_pieces(keys);
  }
  /// Invalidates all Groups, as prefetch() does. Call it between the steps of a scan.
  void pack_oldest();
  /// Also returns whether the group is new. A group keeps its slot until it is erased.
  std::pair<Slot, bool> find_or_add(const RowKey& key);
  void erase(Slot slot);

  RowKey key(Slot slot) const { return groups_->key(slot); }
  /// Returns a group for reading only.
  Group look(Slot slot) const { return group_at(const_cast<char*>(groups_->value(slot).data()), slot); }
  /// Returns a group for writing. Changes must be made before the operator's call returns.
  Group edit(Slot slot) {
    if (saves_bags_) prepare_edit(slot);
    return group_at(groups_->edit(slot).data(), slot);
  }

 private:
  /// The bags of a group, and what the table "values" holds for them.
  struct Kept {
    std::unique_ptr<Bags> bags;
    std::uint32_t pieces = 0;
    std::size_t stored_bytes = 0;
    std::uint64_t key_hash = 0;
    CheckpointId rewritten = 0;
  };
  /// A set of slots.
  struct SlotList {
    std::vector<Slot> slots;
    std::vector<bool> has;
  };

  Group group_at(char* value, Slot slot) const { return {value + sizeof(GroupHead), has_bags_ ? bags_of(slot) : nullptr}; }
  /// Bags that are on disk or packed are loaded on first use.
  Bags* bags_of(Slot slot) const {
    if (!kept_[slot].bags) [[unlikely]]
      load_bags(slot);
    return kept_[slot].bags.get();
  }
  RowTable::OnDisk on_disk(const Options& options);
  void fetch_pieces(std::span<const RowKey> keys) const;
  void take_restored();
  void prepare_large_sets(std::span<const RowKey> keys);
  void take_restored_sets();
  void prepare_edit(Slot slot);
  void save_edited(CheckpointId checkpoint);
  void pack_if_small(Slot slot);
  static void note(Slot slot, SlotList& list);
  static std::vector<Slot> take(SlotList& list);

  std::vector<const Aggregates::Part*> match_parts(const StoredAggregates& stored);
  void convert_cells(Slot slot, std::span<const Aggregates::Part* const> sources);
  RowKey piece_key(Slot slot, std::uint32_t number) const;
  void load_bags(Slot slot) const;
  void save_bags(Slot slot, CheckpointId checkpoint);
  void add_pieces(Slot slot, std::string_view journal);
  void erase_pieces(Slot slot);

  OperatorContext& context_;
  Aggregates& aggregates_;
  const bool has_bags_;
  const bool may_page_;
  const bool saves_bags_;
  const bool packs_bags_;
  RowTable* groups_ = nullptr;
  RowTable* values_ = nullptr;
  std::unique_ptr<LargeSets> large_sets_;
  std::vector<StoredAggregates>* stored_ = nullptr;
  std::uint32_t next_number_ = 0;  // the lowest number that no call has used
  bool warned_ = false;

  CheckpointId last_checkpoint_ = 0;
  mutable std::vector<Kept> kept_;  // by slot
  SlotList restored_;               // slots that a restore has written or erased since the last catch_up()
  SlotList edited_;                 // slots edited since the last snapshot
  mutable std::string bytes_;
  mutable UnpackedSlots unpacked_;
};

}  // namespace weir::rows
