// The pager of a table that has outgrown its memory. The table is a cache of the store's pages:
//
//   fetch    store -> table       a page that is in memory is there whole
//   flush    table -> store       the table is frozen as for a checkpoint, and what has changed is written in steps
//   evict    table -> nowhere     only pages without changes, and not during a flush
//
//   'p' page -> its records       the page's id has 8 bytes, the highest first; see page_codec.hpp
//
// A page of one row is replaced when that changes, so reading it stops at the newest version. Changes of a larger page are merged into it, so
// that they cost their own size. Borrows the table. One thread.
#pragma once

#include <memory>
#include <optional>

#include <weir/state/due_index.hpp>
#include <weir/state/page_codec.hpp>
#include <weir/state/resident_pages.hpp>
#include <weir/state/unpacked_pages.hpp>

namespace weir {

class ColdPages final : public Pager {
 public:
  static constexpr std::size_t kFlushedPerStep = 8192;  // rows: many more than a batch changes, so that a flush ends

  /// The table pages through it from now on. Either the store is empty, and the first flush must be full, or the table is.
  ColdPages(HotTable& table, const PageCodec& codec, std::unique_ptr<ColdStore> store);

  void fetch(PageHashes hashes) override;
  std::optional<DueAt> next_due(DueLane lane) const override { return dues_.next(lane); }
  std::span<const PageId> wake(DueLane lane, std::int64_t until) override;

  void begin_flush(SnapshotMode mode);
  bool is_flushing() const { return flushing_; }
  /// Takes a step. `written` gets the chunks that went to the store.
  void flush_some(const ChunkSink& written);

  struct Evicted {
    std::size_t pages = 0;
    std::size_t changed = 0;        // that would have gone after a flush
    std::size_t dearest_bytes = 0;  // of the pages that were worth keeping, whether they stayed or not
  };
  /// Takes a step, and stops once so many pages have gone. Those that are worth keeping stay, if they have at least `spared_bytes`.
  Evicted evict_some(std::size_t wanted, std::size_t spared_bytes = 0);
  /// Right after a flush.
  void evict_all();

  /// Rows of a checkpoint go through the table without their pages being read. No page may be in memory, and none is afterwards.
  void restore(const StateChunk& chunk, const std::function<void()>& into_table);

  /// From this page on, in order of their ids.
  std::unique_ptr<ColdScan> scan(PageId first);
  static PageId page_at(const ColdScan::Entry& entry);

  ColdStore& store() const { return *store_; }
  std::size_t resident() const { return resident_.size(); }
  std::size_t held_bytes() const;
  /// Counts the commits that have changed the store.
  std::uint64_t version() const { return version_; }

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
  UnpackedPages* unpacked_;  // the table, if it is such
  const PageCodec& codec_;
  std::unique_ptr<ColdStore> store_;
  DueIndex dues_;
  ResidentPages resident_;
  std::vector<Dues> indexed_;  // by slot, if the table has dues: the page has entries in the index at these times or before

  bool flushing_ = false;
  bool restoring_ = false;
  std::uint32_t next_flush_ = 1;
  std::size_t erased_seen_ = 0;  // of the keys that the table has erased since the last flush began
  std::uint64_t version_ = 0;
  bool uncommitted_ = false;
  std::size_t page_bytes_ = 64 << 10;  // on average, of those that were read of late

  /// Records of one page that follow each other in a chunk.
  struct Run {
    PageId page = 0;
    ColdStore::Change change = ColdStore::Change::Put;
    std::string records;
  };
  Run run_;

  // Of one fetch.
  std::vector<PageId> wanted_;
  std::vector<PageId> woken_;
  std::vector<std::uint32_t> missing_;
  std::string key_bytes_;
  std::vector<std::string_view> keys_;
  std::vector<std::string> values_;
  StateChunk loaded_;
};

}  // namespace weir
