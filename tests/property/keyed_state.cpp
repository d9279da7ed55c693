// Whatever a function does with its state and timers, it must find what it left there: through snapshots that are written while
// it goes on, and restores at other parallelisms. Random commands go to a function with every kind of state, and to a model
// of plain maps; each answers with all that its key has.
#include <doctest/doctest.h>

#include <deque>
#include <map>
#include <random>
#include <set>
#include <sstream>

#include <weir/operators/operators.hpp>
#include <weir/operators/process.hpp>

#include "support/effort.hpp"
#include "support/operator_driver.hpp"
#include "support/seeds.hpp"
#include "support/task_harness.hpp"

namespace weir::testing {
namespace {

constexpr Duration kTimeToLive{20};

enum class Action : std::int64_t {
  Look,
  AddNumber,
  ClearNumber,
  SetText,
  ClearText,
  Reduce,
  AddToList,
  PopFromList,
  ClearList,
  EditMap,
  MoveInMap,
  EraseFromMap,
  ClearMap,
  PutName,
  EraseName,
  AddFading,
  AddToFadingList,
  EditFadingMap,
  SetTimer,
  CancelTimer,
  ClearAll,
  End
};

template <class K>
struct Command {
  K key{};
  Action action = Action::Look;
  std::int64_t a = 0;
  std::int64_t b = 0;
};
template <class K>
constexpr auto weir_fields(const Command<K>*) {
  return std::make_tuple(make_field("key", &Command<K>::key), make_field("action", &Command<K>::action), make_field("a", &Command<K>::a),
                         make_field("b", &Command<K>::b));
}
template <class K>
constexpr std::string_view weir_record_name(const Command<K>*) {
  return "Command";
}

std::string long_text(std::int64_t a) { return std::string(static_cast<std::size_t>(a % 40), static_cast<char>('a' + a % 26)); }

template <class K>
struct Everything {
  using Out = std::string;
  Value<std::int64_t> number;
  Value<std::string> text;
  Reducing<std::int64_t> sum;
  List<std::string> list;
  Map<std::int64_t, std::int64_t> map;
  Map<std::string, std::string> names;
  Value<std::int64_t> fading;
  List<std::int64_t> fading_list;
  Map<std::int64_t, std::int64_t> fading_map;

  void open(KeyedState& state) {
    const StateOptions fades{.time_to_live = kTimeToLive};
    number = state.value<std::int64_t>("number");
    text = state.value<std::string>("text");
    sum = state.reducing<std::int64_t>("sum", std::plus<>());
    list = state.list<std::string>("list");
    map = state.map<std::int64_t, std::int64_t>("map");
    names = state.map<std::string, std::string>("names");
    fading = state.value<std::int64_t>("fading", {.time_to_live = kTimeToLive, .refresh = Refresh::OnReadAndWrite});
    fading_list = state.list<std::int64_t>("fading_list", fades);
    fading_map = state.map<std::int64_t, std::int64_t>("fading_map", fades);
  }

  void process(const Command<K>& command, auto& context) {
    const auto [key, action, a, b] = command;
    switch (action) {
      case Action::AddNumber: number.edit() += a; break;
      case Action::ClearNumber: number.clear(); break;
      case Action::SetText: text.set(long_text(a)); break;
      case Action::ClearText: text.clear(); break;
      case Action::Reduce: sum.add(a); break;
      case Action::AddToList:
        for (std::int64_t i = 0; i < b; ++i) list.add(long_text(a + i));
        break;
      case Action::PopFromList:
        for (std::int64_t i = 0; i < b; ++i) list.pop_front();
        break;
      case Action::ClearList: list.clear(); break;
      case Action::EditMap: map.edit(a) += b; break;
      case Action::MoveInMap: {
        std::int64_t& from = map.edit(a);
        std::int64_t& to = map.edit(b);
        to += std::exchange(from, 1);
        break;
      }
      case Action::EraseFromMap: context.emit(map.erase(a) ? "erased" : "nothing"); break;
      case Action::ClearMap: map.clear(); break;
      case Action::PutName: names.put(long_text(a), long_text(b)); break;
      case Action::EraseName: names.erase(long_text(a)); break;
      case Action::AddFading: fading.edit() += a; break;
      case Action::AddToFadingList: fading_list.add(a); break;
      case Action::EditFadingMap: fading_map.edit(a) += b; break;
      case Action::SetTimer: context.timers().at(EventTime{a}); break;
      case Action::CancelTimer: context.timers().cancel(EventTime{a}); break;
      case Action::ClearAll: clear(); break;
      case Action::Look:
      case Action::End: context.emit(describe(a)); break;
    }
  }

  void on_timer(const Timer& timer, auto& context) {
    context.emit(testing::describe(context.key()) + " at " + std::to_string(timer.ms) + " " + std::to_string(number.value_or(-1)));
    if (timer.ms % 3 == 0) context.timers().at(EventTime{timer.ms + 2});
    if (timer.ms % 5 == 0) number.clear();
  }

  void clear() {
    number.clear();
    text.clear();
    sum.clear();
    list.clear();
    map.clear();
    names.clear();
    fading.clear();
    fading_list.clear();
    fading_map.clear();
  }

  std::string describe(std::int64_t from) const {
    std::ostringstream out;
    if (number) out << *number;
    if (text) out << " text " << *text;
    if (sum.get() != nullptr) out << " sum " << *sum.get();
    out << " list " << list.size() << (list.front() == nullptr ? "" : *list.front());
    list.for_each([&](const std::string& element) { out << ',' << element; });
    out << " map " << map.size();
    const auto entry = [&](const auto& key, const auto& value) {
      out << ' ' << key << '=' << value;
      return true;
    };
    map.for_each(entry);
    out << " from";
    map.for_each_from(from, entry);
    out << " back";
    map.for_each_back(entry);
    out << " names " << names.size();
    names.for_each(entry);
    out << " fading " << fading.value_or(-1) << " list";
    for (const std::int64_t element : fading_list.values()) out << ' ' << element;
    out << " map " << fading_map.size();
    fading_map.for_each(entry);
    return out.str();
  }
};

/// What Everything keeps of a key, in containers that need no runtime.
struct Remembered {
  std::optional<std::int64_t> number;
  std::optional<std::string> text;
  std::optional<std::int64_t> sum;
  std::deque<std::string> list;
  std::map<std::int64_t, std::int64_t> map;
  std::map<std::string, std::string> names;
  std::optional<std::pair<std::int64_t, std::int64_t>> fading;  // with when it expires
  std::deque<std::pair<std::int64_t, std::int64_t>> fading_list;
  std::map<std::int64_t, std::pair<std::int64_t, std::int64_t>> fading_map;

  void expire(std::int64_t now) {
    if (fading && fading->second <= now) fading.reset();
    std::erase_if(fading_list, [&](const auto& element) { return element.second <= now; });
    std::erase_if(fading_map, [&](const auto& entry) { return entry.second.second <= now; });
  }

  std::string describe(std::int64_t from, std::int64_t now) {
    std::ostringstream out;
    if (number) out << *number;
    if (text) out << " text " << *text;
    if (sum) out << " sum " << *sum;
    out << " list " << list.size() << (list.empty() ? "" : list.front());
    for (const std::string& element : list) out << ',' << element;
    const auto all = [&](auto begin, auto end) {
      for (; begin != end; ++begin) out << ' ' << begin->first << '=' << begin->second;
    };
    out << " map " << map.size();
    all(map.begin(), map.end());
    out << " from";
    all(map.lower_bound(from), map.end());
    out << " back";
    all(map.rbegin(), map.rend());
    out << " names " << names.size();
    all(names.begin(), names.end());
    out << " fading " << (fading ? fading->first : -1) << " list";
    if (fading) fading->second = now + kTimeToLive.count();  // reading it keeps it
    for (const auto& [element, until] : fading_list) out << ' ' << element;
    out << " map " << fading_map.size();
    for (const auto& [key, value] : fading_map) out << ' ' << key << '=' << value.first;
    return out.str();
  }
};

template <class K>
class Model {
 public:
  void process(const Command<K>& command, std::int64_t now, std::vector<std::string>& answers) {
    const auto& [key, action, a, b] = command;
    Remembered& kept = keys_[key];
    kept.expire(now);
    const std::int64_t until = now + kTimeToLive.count();
    switch (action) {
      case Action::AddNumber: kept.number = kept.number.value_or(0) + a; break;
      case Action::ClearNumber: kept.number.reset(); break;
      case Action::SetText: kept.text = long_text(a); break;
      case Action::ClearText: kept.text.reset(); break;
      case Action::Reduce: kept.sum = kept.sum.value_or(0) + a; break;
      case Action::AddToList:
        for (std::int64_t i = 0; i < b; ++i) kept.list.push_back(long_text(a + i));
        break;
      case Action::PopFromList:
        for (std::int64_t i = 0; i < b && !kept.list.empty(); ++i) kept.list.pop_front();
        break;
      case Action::ClearList: kept.list.clear(); break;
      case Action::EditMap: kept.map[a] += b; break;
      case Action::MoveInMap: {
        std::int64_t& from = kept.map[a];
        std::int64_t& to = kept.map[b];
        to += std::exchange(from, 1);
        break;
      }
      case Action::EraseFromMap: answers.push_back(kept.map.erase(a) > 0 ? "erased" : "nothing"); break;
      case Action::ClearMap: kept.map.clear(); break;
      case Action::PutName: kept.names[long_text(a)] = long_text(b); break;
      case Action::EraseName: kept.names.erase(long_text(a)); break;
      case Action::AddFading: kept.fading = {(kept.fading ? kept.fading->first : 0) + a, until}; break;
      case Action::AddToFadingList: kept.fading_list.emplace_back(a, until); break;
      case Action::EditFadingMap: kept.fading_map[a] = {kept.fading_map[a].first + b, until}; break;
      case Action::SetTimer: timers_.insert({a, hash_of(key), key}); break;
      case Action::CancelTimer: timers_.erase({a, hash_of(key), key}); break;
      case Action::ClearAll: kept = {}; break;
      case Action::Look:
      case Action::End: answers.push_back(kept.describe(a, now)); break;
    }
  }

  /// Answers with the firing key, in order of firing.
  void advance(std::int64_t watermark, std::vector<std::pair<K, std::string>>& answers) {
    while (!timers_.empty() && std::get<0>(*timers_.begin()) <= watermark) {
      const auto [ms, hash, key] = timers_.extract(timers_.begin()).value();
      Remembered& kept = keys_[key];
      answers.emplace_back(key, describe(key) + " at " + std::to_string(ms) + " " + std::to_string(kept.number.value_or(-1)));
      if (ms % 3 == 0) timers_.insert({ms + 2, hash, key});
      if (ms % 5 == 0) kept.number.reset();
    }
  }

 private:
  std::map<K, Remembered> keys_;
  std::set<std::tuple<std::int64_t, std::uint64_t, K>> timers_;
};

/// The function's tasks, and the model, side by side.
template <class K>
class Trial {
 public:
  Trial(std::uint64_t seed, std::vector<K> keys) : random_(seed), keys_(std::move(keys)) {
    make_ = operator_of<Command<K>>([](auto commands) {
      commands.key_by(&Command<K>::key).process("everything", Everything<K>{});
      return commands;
    });
    start(1, {});
  }

  void run(int steps) {
    for (int step = 0; step < steps; ++step) {
      CAPTURE(step);
      if (random_() % 8 == 0) snapshot();
      else act();
    }
  }

 private:
  std::int64_t below(std::int64_t bound) { return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(bound)); }

  std::uint32_t task_of(const K& key) const {
    return task_of_group(key_group_of(hash_of(key), kDefaultKeyGroups), static_cast<std::uint32_t>(drivers_.size()), kDefaultKeyGroups);
  }

  void act() {
    std::vector<std::vector<std::string>> expected(drivers_.size());
    if (below(6) == 0) {
      watermark_ += below(12);
      std::vector<std::pair<K, std::string>> fired;
      model_.advance(watermark_, fired);
      for (auto& [key, answer] : fired) expected[task_of(key)].push_back(std::move(answer));
      for (auto& driver : drivers_) finish_watermark(*driver);
    } else {
      now_ += below(4);
      std::vector<std::unique_ptr<Batch<Command<K>>>> batches(drivers_.size());
      for (std::int64_t records = below(60); records > 0; --records) {
        const Command<K> command = draw();
        const std::uint32_t task = task_of(command.key);
        if (!batches[task]) batches[task] = std::make_unique<Batch<Command<K>>>();
        batches[task]->push(command, EventTime{0});
        model_.process(command, now_, expected[task]);
      }
      for (std::size_t task = 0; task < batches.size(); ++task) {
        drivers_[task]->step_clock(now_);
        if (batches[task]) drivers_[task]->process(std::move(batches[task]));
      }
    }
    for (std::size_t task = 0; task < drivers_.size(); ++task) {
      std::vector<std::string> found;
      for (auto& [answer, time] : drivers_[task]->template take<std::string>(0)) found.push_back(std::move(answer));
      REQUIRE(found == expected[task]);
    }
  }

  Command<K> draw() {
    Command<K> command{keys_[static_cast<std::size_t>(below(static_cast<std::int64_t>(keys_.size())))],
                       static_cast<Action>(below(static_cast<std::int64_t>(Action::End))), below(30), below(30)};
    if (command.action == Action::AddToList && below(20) == 0) command.b = 500;  // more than a block
    if (command.action == Action::SetTimer || command.action == Action::CancelTimer) command.a = watermark_ - 2 + below(20);
    const bool clears = command.action == Action::ClearMap || command.action == Action::ClearList || command.action == Action::ClearAll;
    if (clears && below(4) != 0) command.action = Action::EditMap;  // so that maps become large
    return command;
  }

  /// Takes a snapshot that is written while the function goes on. Then goes on, or back to what it holds.
  void snapshot() {
    const auto mode = stored_.empty() || below(3) == 0 ? SnapshotMode::Full : SnapshotMode::Delta;
    const Model<K> frozen = model_;
    const std::int64_t watermark = watermark_;
    std::vector<TaskSnapshot> taken;
    for (std::uint32_t task = 0; task < drivers_.size(); ++task) {
      taken.push_back({task, static_cast<std::uint32_t>(drivers_.size()), {}});
      drivers_[task]->state().freeze(mode);
    }
    const bool give_up = below(6) == 0;
    for (bool done = false; !done;) {
      if (below(2) == 0) act();
      done = true;
      for (std::uint32_t task = 0; task < drivers_.size(); ++task) {
        const auto budget = static_cast<std::size_t>(1 + below(200));
        done &= drivers_[task]->state().write_some(budget, [&](StateChunk chunk) { taken[task].chunks.push_back(std::move(chunk)); });
      }
      if (give_up) break;
    }
    if (give_up) {
      for (auto& driver : drivers_) driver->state().discard();
      stored_.clear();
      return;
    }
    if (mode == SnapshotMode::Full) stored_.clear();
    for (TaskSnapshot& snapshot : taken) stored_.push_back(std::move(snapshot));
    if (below(2) == 0) return;
    model_ = frozen;
    watermark_ = watermark;
    start(static_cast<std::uint32_t>(1 + below(4)), std::exchange(stored_, {}));
  }

  void start(std::uint32_t tasks, const std::vector<TaskSnapshot>& stored) {
    drivers_.clear();
    for (std::uint32_t task = 0; task < tasks; ++task) {
      drivers_.push_back(std::make_unique<OperatorDriver>(make_, DriverOptions{task, tasks, random_(), {watermark_}, now_}, stored));
    }
  }

  void finish_watermark(OperatorDriver& driver) const {
    while (driver.step_watermark({watermark_}) == Progress::More) {}
  }

  std::mt19937_64 random_;
  std::vector<K> keys_;
  OperatorFactory make_;
  std::vector<std::unique_ptr<OperatorDriver>> drivers_;
  std::vector<TaskSnapshot> stored_;
  Model<K> model_;
  std::int64_t watermark_ = 0;
  std::int64_t now_ = 0;
};

template <class K, class Make>
void check(Make&& make_key) {
  const Seeds seeds(weir::testing::effort(10, 60));
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    CAPTURE(seed);
    std::vector<K> keys;
    for (std::int64_t i = 0; i < (seed % 5 == 0 ? 300 : 1 + static_cast<std::int64_t>(seed % 12)); ++i) keys.push_back(make_key(i));
    Trial<K>(seed, std::move(keys)).run(150);
  }
}

}  // namespace

TEST_CASE("state keyed by numbers is what plain maps would hold") {
  check<std::int64_t>([](std::int64_t i) { return i * 7 - 20; });
}
TEST_CASE("state keyed by texts of any length is what plain maps would hold") {
  check<std::string>([](std::int64_t i) { return std::string(static_cast<std::size_t>(i % 40), 'x') + std::to_string(i); });
}
TEST_CASE("state keyed by several fields is what plain maps would hold") {
  check<std::pair<std::optional<std::int32_t>, std::string>>([](std::int64_t i) {
    return std::pair(i % 3 == 0 ? std::nullopt : std::optional(static_cast<std::int32_t>(i)), std::to_string(i / 2));
  });
}

}  // namespace weir::testing
