// A store that sorts what is restored has the same pages as one that takes each change as it comes.
#include <doctest/doctest.h>

#include <map>
#include <random>

#include <weir/state/restoring_store.hpp>
#include <weir/state/schema_rows.hpp>
#include <weir/testing/memory_disk.hpp>

#include "support/effort.hpp"

using namespace weir;

namespace {

class TwoStores {
 public:
  TwoStores(std::uint64_t seed, std::uint64_t pages, std::size_t widest_bytes)
      : random_(seed), pages_(pages), widest_bytes_(widest_bytes) {}

  /// In chunks, after some of which memory is short.
  void restore(int chunks) {
    for (; chunks > 0; --chunks) {
      sorting_.gather([&] { change_some(); });
      if (random_() % 3 == 0) continue;
      sorting_.set_aside();
      REQUIRE(sorting_.held_bytes() < 100);
    }
  }

  void change_some() {
    for (std::uint64_t count = random_() % 40; count > 0; --count) {
      const std::string page = (random_() % 2 == 0 ? "p" : "p with a long beginning") + std::to_string(random_() % pages_);
      const auto change = random_() % 4 != 0 ? KeyValueStore::Change::Merge : static_cast<KeyValueStore::Change>(random_() % 3);
      const std::string value = change == KeyValueStore::Change::Erase ? "" : record(change);
      sorting_.change(change, page, value);
      plain_->change(change, page, value);
    }
    sorting_.commit();
    plain_->commit();
  }

  bool are_equal() { return pages_of(sorting_) == pages_of(*plain_); }

 private:
  std::string record(KeyValueStore::Change change) {
    std::string bytes{'\1', static_cast<char>('a' + random_() % 3)};
    if (change == KeyValueStore::Change::Merge && random_() % 4 == 0) return bytes + '\0';
    const std::string value = std::to_string(random_()) + std::string(random_() % widest_bytes_, '.');
    append_length(bytes, value.size() + 1);
    return bytes + value;
  }

  static std::map<std::string, std::string> pages_of(KeyValueStore& store) {
    std::map<std::string, std::string> pages;
    const auto scan = store.scan("p", "q");
    while (const auto entry = scan->next()) pages.emplace(entry->key, entry->value);
    return pages;
  }

  std::mt19937_64 random_;
  std::uint64_t pages_;
  std::size_t widest_bytes_;
  std::shared_ptr<StateDisk> disk_ = testing::memory_disk();
  std::unique_ptr<KeyValueStore> plain_ = disk_->stores->open_store();
  RestoringStore sorting_{disk_->stores->open_store(), *disk_->stores};
};

}  // namespace

TEST_CASE("restored changes count in their order, in every round and before any that follow") {
  for (std::uint64_t seed = 0; seed < weir::testing::effort(20, 60); ++seed) {
    CAPTURE(seed);
    TwoStores stores(seed, seed % 2 == 0 ? 5 : 3000, seed % 5 == 0 ? 8'000 : 60);
    for (const int chunks : {seed % 3 == 0 ? 700 : 20, 0, 1, 300}) {
      stores.restore(chunks);
      if (seed % 4 == 0) stores.change_some();
      REQUIRE(stores.are_equal());
    }
  }
}
