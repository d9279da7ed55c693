#include "sim/sql/sql_simulation.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/sql/script.hpp>

#include "sim/sql/model.hpp"
#include "sim/sql/result_table.hpp"
#include "sim/sql/scenario.hpp"

namespace weir::sim {
namespace {

/// The hash of a file's absolute name decides which task reads it, so a seed can be replayed only if that name is the same in every run.
constexpr const char* kWorkingDirectory = "/proc/self/cwd";
constexpr int kCatchUpIntervals = 6;  // of monitoring: a file is found within one, and its task falls idle a few later
constexpr int kMostDifferences = 8;   // rows that a fault lists

void write_wave(const Scenario& scenario, const Wave& wave) {
  for (const FileWrite& write : wave.writes) {
    const std::string name = write.table + "/" + write.file;
    const bool is_new = !std::filesystem::exists(name);
    std::ofstream file(name, std::ios::app);
    WEIR_CHECK(static_cast<bool>(file << csv_of(write.rows) << std::flush), "cannot write the input file", name);
    if (is_new && scenario.has_old_folders) {
      std::filesystem::last_write_time(write.table, std::filesystem::file_time_type::clock::now() - std::chrono::hours(1));
    }
  }
}

Workload workload_of(const Scenario& scenario, const JobGraph& graph) {
  using enum Arrival::Since;
  Workload workload{.graph = [&graph](const Parallelism&) { return graph; }};
  for (const Wave& wave : scenario.waves) {
    Arrival arrival{.happen = [&scenario, &wave] { write_wave(scenario, wave); }};
    if (scenario.layout == Scenario::Layout::Stream) arrival.delay = wave.delay;
    else if (!workload.arrivals.empty()) arrival.since = CaughtUp;
    // The pause is an arrival of its own, so that a checkpoint records what has expired before the next rows come.
    if (arrival.since == CaughtUp && scenario.layout == Scenario::Layout::Pausing) {
      workload.arrivals.push_back({Scenario::kPause, CaughtUp, [] {}});
    }
    workload.arrivals.push_back(std::move(arrival));
  }
  if (!scenario.is_bounded()) {
    workload.catch_up_time = kCatchUpIntervals * scenario.monitor_interval + 2 * scenario.idle_timeout.value_or(Duration(0));
  }
  return workload;
}

Schedule disturbed_schedule(std::mt19937_64& random) {
  Schedule schedule = Schedule::random(random);
  schedule.parallelism_classes = 1;
  schedule.most_parallelism = 5;
  schedule.parallelism[0] = 1 + static_cast<std::uint32_t>(random() % schedule.most_parallelism);
  if (random() % 4 == 0) schedule.attempt.credit = {};
  if (random() % 5 == 0) schedule.state = Schedule::State::OnDisk;
  schedule.checkpoints = random() % 12;
  schedule.checkpoint_every = 20 + random() % 600;
  schedule.stops = random() % 3;
  schedule.kill_every = 200 + random() % 3000;
  schedule.changes = random() % 2 == 0 ? 0 : 2;
  return schedule;
}

/// Empty if the rows are the same.
std::string difference(const std::string& what, const RowCounts& expected, RowCounts found) {
  for (const auto& [row, count] : expected) found[row] -= count;
  std::erase_if(found, [](const auto& entry) { return entry.second == 0; });
  if (found.empty()) return {};
  std::string text = what + " in " + std::to_string(found.size()) + " rows, of " + std::to_string(expected.size()) + " expected:";
  int listed = 0;
  for (const auto& [row, surplus] : found) {
    if (listed++ < kMostDifferences) text += (surplus < 0 ? "\n  missing " : "\n  extra   ") + row;
  }
  return text;
}

std::string text_of_input(const Scenario& scenario) {
  std::string text;
  for (std::size_t number = 0; number < scenario.waves.size(); ++number) {
    for (const FileWrite& write : scenario.waves[number].writes) {
      std::string lines = csv_of(write.rows);
      std::ranges::replace(lines, '\n', ' ');
      text += "wave " + std::to_string(number + 1) + ", " + write.table + "/" + write.file + ": " + lines + "\n";
    }
  }
  return text;
}

class QuerySimulation {
 public:
  QuerySimulation(const Query& query, std::uint64_t seed)
      : query_(query),
        random_(hash_integer(seed + 1)),
        scenario_(Scenario::random(query, random_)),
        schedule_(disturbed_schedule(random_)),
        script_(scenario_.definitions(kWorkingDirectory) + query.script) {}

  SimResult run() {
    SimResult result;
    try {
      result = compare_runs();
    } catch (const std::exception& exception) {
      result.fault = exception.what();
    }
    if (result.fault.empty()) return result;
    result.fault = scenario_.summary() + ": " + result.fault;
    result.history = script_ + text_of_input(scenario_) + result.history;
    return result;
  }

 private:
  SimResult compare_runs() {
    const sql::PlannedScript planned = sql::plan_script({query_.name, script_}, {}, table_.connectors());
    WEIR_CHECK(planned.jobs().size() == 1, "a query must be one job, found", planned.jobs().size());
    const Workload workload = workload_of(scenario_, planned.jobs().front()->planned.graph);

    SimResult result = run_from_start(workload, Schedule());
    const RowCounts undisturbed = table_.take();
    if (const auto modelled = modelled_rows(query_.model, scenario_); modelled && result.fault.empty()) {
      result.fault = difference("the undisturbed run differs from the model", *modelled, undisturbed);
    }
    if (!result.fault.empty()) return result;

    result = run_from_start(workload, schedule_);
    if (result.fault.empty()) result.fault = difference("the run differs from the undisturbed one", undisturbed, table_.take());
    result.results = undisturbed.size();
    return result;
  }

  SimResult run_from_start(const Workload& workload, const Schedule& schedule) {
    for (const std::string& table : scenario_.tables) {
      std::filesystem::remove_all(table);
      std::filesystem::create_directory(table);
    }
    return simulate(workload, schedule, random_);
  }

  const Query& query_;
  std::mt19937_64 random_;
  const Scenario scenario_;
  const Schedule schedule_;
  const std::string script_;
  ResultTable table_;
};

}  // namespace

SimResult simulate_query(const Query& query, std::uint64_t seed) { return QuerySimulation(query, seed).run(); }

}  // namespace weir::sim
