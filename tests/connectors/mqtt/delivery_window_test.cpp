#include <doctest/doctest.h>

#include <algorithm>
#include <functional>

#include <weir/queues/delivery_window.hpp>

namespace weir {
namespace {

struct WindowRun {
  std::uint64_t read = 0;
  int requested = 0;  // checkpoints
  std::optional<std::uint64_t> size;
};

/// A minute with a broker that has `limit` messages in flight, and a checkpoint every ten seconds or when one is wanted.
WindowRun run_window(std::uint64_t limit, const std::function<std::uint64_t(std::int64_t ms)>& published_by) {
  DeliveryWindow window;
  WindowRun run;
  for (ProcessingTime now{50}; now.ms <= 60'000; now.ms += 50) {
    const std::uint64_t sent = std::min(published_by(now.ms) - run.read, limit - window.unacknowledged());
    run.read += sent;
    if (sent > 0) window.received(sent, now);
    const bool wanted = sent == 0 && window.silent(now) == QueueSilence::HeldBack;
    run.requested += wanted ? 1 : 0;
    if ((wanted || now.ms % 10'000 == 0) && window.unacknowledged() > 0) window.acknowledged(window.unacknowledged(), now);
  }
  run.size = window.size();
  return run;
}

TEST_CASE("a broker's window is learned, and backlogs are read without waiting for the interval") {
  for (const std::uint64_t limit : {1, 10, 32}) {
    const WindowRun run = run_window(limit, [&](std::int64_t ms) { return limit * (ms < 51'000 ? 100 : 180); });
    CHECK(run.read == 180 * limit);
    CHECK(run.size == limit);
  }
}

TEST_CASE("a trickle or bursts from a broker without a limit cost few checkpoints") {
  for (const std::int64_t every_ms : {100, 300, 1'500, 7'000}) {
    for (const std::uint64_t burst : {1, 100}) {
      const WindowRun run = run_window(65'535, [&](std::int64_t ms) { return burst * static_cast<std::uint64_t>(ms / every_ms); });
      CHECK(run.requested <= 4);
      CHECK(!run.size);
    }
  }
}

}  // namespace
}  // namespace weir
