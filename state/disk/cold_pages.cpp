#include <weir/state/cold_pages.hpp>

#include <cstring>
#include <limits>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/state/big_endian.hpp>

namespace weir {
namespace {

constexpr char kPagePrefix = 'p';
constexpr std::size_t kPageKeyBytes = 1 + sizeof(PageId);
constexpr std::size_t kPassedPerStep = 8192;  // slots that the clock hand visits
constexpr std::size_t kWokenTogether = 256;   // pages; as many as a batch reads at once
constexpr std::size_t kWokenBytes = 1 << 20;  // the limit for large pages
constexpr std::size_t kPagesAhead = 16;       // the prefetch distance: the cache misses that a core can have outstanding

std::string key_of_page(PageId page) {
  std::string key(1, kPagePrefix);
  append_big_endian(key, page);
  return key;
}

std::uint64_t fingerprint_of(std::string_view key) { return hash_bytes(key) | 2; }

std::uint32_t at_most_32_bits(std::size_t bytes) {
  return static_cast<std::uint32_t>(std::min<std::size_t>(bytes, std::numeric_limits<std::uint32_t>::max()));
}

}  // namespace

ColdPages::ColdPages(HotTable& table, const PageCodec& codec, std::unique_ptr<KeyValueStore> store)
    : table_(table),
      unpacked_(dynamic_cast<UnpackedPages*>(&table)),
      codec_(codec),
      store_(std::move(store)),
      deadlines_(*store_),
      loaded_(codec.empty_chunk(ChunkKind::Entries)) {
  table_.page_through(*this);
}

std::uint32_t ColdPages::make_resident(PageId id) {
  const std::uint32_t slot = resident_.add(id);
  if (!table_.paging.has_dues) return slot;
  if (slot == indexed_.size()) indexed_.emplace_back();
  else indexed_[slot] = {};
  return slot;
}

void ColdPages::fetch(PageHashes hashes) {
  wanted_.resize(hashes.count);
  const auto* next = reinterpret_cast<const std::byte*>(hashes.first);
  for (PageId& id : wanted_) {
    std::memcpy(&id, next, sizeof id);
    id = codec_.page_of(id);
    next += hashes.distance_bytes;
  }
  fetch_pages(wanted_);
}

void ColdPages::fetch_pages(std::span<const PageId> ids) {
  WEIR_CHECK(!restoring_, "a table was used while it was restored:", loaded_.table);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (i + 2 * kPagesAhead < ids.size()) resident_.prefetch_index(ids[i + 2 * kPagesAhead]);
    if (i + kPagesAhead < ids.size()) resident_.prefetch_page(ids[i + kPagesAhead]);
    std::uint32_t slot = resident_.find(ids[i]);
    if (slot == ResidentPages::kNone) missing_.push_back(slot = make_resident(ids[i]));
    resident_.use(slot);
  }
  if (!missing_.empty()) load_missing();
}

void ColdPages::load_missing() {
  std::ranges::sort(missing_, {}, [this](std::uint32_t slot) { return resident_[slot].id; });
  key_bytes_.clear();
  keys_.clear();
  for (const std::uint32_t slot : missing_) key_bytes_ += key_of_page(resident_[slot].id);
  for (std::size_t i = 0; i < missing_.size(); ++i) keys_.push_back(std::string_view(key_bytes_).substr(i * kPageKeyBytes, kPageKeyBytes));
  store_->read(keys_, values_);

  loaded_.block.rows = 0;
  for (Column& column : loaded_.block.columns) {
    column.data.clear();
    column.ends.clear();
  }
  for (std::size_t i = 0; i < missing_.size(); ++i) {
    if (values_[i].empty()) continue;
    Page& page = resident_[missing_[i]];
    const auto only = codec_.add_rows(values_[i], loaded_.block);
    page.stored = only ? fingerprint_of(*only) : Page::kSeveral;
    page.stored_bytes = at_most_32_bits(values_[i].size());
    page_bytes_ = (7 * page_bytes_ + values_[i].size()) / 8;
  }
  if (loaded_.block.rows > 0) table_.load(loaded_);
  for (std::size_t i = 0; table_.paging.has_dues && i < missing_.size(); ++i) {
    if (!values_[i].empty()) indexed_[missing_[i]] = table_.dues_of(resident_[missing_[i]].id);
  }
  missing_.clear();
}

std::span<const PageId> ColdPages::wake(DueLane lane, std::int64_t until) {
  woken_ = deadlines_.take(lane, until, std::clamp<std::size_t>(kWokenBytes / (page_bytes_ + 1), 1, kWokenTogether));
  fetch_pages(woken_);
  for (const PageId id : woken_) resident_[resident_.find(id)].pinned_in = next_flush_;
  return woken_;
}

void ColdPages::index(std::uint32_t slot, const Dues& dues) {
  Dues& known = indexed_[slot];
  for (const DueLane lane : {DueLane::First, DueLane::Second}) {
    const std::optional<std::int64_t> time = dues.times[static_cast<std::size_t>(lane)];
    std::optional<std::int64_t>& indexed = known.times[static_cast<std::size_t>(lane)];
    if (!time || (indexed && DueAt{*indexed, known.order} <= DueAt{*time, dues.order})) continue;
    deadlines_.add(lane, {*time, dues.order}, resident_[slot].id);
    indexed = time;
    known.order = dues.order;
    uncommitted_ = true;
  }
}

void ColdPages::begin_flush(SnapshotMode mode) {
  const auto woken = deadlines_.erase_taken();
  uncommitted_ = uncommitted_ || !woken.empty();
  for (const auto& [lane, id] : woken) indexed_[resident_.find(id)].times[static_cast<std::size_t>(lane)].reset();
  for (const auto& [lane, id] : woken) index(resident_.find(id), table_.dues_of(id));
  commit();
  table_.freeze(mode);
  flushing_ = true;
  ++next_flush_;
  erased_seen_ = 0;
}

void ColdPages::flush_some(const ChunkSink& written) {
  flushing_ = !table_.write_some(kFlushedPerStep, [&](StateChunk chunk) {
    write(chunk);
    written(std::move(chunk));
  });
  commit();
}

void ColdPages::commit() {
  if (!std::exchange(uncommitted_, false)) return;
  store_->commit();
  ++version_;
}

void ColdPages::write(const StateChunk& chunk) {
  const bool erases = chunk.kind == ChunkKind::Tombstones;
  const std::vector<Dues> dues = table_.paging.has_dues && !erases ? table_.dues_of_rows(chunk) : std::vector<Dues>();
  std::size_t row = 0;
  codec_.for_each(chunk, [&](const PageCodec::Record& record) {
    std::uint32_t slot = resident_.find(record.page);
    if (slot == ResidentPages::kNone) {
      slot = make_resident(record.page);
      if (restoring_) resident_[slot].stored = Page::kSeveral;
    }
    if (erases) return erase_record(slot, record);
    Page& page = resident_[slot];
    const std::uint64_t fingerprint = fingerprint_of(record.key);
    const bool is_alone = page.stored == Page::kEmpty || page.stored == fingerprint;
    if (run_.records.empty() || run_.page != record.page) {
      write_run();
      run_.page = record.page;
      run_.change = is_alone ? KeyValueStore::Change::Put : KeyValueStore::Change::Merge;
    }
    run_.records += record.bytes;
    page.stored = is_alone ? fingerprint : Page::kSeveral;
    page.stored_bytes = at_most_32_bits((is_alone ? 0 : page.stored_bytes) + record.bytes.size());
    if (!dues.empty()) index(slot, dues[row++]);
  });
  write_run();
  uncommitted_ = true;
}

void ColdPages::write_run() {
  if (!run_.records.empty()) store_->change(run_.change, key_of_page(run_.page), run_.records);
  run_.records.clear();
}

void ColdPages::erase_record(std::uint32_t slot, const PageCodec::Record& record) {
  Page& page = resident_[slot];
  if (page.stored == Page::kSeveral) {
    page.stored_bytes -= std::min(page.stored_bytes, at_most_32_bits(record.bytes.size()));
    return store_->change(KeyValueStore::Change::Merge, key_of_page(page.id), record.bytes);
  }
  if (page.stored != fingerprint_of(record.key)) return;
  store_->change(KeyValueStore::Change::Erase, key_of_page(page.id), {});
  page.stored = Page::kEmpty;
  if (!table_.paging.has_dues) return;
  const Dues known = std::exchange(indexed_[slot], {});
  for (const DueLane lane : {DueLane::First, DueLane::Second}) {
    if (const auto time = known.times[static_cast<std::size_t>(lane)]) deadlines_.erase(lane, {*time, known.order}, page.id);
  }
}

ColdPages::Evicted ColdPages::evict_some(std::size_t wanted, std::size_t spared_bytes) {
  WEIR_CHECK(!flushing_, "pages were evicted during a flush:", loaded_.table);
  // An erased row is gone from the table but still in the store, so its page must stay resident until the next flush.
  const std::vector<std::uint64_t> erased = table_.erased_hashes(erased_seen_);
  erased_seen_ += erased.size();
  for (const std::uint64_t hash : erased) {
    if (const std::uint32_t slot = resident_.find(codec_.page_of(hash)); slot != ResidentPages::kNone)
      resident_[slot].pinned_in = next_flush_;
  }
  Evicted evicted;
  const std::size_t steps = std::min<std::size_t>(kPassedPerStep, 2 * std::size_t{resident_.slots()});
  for (std::size_t step = 0; step < steps && evicted.pages < wanted; ++step) {
    const std::uint32_t slot = resident_.advance();
    if (slot == ResidentPages::kNone) continue;
    const std::size_t bytes = resident_[slot].stored_bytes + (unpacked_ != nullptr ? unpacked_->bytes_beside(resident_[slot].id) : 0);
    if (resident_.is_worth_keeping(slot, bytes)) {
      evicted.dearest_bytes = std::max(evicted.dearest_bytes, bytes);
      if (bytes >= spared_bytes) continue;
    }
    if (resident_[slot].pinned_in == next_flush_ || !table_.evict(resident_[slot].id)) {
      ++evicted.changed;
      continue;
    }
    resident_.remove(slot);
    ++evicted.pages;
  }
  if (evicted.pages > 0 && table_.paging.evicted) table_.paging.evicted();
  return evicted;
}

void ColdPages::evict_all() {
  if (resident_.size() == 0) return;
  for (std::uint32_t slot = 0; slot < resident_.slots(); ++slot) {
    if (!resident_[slot].is_live) continue;
    const bool is_evicted = table_.evict(resident_[slot].id);
    WEIR_CHECK(is_evicted, "a page has changes after a flush:", loaded_.table);
  }
  resident_ = {};
  indexed_ = {};
  if (table_.paging.evicted) table_.paging.evicted();
}

void ColdPages::restore(const StateChunk& chunk, const std::function<void()>& into_table) {
  restoring_ = true;
  into_table();
  if (chunk.kind == ChunkKind::Tombstones) write(chunk);  // the table has none of these rows
  for (begin_flush(SnapshotMode::Delta); flushing_;) flush_some([](const StateChunk&) {});
  evict_all();
  restoring_ = false;
}

std::unique_ptr<StoreScan> ColdPages::scan_rows(const std::string& first) {
  return store_->scan(std::max(first, key_of_page(0)), {static_cast<char>(kPagePrefix + 1)});
}

std::size_t ColdPages::held_bytes() const {
  constexpr std::size_t kIndexBytes = 32;  // an upper bound per page, or per taken index entry
  const std::size_t page_bytes = sizeof(Page) + kIndexBytes + (table_.paging.has_dues ? sizeof(Dues) : 0);
  return resident_.size() * page_bytes + deadlines_.taken() * kIndexBytes;
}

}  // namespace weir
