// The store on disk has the pages of one in memory, whatever is flushed, compacted, copied or damaged meanwhile.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <map>
#include <random>
#include <thread>

#include <support/temporary_directory.hpp>
#include <weir/state/compaction_plan.hpp>
#include <weir/state/lsm_disk.hpp>
#include <weir/state/schema_rows.hpp>
#include <weir/testing/memory_disk.hpp>

#include "support/effort.hpp"

using namespace weir;
using namespace std::chrono_literals;

namespace {

namespace fs = std::filesystem;
using Change = KeyValueStore::Change;
using Pages = std::map<std::string, std::string>;

Pages pages_of(StoreScan& scan) {
  Pages pages;
  while (const auto entry = scan.next()) {
    REQUIRE((pages.empty() || pages.rbegin()->first < entry->key));
    pages.emplace(entry->key, entry->value);
  }
  return pages;
}

Pages all_pages(KeyValueStore& store) { return pages_of(*store.scan("", "\xff")); }

std::string page_with(char row, const std::string& value) {
  std::string bytes{'\1', row};
  append_length(bytes, value.size() + 1);
  return bytes + value;
}

CopyId copy_of(KeyValueStore& store) {
  const CopyId copy = store.begin_copy();
  while (!store.await_copy(1s)) {}
  return copy;
}

std::vector<fs::path> files_in(const fs::path& directory, const std::string& kind) {
  std::vector<fs::path> files;
  for (const auto& folder : fs::directory_iterator(directory)) {
    if (folder.path().extension() != kind) continue;
    for (const auto& file : fs::directory_iterator(folder)) files.push_back(file);
  }
  return files;
}

class BesideMemory {
 public:
  explicit BesideMemory(std::uint64_t seed)
      : random_(seed), keys_(std::array{3U, 200U, 20'000U}[seed % 3]), widest_bytes_(seed % 4 == 0 ? 9'000 : 90) {}

  void take_a_step() {
    const std::uint64_t chance = random_() % 100;
    if (chance < 55) change_some();
    else if (chance < 80) read_some();
    else if (chance < 88) scan_some();
    else if (chance < 94) copy();
    else if (chance < 97) load_some();
    else go_back_to_copy();
  }

  bool are_equal() { return all_pages(*store_) == all_pages(*plain_); }

 private:
  std::string key() {
    const std::uint64_t number = random_() % keys_;
    return std::array<std::string, 3>{"p", "d with a long beginning", std::string("p\0\0\0\0\0\0", 7)}[number % 3] + std::to_string(number);
  }

  std::pair<Change, std::string> change() {
    const auto change = static_cast<Change>(random_() % 3);
    const auto row = static_cast<char>('a' + random_() % 4);
    if (change == Change::Erase) return {change, ""};
    if (change == Change::Merge && random_() % 4 == 0) return {change, {'\1', row, '\0'}};
    return {change, page_with(row, std::to_string(random_()) + std::string(random_() % widest_bytes_, '.'))};
  }

  void change_some() {
    for (std::uint64_t count = random_() % 120; count > 0; --count) {
      const std::string changed = key();
      const auto [kind, value] = change();
      store_->change(kind, changed, value);
      plain_->change(kind, changed, value);
    }
    if (random_() % 8 == 0) read_some();  // which sees none of them
    store_->commit();
    plain_->commit();
  }

  void load_some() {
    std::map<std::string, std::pair<Change, std::string>> changes;
    for (std::uint64_t count = random_() % 500; count > 0; --count) changes[key()] = change();
    for (KeyValueStore* store : {store_.get(), plain_.get()}) {
      auto next = changes.begin();
      store->load([&]() -> std::optional<KeyValueStore::ChangeEntry> {
        if (next == changes.end()) return std::nullopt;
        const auto& [changed, how] = *next++;
        return KeyValueStore::ChangeEntry{how.first, changed, how.second};
      });
    }
  }

  void read_some() {
    std::vector<std::string> keys(random_() % 100);
    std::ranges::generate(keys, [this] { return key(); });
    if (random_() % 2 == 0) std::ranges::sort(keys);
    const std::vector<std::string_view> views(keys.begin(), keys.end());
    std::vector<std::string> wanted;
    plain_->read(views, wanted);
    store_->read(views, found_);
    REQUIRE(found_ == wanted);
  }

  /// Each is read when the next begins.
  void scan_some() {
    if (scan_) REQUIRE(pages_of(*scan_) == scanned_);
    std::array ends{key(), key()};
    std::ranges::sort(ends);
    scan_ = store_->scan(ends[0], ends[1]);
    scanned_ = pages_of(*plain_->scan(ends[0], ends[1]));
  }

  void copy() {
    copies_ = {copy_of(*store_), copy_of(*plain_)};
    store_->keep_copies({&copies_->first, 1});
    plain_->keep_copies({&copies_->second, 1});
  }

  void go_back_to_copy() {
    if (!copies_) return;
    scan_.reset();
    store_ = disk_->open_copy(copies_->first);
    plain_ = memory_->stores->open_copy(copies_->second);
    REQUIRE(store_ != nullptr);
  }

  std::mt19937_64 random_;
  std::uint64_t keys_;
  std::size_t widest_bytes_;
  testing::TemporaryDirectory directory_;
  std::unique_ptr<StoreFactory> disk_ = lsm::open_disk({.directory = directory_.path(), .least_file_bytes = 8 << 10});
  std::shared_ptr<StateDisk> memory_ = testing::memory_disk();
  std::unique_ptr<KeyValueStore> store_ = disk_->open_store();
  std::unique_ptr<KeyValueStore> plain_ = memory_->stores->open_store();
  std::optional<std::pair<CopyId, CopyId>> copies_;
  std::vector<std::string> found_;
  std::unique_ptr<StoreScan> scan_;
  Pages scanned_;
};

struct OnDisk {
  void put_all(int keys, const std::string& value) const {
    for (int key = 0; key < keys; ++key) {
      store->change(value.empty() ? Change::Erase : Change::Put, "p" + std::to_string(key), value);
      store->commit();
    }
  }

  void await_at_most(std::uint64_t bytes) const {
    copy_of(*store);
    while (store->bytes() > bytes) std::this_thread::yield();
  }

  testing::TemporaryDirectory directory;
  std::unique_ptr<StoreFactory> disk =
      lsm::open_disk({.directory = directory.path(), .memory_bytes = 1 << 20, .least_file_bytes = 64 << 10});
  std::unique_ptr<KeyValueStore> store = disk->open_store();
};

}  // namespace

TEST_CASE("reads, scans and copies have the pages of a store in memory") {
  for (std::uint64_t seed = 0; seed < weir::testing::effort(4, 12); ++seed) {
    CAPTURE(seed);
    BesideMemory stores(seed);
    for (int step = 0; step < 600; ++step) stores.take_a_step();
    REQUIRE(stores.are_equal());
  }
}

TEST_CASE_FIXTURE(OnDisk, "rows that are replaced take at most about twice their space, and erased ones none") {
  for (const char letter : std::string("abcdefg")) put_all(4000, page_with('a', std::string(1000, letter)));
  await_at_most(9'000'000);
  CHECK(all_pages(*store).size() == 4000);
  put_all(4000, "");
  await_at_most(0);
  CHECK(all_pages(*store).empty());
}

TEST_CASE_FIXTURE(OnDisk, "merges into one page do not pile up above a large store") {
  store->change(Change::Put, "hot", page_with('a', "first"));
  put_all(20'000, page_with('a', std::string(1000, '.')));
  const std::uint64_t before = store->bytes();
  for (int change = 0; change < 10'000; ++change) {
    store->change(Change::Merge, "hot", page_with('b', std::to_string(change) + std::string(1000, '.')));
    store->commit();
  }
  await_at_most(before + 500'000);
  CHECK(all_pages(*store).at("hot") == page_with('a', "first") + page_with('b', "9999" + std::string(1000, '.')));
}

TEST_CASE("damage to any byte of a file gives the right rows or a failure, after which no copy is left") {
  int failures = 0;
  const int trials = weir::testing::effort<int>(120, 300);
  for (int trial = 0; trial < trials; ++trial) {
    std::mt19937_64 random(static_cast<std::uint64_t>(trial));
    OnDisk on;
    on.put_all(trial % 2 == 0 ? 300 : 20, page_with('a', std::string(trial % 2 == 0 ? 1 : 3000, '.')));
    const CopyId copy = copy_of(*on.store);
    const Pages wanted = all_pages(*on.store);
    const fs::path path = files_in(on.directory.path(), ".live").at(0);
    const std::uint64_t bytes = fs::file_size(path);
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    const auto at = static_cast<std::streamoff>(bytes - 1 - random() % (trial % 3 == 0 ? bytes : 700));  // mostly in its index
    const auto flipped = static_cast<char>(file.seekg(at).get() ^ 1 << random() % 8);
    file.seekp(at).put(flipped).flush();
    if (trial % 5 == 0) on.store = on.disk->open_copy(copy);
    if (!on.store) continue;
    try {
      std::vector<std::string> found;
      for (const auto& [key, page] : wanted) {
        on.store->read(std::array<std::string_view, 1>{key}, found);
        REQUIRE(found.at(0) == page);
      }
      REQUIRE(all_pages(*on.store) == wanted);
    } catch (const Failure& failure) {
      ++failures;
      CHECK(std::string(failure.what()).starts_with("state on disk is damaged, and will be rebuilt from the checkpoint"));
      CHECK(on.disk->open_copy(copy) == nullptr);
      CHECK(on.disk->open_copy(copy_of(*on.store)) == nullptr);
    }
  }
  CHECK(failures > trials / 2);
}

TEST_CASE("a copy whose files were cut short or lost, as by a power loss, is not opened") {
  for (const bool is_lost : {false, true}) {
    for (std::size_t damaged = 0; damaged < 2; ++damaged) {
      OnDisk on;
      on.put_all(100, page_with('a', "row"));
      const CopyId copy = copy_of(*on.store);
      on.store.reset();
      CHECK(files_in(on.directory.path(), ".live").empty());
      CHECK(all_pages(*on.disk->open_copy(copy)).size() == 100);
      const fs::path file = files_in(on.directory.path(), ".copy").at(damaged);
      if (is_lost) fs::remove(file);
      else fs::resize_file(file, fs::file_size(file) - 1);
      CHECK(on.disk->open_copy(copy) == nullptr);
    }
  }
}

TEST_CASE("a growing store keeps few runs, and writes each row a few times") {
  constexpr std::uint64_t kFlushedBytes = 64 << 20;
  constexpr std::uint64_t kFlushes = 1600;  // 100 GiB
  std::vector<lsm::ChangeCounts> runs;
  std::uint64_t written_bytes = 0;
  std::size_t most_runs = 0;
  const auto next = [&] { return wants_full_compaction(runs, lsm::Rest::Long) ? lsm::RunRange{0, runs.size()} : full_tier(runs); };
  for (std::uint64_t flush = 0; flush < kFlushes; ++flush) {
    written_bytes += runs.emplace_back(lsm::ChangeCounts{.bytes = kFlushedBytes, .changes = 1000}).bytes;
    while (const auto range = next()) {
      for (std::size_t left = range->count; left > 1; --left) {
        runs[range->first] += runs[range->first + 1];
        runs.erase(runs.begin() + static_cast<std::ptrdiff_t>(range->first) + 1);
      }
      written_bytes += runs[range->first].bytes;
    }
    most_runs = std::max(most_runs, runs.size());
  }
  CHECK(most_runs <= 24);
  CHECK(written_bytes <= 5 * kFlushes * kFlushedBytes);
}

TEST_CASE("merges may have erased rows, so a store that has rested is compacted for them") {
  const std::vector<lsm::ChangeCounts> runs{{.bytes = 1 << 30, .changes = 1000}, {.bytes = 20'000, .changes = 900, .merges = 900}};
  CHECK_FALSE(wants_full_compaction(runs, lsm::Rest::Short));
  CHECK(wants_full_compaction(runs, lsm::Rest::Long));
}
