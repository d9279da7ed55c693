// Counts numbers that come at a steady rate, so that a test can end what runs it in the middle; a few keys on purpose fail it.
//
//   --count N records at --rate per second, numbers modulo 100 counted; one row per record, to a file or a directory of parts
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <thread>

#include <weir/weir.hpp>

#include "poll_interval.hpp"

struct CountRow {
  std::int64_t key = 0;
  std::int64_t count = 0;
};
WEIR_RECORD(CountRow, key, count);

namespace {

/// Calls itself until the stack is full: every frame is needed by the next.
std::int64_t descend(const volatile std::int64_t& above) {
  const volatile std::int64_t here = above + 1;
  return above < 0 ? 0 : descend(here) + here;
}

/// Blocks the thread that destroys it, once it is armed.
struct BlockingDestructor {
  mutable bool is_armed = false;

  ~BlockingDestructor() {
    if (is_armed) std::this_thread::sleep_for(std::chrono::hours(1));
  }
};

}  // namespace

WEIR_JOB(slow_count) {
  const auto count = options.number("count");
  const auto rate = options.real("rate", {.fallback = "20000"});
  const auto output = options.get("output");
  const auto harm = options.get("harm", {.fallback = "none", .choices = {"none", "crash", "abort", "recursion", "loop", "throw", "close"}});
  const auto harm_at = options.number("harm-at", {.help = "below 0: at any number, while harmful is set", .fallback = "1000"});
  const auto harmful = options.live<bool>("harmful", {.fallback = "false"});
  const auto say_each = options.live<std::int64_t>("say-each", {.help = "a line of every so many numbers; 0: none", .fallback = "0"});
  const auto work = options.live<std::int64_t>("work-us", {.help = "for how long each count keeps its task busy", .fallback = "0"});
  const auto keys = options.number("keys", {.fallback = "100"});
  const bool hot = options.flag("hot");  // all keys lie in the first quarter of the key groups

  weir::Generate<std::int64_t> numbers;
  numbers.record = [](std::int64_t n) { return n; };
  numbers.count = count;
  numbers.records_per_second = rate;
  numbers.splits = 4;
  numbers.poll_interval = weir::testing::poll_interval();
  auto read = pipeline.source("numbers", numbers);
  if (const auto table = options.get("table", {.help = "a file whose row 0 has what all numbers become", .fallback = ""}); !table.empty()) {
    read = read.lookup(
        "become", pipeline.source("table", weir::Csv<CountRow>{.path = table}), [](std::int64_t) { return std::int64_t{0}; },
        &CountRow::key, [](std::int64_t, const CountRow& row) { return row.count; });
  }
  read.map(
          [harm, harm_at, harmful, say_each, keys, hot, closing = BlockingDestructor()](std::int64_t n) {
            if (const std::int64_t each = say_each(); each != 0 && n % each == 0) std::cout << "saw " << n << '\n';
            if (n == harm_at || (harm_at < 0 && harmful())) {
              if (harm == "crash") std::raise(SIGSEGV);
              if (harm == "close") closing.is_armed = true;
              if (harm == "abort") std::abort();
              if (harm == "recursion") n = descend(n);
              if (harm == "throw") throw std::runtime_error("asked to fail");
              for (volatile bool loops = harm == "loop"; loops;) {}
            }
            n %= keys;
            while (hot && weir::key_group_of(weir::hash_of(n), 4) != 0) n += keys;
            return n;
          },
          {.name = "harm"})
      .key_by([](std::int64_t n) { return n; })
      .count("count")
      .map([work](const auto& row) {
        if (work() > 0) std::this_thread::sleep_for(std::chrono::microseconds(work()));
        return CountRow{row.key, row.value};
      })
      .global()
      .sink("file", weir::CsvFile{.path = output}, {.parallelism = 1});
}
