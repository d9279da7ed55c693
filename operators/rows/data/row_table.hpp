// Keyed state of row operators: bytes by key. What the bytes mean is the operator's business: packed rows, counts, the cells of
// aggregates. An entry has a slot, a small number that stays its own until it is erased, so an operator may keep arrays by slot beside the
// table. Slots are not stored: what refers to another entry in a checkpoint does so by its key.
//
// A checkpoint has the entries that changed since the last one, each as a whole. So keep entries small, and give a key with many rows
// many entries (key_in). Stored as (StateKey, text). One thread.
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

class RowTable final : public HotTable, public UnpackedPages {
 public:
  using Due = std::optional<std::int64_t>;

  /// For a table that may go to disk (hot_table.hpp). An entry that leaves memory loses its slot, as by a restore, and `restored` tells of
  /// it when it is back. That may be in any look-up, unless its page was fetched earlier in the operator's call.
  struct OnDisk {
    bool by_partition = false;  // all entries that are dealt alike are one page; otherwise each is one
    std::function<Due(std::string_view key, std::string_view value)> due = {};  // in the first lane
    std::function<Due(Slot)> due_in_memory = {};                                // where the operator knows that it is later
    std::function<std::size_t(Slot)> bytes_beside = {};                         // that the operator keeps for an entry
    std::function<void(const StateChunk&, const ChunkSink&)> translate = {};    // chunks of another schema
    std::function<void()> settle = {};                                          // this and the next two: as in Paging
    std::function<void()> evicted = {};
    std::string form = {};
  };

  struct Options {
    /// Entries whose key, rounded up to 8 bytes, and value have no more than this need no allocation. Every entry takes 24 bytes more.
    std::size_t usual_bytes = 40;
    /// For indexes and timers beside the table. A restore, also one after open(), calls the first before it replaces or erases an entry,
    /// and the second after it has put one. They must not change the table.
    std::function<void(const RowTable&, Slot)> forgetting = {};
    std::function<void(const RowTable&, Slot)> restored = {};
    std::optional<OnDisk> on_disk = {};  // empty: it stays in memory
  };

  /// Makes a table that the state owns, with what the checkpoint has for it.
  static RowTable& declare(OperatorState& state, const std::string& name, Options options);
  /// The same for hooks that need the table while it is restored.
  static void adopt(OperatorState& state, const std::string& name, std::unique_ptr<RowTable> table);
  static std::string entry_schema();

  RowTable(std::string name, const StateScope& scope, Options options);
  ~RowTable() override;
  RowTable(const RowTable&) = delete;
  RowTable& operator=(const RowTable&) = delete;

  std::size_t size() const { return index_.size(); }
  /// All slots lie below this.
  Slot slots() const { return slots_; }
  bool is_live(Slot slot) const { return SnapshotMarks::live(head(slot).mark); }

  /// Starts to load what look-ups of these keys will read. Call it for some hundred keys at a time, then look them up.
  void prefetch(std::span<const RowKey> keys) const;
  /// kNoSlot when the key has no entry.
  Slot find(const RowKey& wanted) const {
    fetch(wanted.hash);
    return find_in_memory(wanted);
  }
  /// Also says whether the entry is new. Its value is then `value_bytes` zeros.
  std::pair<Slot, bool> find_or_add(const RowKey& wanted, std::size_t value_bytes = 0);
  /// The same for all keys of a batch, with their cache misses overlapped.
  void find_or_add(std::span<const RowKey> keys, std::size_t value_bytes, std::vector<Slot>& slots);
  void erase(Slot slot);

  /// What these three return is valid until the entry is erased or its value changes its size. A value is aligned to 8 bytes.
  RowKey key(Slot slot) const {
    const Head& entry = head(slot);
    return {entry.hash, {bytes_of(entry), entry.key_bytes}};
  }
  std::string_view value(Slot slot) const {
    const Head& entry = head(slot);
    return {bytes_of(entry) + padded(entry.key_bytes), entry.value_bytes};
  }
  /// To be changed before the operator's call returns: a snapshot may begin after that.
  std::span<char> edit(Slot slot) {
    Head& entry = head(slot);
    if (!marks_.settled(entry.mark)) [[unlikely]]
      touch(slot);
    return {const_cast<char*>(bytes_of(entry)) + padded(entry.key_bytes), entry.value_bytes};
  }
  /// Keeps the bytes that fit; new ones are zeros. Growing by little, again and again, takes constant time on average.
  std::span<char> resize(Slot slot, std::size_t value_bytes);
  /// The bytes must not be the entry's own.
  void assign(Slot slot, std::string_view bytes);

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  std::size_t memory_bytes() const override;

  /// Of a page in memory; by partition, oldest first. Valid until the next call.
  const std::vector<Slot>& slots_in(PageId page) const;
  /// In a hook: whether the entry only comes from disk or goes there.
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
  /// The entry's bytes follow it, or the address of them where there are more than usual.
  struct Head {
    std::uint64_t hash;
    std::uint32_t key_bytes;
    std::uint32_t value_bytes;
    std::uint32_t outside_bytes;  // allocated; 0: the bytes follow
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
  std::array<std::uintptr_t, SlabSizes::kMost> slabs_{};  // addressed as if slot 0 were in them
  std::size_t slab_count_ = 0;
  std::size_t outside_bytes_ = 0;
  KeyOwnership ownership_;
  std::unique_ptr<Stored> stored_;
  std::unique_ptr<PageSlots> partitions_;  // if it may go to disk by partition
  mutable std::vector<Slot> found_;
  HeapSample beside_;
  bool is_paging_ = false;
};

}  // namespace weir::rows
