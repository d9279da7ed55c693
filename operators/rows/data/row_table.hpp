// The keyed state of row operators: a map from bytes to bytes. The operator decides what the bytes mean, such as packed rows, counts or the
// cells of aggregates. Each entry has a slot, a small integer that stays fixed until the entry is erased, so an operator can keep arrays
// indexed by slot next to the table. Slots are not checkpointed: stored data must refer to other entries by key.
//
// A checkpoint contains every entry that changed since the previous one, in full. So keep entries small, and give a key with many rows many
// entries (key_in). Entries are stored as (StateKey, text). Not thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <weir/rows/row_keys.hpp>
#include <weir/state/heap_bytes.hpp>
#include <weir/state/hot_table.hpp>
#include <weir/state/key_rows.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/state/page_slots.hpp>
#include <weir/state/unpacked_pages.hpp>

namespace weir::rows {

using Slot = std::uint32_t;
inline constexpr Slot kNoSlot = SlotIndex::kNone;

/// Reads a value that is stored as it is laid out in memory. Throws Failure with the message `if_corrupt` if its size differs.
template <class Value>
Value stored_as(std::string_view bytes, const char* if_corrupt) {
  if (bytes.size() != sizeof(Value)) throw Failure(if_corrupt);
  Value value{};
  std::memcpy(&value, bytes.data(), bytes.size());
  return value;
}

class RowTable final : public HotTable, public UnpackedPages {
 public:
  using Due = std::optional<std::int64_t>;

  /// Options for a table that may spill to disk (hot_table.hpp). An evicted entry loses its slot, as in a restore, and `restored` is called
  /// when it is loaded again. That can happen in any lookup, unless its page was fetched earlier in the operator's call.
  struct OnDisk {
    bool by_partition = false;  // all entries with the same partitioning hash form one page; otherwise each entry is a page
    std::function<Due(std::string_view key, std::string_view value)> due = {};  // when an entry is due, in the first lane
    std::function<Due(Slot)> due_in_memory = {};                                // for entries that the operator knows to be due later
    std::function<std::size_t(Slot)> bytes_beside = {};                         // the extra memory that the operator holds for an entry
    std::function<void(const StateChunk&, const ChunkSink&)> translate = {};    // converts chunks of another schema
    std::function<void()> settle = {};                                          // for this and the next two, see Paging
    std::function<void()> evicted = {};
    std::string form = {};
  };

  struct Options {
    /// An entry whose key (rounded up to 8 bytes) and value fit in this size needs no allocation. Every entry takes another 24 bytes.
    std::size_t inline_bytes = 40;
    /// Hooks for indexes and timers next to the table. A restore, including one after open(), calls the first before it replaces or erases
    /// an entry, and the second after it has inserted one. They must not modify the table.
    std::function<void(const RowTable&, Slot)> forgetting = {};
    std::function<void(const RowTable&, Slot)> restored = {};
    std::optional<OnDisk> on_disk = {};  // if empty, the table stays in memory
  };

  /// Creates a table that the state owns, and restores its entries from the checkpoint.
  static RowTable& declare(OperatorState& state, const std::string& name, Options options);
  /// The same, for hooks that need access to the table while it is restored.
  static void adopt(OperatorState& state, const std::string& name, std::unique_ptr<RowTable> table);
  static std::string entry_schema();

  RowTable(std::string name, const StateScope& scope, Options options);
  ~RowTable() override;
  RowTable(const RowTable&) = delete;
  RowTable& operator=(const RowTable&) = delete;

  std::size_t size() const { return index_.size(); }
  /// All slots are less than this.
  Slot slots() const { return slots_; }
  bool is_live(Slot slot) const { return SnapshotMarks::live(head(slot).mark); }

  /// Prefetches the memory that lookups of these keys will read. Call it for a few hundred keys at a time, and then look them up.
  void prefetch(std::span<const RowKey> keys) const;
  /// Returns kNoSlot if the key has no entry.
  Slot find(const RowKey& wanted) const {
    fetch(wanted.hash);
    return find_in_memory(wanted);
  }
  /// Also returns whether the entry is new, in which case its value is `value_bytes` zeros.
  std::pair<Slot, bool> find_or_add(const RowKey& wanted, std::size_t value_bytes = 0);
  /// The same for all keys of a batch, with their cache misses overlapped.
  void find_or_add(std::span<const RowKey> keys, std::size_t value_bytes, std::vector<Slot>& slots);
  void erase(Slot slot);

  /// The results of these three are valid until the entry is erased or its value is resized. A value is aligned to 8 bytes.
  RowKey key(Slot slot) const {
    const Head& entry = head(slot);
    return {entry.hash, {bytes_of(entry), entry.key_bytes}};
  }
  std::string_view value(Slot slot) const {
    const Head& entry = head(slot);
    return {bytes_of(entry) + padded(entry.key_bytes), entry.value_bytes};
  }
  /// Changes must be made before the operator's call returns, since a snapshot may begin after that.
  std::span<char> edit(Slot slot) {
    Head& entry = head(slot);
    if (!marks_.settled(entry.mark)) [[unlikely]]
      touch(slot);
    return {const_cast<char*>(bytes_of(entry)) + padded(entry.key_bytes), entry.value_bytes};
  }
  /// Keeps the bytes that fit, and fills new ones with zeros. Repeated small growth takes amortized constant time.
  std::span<char> resize(Slot slot, std::size_t value_bytes);
  /// `bytes` must not point into the entry itself.
  void assign(Slot slot, std::string_view bytes);
  /// The inverse of stored_as(). The entry's value must already have this size.
  template <class Value>
  void store(Slot slot, const Value& stored) {
    std::memcpy(edit(slot).data(), &stored, sizeof stored);
  }

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  std::size_t memory_bytes() const override;

  /// Returns the slots of a page in memory; with `by_partition`, oldest first. Valid until the next call.
  const std::vector<Slot>& slots_in(PageId page) const;
  /// Inside a hook: true if the entry is only being loaded from disk or evicted to it.
  bool is_paging() const { return is_paging_; }
  void page_through(Pager& pager) override;
  std::string stored_schema() const override { return entry_schema(); }
  void load(const StateChunk& chunk) override;
  bool evict(PageId page) override;
  std::vector<std::uint64_t> erased_hashes(std::size_t skipped) const override;
  Dues dues_of(PageId page) override;
  std::vector<Dues> dues_of_rows(const StateChunk& chunk) const override;
  std::size_t held_bytes() override;
  std::size_t bytes_beside(PageId page) override;

 private:
  /// The entry's bytes follow the head inline. If they do not fit, a pointer to them follows instead.
  struct Head {
    std::uint64_t hash;
    std::uint32_t key_bytes;
    std::uint32_t value_bytes;
    std::uint32_t outside_bytes;  // the size of the separate allocation; 0 if the bytes are inline
    Mark mark;
  };
  class Stored;

  static std::size_t padded(std::size_t bytes) { return (bytes + 7) & ~std::size_t{7}; }
  static const char* bytes_of(const Head& entry) {
    const char* bytes = reinterpret_cast<const char*>(&entry + 1);
    if (entry.outside_bytes != 0) std::memcpy(static_cast<void*>(&bytes), bytes, sizeof bytes);
    return bytes;
  }
  Head& head(Slot slot) const { return *reinterpret_cast<Head*>(slabs_[SlabSizes::slab_of(slot)] + std::uintptr_t{slot} * entry_bytes_); }

  Slot find_in_memory(const RowKey& wanted) const {
    return index_.find(wanted.hash, [&](Slot slot) { return key(slot).bytes == wanted.bytes; });
  }
  std::pair<Slot, bool> find_or_add_in_memory(const RowKey& wanted, std::size_t value_bytes);
  Slot add(const RowKey& wanted, std::size_t value_bytes);
  void remove(Slot slot);
  void make_room(Head& entry, std::size_t bytes);
  void release(Head& entry);
  void touch(Slot slot);
  void write_out(Slot slot);

  Options options_;
  std::size_t entry_bytes_;
  SlotIndex index_;
  SnapshotMarks marks_;
  Slot slots_ = 0;
  std::vector<Slot> free_;
  std::array<std::uintptr_t, SlabSizes::kMost> slabs_{};  // base addresses, offset as if each slab began at slot 0
  std::size_t slab_count_ = 0;
  std::size_t outside_bytes_ = 0;
  KeyOwnership ownership_;
  std::unique_ptr<Stored> stored_;
  std::unique_ptr<PageSlots> partitions_;  // only if the table spills to disk by partition
  mutable std::vector<Slot> found_;
  HeapSample beside_;
  bool is_paging_ = false;
};

}  // namespace weir::rows
