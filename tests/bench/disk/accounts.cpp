// The job of disk.py, which says what it does. Accounts.java is the same for Flink.
#include <chrono>
#include <cmath>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <utility>

#include <weir/weir.hpp>

namespace {

/// SplitMix64 (Steele, Lea and Flood, 2014).
std::uint64_t mixed(std::uint64_t number) {
  number += 0x9e3779b97f4a7c15;
  number = (number ^ number >> 30) * 0xbf58476d1ce4e5b9;
  number = (number ^ number >> 27) * 0x94d049bb133111eb;
  return number ^ number >> 31;
}

struct Phases {
  std::int64_t keys = 0;
  std::int64_t updates = 0;  // of each phase behind the first

  std::int64_t key_of(std::int64_t number) const {
    const double chance = static_cast<double>(mixed(static_cast<std::uint64_t>(number)) >> 11) * 0x1p-53;
    const auto all = static_cast<double>(keys);
    const std::int64_t phase = number < keys ? 0 : 1 + (number - keys) / updates;
    double rank = chance * all / 100;
    if (phase == 0) rank = static_cast<double>(number);
    if (phase == 1 || phase == 4) rank = chance * all;
    if (phase == 2 || phase == 3) rank = std::pow((std::pow(all, 0.01) - 1) * chance + 1, 100) - 1;
    return static_cast<std::int64_t>(mixed(static_cast<std::uint64_t>(rank)) >> 1);
  }
};

struct Account {
  std::int64_t visits = 0;
  std::string history;
};
WEIR_RECORD(Account, visits, history);

struct Visit {
  std::int64_t number = 0;
  std::int64_t visits = 0;
};
WEIR_RECORD(Visit, number, visits);

struct Visiting {
  using Out = Visit;

  Phases phases;
  std::size_t bytes = 0;
  weir::Value<Account> accounts = {};
  bool has_begun = false;

  void open(weir::KeyedState& state) { accounts = state.value<Account>("account"); }

  void process(std::int64_t number, auto& context) {
    const auto key = static_cast<std::uint64_t>(context.key());
    Account account = accounts.value_or(Account{});
    for (std::uint64_t word = key; account.history.size() < bytes;) {
      word = mixed(word);
      account.history.append(reinterpret_cast<const char*>(&word), sizeof word);
    }
    const std::uint64_t first = mixed(key);
    if (std::memcmp(account.history.data(), &first, sizeof first) != 0) throw weir::Failure("an account has another one's history");
    ++account.visits;
    if (key % 1024 == 0) context.emit({number, account.visits});
    accounts.set(std::move(account));
    const bool is_first = !std::exchange(has_begun, true);
    if (is_first || (number >= phases.keys && (number - phases.keys) % (phases.updates / 10) == 0)) mark(number);
  }

  static void mark(std::int64_t number) {
    const std::chrono::duration<double> clock = std::chrono::system_clock::now().time_since_epoch();
    std::printf("mark %ld %.3f %.3f\n", number, clock.count(), static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
    std::fflush(stdout);
  }
};

}  // namespace

WEIR_JOB(accounts) {
  const Phases phases{options.number("keys"), options.number("updates")};
  const weir::Generate<std::int64_t> numbers{.record = [](std::int64_t number) { return number; }, .count = options.number("count")};
  pipeline.source("numbers", numbers)
      .key_by([phases](std::int64_t number) { return phases.key_of(number); })
      .process("accounts", Visiting{phases, static_cast<std::size_t>(options.number("bytes"))})
      .sink("visits", weir::CsvFile{.path = options.get("output")});
}
