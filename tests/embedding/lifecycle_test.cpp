// Jobs come and go in a process that lives on.
#include <thread>

#include <doctest/doctest.h>

#include "counting_job.hpp"
#include "support/effort.hpp"
#include "support/sanitized.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using namespace weir::testing;

TEST_CASE("two jobs that start and stop side by side lose no record and leak no descriptor") {
  const auto descriptors = [] { return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {}); };
  const auto before = descriptors();
  const std::uint64_t rounds = kSanitized ? 1000 : effort(50, 1000);
  const auto run = [rounds](CountingJob& counting) {
    const TemporaryDirectory state;
    for (std::uint32_t round = 1; round <= rounds; ++round) {
      const bool is_cancelled = round % 7 == 0;
      const auto job = counting.start({.parallelism = 1 + round % 3,
                                       .state_dir = state.path(),
                                       .on_warning = [](const std::string&) {},
                                       .stop_timeout = is_cancelled ? 0s : 600s});
      counting.inlet.push_all(numbers_up_to(10));
      if (round % 10 == 0) job->info();
    }
  };
  std::array<CountingJob, 2> both;
  std::thread other(run, std::ref(both[0]));
  run(both[1]);
  other.join();
  for (const CountingJob& counting : both) CHECK(counting.total() == 10 * rounds);
  CHECK(descriptors() == before);
}
