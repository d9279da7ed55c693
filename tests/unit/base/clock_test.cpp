#include <weir/base/clock.hpp>

#include <fstream>

#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <doctest/doctest.h>
#include "support/in_child.hpp"
#include "support/skip.hpp"

using namespace weir;

namespace {

constexpr int kRefused = 2;

int exit_code_of(int (*act)()) {
  const int status = testing::in_child([act] { ::_exit(act()); });
  return WEXITSTATUS(status);
}

}  // namespace

TEST_CASE("intervals have the time in them for which the machine was suspended") {
  static const ProcessingTime before = steady_now();
  // To a child in a time namespace with this offset it is as if the machine had slept for so long.
  const int status = exit_code_of([] {
    if (::unshare(CLONE_NEWTIME) != 0) return kRefused;
    if (!(std::ofstream("/proc/self/timens_offsets") << "boottime 1000 0" << std::flush)) return kRefused;
    return exit_code_of([] { return steady_now() - before >= Duration(1'000'000) ? 0 : 1; });
  });
  if (status == kRefused) weir::testing::report_skip("this user may not change a clock");
  else CHECK(status == 0);
}
