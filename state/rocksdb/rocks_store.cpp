#include "rocks_store.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <map>
#include <random>
#include <thread>

#include <rocksdb/db.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/utilities/checkpoint.h>
#include <rocksdb/write_batch.h>

#include <weir/base/result.hpp>

#include "held_directory.hpp"

namespace weir::rocks {
namespace {

namespace fs = std::filesystem;
using Steady = std::chrono::steady_clock;
using Figure = rocksdb::DB::Properties;

constexpr std::chrono::microseconds kSlowRead{25};      // of a key: one in the page cache takes a fraction of this
constexpr std::size_t kLeastSharedKeys = 4;             // for each thread
constexpr std::chrono::milliseconds kBetweenLooks{20};  // at the database's figures

CopyId random_id() {
  std::random_device random;
  return CopyId{random()} << 32 | random();
}

fs::path path_of(const Shared& shared, CopyId id, const char* kind) { return shared.directory / (std::to_string(id) + kind); }

std::string_view view_of(const rocksdb::Slice& slice) { return {slice.data(), slice.size()}; }

class RocksStore final : public ColdStore {
 public:
  explicit RocksStore(Shared& shared) : shared_(shared), live_(make_live(shared)) {}

  ~RocksStore() override {
    if (copying_.valid()) await_copy(Duration(std::chrono::hours(1)));
    db_.reset();
    live_.drop();
  }

  rocksdb::Status open() {
    rocksdb::DB* opened = nullptr;
    const rocksdb::Status status = rocksdb::DB::Open(shared_.options, (live_.path() / "db").string(), &opened);
    db_.reset(opened);
    return status;
  }

  /// Tables of rows never change, so they are linked. The other files do.
  bool take_files_of(CopyId id) {
    HeldDirectory copy(path_of(shared_, id, kCopy));
    std::error_code error;
    if (!copy.is_held() || !fs::exists(copy.path() / "CURRENT", error) || !fs::create_directory(live_.path() / "db", error)) return false;
    for (fs::directory_iterator file(copy.path(), error), end; !error && file != end; file.increment(error)) {
      const fs::path own = live_.path() / "db" / file->path().filename();
      if (file->path().extension() == ".sst") fs::create_hard_link(file->path(), own, error);
      else fs::copy_file(file->path(), own, error);
      if (error) return false;
    }
    copies_.emplace(id, std::move(copy));
    return !error;
  }

  void read(std::span<const std::string_view> keys, std::vector<std::string>& values) override {
    values.resize(keys.size());
    const std::size_t parts = waits_for_disk_ ? std::clamp<std::size_t>(keys.size() / kLeastSharedKeys, 1, ReadPool::kThreads + 1) : 1;
    std::vector<rocksdb::Status> statuses(parts);
    Steady::duration took{};
    const auto read_part = [&](std::size_t part) {
      const std::size_t first = keys.size() * part / parts;
      const std::size_t count = keys.size() * (part + 1) / parts - first;
      const Steady::time_point start = Steady::now();
      statuses[part] = read_sorted(keys.subspan(first, count), std::span(values).subspan(first, count));
      if (part == 0) took = (Steady::now() - start) / count;
    };
    if (parts == 1) read_part(0);
    else shared_.readers.run(parts, read_part);
    if (keys.size() >= 2 * kLeastSharedKeys) waits_for_disk_ = took > kSlowRead;
    for (const rocksdb::Status& status : statuses) check(status);
  }

  std::unique_ptr<ColdScan> scan(std::string first, std::string end) override {
    return std::make_unique<Scan>(*this, first, std::move(end));
  }

  void change(Change change, std::string_view key, std::string_view value) override {
    check(change == Change::Put ? batch_.Put(key, value) : change == Change::Merge ? batch_.Merge(key, value) : batch_.Delete(key));
  }

  void commit() override {
    rocksdb::WriteOptions options;
    options.disableWAL = true;
    check(db_->Write(options, &batch_));
    batch_.Clear();
  }

  void load(const SortedChanges& next) override {
    const std::string file = (live_.path() / "loaded.sst").string();
    for (auto changed = next(); changed;) {
      rocksdb::SstFileWriter writer({}, shared_.options, nullptr, false);
      check(writer.Open(file));
      for (; changed && writer.FileSize() < shared_.options.target_file_size_base; changed = next()) {
        const auto& [change, key, value] = *changed;
        check(change == Change::Put ? writer.Put(key, value) : change == Change::Merge ? writer.Merge(key, value) : writer.Delete(key));
      }
      check(writer.Finish());
      ingest(file);
    }
  }

  CopyId begin_copy() override {
    copying_id_ = random_id();
    copying_ = std::async(std::launch::async | std::launch::deferred, [this, unfinished = unfinished_copy()] {
      rocksdb::Checkpoint* made = nullptr;
      if (!rocksdb::Checkpoint::Create(db_.get(), &made).ok()) return false;
      return std::unique_ptr<rocksdb::Checkpoint>(made)->CreateCheckpoint(unfinished.string()).ok();
    });
    return copying_id_;
  }

  bool await_copy(Duration limit) override {
    if (copying_.wait_for(limit) == std::future_status::timeout) return false;  // it is deferred only when no thread could start
    HeldDirectory copy(unfinished_copy());
    if (copying_.get() && copy.is_held() && copy.move_to(path_of(shared_, copying_id_, kCopy)))
      copies_.emplace(copying_id_, std::move(copy));
    return true;
  }

  void keep_copies(std::span<const CopyId> wanted) override {
    for (auto copy = copies_.begin(); copy != copies_.end();) {
      const bool is_wanted = std::ranges::find(wanted, copy->first) != wanted.end();
      if (!is_wanted) copy->second.drop();
      copy = is_wanted ? std::next(copy) : copies_.erase(copy);
    }
  }

  std::uint64_t bytes() const override { return look().bytes; }
  bool is_stalled() const override { return look().is_stalled; }

 private:
  class Scan final : public ColdScan {
   public:
    Scan(RocksStore& store, const std::string& first, std::string end) : store_(store), end_(std::move(end)), bound_(end_) {
      rocksdb::ReadOptions options;
      options.iterate_upper_bound = &bound_;
      options.fill_cache = false;
      rows_.reset(store.db_->NewIterator(options));
      rows_->Seek(first);
    }

    std::optional<Entry> next() override {
      if (std::exchange(has_begun_, true) && rows_->Valid()) rows_->Next();
      if (rows_->Valid()) return Entry{view_of(rows_->key()), view_of(rows_->value())};
      store_.check(rows_->status());
      return std::nullopt;
    }

   private:
    RocksStore& store_;
    std::string end_;
    rocksdb::Slice bound_;
    std::unique_ptr<rocksdb::Iterator> rows_;
    bool has_begun_ = false;
  };

  struct Figures {
    Steady::time_point taken;
    std::uint64_t bytes = 0;
    bool is_stalled = false;
  };

  static HeldDirectory make_live(const Shared& shared) {
    const fs::path path = path_of(shared, random_id(), kLive);
    std::error_code error;
    fs::create_directories(path, error);
    if (error) throw Failure("state cannot go to disk in " + shared.directory.string() + ": " + error.message());
    return HeldDirectory(path);
  }

  fs::path unfinished_copy() const { return live_.path() / std::to_string(copying_id_); }

  /// RocksDB takes any number of files, and would then stop the writes that follow.
  void ingest(const std::string& file) {
    rocksdb::IngestExternalFileOptions options;
    options.move_files = true;
    options.snapshot_consistency = false;
    options.write_global_seqno = false;  // copies have links to the file
    check(db_->IngestExternalFile({file}, options));
    const auto is_behind = [this] {
      std::string files;
      return db_->GetProperty(Figure::kNumFilesAtLevelPrefix + "0", &files) &&
             std::stoi(files) >= shared_.options.level0_slowdown_writes_trigger / 2;
    };
    while (is_behind() && figure(Figure::kBackgroundErrors) == 0) std::this_thread::sleep_for(kBetweenLooks);
  }

  /// Any thread.
  rocksdb::Status read_sorted(std::span<const std::string_view> keys, std::span<std::string> values) const {
    const std::vector<rocksdb::Slice> slices(keys.begin(), keys.end());
    std::vector<rocksdb::PinnableSlice> found(keys.size());
    std::vector<rocksdb::Status> statuses(keys.size());
    db_->MultiGet({}, db_->DefaultColumnFamily(), keys.size(), slices.data(), found.data(), statuses.data(), true);
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (!statuses[i].ok() && !statuses[i].IsNotFound()) return statuses[i];
      values[i].assign(statuses[i].ok() ? view_of(found[i]) : std::string_view());
    }
    return {};
  }

  /// Its copies have the same files, so after damage the next attempt must read the checkpoint.
  void check(const rocksdb::Status& status) {
    if (status.ok()) return;
    if (!status.IsNoSpace()) keep_copies({});
    throw Failure("state on disk in " + shared_.directory.string() + " has failed: " + status.ToString());
  }

  std::uint64_t figure(const std::string& name) const {
    std::uint64_t value = 0;
    return db_->GetIntProperty(name, &value) ? value : 0;
  }

  const Figures& look() const {
    if (Steady::now() - figures_.taken < kBetweenLooks) return figures_;
    // After a failure writes are stopped for good, and the next one says why.
    const bool is_behind = figure(Figure::kIsWriteStopped) != 0 && figure(Figure::kBackgroundErrors) == 0;
    return figures_ = {Steady::now(), figure(Figure::kLiveSstFilesSize) + figure(Figure::kCurSizeAllMemTables), is_behind};
  }

  Shared& shared_;
  HeldDirectory live_;
  std::unique_ptr<rocksdb::DB> db_;
  rocksdb::WriteBatch batch_;
  std::map<CopyId, HeldDirectory> copies_;
  CopyId copying_id_ = 0;
  std::future<bool> copying_;
  bool waits_for_disk_ = false;
  mutable Figures figures_;
};

}  // namespace

std::unique_ptr<ColdStore> open_store(Shared& shared) {
  auto store = std::make_unique<RocksStore>(shared);
  const rocksdb::Status status = store->open();
  if (!status.ok()) throw Failure("state cannot go to disk in " + shared.directory.string() + ": " + status.ToString());
  return store;
}

std::unique_ptr<ColdStore> open_copy(Shared& shared, CopyId copy) {
  if (std::error_code ignored; !fs::exists(path_of(shared, copy, kCopy), ignored)) return nullptr;
  auto store = std::make_unique<RocksStore>(shared);
  if (store->take_files_of(copy) && store->open().ok()) return store;
  return nullptr;
}

}  // namespace weir::rocks
