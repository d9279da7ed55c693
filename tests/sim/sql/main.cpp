// Runs the simulation of SQL: `sim_sql QUERIES SEEDS`. The queries of the file take turns. WEIR_SEED replays one seed and prints its script,
// input and history; WEIR_SEEDS and WEIR_FIRST_SEED choose other seeds, and WEIR_QUERY names the query for all of them.
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <string>
#include <vector>

#include "sim/sql/query.hpp"
#include "sim/sql/sql_simulation.hpp"
#include "support/seeds.hpp"
#include "support/temporary_directory.hpp"

namespace weir::sim {
namespace {

constexpr std::uint64_t kSeedsForCoverage = 200;  // fewer may miss a kind of disturbance by chance

/// What is not exercised is not tested.
bool has_exercised_all(const SimResult& total, std::uint64_t seeds) {
  for (const std::uint64_t count : {total.in_flight, total.kills, total.stops, total.rescaled, total.changes}) {
    if (count < seeds / 10) return false;
  }
  return total.results > 10 * seeds;
}

bool run_seeds(std::vector<Query> queries, const testing::Seeds& seeds) {
  if (const char* only = std::getenv("WEIR_QUERY")) {
    std::erase_if(queries, [&](const Query& query) { return query.name != only; });
    if (queries.empty()) throw Failure("there is no query named '" + std::string(only) + "'");
  }
  const testing::TemporaryDirectory directory;
  std::filesystem::current_path(directory.path());
  SimResult total;
  std::uint64_t failed = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    const Query& query = queries[seed % queries.size()];
    const SimResult result = simulate_query(query, seed);
    total.add(result);
    if (result.fault.empty()) continue;
    ++failed;
    std::cout << "WEIR_SEED=" << seed << " WEIR_QUERY=" << query.name << ": " << result.fault << '\n';
    std::cout << (seeds.replay ? result.history : "") << std::flush;
  }
  std::cout << seeds.count << " seeds, " << failed << " failed: " << total.steps << " steps, " << total.checkpoints << " checkpoints with "
            << total.in_flight << " elements in flight, " << total.kills << " kills, " << total.stops << " stops, " << total.rescaled
            << " changes of parallelism, " << total.changes << " live changes, " << total.results << " rows\n";
  if (failed > 0) return false;
  if (seeds.count < kSeedsForCoverage || std::getenv("WEIR_QUERY") != nullptr || has_exercised_all(total, seeds.count)) return true;
  std::cout << "the seeds exercise too few disturbances\n";
  return false;
}

}  // namespace
}  // namespace weir::sim

int main(int count, char** arguments) {
  try {
    if (count != 3) throw weir::Failure("usage: sim_sql QUERIES SEEDS");
    const weir::testing::Seeds seeds(std::stoull(arguments[2]));
    return weir::sim::run_seeds(weir::sim::read_queries(arguments[1]), seeds) ? EXIT_SUCCESS : EXIT_FAILURE;
  } catch (const std::exception& exception) {
    std::cerr << exception.what() << '\n';
    return EXIT_FAILURE;
  }
}
