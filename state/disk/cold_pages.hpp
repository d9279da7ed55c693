// Moves the pages of a spilled table between memory and a key-value store. The table acts as a cache of the store:
//
//   fetch    store -> table       a resident page is always complete
//   flush    table -> store       the table is frozen as for a checkpoint, and its changes are written in steps
//   evict    table -> nowhere     only clean pages, and not during a flush
//
//   'p' page -> its records       the page id has 8 bytes, big-endian; see page_codec.hpp
//
// A page with one row is replaced on each change, so a read stops at the newest version. Changes to a larger page are written as merge
// operands, so their cost does not depend on the size of the page. Borrows the table. Single-threaded.
#pragma once

#include <memory>
#include <optional>

#include <weir/state/due_index.hpp>
#include <weir/state/page_codec.hpp>
#include <weir/state/resident_pages.hpp>
#include <weir/state/swept_store.hpp>
#include <weir/state/unpacked_pages.hpp>

namespace weir {

class ColdPages final : public Pager, public SweptStore {
 public:
  static constexpr std::size_t kFlushedPerStep = 8192;  // rows; far more than one batch changes, so that a flush terminates

  /// Becomes the table's pager. Either the table must be empty, or the store, in which case the first flush must be a full one.
  ColdPages(HotTable& table, const PageCodec& codec, std::unique_ptr<KeyValueStore> store);

  void fetch(PageHashes hashes) override;
  std::optional<DueAt> next_due(DueLane lane) const override { return deadlines_.next(lane); }
  std::span<const PageId> wake(DueLane lane, std::int64_t until) override;

  void begin_flush(SnapshotMode mode);
  bool is_flushing() const { return flushing_; }
  /// Runs one step of the flush, and passes the chunks that it stored to `written`.
  void flush_some(const ChunkSink& written);

  struct Evicted {
    std::size_t pages = 0;
    std::size_t changed = 0;        // dirty pages, which can be evicted after a flush
    std::size_t dearest_bytes = 0;  // the size of the largest page that was worth keeping, evicted or not
  };
  /// Runs one eviction step for up to `wanted` pages. Skips pages that are worth keeping and have at least `spared_bytes`.
  Evicted evict_some(std::size_t wanted, std::size_t spared_bytes = 0);
  /// Must be called directly after a flush.
  void evict_all();

  /// Passes restored rows through the table to the store without reading their pages. No page is resident before or after the call.
  void restore(const StateChunk& chunk, const std::function<void()>& into_table);

  KeyValueStore& store() const override { return *store_; }
  std::uint64_t version() const override { return version_; }
  std::unique_ptr<StoreScan> scan_rows(const std::string& first) override;
  void add_rows(const StoreScan::Entry& entry, Columns& rows) const override { codec_.add_rows(entry.value, rows); }

  std::size_t resident() const { return resident_.size(); }
  std::size_t held_bytes() const;

 private:
  using Page = ResidentPages::Page;

  std::uint32_t make_resident(PageId id);
  void fetch_pages(std::span<const PageId> ids);
  void load_missing();
  void write(const StateChunk& chunk);
  void write_run();
  void erase_record(std::uint32_t slot, const PageCodec::Record& record);
  void index(std::uint32_t slot, const Dues& dues);
  void commit();

  HotTable& table_;
  UnpackedPages* unpacked_;  // the table, if it implements this interface
  const PageCodec& codec_;
  std::unique_ptr<KeyValueStore> store_;
  DueIndex deadlines_;
  ResidentPages resident_;
  std::vector<Dues> indexed_;  // by slot, if the table has deadlines: the page has index entries at or before these times

  bool flushing_ = false;
  bool restoring_ = false;
  std::uint32_t next_flush_ = 1;
  std::size_t erased_seen_ = 0;  // how many of the keys erased since the last flush began have been processed
  std::uint64_t version_ = 0;
  bool uncommitted_ = false;
  std::size_t page_bytes_ = 64 << 10;  // the moving average size of recently read pages

  /// Consecutive records of one page in a chunk.
  struct Run {
    PageId page = 0;
    KeyValueStore::Change change = KeyValueStore::Change::Put;
    std::string records;
  };
  Run run_;

  // Buffers that each fetch reuses.
  std::vector<PageId> wanted_;
  std::vector<PageId> woken_;
  std::vector<std::uint32_t> missing_;
  std::string key_bytes_;
  std::vector<std::string_view> keys_;
  std::vector<std::string> values_;
  StateChunk loaded_;
};

}  // namespace weir
