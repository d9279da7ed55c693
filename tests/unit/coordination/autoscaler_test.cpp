#include <doctest/doctest.h>

#include <random>

#include <weir/coordination/autoscaler.hpp>

using namespace weir;

namespace {

/// A source, and an operator whose tasks can do 1,000 records a second each, on so many cores.
struct ScaledJob {
  JobShape shape;
  JobPlan plan;
  Autoscaler autoscaler;
  std::vector<TaskWork> work;
  std::uint32_t cores = 100;
  std::uint64_t TaskWork::* spends = &TaskWork::busy_ns;  // how the operator's work shows
  std::vector<std::uint32_t> scaled_to;
  std::mt19937_64 random{1};

  ScaledJob() {
    shape.vertices = {{{{0, "read", GraphNode::Kind::Source}}, 1}, {{{1, "score"}}, 1}};
    shape.edges = {{0, 1, Routing::Kind::Key}};
    run_with(1);
  }
  void run_with(std::uint32_t tasks) {
    shape.vertices[1].parallelism = tasks;
    shape.tasks = {{0, 0}};
    for (std::uint32_t index = 0; index < tasks; ++index) shape.tasks.push_back({1, index});
    work.assign(shape.tasks.size(), {});
    autoscaler.restart();
  }
  /// The rate wavers by a tenth either way.
  void run(int windows, double rate) {
    for (; windows > 0; --windows) {
      const std::uint32_t tasks = shape.vertices[1].parallelism;
      const double most = 1000.0 * std::min(tasks, cores);
      const double done = std::min(most, rate * (0.9 + static_cast<double>(random() % 21) / 100));
      for (std::size_t task = 0; task < work.size(); ++task) {
        work[task].ran_ns += 1'000'000'000;
        work[task].*spends += static_cast<std::uint64_t>(task == 0 ? 1e7 : 1e9 * done / most);
        work[task].records += static_cast<std::uint64_t>(task == 0 ? done : done / tasks);
      }
      const auto change = autoscaler.observe({shape, plan, work, {}, 32});
      if (!change) continue;
      autoscaler.acted();
      run_with(scaled_to.emplace_back(change->step.operators.at("score")));
    }
  }
};

}  // namespace

TEST_CASE("the autoscaler follows the load up and down in few steps, and rests in between") {
  ScaledJob job;
  job.run(200, 6000);
  CHECK(job.scaled_to == std::vector<std::uint32_t>{3, 9});
  job.run(10, 1000);
  job.run(1, 20'000);
  job.run(10, 6000);
  CHECK(job.scaled_to.size() == 2);  // neither a short lull nor a short burst counts
  job.run(200, 1000);
  CHECK(job.scaled_to == std::vector<std::uint32_t>{3, 9, 2});
}

TEST_CASE("the autoscaler takes back tasks that bring nothing, and leaves alone what the author has fixed") {
  ScaledJob job;
  SUBCASE("one core") {
    job.cores = 1;
    job.run(100, 6000);
    CHECK(job.scaled_to == std::vector<std::uint32_t>{3, 1});
    CHECK(job.autoscaler.advice().ends_with("more tasks did not raise the throughput"));
  }
  SUBCASE("fixed") {
    job.shape.vertices[1].operators[0].pinned = true;
    job.run(100, 6000);
    CHECK(job.scaled_to.empty());
  }
}

TEST_CASE("an asynchronous step whose capacity is used up grows, though its tasks hardly work") {
  ScaledJob job;
  job.spends = &TaskWork::capacity_used_ns;
  job.run(200, 6000);
  CHECK(job.scaled_to == std::vector<std::uint32_t>{3, 9});
}

TEST_CASE("nothing shrinks while a source is held back") {
  ScaledJob job;
  job.run_with(4);
  for (int window = 0; window < 30; ++window) {
    job.work.front().held_back_ns += 900'000'000;
    job.run(1, 100);
  }
  CHECK(job.scaled_to.empty());
  CHECK(job.autoscaler.advice().ends_with("source 'read' is backpressured 90% of the time"));
}

TEST_CASE("the autoscaler names the key that fills a task, and adds no tasks for it") {
  ScaledJob job;
  job.run_with(2);
  std::vector<std::uint64_t> bins(job.shape.key_groups, 10);
  bins.front() = 1905;
  job.plan.cuts["score"] = {1};
  for (int window = 0; window < 10; ++window) {
    for (TaskWork& task : job.work) task.ran_ns += 1'000'000'000;
    job.work[1].busy_ns += 1'000'000'000;
    job.work[2].busy_ns += 666'000'000;
    CHECK_FALSE(job.autoscaler.observe({job.shape, job.plan, job.work, {{1, bins}}, 32, {{{1, 0}, "'Oslo'"}}}));
  }
  CHECK(job.autoscaler.advice().ends_with("key 'Oslo' has 60% of the records"));
}

TEST_CASE("the autoscaler names a hot key at a low rate, if its senders have seen it recur") {
  const auto advice = [](std::uint64_t records, const decltype(Autoscaler::Look::hot_keys)& keys) {
    ScaledJob job;
    job.run_with(2);
    std::vector<std::uint64_t> bins(job.shape.key_groups);
    bins.front() = records / 5 * 4;
    bins.back() = records / 5;
    for (int window = 0; window < 3; ++window) {
      for (TaskWork& task : job.work) task.ran_ns += 1'000'000'000;
      job.work[1].busy_ns += 1'000'000'000;
      job.work[2].busy_ns += 250'000'000;
      job.autoscaler.observe({job.shape, job.plan, job.work, {{1, bins}}, 2, keys});
    }
    return job.autoscaler.advice();
  };
  for (const std::uint64_t records : {5U, 75U}) {
    CHECK(advice(records, {{{1, 0}, "'Oslo'"}}).ends_with("key 'Oslo' has 80% of the records"));
    CHECK(advice(records, {}).ends_with("more tasks would not fit or would not help"));
  }
}

TEST_CASE("the autoscaler names the split that fills a task, and takes back the tasks that got none") {
  ScaledJob job;
  job.shape.edges.clear();
  std::vector<std::uint32_t> scaled_to;
  for (int window = 0; window < 100; ++window) {
    for (TaskWork& task : job.work) task.ran_ns += 1'000'000'000;
    job.work.front().busy_ns += 1'000'000'000;
    job.work.front().records += 200;
    job.work.front().split = "orders/0";
    const auto change = job.autoscaler.observe({job.shape, job.plan, job.work, {}, 32});
    if (!change) continue;
    job.autoscaler.acted();
    job.autoscaler.restart();
    job.shape.vertices.front().parallelism = scaled_to.emplace_back(change->step.operators.at("read"));
    job.shape.tasks.clear();
    for (std::uint32_t index = 0; index < scaled_to.back(); ++index) job.shape.tasks.push_back({0, index});
    job.work.assign(scaled_to.back(), {});
  }
  CHECK(scaled_to == std::vector<std::uint32_t>{3, 1});
  CHECK(job.autoscaler.advice().ends_with("1 of 3 had records; the busiest reads split 'orders/0'"));
}

TEST_CASE("balanced ranges of keys are the best there are, and leave no task without a key group") {
  std::mt19937_64 random(1);
  for (int round = 0; round < 200; ++round) {
    std::vector<std::uint64_t> loads(3 + random() % 10);
    for (std::uint64_t& load : loads) load = random() % 3 == 0 ? random() % 1000 : random() % 2;
    ++loads[random() % loads.size()];
    const auto groups = static_cast<std::uint32_t>(loads.size());
    const KeyRanges found = balanced(loads, {3, groups});
    REQUIRE(found.cuts.size() == 2);
    for (std::uint32_t task = 0; task < 3; ++task) CHECK(found.of(task).first < found.of(task).end);
    for (KeyGroup first = 1; first < groups; ++first) {
      for (KeyGroup second = first + 1; second < groups; ++second)
        CHECK(hottest_share(loads, found) <= hottest_share(loads, {3, groups, {first, second}}));
    }
  }
}

TEST_CASE("the autoscaler adds no tasks where the diagnosis says that they cannot help") {
  ScaledJob job;
  for (int window = 0; window < 10; ++window) {
    for (TaskWork& task : job.work) task.ran_ns += 1'000'000'000;
    job.work[1].busy_ns += 1'000'000'000;
    CHECK_FALSE(job.autoscaler.observe({job.shape, job.plan, job.work, {}, 32, {}, "the job already uses all cores"}));
  }
  CHECK(job.autoscaler.advice().ends_with("100% busy, but more tasks cannot help: the job already uses all cores"));
}

TEST_CASE("a task that waits for its server is busy for the autoscaler, but a source that does is not") {
  wire::TaskFigures task;
  task.time = task.chain.emplace_back().time = {.busy_ns = 10, .core_ns = 10, .server_ns = 40};
  task.time.backpressured_ns = task.time.idle_ns = 20;
  CHECK(load_between({}, work_of(task)).busy == doctest::Approx(0.2));
  task.inputs.emplace_back();
  CHECK(load_between({}, work_of(task)).busy == doctest::Approx(0.6));
  CHECK(load_between({}, work_of(task)).held_back == doctest::Approx(0.2));
}
