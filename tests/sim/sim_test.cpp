// Random pipelines under a random scheduler, compared with plain code. WEIR_SEED=<n> replays one seed, WEIR_SEEDS=<n> runs
// that many, from WEIR_FIRST_SEED on.
#include <doctest/doctest.h>

#include <algorithm>
#include <iostream>
#include <map>
#include <memory>
#include <random>
#include <string>

#include "sim/random_pipeline.hpp"
#include "sim/scheduler/sim_job.hpp"
#include "support/effort.hpp"
#include "support/seeds.hpp"

namespace weir::sim {
namespace {

std::map<std::int64_t, Events> by_key(const Events& events) {
  std::map<std::int64_t, Events> keys;
  for (const Event& event : events) keys[event.key].push_back(event);
  return keys;
}

std::string difference(const std::string& where, Events expected, Events published) {
  std::sort(expected.begin(), expected.end());
  std::sort(published.begin(), published.end());
  Events missing;
  Events extra;
  std::set_difference(expected.begin(), expected.end(), published.begin(), published.end(), std::back_inserter(missing));
  std::set_difference(published.begin(), published.end(), expected.begin(), expected.end(), std::back_inserter(extra));
  if (missing.empty() && extra.empty()) return {};
  std::string text = where + " lacks " + std::to_string(missing.size()) + " of " + std::to_string(expected.size()) + " records and has " +
                     std::to_string(extra.size()) + " too many:";
  for (std::size_t i = 0; i < std::min<std::size_t>(5, missing.size()); ++i) text += "\n  missing " + to_text(missing[i]);
  for (std::size_t i = 0; i < std::min<std::size_t>(5, extra.size()); ++i) text += "\n  extra   " + to_text(extra[i]);
  return text;
}

std::string first_fault(const Ledger& ledger, const std::vector<Expected>& sinks) {
  if (!ledger.faults.empty()) return ledger.faults.front();
  for (const Expected& expected : sinks) {
    const Events published = ledger.events(expected.sink);
    if (auto fault = difference("sink '" + expected.sink + "'", expected.events, published); !fault.empty()) return fault;
    if (!expected.ordered) continue;
    if (by_key(expected.events) != by_key(published)) return "sink '" + expected.sink + "' has records of a key out of order";
  }
  return {};
}

SimResult simulate_pipeline(std::uint64_t seed, Schedule::State state) {
  const auto random = std::make_shared<std::mt19937_64>(hash_integer(seed + 1));  // shared with the sources
  Schedule schedule = Schedule::random(*random);
  schedule.state = state;
  Ledger ledger;
  RandomPipeline pipeline;
  Workload workload;
  workload.graph = [&](const Parallelism& parallelism) {
    pipeline = make_pipeline({seed, parallelism, random, &ledger});
    return std::move(pipeline.graph);
  };
  workload.on_complete = [&](CheckpointId checkpoint) { ledger.complete = checkpoint; };
  workload.order_matters = [&] { return pipeline.order_matters; };
  SimResult result = simulate(workload, schedule, *random);
  if (result.fault.empty()) result.fault = first_fault(ledger, pipeline.expected);
  for (const Expected& expected : pipeline.expected) result.results += ledger.events(expected.sink).size();
  return result;
}

}  // namespace

using testing::Seeds;

TEST_CASE("a random pipeline under a random schedule gives exactly the reference's results") {
  const Seeds seeds(testing::effort(100, 500));
  SimResult total;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    const SimResult result = simulate_pipeline(seed, Schedule::State::InMemory);
    total.add(result);
    if (!result.fault.empty()) FAIL_CHECK("WEIR_SEED=" << seed << ": " << result.fault << "\n" << result.history);
  }
  std::cout << seeds.count << " seeds: " << total.steps << " steps, " << total.checkpoints << " checkpoints with " << total.in_flight
            << " elements in flight, " << total.kills << " kills, " << total.rescaled << " changes of parallelism, " << total.changes
            << " live changes through which " << total.stayed << " tasks stayed, " << total.results << " results\n";
  if (seeds.replay) return;
  // What is not exercised is not tested.
  CHECK(total.in_flight > seeds.count);
  CHECK(total.kills > seeds.count / 2);
  CHECK(total.rescaled > seeds.count / 10);
  CHECK(total.changes > seeds.count / 2);
  CHECK(total.overtaking_changes > seeds.count / 10);
  CHECK(total.stayed > seeds.count);
}

TEST_CASE("the same holds with state on disk, whose checkpoints build on those before a kill, a failure or a rescale") {
  const Seeds seeds(testing::effort(60, 300));
  std::uint64_t inherited = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    const SimResult result = simulate_pipeline(seed, Schedule::State::OnDisk);
    inherited += result.inherited;
    if (!result.fault.empty()) FAIL_CHECK("WEIR_SEED=" << seed << ": " << result.fault << "\n" << result.history);
  }
  if (!seeds.replay) CHECK(inherited > seeds.count);
}

}  // namespace weir::sim
