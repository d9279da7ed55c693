#include <weir/state/keyed_state.hpp>

#include <cmath>
#include <deque>
#include <limits>
#include <map>
#include <random>
#include <set>

#include <doctest/doctest.h>

#include <weir/base/clock.hpp>
#include <weir/state/large_tables.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/stored_scalars.hpp>
#include <weir/testing/memory_disk.hpp>

#include "support/effort.hpp"
#include "support/seeds.hpp"
#include "support/temporary_directory.hpp"

namespace weir {
namespace {

using namespace std::chrono_literals;
using Chunks = std::vector<StateChunk>;

Chunks copy_of(const Chunks& chunks) {
  Chunks copy;
  for (const StateChunk& chunk : chunks) copy.push_back({chunk.table, chunk.kind, chunk.schema, chunk.block.copy()});
  return copy;
}

std::size_t overflow_rows_in(const Chunks& chunks) {
  std::size_t rows = 0;
  for (const StateChunk& chunk : chunks) rows += is_overflow(chunk.table) && chunk.kind == ChunkKind::Entries ? chunk.block.rows : 0;
  return rows;
}

struct TaskPlace {
  std::uint32_t task = 0;
  std::uint32_t parallelism = 1;
};

/// The keyed state of one task, with the chain of chunks that a restore of its last checkpoint needs.
struct StateTask {
  StateTask(const ManualClock& clock, StateDisk* disk, const TaskPlace& place = {})
      : tables(StateScope{"op", place.task, place.parallelism,
                          KeyOwnership{groups_of_task(place.task, place.parallelism, kDefaultKeyGroups), kDefaultKeyGroups}, true, disk}),
        state(tables, [&clock] { return clock.now(); }) {}

  /// Restores as a task does: the keyed chunks follow open().
  void restore(const Chunks& chunks, const std::function<void()>& open) {
    for (const bool keyed : {false, true}) {
      if (keyed) open();
      for (StateChunk& chunk : copy_of(chunks)) {
        if (is_keyed(chunk.kind) == keyed) tables.restore(std::move(chunk));
      }
    }
    tables.end_round();
    REQUIRE(tables.unclaimed().empty());
  }

  void enter(const std::string& key, std::uint64_t hash) {
    state.fetch(hash);
    state.enter(key, Lookup{hash});
  }
  void enter(const std::string& key) { enter(key, hash_of(key)); }

  void relieve(std::uint64_t steps) const {
    for (; steps > 0 && tables.large_tables() != nullptr; --steps) tables.large_tables()->relieve();
  }

  void freeze(SnapshotMode wanted) {
    mode = checkpoint == 0 ? SnapshotMode::Full : wanted;
    tables.freeze(mode, {.checkpoint = checkpoint + 1, .base = mode == SnapshotMode::Delta ? checkpoint : 0, .complete = checkpoint});
    ++checkpoint;
  }
  bool write_some(std::size_t budget) {
    return tables.write_some(budget, [this](StateChunk chunk) { written.push_back(std::move(chunk)); });
  }
  void complete() {
    const auto has = [&](const std::string& table, ChunkKind kind) {
      return std::ranges::any_of(written, [&](const StateChunk& chunk) { return chunk.table == table && chunk.kind == kind; });
    };
    std::erase_if(chain, [&](const StateChunk& old) {
      const bool begins_anew = has(old.table, ChunkKind::RoundBegins) && !has(old.table, ChunkKind::Continues);
      return mode == SnapshotMode::Full || !is_keyed(old.kind) || begins_anew;
    });
    for (StateChunk& chunk : std::exchange(written, {})) chain.push_back(std::move(chunk));
  }
  const Chunks& full_snapshot() {
    freeze(SnapshotMode::Full);
    while (!write_some(100)) {}
    complete();
    return chain;
  }

  OperatorState tables;
  KeyedState state;
  std::uint64_t checkpoint = 0;
  SnapshotMode mode = SnapshotMode::Full;
  Chunks written;
  Chunks chain;
};

/// Applies random operations to a list and a map, and to standard containers.
template <class K>
class CollectionTrial {
 public:
  CollectionTrial(std::uint64_t seed, K (*make_key)(std::int64_t)) : random_(seed), make_key_(make_key) {
    if (seed % 3 != 0) options_ = {.time_to_live = 400ms, .refresh = seed % 3 == 1 ? Refresh::OnWrite : Refresh::OnReadAndWrite};
    const std::uint64_t memory_bytes = seed % 4 == 3 ? 256 << 10 : 512;
    disk_ = seed % 2 == 0 ? testing::memory_disk(memory_bytes) : open_state_disk(directory_.path(), memory_bytes).or_throw();
    start(disk_.get(), 1, {});
  }

  /// Returns the number of overflow rows in its checkpoints.
  std::size_t run(int steps) {
    for (int step = 0; step < steps; ++step) {
      CAPTURE(step);
      if (below(10) == 0) checkpoint();
      else batch();
    }
    return overflow_rows_;
  }

 private:
  struct Timed {
    std::string value;
    std::int64_t expires_ms = 0;
  };
  struct Model {
    std::deque<Timed> list;
    std::map<K, Timed> map;
  };
  struct Task : StateTask {
    using StateTask::StateTask;
    List<std::string> list;
    Map<K, std::string> map;
  };
  using Seen = std::vector<std::pair<K, std::string>>;

  std::int64_t below(std::int64_t bound) { return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(bound)); }
  std::string any_text() { return std::string(static_cast<std::size_t>(below(24)), 'v') + std::to_string(below(1000)); }
  K any_key() { return make_key_(below(4) == 0 ? below(2000) - 1000 : below(150)); }
  std::int64_t deadline() const { return TimeToLive(options_).deadline(clock_.now()); }
  const std::string& read(Timed& timed) const {
    if (options_.refresh == Refresh::OnReadAndWrite) timed.expires_ms = deadline();
    return timed.value;
  }

  void start(StateDisk* disk, std::uint32_t parallelism, const Chunks& stored) {
    tasks_.clear();
    for (std::uint32_t index = 0; index < parallelism; ++index) {
      Task& task = *tasks_.emplace_back(std::make_unique<Task>(clock_, disk, TaskPlace{index, parallelism}));
      task.restore(stored, [&] {
        task.list = task.state.template list<std::string>("list", options_);
        task.map = task.state.template map<K, std::string>("map", options_);
      });
    }
  }

  void checkpoint() {
    const auto frozen = models_;
    const SnapshotMode mode = below(4) == 0 ? SnapshotMode::Full : SnapshotMode::Delta;
    for (auto& task : tasks_) task->freeze(mode);
    Chunks stored;
    for (auto& task : tasks_) {
      while (!task->write_some(200)) {
        if (below(10) == 0) batch();
      }
      task->complete();
      for (StateChunk& chunk : copy_of(task->chain)) stored.push_back(std::move(chunk));
    }
    overflow_rows_ += overflow_rows_in(stored);
    if (below(2) == 0) return;
    models_ = frozen;
    start(below(4) == 0 ? nullptr : disk_.get(), static_cast<std::uint32_t>(below(2) == 0 ? std::ssize(tasks_) : 1 + below(3)), stored);
  }

  /// The keys are located together, as by an operator. Two of them are long, and each shares its hash with another.
  void batch() {
    clock_.advance(Duration(below(40) == 0 ? 300 : below(15)));
    const auto index = static_cast<std::uint32_t>(below(std::ssize(tasks_)));
    Task& task = *tasks_[index];
    std::vector<std::string> keys;
    std::vector<Lookup> lookups;
    for (std::int64_t records = below(16); records > 0; --records) {
      const std::int64_t number = below(6);
      const std::uint64_t hash = hash_of(number / 2);
      if (!task.tables.scope().ownership.owns(hash)) continue;
      keys.push_back(std::string(number < 2 ? 200 : 0, 'k') + std::to_string(number));
      lookups.push_back({hash});
    }
    task.state.locate(lookups);
    for (std::size_t i = 0; i < keys.size(); ++i) {
      task.state.enter(keys[i], lookups[i]);
      Model& model = models_[keys[i]];
      std::erase_if(model.list, [&](const Timed& timed) { return timed.expires_ms <= clock_.now().ms; });
      std::erase_if(model.map, [&](const auto& entry) { return entry.second.expires_ms <= clock_.now().ms; });
      for (std::int64_t operations = below(5); operations > 0; --operations) {
        if (below(3) == 0) use_list(task.list, model.list);
        else if (below(3) == 0) scan_map(task.map, model.map);
        else use_map(task.map, model.map);
      }
    }
    if (below(3) != 0) task.state.expire_some(static_cast<std::size_t>(below(100)));  // timers are not followed by this
    task.relieve(random_() % 12);
  }

  void use_list(List<std::string>& list, std::deque<Timed>& model) {
    const std::int64_t choice = below(40);
    if (choice < 14) {
      for (std::int64_t count = choice < 4 ? below(70) : 1; count > 0; --count) list.add(model.emplace_back(any_text(), deadline()).value);
    } else if (choice < 22) {
      for (std::int64_t count = choice < 16 ? below(50) : 1; count > 0; --count) {
        list.pop_front();
        if (!model.empty()) model.pop_front();
      }
    } else if (choice < 28) {
      const std::string* const front = list.front();
      REQUIRE((front != nullptr ? *front : "none") == (model.empty() ? "none" : read(model.front())));
    } else if (choice < 34) {
      REQUIRE(list.empty() == model.empty());
      if (choice < 31) REQUIRE(list.size() == model.size());
    } else if (choice < 39) {
      std::vector<std::string> expected;
      expected.reserve(model.size());
      for (Timed& timed : model) expected.push_back(read(timed));
      if (choice < 36) REQUIRE(list.values() == expected);
      std::vector<std::string_view> kept;
      list.for_each([&](std::string_view element) { kept.push_back(element); });
      REQUIRE(std::ranges::equal(kept, expected));
    } else {
      list.clear();
      model.clear();
    }
  }

  void use_map(Map<K, std::string>& map, std::map<K, Timed>& model) {
    const std::int64_t choice = below(60);
    const K key = any_key();
    if (choice < 16) {
      for (std::int64_t count = choice < 5 ? below(60) : 1; count > 0; --count) {
        const K other = count == 1 ? key : any_key();
        map.put(other, (model[other] = {any_text(), deadline()}).value);
      }
    } else if (choice < 28) {
      const K other = any_key();
      std::string& first = map.edit(key);
      std::string& second = map.edit(other);
      if (choice < 19) scan_map(map, (model[key].expires_ms = model[other].expires_ms = deadline(), model));
      std::swap(first += 'e', second);
      std::swap(model[key].value += 'e', model[other].value);
      model[key].expires_ms = model[other].expires_ms = deadline();
    } else if (choice < 40) {
      const std::string* const found = map.find(key);
      REQUIRE((found != nullptr ? *found : "none") == (model.contains(key) ? read(model[key]) : "none"));
      if (choice < 34) map.put(key, (model[key] = {any_text(), deadline()}).value);
    } else if (choice < 52) {
      REQUIRE(map.erase(key) == (model.erase(key) > 0));
      for (std::int64_t count = choice < 44 ? below(20) : 0; count > 0 && !model.empty(); --count)
        REQUIRE(map.erase(model.extract(choice < 42 ? model.begin() : std::prev(model.end())).key()));
    } else if (choice < 59) {
      REQUIRE(map.empty() == model.empty());
      REQUIRE(map.size() == model.size());
    } else {
      map.clear();
      model.clear();
    }
  }

  void scan_map(Map<K, std::string>& map, std::map<K, Timed>& model) {
    const auto most = static_cast<std::size_t>(below(2) == 0 ? 1 + below(20) : 10'000);
    const std::int64_t choice = below(4);
    const K from = any_key();
    Seen expected;
    const auto expect = [&](auto at, const auto& end) {
      for (; at != end && expected.size() < most; ++at) expected.emplace_back(at->first, read(at->second));
    };
    if (choice % 2 == 0) expect(model.lower_bound(from), model.end());
    else expect(model.rbegin(), model.rend());

    Seen seen;
    std::vector<std::pair<const K*, const std::string*>> kept;
    const auto by_value = [&](K key, std::string value) {
      seen.emplace_back(std::move(key), std::move(value));
      return seen.size() < most;
    };
    const auto by_reference = [&](const K& key, const std::string& value) {
      kept.emplace_back(&key, &value);
      if (kept.size() == 3) REQUIRE(map.find(key) == &value);
      return kept.size() < most;
    };
    if (choice == 0) map.for_each_from(from, by_value);
    if (choice == 1) map.for_each_back(by_value);
    if (choice == 2) map.for_each_from(from, by_reference);
    if (choice == 3) map.for_each_back(by_reference);
    for (const auto& [key, value] : kept) seen.emplace_back(*key, *value);
    REQUIRE((seen == expected));
  }

  std::mt19937_64 random_;
  K (*make_key_)(std::int64_t);
  StateOptions options_;
  ManualClock clock_;
  testing::TemporaryDirectory directory_;
  std::shared_ptr<StateDisk> disk_;
  std::vector<std::unique_ptr<Task>> tasks_;
  std::map<std::string, Model> models_;
  std::size_t overflow_rows_ = 0;
};

template <class K>
void check_collections(K (*make_key)(std::int64_t)) {
  const testing::Seeds seeds(testing::effort(12, 60));
  std::size_t overflow_rows = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    CAPTURE(seed);
    overflow_rows += CollectionTrial<K>(seed, make_key).run(200);
  }
  CHECK(overflow_rows > 0);
}

TEST_CASE("large lists and maps with integer keys match standard containers through restores in both backends") {
  check_collections<std::int64_t>([](std::int64_t number) { return number % 7 == 0 ? number * 1'000'000'007 : number; });
}

TEST_CASE("large maps with text keys of any length match standard containers through restores in both backends") {
  check_collections<std::string>([](std::int64_t number) {
    const auto length = static_cast<std::size_t>(number % 9 == 0 ? 170 : (number + 1000) % 3);
    return std::string(length, number % 2 == 0 ? '\0' : '\xff') + (number == 1 ? "" : std::to_string(number));
  });
}

template <class K>
std::string position_from_schema(const K& key) {
  Columns block(Codec<K>::columns);
  Codec<K>::write(block, 0, key);
  const Schema schema = Codec<K>::schema();
  Cursors in(block, bind(schema, schema).or_throw());
  return stored_position(schema, in, 0);
}

template <class K>
void check_positions(const std::vector<K>& keys) {
  static_assert(has_position<K>());
  for (const K& one : keys) {
    CHECK(position_from_schema(one) == position_of(one));
    for (const K& other : keys) {
      CHECK((position_of(one) < position_of(other)) == key_before(one, other));
      CHECK(position_of(one).starts_with(position_of(other)) == keys_equal(one, other));
    }
  }
}

enum class Rank : std::int8_t { Low = -1, High = 1 };
enum class Reversed : std::int8_t { Low, High };
[[maybe_unused]] bool operator<(Reversed a, Reversed b) { return static_cast<int>(a) > static_cast<int>(b); }

struct Item {
  std::int32_t count = 0;
  std::string dropped;
};
WEIR_RECORD(Item, count, dropped);

struct WiderItem {
  std::vector<std::string> added{"default"};
  std::int64_t count = 0;
};
WEIR_RECORD(WiderItem, added, count);

TEST_CASE("positions sort as their keys do, and stay the same when a key is widened") {
  using Limits = std::numeric_limits<double>;
  using std::int64_t;
  check_positions<int64_t>({INT64_MIN, -65'537, -257, -256, -2, -1, 0, 1, 255, 256, INT64_MAX});
  check_positions<std::uint64_t>({0, 1, UINT64_MAX / 2, UINT64_MAX});
  check_positions<double>({-Limits::infinity(), -1.5, -0.0, 0.0, Limits::denorm_min(), 2, Limits::infinity(), Limits::quiet_NaN()});
  check_positions<std::pair<double, int>>({{1, 2}, {1, -2}, {-1, 9}, {Limits::quiet_NaN(), 1}, {-Limits::quiet_NaN(), 256}});
  check_positions<std::tuple<std::string, bool>>({{"", true}, {"a", true}, {std::string("a\0", 2), false}, {"a\xff", false}, {"a", false}});
  check_positions<std::vector<std::optional<Rank>>>({{}, {std::nullopt}, {Rank::Low}, {Rank::Low, std::nullopt}, {Rank::High}});
  check_positions<std::pair<EventTime, Date>>({{{-1}, {5}}, {{1}, {-5}}, {{1}, {5}}});
  std::vector<Decimal<9, 2>> decimals;
  for (const int units : {-150, -100, -99, -1, 0, 1, 99, 100, 150}) decimals.push_back(Decimal<9, 2>::from_units(units));
  check_positions(decimals);
  check_positions<std::pair<float, Timestamp>>({{1.5F, Timestamp::from_nanos(-1)}, {std::nanf(""), Timestamp::from_nanos(1'000'001)}});
  check_positions<std::pair<TimeOfDay, Duration>>({{{1}, -1ms}, {{0}, 1ms}});

  CHECK(position_of(std::uint8_t{200}) == position_of(int64_t{200}));
  CHECK(position_of(1.5F) == position_of(1.5));
  CHECK(position_of(Decimal<9, 2>::from_units(-150)) == position_of(Decimal<30, 4>::from_units(-15'000)));
  static_assert(!has_position<Item>() && !has_position<std::pair<int, Reversed>>());
}

TEST_CASE("key bytes are decoded by their schema") {
  using Cents = Decimal<9, 2>;
  std::string bytes;
  append_key(bytes, std::tuple(std::string("a\0", 2), -1.5F, std::int8_t{-3}, UINT64_MAX, Cents::from_units(-150),
                               Timestamp::from_nanos(-1), Date{-5}, std::optional<int>(), std::vector{300}));
  std::string_view unread = bytes;
  const KeyScalars key{unread};
  CHECK(key.text(0) == std::string("a\0", 2));
  CHECK(key.real(Codec<float>::schema(), 0) == -1.5);
  CHECK((key.integer(Codec<std::int8_t>::schema(), 0) == -3));
  CHECK((key.integer(Codec<std::uint64_t>::schema(), 0) == UINT64_MAX));
  CHECK((key.integer(Codec<Cents>::schema(), 0) == -150));
  CHECK((key.integer(Codec<Timestamp>::schema(), 0) == -1));
  CHECK((key.integer(Codec<Date>::schema(), 0) == -5));
  CHECK((key.integer(Codec<std::optional<int>>::schema(), 0) == 0));
  CHECK((key.integer(Codec<std::vector<int>>::schema(), 0) == 1));
  CHECK_THROWS_WITH(key.integer(Codec<std::int8_t>::schema(), 0), "the primary key's type cannot hold the key 300");
  CHECK(unread.empty());
}

TEST_CASE("only a visitor that takes copies lets the entries of a large key go") {
  const auto copies = [](std::string) {};  // NOLINT(performance-unnecessary-value-param): the signature is what is tested
  const auto views = [](std::string_view) {};
  const auto generic = [](const auto&) {};
  static_assert(lifetime_for<decltype(copies)&, std::string>() == EntryLifetime::UntilNextEntry);
  static_assert(lifetime_for<decltype(views), std::string>() == EntryLifetime::UntilClose);
  static_assert(lifetime_for<decltype(generic), std::string>() == EntryLifetime::UntilClose);
  static_assert(lifetime_for<void (&)(const std::string&), std::string>() == EntryLifetime::UntilClose);
}

/// A checkpoint in which the key "a" has a large list and a large map, and has erased their first entries.
Chunks checkpoint_of_items(const ManualClock& clock, StateDisk& disk, const StateOptions& options = {}) {
  StateTask task(clock, &disk);
  auto list = task.state.list<Item>("list", options);
  auto map = task.state.map<std::int32_t, Item>("map", options);
  for (std::int32_t i = -50; i < 50; ++i) {
    task.enter("a");
    list.add({i, "x"});
    map.put(i, {i, "x"});
  }
  CHECK(overflow_rows_in(task.full_snapshot()) == 200);
  task.enter("a");
  list.pop_front();
  map.erase(-50);
  task.freeze(SnapshotMode::Delta);
  while (!task.write_some(100)) {}
  task.complete();
  return std::move(task.chain);
}

TEST_CASE("the entries of large keys follow the rules of schema evolution, although a local copy has the old ones") {
  const ManualClock clock;
  const auto disk = testing::memory_disk();
  const Chunks stored = checkpoint_of_items(clock, *disk);
  for (StateDisk* const backend : {disk.get(), static_cast<StateDisk*>(nullptr)}) {
    StateTask task(clock, backend);
    List<WiderItem> list;
    Map<std::int64_t, WiderItem> map;
    task.restore(stored, [&] {
      list = task.state.list<WiderItem>("list");
      map = task.state.map<std::int64_t, WiderItem>("map");
    });
    task.enter("a");
    CHECK(list.values().size() == 99);
    CHECK(list.front()->count == -49);
    CHECK(map.size() == 99);
    CHECK_FALSE(map.contains(-50));
    CHECK(map.find(-7)->count == -7);
    CHECK(map.find(-7)->added == std::vector<std::string>{"default"});

    StateTask refusing(clock, backend);
    CHECK_THROWS_WITH_AS(refusing.restore(stored, [&] { refusing.state.list<std::string>("list"); }),
                         doctest::Contains("state 'list' cannot be restored"), Failure);
  }
}

TEST_CASE("a large key follows a changed time to live, and expires although it never occurs again") {
  for (const StateOptions& before : {StateOptions{}, StateOptions{.time_to_live = 1h}}) {
    ManualClock clock;
    const auto disk = testing::memory_disk();
    const Chunks stored = checkpoint_of_items(clock, *disk, before);
    StateTask task(clock, disk.get());
    List<Item> list;
    task.restore(stored, [&] {
      list = task.state.list<Item>("list", {.time_to_live = 10s});
      task.state.map<std::int32_t, Item>("map", {.time_to_live = 10s});
    });
    const auto rows_after = [&](Duration wait) {
      clock.advance(wait);
      for (int call = 0; call < 100; ++call) {
        task.relieve(3);
        task.state.expire_some(7);
      }
      return overflow_rows_in(task.full_snapshot());
    };
    CHECK(rows_after(9s) == 198);
    CHECK(rows_after(6s) == 0);
    for (const StateChunk& chunk : task.chain) CHECK((!is_keyed(chunk.kind) || chunk.block.rows == 0));
  }
}

/// Counts the lookups and the scanned entries of all stores of a disk.
class CountingDisk final : public StoreFactory {
 public:
  std::size_t reads = 0;

  std::unique_ptr<KeyValueStore> open_store() override { return std::make_unique<Store>(disk_->stores->open_store(), reads); }
  std::unique_ptr<KeyValueStore> open_copy(CopyId) override { return nullptr; }
  std::unique_ptr<BlockLog> open_log() override { return disk_->stores->open_log(); }
  void drop_abandoned_copies() override {}
  std::string why_full() override { return {}; }

 private:
  struct Scan final : StoreScan {
    Scan(std::unique_ptr<StoreScan> own, std::size_t& counter) : scan(std::move(own)), reads(++counter) {}
    std::optional<Entry> next() override {
      ++reads;
      return scan->next();
    }
    std::unique_ptr<StoreScan> scan;
    std::size_t& reads;
  };
  struct Store final : KeyValueStore {
    Store(std::unique_ptr<KeyValueStore> own, std::size_t& counter) : store(std::move(own)), reads(counter) {}
    void read(std::span<const std::string_view> keys, std::vector<std::string>& values) override {
      reads += keys.size();
      store->read(keys, values);
    }
    std::unique_ptr<StoreScan> scan(std::string first, std::string end) override {
      return std::make_unique<Scan>(store->scan(std::move(first), std::move(end)), reads);
    }
    void change(Change change, std::string_view key, std::string_view value) override { store->change(change, key, value); }
    void commit() override { store->commit(); }
    CopyId begin_copy() override { return store->begin_copy(); }
    bool await_copy(Duration limit) override { return store->await_copy(limit); }
    void keep_copies(std::span<const CopyId> wanted) override { store->keep_copies(wanted); }
    std::uint64_t bytes() const override { return store->bytes(); }
    bool is_stalled() const override { return false; }
    std::unique_ptr<KeyValueStore> store;
    std::size_t& reads;
  };

  std::shared_ptr<StateDisk> disk_ = testing::memory_disk();
};

TEST_CASE("an append to a large list reads nothing, and an operation on a large map reads one entry") {
  constexpr std::int64_t kEntries = 20'000;
  const ManualClock clock;
  StateDisk disk(std::make_unique<CountingDisk>(), 64 << 10);
  std::size_t& reads = static_cast<CountingDisk&>(*disk.stores).reads;
  StateTask task(clock, &disk);
  auto list = task.state.list<std::int64_t>("list");
  auto map = task.state.map<std::int64_t, std::int64_t>("map");
  const auto reads_of = [&](const std::function<void()>& operation) {
    reads = 0;
    task.enter("a");
    operation();
    task.state.expire_some(4);
    task.relieve(1);
    return reads;
  };
  std::size_t all = 0;
  for (std::int64_t i = 0; i < kEntries; ++i) {
    all += reads_of([&] {
      list.add(i);
      map.put(2 * i, i);
    });
  }
  CHECK(all == 0);
  CHECK(task.tables.memory_bytes() < 16 << 10);
  CHECK(reads_of([&] { CHECK(list.size() + map.size() == 2 * kEntries); }) == 0);
  CHECK(reads_of([&] { CHECK(*map.find(500) == 250); }) == 1);
  CHECK(reads_of([&] { map.put(501, 1); }) == 1);
  CHECK(reads_of([&] { ++map.edit(502); }) == 1);
  CHECK(reads_of([&] { CHECK(map.erase(504)); }) == 1);
  CHECK(reads_of([&] { list.pop_front(); }) == 1);
  CHECK(reads_of([&] { CHECK(*list.front() == 1); }) == 1);
  CHECK(reads_of([&] { map.for_each_from(500, [](std::int64_t key, std::int64_t) { return key < 510; }); }) < 20);
  CHECK(reads_of([&] { map.for_each_back([](std::int64_t key, std::int64_t) { return key > 2 * kEntries - 20; }); }) < 400);
}

TEST_CASE("a visit fails if entries are added or erased during it, and erase_if prunes a map") {
  const ManualClock clock;
  const auto disk = testing::memory_disk(4 << 10);
  for (StateDisk* const place : {static_cast<StateDisk*>(nullptr), disk.get()}) {
    for (const int entries : {10, 5000}) {
      StateTask task(clock, place);
      auto list = task.state.list<int>("list");
      auto map = task.state.map<int, int>("map");
      for (int i = 0; i < entries; ++i) {
        task.enter("a");
        list.add(i);
        map.put(i, 0);
        task.state.expire_some(4);
        task.relieve(1);
      }
      if (entries > 10) CHECK((overflow_rows_in(task.full_snapshot()) > 0) == (place != nullptr));
      task.enter("a");
      map.for_each([&](int key, int value) {
        if (key + 1 < entries) map.put(key + 1, value + 1);
        map.erase(-1);
      });
      CHECK(*map.find(entries - 1) == entries - 1);
      CHECK(map.erase_if([](int, int value) { return value % 2 == 0; }) == entries / 2);
      map.for_each_from(0, [&](int key, int) { return !map.erase(key); });
      CHECK(map.size() == (entries / 2) - 1);

      const doctest::Contains message("was added or erased inside its for_each");
      CHECK_THROWS_WITH_AS(map.for_each([&](int key, int) { map.erase(key); }), message, Failure);
      CHECK_THROWS_WITH_AS(map.for_each([&](int key, int) { map.put(key + 1, 0); }), message, Failure);
      CHECK_THROWS_WITH_AS(map.for_each_back([&](int key, int) { return map.edit(key + 1) == 0; }), message, Failure);
      CHECK_THROWS_WITH_AS(map.for_each([&](int, int) { map.clear(); }), message, Failure);
      CHECK_THROWS_WITH_AS(list.for_each([&](int element) { list.add(element); }), message, Failure);
      CHECK_THROWS_WITH_AS(list.for_each([&](int) { list.pop_front(); }), message, Failure);
      CHECK_THROWS_WITH_AS(list.for_each([&](int) { list.clear(); }), message, Failure);
    }
  }
}

enum class OldStage : std::uint8_t { Open, Paid };
WEIR_ENUM(OldStage, Open, Paid);
enum class NewStage : std::uint8_t { Open, Cancelled, Paid };
WEIR_ENUM(NewStage, Open, Cancelled, Paid);

TEST_CASE("a renumbered enum is converted in values, and refused in keys") {
  const ManualClock clock;
  const auto disk = testing::memory_disk(4 << 10);
  for (StateDisk* const place : {static_cast<StateDisk*>(nullptr), disk.get()}) {
    StateTask before(clock, place);
    auto written = before.state.list<OldStage>("list");
    before.state.opened(Codec<OldStage>::schema());
    for (int i = 0; i < 2000; ++i) {
      before.enter(i == 0 ? "small" : "large");
      written.add(OldStage::Paid);
      before.state.expire_some(4);
      before.relieve(1);
    }
    const Chunks& stored = before.full_snapshot();
    const auto restore_with_key = [&](const Schema& key) {
      StateTask after(clock, place);
      List<NewStage> list;
      after.restore(stored, [&] {
        list = after.state.list<NewStage>("list");
        after.state.opened(key);
      });
      after.enter("small");
      CHECK(list.values() == std::vector{NewStage::Paid});
      after.enter("large");
      CHECK(list.values() == std::vector(1999, NewStage::Paid));
    };
    restore_with_key(Codec<OldStage>::schema());
    CHECK_THROWS_WITH_AS(restore_with_key(Codec<NewStage>::schema()), doctest::Contains("symbol Paid in its key"), Failure);
  }
  CHECK_THROWS_AS(require_same_key("map", Codec<Scoped<int, OldStage>>::schema(), Codec<Scoped<int, NewStage>>::schema()), Failure);
}

}  // namespace
}  // namespace weir
