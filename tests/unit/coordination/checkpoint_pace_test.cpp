#include <doctest/doctest.h>

#include <utility>

#include <weir/coordination/checkpoint_pace.hpp>

using namespace weir;

namespace {

using Demand = CheckpointDemand::Level;

struct PacedJob {
  explicit PacedJob(CheckpointPace::Mode mode = CheckpointPace::Mode::Adaptive, Duration interval = 10s) : pace(interval, mode) {
    pace.start(now);
  }

  /// Takes so many checkpoints, and returns the time between the last two.
  Duration period(std::optional<Demand> level, int count = 1, Duration cost = 5ms) {
    ProcessingTime before = now;
    for (; count > 0; --count) {
      if (level) pace.on_demand({checkpoint, *level});
      before = std::exchange(now, pace.due().value());
      pace.on_triggered(++checkpoint, now);
      pace.on_published(checkpoint, now + cost);
    }
    return now - before;
  }

  CheckpointPace pace;
  ProcessingTime now;
  std::uint64_t checkpoint = 0;
};

}  // namespace

TEST_CASE("results are committed soon while checkpoints are cheap, and at the interval once they are costly") {
  PacedJob job;
  CHECK(job.period(Demand::Results, 20) == 100ms);
  job.period(Demand::Results, 1, 400ms);
  CHECK(job.period(Demand::Results) == 110ms);  // one slow checkpoint changes little
  CHECK(job.period(Demand::Results, 10, 2s) == 10s);
  CHECK(job.period(Demand::Results, 2) == 100ms);
  CHECK(job.period(Demand::Changed) == 10s);
}

TEST_CASE("one slow checkpoint after a pause does not delay the next results by seconds") {
  PacedJob job;
  job.period(Demand::Changed, 1, 2s);
  CHECK(job.period(Demand::Results) == 400ms);
  CHECK(job.period(Demand::Results, 100) == 100ms);
}

TEST_CASE("no early checkpoint follows one that is not published") {
  PacedJob job;
  job.pace.on_triggered(1, job.now);
  job.pace.on_demand({1, Demand::Results});
  CHECK(job.pace.due() == job.now + 10s);
}

TEST_CASE("an idle job takes one more checkpoint, and then rests until something changes") {
  PacedJob job;
  job.period(Demand::Results);
  CHECK(job.period(Demand::Idle) == 10s);
  CHECK(job.period(Demand::Idle) == CheckpointPace::kLongestIdle);
  job.pace.note_change();
  CHECK(job.period(Demand::Idle) == 10s);
}

TEST_CASE("a fixed interval is never shortened, and grows while the job is idle") {
  PacedJob job(CheckpointPace::Mode::Fixed, 1s);
  CHECK(job.period(Demand::Results, 3) == 1s);
  CHECK(job.period(Demand::Idle, 3) == 1s);
  CHECK(job.period(Demand::Idle, 20) == CheckpointPace::kLongestIdle);
  CHECK(job.period(Demand::Changed) == 1s);
}

TEST_CASE("a job with rows for a file sink, or with workers that report nothing, keeps its interval") {
  PacedJob job;
  CHECK(job.period(std::nullopt, 5) == 10s);
  CHECK(job.period(Demand::Periodic, 5) == 10s);
  CHECK(job.period(Demand::Idle, 5) == CheckpointPace::kLongestIdle);
}

TEST_CASE("the search for a failing record ends at its deadline, neither sooner nor later") {
  PacedJob job;
  job.pace.hurry(job.now + 3s);
  CHECK(job.period(Demand::Results) == 3s);
  CHECK(job.period(Demand::Results) == 100ms);
}
