// The module's entry: how RocksDB is set up, and the directory that its stores share.
#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <limits>

#include <rocksdb/cache.h>
#include <rocksdb/compaction_filter.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/merge_operator.h>
#include <rocksdb/table.h>
#include <rocksdb/write_buffer_manager.h>
#include <sys/resource.h>
#include <sys/statvfs.h>

#include <weir/base/result.hpp>
#include <weir/base/version.hpp>

#include "held_directory.hpp"
#include "rocks_store.hpp"

namespace weir::rocks {
namespace {

namespace fs = std::filesystem;
using Steady = std::chrono::steady_clock;

constexpr std::uint64_t kMiB = 1 << 20;
constexpr std::uint64_t kLeastMemoryBytes = 32 * kMiB;       // with less, every write would make a file
constexpr std::uint64_t kLargestReserveBytes = 1024 * kMiB;  // for what is being flushed and compacted; of a small disk a tenth
constexpr int kBackgroundJobs = 4;                           // one flushes, and the others compact
constexpr std::chrono::milliseconds kBetweenLooksAtDisk{20};

class PageMerger final : public rocksdb::MergeOperator {
 public:
  explicit PageMerger(decltype(ColdDiskOptions::merge) merge) : merge_(merge) {}

  const char* Name() const override { return "weir.pages"; }

  bool FullMergeV2(const MergeOperationInput& in, MergeOperationOutput* out) const override {
    std::vector<std::string_view> parts;
    parts.reserve(1 + in.operand_list.size());
    if (in.existing_value != nullptr) parts.emplace_back(in.existing_value->data(), in.existing_value->size());
    for (const rocksdb::Slice& operand : in.operand_list) parts.emplace_back(operand.data(), operand.size());
    try {
      out->new_value = merge_(parts);
      return true;
    } catch (const std::exception&) {
      return false;  // which RocksDB reports as damage; nothing may be thrown through it
    }
  }

 private:
  decltype(ColdDiskOptions::merge) merge_;
};

class EmptyPageFilter final : public rocksdb::CompactionFilter {
 public:
  const char* Name() const override { return "weir.empty-pages"; }
  bool Filter(int, const rocksdb::Slice&, const rocksdb::Slice& value, std::string*, bool*) const override { return value.empty(); }
};

/// RocksDB's own log would grow by every flush. Its errors come as statuses.
class NoLog final : public rocksdb::Logger {
 public:
  using Logger::Logv;
  void Logv(const char*, va_list) override {}
};

rocksdb::Options options_for(const ColdDiskOptions& given, const rocksdb::CompactionFilter& filter) {
  const std::uint64_t memory = std::max(given.memory_bytes, kLeastMemoryBytes);
  rocksdb::LRUCacheOptions cache;
  cache.capacity = memory;
  cache.high_pri_pool_ratio = 0.9;  // for indexes and filters: rows that are used again are in the tables anyway

  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(cache);
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.optimize_filters_for_memory = true;
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.cache_index_and_filter_blocks = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.index_block_restart_interval = 4;
  table.checksum = rocksdb::kXXH3;

  rocksdb::Options options;
  options.create_if_missing = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  options.write_buffer_manager = std::make_shared<rocksdb::WriteBufferManager>(memory / 2, table.block_cache);
  options.write_buffer_size = std::min(memory / 4, 128 * kMiB);
  options.memtable_prefix_bloom_size_ratio = 0.02;
  options.memtable_whole_key_filtering = true;
  options.allow_concurrent_memtable_write = false;
  options.merge_operator = std::make_shared<PageMerger>(given.merge);
  options.compaction_filter = &filter;
  // Keys are hashes, so every compaction rewrites what it meets in the next level. Levels that are close in size rewrite least.
  options.level_compaction_dynamic_level_bytes = true;
  options.level0_file_num_compaction_trigger = 8;
  options.max_bytes_for_level_base = 16 * options.write_buffer_size;
  options.max_bytes_for_level_multiplier = 5;
  options.compression = rocksdb::kNoCompression;
  options.bottommost_compression = rocksdb::kLZ4Compression;
  options.compaction_readahead_size = std::min(2 * kMiB, memory / 256);  // for each of some dozen files at a time
  options.max_background_jobs = kBackgroundJobs;
  options.max_manifest_file_size = 4 * kMiB;  // each copy has one
  options.info_log = std::make_shared<NoLog>();
  options.stats_dump_period_sec = options.stats_persist_period_sec = 0;
  options.avoid_flush_during_shutdown = true;
  options.max_file_opening_threads = 1;
  return options;
}

/// A store keeps its files open, and a hundred gigabytes are more than the usual 1,024.
void allow_all_descriptors() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

/// A file without a name.
class FileLog final : public ColdLog {
 public:
  explicit FileLog(const fs::path& directory) : directory_(directory) {
    std::string name = (directory / "log-XXXXXX").string();
    file_ = Descriptor(::mkostemp(name.data(), O_CLOEXEC));
    if (!file_.valid() || ::unlink(name.c_str()) != 0) fail();
  }

  void append(std::span<const std::byte> block) override {
    transfer(block, ends_.back(), ::pwrite);
    ends_.push_back(ends_.back() + block.size());
  }

  std::vector<std::byte> read(std::size_t number) override {
    std::vector<std::byte> block(ends_[number + 1] - ends_[number]);
    transfer(std::span(block), ends_[number], ::pread);
    return block;
  }

 private:
  template <class Byte, class Call>
  void transfer(std::span<Byte> bytes, std::uint64_t at, Call call) {
    while (!bytes.empty()) {
      const ssize_t count = call(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(at));
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) fail();
      bytes = bytes.subspan(static_cast<std::size_t>(count));
      at += static_cast<std::uint64_t>(count);
    }
  }

  [[noreturn]] void fail() const { throw Failure("state on disk in " + directory_.string() + " has failed: " + std::strerror(errno)); }

  const fs::path& directory_;
  Descriptor file_;
  std::vector<std::uint64_t> ends_{0};
};

class RocksDisk final : public ColdDisk {
 public:
  explicit RocksDisk(const ColdDiskOptions& options) : shared_{options.directory, options_for(options, filter_), {}} {
    std::error_code error;
    fs::create_directories(shared_.directory, error);
    if (!error && ::access(shared_.directory.c_str(), W_OK) != 0) error.assign(errno, std::generic_category());
    if (error) throw Failure("state cannot go to disk in " + shared_.directory.string() + ": " + error.message());
    allow_all_descriptors();
    shared_.options.env->IncBackgroundThreadsIfNeeded(kBackgroundJobs - 1, rocksdb::Env::LOW);  // now, as those of ReadPool
    shared_.options.env->IncBackgroundThreadsIfNeeded(1, rocksdb::Env::HIGH);
    drop_abandoned(kLive);
    drop_abandoned(HeldDirectory::kGone);
  }

  std::unique_ptr<ColdStore> open_store() override { return rocks::open_store(shared_); }
  std::unique_ptr<ColdStore> open_copy(CopyId copy) override { return rocks::open_copy(shared_, copy); }
  std::unique_ptr<ColdLog> open_log() override { return std::make_unique<FileLog>(shared_.directory); }
  void drop_abandoned_copies() override { drop_abandoned(kCopy); }

  std::string why_full() override {
    if (const Steady::time_point now = Steady::now(); now - looked_at_.load() >= kBetweenLooksAtDisk) {
      looked_at_ = now;
      struct statvfs disk{};
      const bool is_known = ::statvfs(shared_.directory.c_str(), &disk) == 0;
      reserve_bytes_ = std::min<std::uint64_t>(kLargestReserveBytes, disk.f_blocks * disk.f_frsize / 10);
      is_full_ = is_known && disk.f_bavail * disk.f_frsize < reserve_bytes_;
    }
    if (!is_full_) return {};
    return "the disk of " + shared_.directory.string() + " is full; it goes on once " + std::to_string(reserve_bytes_ / kMiB + 1) +
           " MiB are free";
  }

 private:
  /// Only what has a name as stores give it: the directory may be the user's.
  void drop_abandoned(const char* kind) const {
    std::error_code error;
    std::vector<fs::path> found;
    for (fs::directory_iterator entry(shared_.directory, error), end; !error && entry != end; entry.increment(error)) {
      const bool is_number = entry->path().stem().string().find_first_not_of("0123456789") == std::string::npos;
      if (is_number && entry->path().extension() == kind) found.push_back(entry->path());
    }
    for (const fs::path& path : found) HeldDirectory::drop_unless_held(path);
  }

  EmptyPageFilter filter_;
  Shared shared_;
  std::atomic<Steady::time_point> looked_at_;
  std::atomic<std::uint64_t> reserve_bytes_ = 0;
  std::atomic<bool> is_full_ = false;
};

}  // namespace
}  // namespace weir::rocks

extern "C" void weir::weir_open_disk(const char* release, const ColdDiskOptions& options, std::unique_ptr<ColdDisk>& disk) {
  if (std::string_view(release) == kVersion) disk = std::make_unique<rocks::RocksDisk>(options);
}
