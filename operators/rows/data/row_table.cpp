#include <weir/rows/row_table.hpp>

#include <algorithm>

#include <weir/base/page_allocator.hpp>
#include <weir/rows/entry_chunks.hpp>
#include <weir/rows/prefetch_bytes.hpp>
#include <weir/state/replicated_table.hpp>
#include <weir/state/snapshot_rows.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kCachedEntries = 1 << 14;     // a smaller table fits in a core's cache
constexpr std::size_t kLookupsAhead = 16;           // about as many cache misses as a core can have outstanding
constexpr std::size_t kMostEntryBytes = 256 << 20;  // a chunk of a checkpoint holds twice as much

using SlabAllocator = PageAllocator<std::uint64_t>;

}  // namespace

/// The base class writes tombstones and reads chunks.
class RowTable::Stored : public SnapshotRows<StateKey, std::string> {
 public:
  using SnapshotRows::SnapshotRows;

  /// Returns true when all tombstones have been written.
  bool write_tombstones(std::size_t budget, const ChunkSink& sink) {
    return write_some(budget, [] { return false; }, [] {}, sink);
  }

  EntryChunks entries{table(), schema(), Codec<StateKey>::columns + 1};
  const bool has_all_keys = is_replicated(table());
};

RowTable& RowTable::declare(OperatorState& state, const std::string& name, Options options) {
  auto made = std::make_unique<RowTable>(name, state.scope(), std::move(options));
  RowTable& table = *made;
  adopt(state, name, std::move(made));
  return table;
}

void RowTable::adopt(OperatorState& state, const std::string& name, std::unique_ptr<RowTable> table) {
  if (table->options_.on_disk) state.declare_large(name, std::move(table));
  else state.declare(name, std::move(table));
}

std::string RowTable::entry_schema() { return Stored::schema(); }

RowTable::RowTable(std::string name, const StateScope& scope, Options options)
    : options_(std::move(options)),
      entry_bytes_(sizeof(Head) + std::max(padded(options_.inline_bytes), sizeof(char*))),
      marks_(scope),
      ownership_(scope.ownership),
      stored_(std::make_unique<Stored>(std::move(name))) {
  if (scope.disk == nullptr || !options_.on_disk) return;
  const OnDisk& disk = *options_.on_disk;
  paging = {disk.by_partition ? PageBy::GroupHalf : PageBy::Group, static_cast<bool>(disk.due), disk.settle, disk.evicted, disk.form};
  if (disk.by_partition) partitions_ = std::make_unique<PageSlots>();
}

RowTable::~RowTable() {
  for (Slot slot = 0; slot < slots_ && outside_bytes_ > 0; ++slot) release(head(slot));
  for (std::size_t slab = 0; slab < slab_count_; ++slab) {
    auto* const memory = reinterpret_cast<std::uint64_t*>(slabs_[slab] + SlabSizes::capacity_of(slab) * entry_bytes_);
    SlabAllocator().deallocate(memory, SlabSizes::size_of(slab) * entry_bytes_ / sizeof *memory);
  }
}

void RowTable::prefetch(std::span<const RowKey> keys) const {
  fetch_all(keys);
  if (index_.size() < kCachedEntries) return;
  const auto likely_entry = [&](std::size_t i, std::size_t lag) -> const Head* {
    const Slot slot = i >= lag && i - lag < keys.size() ? index_.guess(keys[i - lag].hash) : kNoSlot;
    return slot < slots_ ? &head(slot) : nullptr;
  };
  // A lookup reads the index, the entry, and the bytes of a large entry. Each of these loads gives the address of the next.
  const bool has_large_entries = outside_bytes_ > 0;
  for (std::size_t i = 0; i < keys.size() + (has_large_entries ? 2 : 1) * kLookupsAhead; ++i) {
    if (i < keys.size()) index_.prefetch(keys[i].hash);
    if (const Head* entry = likely_entry(i, kLookupsAhead)) {
      __builtin_prefetch(entry, 1);
      __builtin_prefetch(reinterpret_cast<const char*>(entry) + entry_bytes_ - 1, 1);
    }
    if (const Head* entry = has_large_entries ? likely_entry(i, 2 * kLookupsAhead) : nullptr)
      prefetch_bytes({bytes_of(*entry), entry->outside_bytes});
  }
}

[[gnu::always_inline]] inline std::pair<Slot, bool> RowTable::find_or_add_in_memory(const RowKey& wanted, std::size_t value_bytes) {
  return index_.find_or_add(
      wanted.hash, [&](Slot slot) { return key(slot).bytes == wanted.bytes; }, [&] { return add(wanted, value_bytes); });
}

std::pair<Slot, bool> RowTable::find_or_add(const RowKey& wanted, std::size_t value_bytes) {
  fetch(wanted.hash);
  return find_or_add_in_memory(wanted, value_bytes);
}

void RowTable::find_or_add(std::span<const RowKey> keys, std::size_t value_bytes, std::vector<Slot>& slots) {
  constexpr std::size_t kRun = 256;  // keys whose entries fit in the L1 cache
  slots.resize(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (i % kRun == 0) prefetch(keys.subspan(i, std::min(kRun, keys.size() - i)));
    slots[i] = find_or_add_in_memory(keys[i], value_bytes).first;
  }
}

Slot RowTable::add(const RowKey& wanted, std::size_t value_bytes) {
  if (free_.empty()) {
    if (slots_ == SlabSizes::capacity_of(slab_count_)) {
      WEIR_CHECK(slab_count_ < SlabSizes::kMost, "a table is full:", slots_);
      const std::uint64_t* const memory = SlabAllocator().allocate(SlabSizes::size_of(slab_count_) * entry_bytes_ / sizeof(std::uint64_t));
      slabs_[slab_count_++] = reinterpret_cast<std::uintptr_t>(memory) - std::uintptr_t{slots_} * entry_bytes_;
    }
    free_.push_back(slots_);
    head(slots_++) = {};
  }
  const Slot slot = free_.back();
  Head& entry = head(slot);
  make_room(entry, padded(wanted.bytes.size()) + value_bytes);
  free_.pop_back();
  entry.hash = wanted.hash;
  entry.key_bytes = static_cast<std::uint32_t>(wanted.bytes.size());
  entry.value_bytes = static_cast<std::uint32_t>(value_bytes);
  char* const bytes = const_cast<char*>(bytes_of(entry));
  wanted.bytes.copy(bytes, wanted.bytes.size());
  std::memset(bytes + padded(entry.key_bytes), 0, value_bytes);
  marks_.add(entry.mark, slot);
  if (partitions_) [[unlikely]]
    partitions_->add(wanted.hash >> 32, slot);
  return slot;
}

void RowTable::erase(Slot slot) {
  Head& entry = head(slot);
  WEIR_CHECK(SnapshotMarks::live(entry.mark), "an entry is erased twice:", slot);
  if (marks_.pending(entry.mark)) write_out(slot);
  if (SnapshotMarks::stored(entry.mark) && (!stored_->has_all_keys || ownership_.owns(entry.hash)))
    stored_->erased({entry.hash, std::string(key(slot).bytes)});
  remove(slot);
}

[[gnu::always_inline]] inline void RowTable::remove(Slot slot) {
  Head& entry = head(slot);
  if (partitions_) [[unlikely]]
    partitions_->remove(entry.hash >> 32, slot);
  index_.erase(entry.hash, slot);
  release(entry);
  entry = {};
  free_.push_back(slot);
}

std::span<char> RowTable::resize(Slot slot, std::size_t value_bytes) {
  const std::size_t before = edit(slot).size();
  Head& entry = head(slot);
  make_room(entry, padded(entry.key_bytes) + value_bytes);
  entry.value_bytes = static_cast<std::uint32_t>(value_bytes);
  const std::span<char> bytes = edit(slot);
  if (value_bytes > before) std::ranges::fill(bytes.subspan(before), 0);
  return bytes;
}

void RowTable::assign(Slot slot, std::string_view bytes) { bytes.copy(resize(slot, bytes.size()).data(), bytes.size()); }

void RowTable::make_room(Head& entry, std::size_t bytes) {
  const std::size_t room = entry.outside_bytes != 0 ? entry.outside_bytes : entry_bytes_ - sizeof(Head);
  if (bytes <= room) return;
  if (bytes > kMostEntryBytes) {
    throw PermanentFailure("a value in state '" + stored_->table() + "' has grown beyond " + std::to_string(kMostEntryBytes) + " bytes");
  }
  const std::size_t wanted = padded(std::max(bytes, entry.outside_bytes + std::size_t{entry.outside_bytes} / 2));
  char* const outside = new char[wanted];
  std::memcpy(outside, bytes_of(entry), padded(entry.key_bytes) + entry.value_bytes);
  release(entry);
  std::memcpy(static_cast<void*>(&entry + 1), static_cast<const void*>(&outside), sizeof outside);
  entry.outside_bytes = static_cast<std::uint32_t>(wanted);
  outside_bytes_ += wanted;
}

void RowTable::release(Head& entry) {
  if (entry.outside_bytes == 0) return;
  delete[] bytes_of(entry);
  outside_bytes_ -= std::exchange(entry.outside_bytes, 0);
}

void RowTable::touch(Slot slot) {
  Mark& mark = head(slot).mark;
  WEIR_CHECK(SnapshotMarks::live(mark), "an erased entry is changed:", slot);
  if (marks_.pending(mark)) write_out(slot);
  marks_.dirty(mark, slot);
}

void RowTable::write_out(Slot slot) {
  if (!stored_->has_all_keys || ownership_.owns(head(slot).hash)) stored_->entries.add(head(slot).hash, key(slot).bytes, value(slot));
  marks_.written(head(slot).mark);
}

void RowTable::freeze(SnapshotMode mode) {
  marks_.freeze(mode, slots_);
  stored_->freeze(mode);
}

bool RowTable::write_some(std::size_t budget, const ChunkSink& sink) {
  if (!marks_.writing()) return true;
  if (!stored_->write_tombstones(budget, sink)) return false;  // tombstones go first, since a key may have been erased and added again
  while (budget > 0 && marks_.left() && !stored_->entries.ready()) {
    std::array<Slot, kLookupsAhead> due{};
    std::size_t count = 0;
    for (std::size_t bytes = 0; budget > 0 && marks_.left() && count < due.size() && bytes < EntryChunks::kChunkBytes; --budget) {
      __builtin_prefetch(&head(marks_.upcoming(kLookupsAhead)));
      const Slot slot = marks_.next();
      const Head& entry = head(slot);
      if (!marks_.pending(entry.mark)) continue;
      const std::size_t size = padded(entry.key_bytes) + entry.value_bytes;
      prefetch_bytes({bytes_of(entry), size});
      bytes += size;
      due[count++] = slot;
    }
    for (const Slot slot : std::span(due).first(count)) {
      if (marks_.pending(head(slot).mark)) write_out(slot);  // a reused slot is listed twice
    }
  }
  if (marks_.left()) {
    stored_->entries.send_full(sink);
    return false;
  }
  stored_->entries.send_all(sink);
  marks_.finish();
  return true;
}

void RowTable::discard() {
  if (!marks_.writing()) return;
  marks_.discard([this](Slot slot) -> Mark& { return head(slot).mark; });
  stored_->discard();
  stored_->entries.clear();
}

void RowTable::restore(const StateChunk& chunk) {
  if (options_.on_disk && options_.on_disk->translate && chunk.kind == ChunkKind::Entries && chunk.schema != entry_schema())
    return options_.on_disk->translate(chunk, [this](const StateChunk& translated) { restore(translated); });
  const auto put = [this](const StateKey& stored, const std::string& bytes) {
    if (!ownership_.owns(stored.group) && !stored_->has_all_keys) return;
    const auto [slot, is_new] = find_or_add_in_memory({stored.group, stored.bytes}, bytes.size());
    if (!is_new && options_.forgetting) options_.forgetting(*this, slot);
    assign(slot, bytes);
    marks_.restored(head(slot).mark);
    if (options_.restored) options_.restored(*this, slot);
  };
  const auto forget = [this](const StateKey& stored) {
    const Slot slot = find_in_memory({stored.group, stored.bytes});
    if (slot == kNoSlot) return;
    if (options_.forgetting) options_.forgetting(*this, slot);
    erase(slot);
  };
  stored_->read(chunk, put, forget);
}

const std::vector<Slot>& RowTable::slots_in(PageId page) const {
  if (partitions_) partitions_->find_all(page, found_);
  else index_.find_all(page, [&](Slot slot) { return head(slot).hash == page; }, found_);
  return found_;
}

void RowTable::page_through(Pager& pager) {
  use(pager);
  marks_.begin_tracking();
}

void RowTable::load(const StateChunk& chunk) {
  const SnapshotMarks::Loading loading(marks_);
  is_paging_ = true;
  restore(chunk);
  is_paging_ = false;
}

bool RowTable::evict(PageId page) {
  const std::vector<Slot>& slots = slots_in(page);
  if (!std::ranges::all_of(slots, [this](Slot slot) { return SnapshotMarks::clean(head(slot).mark); })) return false;
  is_paging_ = true;
  for (const Slot slot : slots) {
    if (options_.forgetting) options_.forgetting(*this, slot);
    remove(slot);
  }
  is_paging_ = false;
  return true;
}

std::vector<std::uint64_t> RowTable::erased_hashes(std::size_t skipped) const {
  return stored_->erased_hashes(skipped, [](const StateKey& key) { return key.group; });
}

Dues RowTable::dues_of(PageId page) {
  const OnDisk& disk = *options_.on_disk;
  Dues dues;
  for (const Slot slot : slots_in(page)) {
    dues.add(Dues::at(DueLane::First, disk.due_in_memory ? disk.due_in_memory(slot) : disk.due(key(slot).bytes, value(slot))));
  }
  return dues;
}

std::vector<Dues> RowTable::dues_of_rows(const StateChunk& chunk) const {
  std::vector<Dues> dues;
  const auto note = [&](const StateKey& stored, const std::string& bytes) {
    dues.push_back(Dues::at(DueLane::First, options_.on_disk->due(stored.bytes, bytes)));
  };
  stored_->read(chunk, note, [](const StateKey&) {});
  return dues;
}

std::size_t RowTable::held_bytes() {
  constexpr std::size_t kBesideBytes = 32;  // an estimate for an operator's timers and links
  if (const auto& bytes_beside = options_.on_disk->bytes_beside) {
    beside_.take(slots_, [&](Slot slot) {
      if (is_live(slot)) beside_.add(bytes_beside(slot), size());
    });
  }
  const std::size_t each = entry_bytes_ + SlotIndex::kBytesPerSlot + (partitions_ ? PageSlots::kBytesPerSlot : 0) + beside_.mean_bytes() +
                           (options_.restored ? kBesideBytes : 0);
  return size() * each + outside_bytes_ + marks_.changes_bytes() + stored_->erased_bytes();
}

std::size_t RowTable::bytes_beside(PageId page) {
  const auto& of_slot = options_.on_disk->bytes_beside;
  if (!of_slot) return 0;
  std::size_t bytes = 0;
  for (const Slot slot : slots_in(page)) bytes += of_slot(slot);
  return bytes;
}

std::size_t RowTable::memory_bytes() const {
  return slots_ * entry_bytes_ + outside_bytes_ + index_.memory_bytes() + marks_.memory_bytes() + free_.capacity() * sizeof(Slot);
}

}  // namespace weir::rows
