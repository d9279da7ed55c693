// The state of an operator that aggregates: for each key a head, the cells of its aggregates, and their bags. Heads and cells are the
// entries of a RowTable. Bags live in memory, and before each checkpoint or flush their journals go to a second table.
//
//   "groups"       key -> rows time time cell*          int64s; the cells are those of cell_aggregators.cpp
//   "values"       key 0 -> checkpoint piece            4 bytes behind the group's key number the pieces of its journal (bags.hpp). All
//                  key n -> piece                       are replaced when they outgrow the bags; `checkpoint`, 8 bytes, says when
//   "aggregates"   what each call is, where its cell lies, and the number of its lanes
//
// So the calls may differ from those that were stored: each keeps what one with its identity and shape has left, or else begins empty.
// The names of the two tables end in the packed_shape() of the key, so keys of other types are never misread. One thread.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/aggregates.hpp>
#include <weir/rows/row_table.hpp>

namespace weir::rows {

struct GroupHead {
  std::int64_t rows = 0;                   // that were added and not taken back
  std::array<std::int64_t, 2> times = {};  // whatever the operator wants
};

/// Of a group in a GroupTable or a SpareGroups.
inline GroupHead& head_of(Group group) { return *(reinterpret_cast<GroupHead*>(group.cells) - 1); }

/// Groups outside a table, to merge others into.
class SpareGroups {
 public:
  explicit SpareGroups(const Aggregates& aggregates) : aggregates_(aggregates) {}

  /// Of no rows. Valid until the next call.
  std::span<const Group> make(std::size_t count);
  /// The head and the cells of each, one after the other.
  std::span<const std::int64_t> words() const { return words_; }

 private:
  const Aggregates& aggregates_;
  std::vector<std::int64_t> words_;
  std::vector<std::unique_ptr<Bags>> bags_;
  std::vector<Group> groups_;
};

/// Merges both the aggregates and the numbers of rows.
void merge_groups(Aggregates& aggregates, Group to, Group from);
void merge_groups_but_for_distinct(Aggregates& aggregates, Group to, Group from);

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
  };

  /// Declares the state. Borrows the context and the aggregates.
  GroupTable(OperatorContext& context, Aggregates& aggregates, Options options);
  GroupTable(const GroupTable&) = delete;
  GroupTable& operator=(const GroupTable&) = delete;

  /// For Operator's functions of these names.
  void catch_up();
  void before_snapshot(CheckpointId checkpoint);

  std::size_t size() const { return groups_->size(); }
  const RowTable& groups() const { return *groups_; }
  void prefetch(std::span<const RowKey> keys) const {
    groups_->prefetch(keys);
    if (values_->is_on_disk()) fetch_pieces(keys);
  }
  /// Also says whether the group is new. A group stays where it is until it is erased.
  std::pair<Slot, bool> find_or_add(const RowKey& key);
  void erase(Slot slot);

  RowKey key(Slot slot) const { return groups_->key(slot); }
  /// Must not be changed.
  Group look(Slot slot) const { return group_at(const_cast<char*>(groups_->value(slot).data()), slot); }
  /// To be changed before the operator's call returns.
  Group edit(Slot slot) {
    if (saves_bags_) note(slot, edited_);
    return group_at(groups_->edit(slot).data(), slot);
  }

 private:
  /// The bags of a group, and what "values" has of them.
  struct Kept {
    std::unique_ptr<Bags> bags;
    std::uint32_t pieces = 0;
    std::size_t stored_bytes = 0;
    std::uint64_t key_hash = 0;
    CheckpointId rewritten = 0;
  };
  /// Slots, each once.
  struct SlotList {
    std::vector<Slot> slots;
    std::vector<bool> has;
  };

  Group group_at(char* value, Slot slot) const { return {value + sizeof(GroupHead), has_bags_ ? bags_of(slot) : nullptr}; }
  /// Where state may go to disk, they are made when they are first used.
  Bags* bags_of(Slot slot) const {
    if (!kept_[slot].bags) [[unlikely]]
      load_bags(slot);
    return kept_[slot].bags.get();
  }
  RowTable::OnDisk on_disk(const Options& options);
  void fetch_pieces(std::span<const RowKey> keys) const;
  void take_restored();
  void save_edited(CheckpointId checkpoint);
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
  RowTable* groups_ = nullptr;
  RowTable* values_ = nullptr;
  std::vector<StoredAggregates>* stored_ = nullptr;
  std::uint32_t next_number_ = 0;  // no call has had it
  bool warned_ = false;

  CheckpointId last_checkpoint_ = 0;
  mutable std::vector<Kept> kept_;  // by slot
  SlotList restored_;               // or erased by a restore, since the last catch_up()
  SlotList edited_;                 // since the last snapshot
  mutable std::string bytes_;
};

}  // namespace weir::rows
