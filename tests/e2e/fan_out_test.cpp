// One call of a function that emits millions of records, on real actors.
#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>

#include <weir/weir.hpp>

using namespace weir;

namespace {

constexpr std::int64_t kRecords = 3'000'000;

struct FanOut {
  std::atomic<std::int64_t> taken = 0;
  std::int64_t most_waiting = 0;
  std::int64_t fails_at = -1;
  bool in_order = true;

  void run(std::int64_t records, int more_steps, std::uint32_t threads) {
    Pipeline pipeline("fan");
    auto numbers = pipeline.source("one", collection(std::vector{records})).flat_map<std::int64_t>([this](std::int64_t count, auto&& out) {
      for (std::int64_t n = 0; n < count; ++n) {
        most_waiting = std::max(most_waiting, n - taken);
        out(n);
      }
    });
    for (int step = 0; step < more_steps; ++step) numbers = numbers.flat_map<std::int64_t>([](std::int64_t n, auto&& out) { out(n); });
    const auto take = [this](std::int64_t n) {
      if (n == fails_at) throw std::runtime_error("the receiver is broken");
      in_order &= taken++ == n;
      return false;
    };
    numbers.global().filter(take).sink("out", Blackhole{});
    pipeline.run({.threads = threads, .limit = 5min});
  }
};

}  // namespace

TEST_CASE("what one call emits does not pile up, with one thread too, and before other steps that emit") {
  for (const std::uint32_t threads : {1, 2}) {
    for (const int more_steps : {0, 2}) {
      CAPTURE(threads);
      CAPTURE(more_steps);
      FanOut job;
      job.run(kRecords, more_steps, threads);
      CHECK(job.taken == kRecords);
      CHECK(job.in_order);
      CHECK(job.most_waiting < 100'000);
    }
  }
}

TEST_CASE("a call that would emit for ever ends with its job") {
  FanOut job;
  job.fails_at = 200'000;
  CHECK_THROWS_WITH(job.run(std::numeric_limits<std::int64_t>::max(), 0, 1), doctest::Contains("the receiver is broken"));
}
