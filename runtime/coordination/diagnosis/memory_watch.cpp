#include <weir/coordination/memory_watch.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

struct MemoryUse {
  double used = 0;
  double limit = 0;
  double growth_per_s = 0;
  double watched_s = 0;
  bool of_machine = false;  // the worker has no limit of its own
  bool spills = false;      // state spills to disk before the limit, so growth is harmless
  bool slows_sources = false;

  double seconds_left() const { return std::max(0.0, limit - used) / growth_per_s; }

  /// A checkpoint or the resizing of a hash table can use up the remainder at once.
  bool is_at_limit() const { return used >= 0.95 * limit || (growth_per_s > 0 && seconds_left() <= 60); }

  /// The lower the usage, the sooner the limit must be reached to justify a warning. A new job fills its buffers and windows and then
  /// levels off, so its growth is not extrapolated far beyond its age.
  bool is_tight() const {
    constexpr double kNearlyFull = 0.85;
    constexpr double kForesight = 6;  // times the time watched
    if (slows_sources || (!of_machine && used >= kNearlyFull * limit)) return true;
    if (growth_per_s <= 0) return false;
    if (used >= limit / 2) return seconds_left() <= (of_machine ? 600 : 1800);
    return !of_machine && seconds_left() <= std::min(600.0, kForesight * watched_s);
  }
};

/// Returns for each node the operator with the most state in memory, and that size. Operators that `except` covers are skipped.
std::map<std::string, std::pair<Place, double>> largest_states(const JobPicture& picture, const StateBackend& except) {
  std::map<std::string, std::pair<Place, double>> largest;
  for (std::uint32_t id = 0; id < picture.vertices.size(); ++id) {
    const std::vector<ShapeOperator>& operators = picture.shape.vertices[id].operators;
    for (std::size_t op = 0; op < operators.size(); ++op) {
      if (except.covers(operators[op].name)) continue;
      std::map<std::string, double> by_node;
      for (const std::uint32_t task : picture.vertices[id].tasks) {
        const std::vector<OperatorProfile>& chain = picture.tasks[task]->now->chain;
        if (op < chain.size())
          by_node[node_of(picture.job, task)] += static_cast<double>(rise(chain[op].disk_bytes, chain[op].state_bytes));
      }
      for (const auto& [node, bytes] : by_node) {
        if (bytes > largest[node].second) largest[node] = {{id, operators[op].name, {}, node, "fills memory"}, bytes};
      }
    }
  }
  return largest;
}

/// The nodes on which a source has waited for memory.
std::set<std::string> slowed_nodes(const JobPicture& picture) {
  std::set<std::string> nodes;
  for (std::uint32_t task = 0; task < picture.tasks.size(); ++task) {
    if (picture.tasks[task] && picture.tasks[task]->lacked_memory) nodes.insert(node_of(picture.job, task));
  }
  return nodes;
}

/// `place` has the operator whose state is to blame, if one is.
Finding tight_memory(const Place& place, const MemoryUse& use) {
  const std::string& node = place.node;
  const bool by_state = place.vertex.has_value();
  const std::string worker = node.empty() ? "the process" : "the worker on " + phrase::node(node);
  const std::string limit = (use.of_machine ? "the machine's free memory of " : "the memory limit of ") + phrase::bytes(use.limit);
  Finding finding{Cause::MemoryLimit, Level::Warning, by_state ? phrase::name(place.operator_name) : worker};
  if (use.growth_per_s > 0) {
    finding.sentence += " will reach " + limit + " in about " + phrase::rough_time(use.seconds_left()) + ": " +
                        (by_state ? "with its state, " + worker : "it") + " grows by " + phrase::bytes(60 * use.growth_per_s) + " a minute";
  } else {
    finding.sentence +=
        " is near " + limit + ": " + (by_state ? "with its state, " + worker : "it") + " uses " + phrase::percent(use.used / use.limit);
  }
  if (use.slows_sources) finding.sentence += "; sources slow down";
  finding.advice =
      by_state ? std::string("Give its state a time to live or a window, ") + (use.spills ? "" : "use --state disk, ") +
                     "spread it over more nodes, or raise --worker-memory."
               : "Little of this memory is state: check what the job's functions and connectors allocate, or raise --worker-memory.";
  finding.facts.push_back(worker + " has allocated " + phrase::bytes(use.used));
  finding.place = place;
  finding.linger = 30s;  // memory grows in leaps
  return finding;
}

}  // namespace

void MemoryWatch::find(const JobPicture& picture, Findings& findings) {
  constexpr double kLeastOfMemory = 0.05;  // for state that does not grow to be named; its bytes leave out what its values point to
  constexpr double kLeastBytes = 4096;     // for state that grows: a source's positions grow by a few bytes too
  if (!picture.job.workers.empty()) at_limit_ = false;
  auto largest = largest_states(picture, {});
  auto largest_in_memory = largest_states(picture, picture.job.state);
  const std::set<std::string> slowed = slowed_nodes(picture);
  for (const WorkerSight& worker : picture.job.workers) {
    MemoryUse use{static_cast<double>(worker.memory_bytes), static_cast<double>(worker.memory_limit_bytes)};
    Worker& trends = workers_.try_emplace(worker.node, Worker{picture.job.now_ms}).first->second;
    use.watched_s = seconds_of(picture.job.now_ms - trends.first_ms);
    use.spills = picture.job.state.uses_disk && largest_in_memory[worker.node].second < kLeastOfMemory * use.used;
    const auto& [place, state_bytes] = (use.spills ? largest : largest_in_memory)[worker.node];
    trends.memory.add(picture.job.now_ms, use.used);
    if (state_bytes > 0) trends.state.add(picture.job.now_ms, state_bytes);
    use.slows_sources = slowed.contains(worker.node);
    use.growth_per_s = use.spills ? 0 : trends.memory.per_s(10s).value_or(0);
    const MachineLoad* machine = picture.job.nodes != nullptr ? picture.job.nodes->load(worker.node) : nullptr;
    if (use.limit == 0 && machine != nullptr && machine->memory_bytes && machine->memory_used_bytes) {
      use.limit = use.used + static_cast<double>(rise(*machine->memory_used_bytes, *machine->memory_bytes));
      use.of_machine = true;
    }
    if (use.limit == 0 || !use.is_tight()) continue;
    const bool by_state = state_bytes >= kLeastOfMemory * use.used || (state_bytes >= kLeastBytes && trends.state.rise_per_s() > 0);
    findings.push_back(tight_memory(by_state ? place : Place{.node = worker.node}, use));
    at_limit_ = at_limit_ || use.is_at_limit();
  }
}

}  // namespace weir::diagnosis
