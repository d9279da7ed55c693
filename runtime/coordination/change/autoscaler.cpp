#include <weir/coordination/autoscaler.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

namespace weir {
namespace {

// Parts of its time that a task is busy.
constexpr double kAim = 0.7;
constexpr double kHigh = 0.85;
constexpr double kSaturated = 0.95;
constexpr double kLow = 0.4;

constexpr double kLeastGain = 1.1;  // in records, for more tasks to have helped
constexpr std::uint32_t kWindowsToGrow = 2;
constexpr std::uint32_t kWindowsToShrink = 12;

std::string whole(double number) { return std::to_string(std::llround(number)); }

/// Not where the author gave a number, or sends all records to one task.
bool may_scale(const JobShape& shape, std::uint32_t vertex) {
  const auto gathers = [&](const ShapeEdge& edge) { return edge.to == vertex && edge.routing == Routing::Kind::Global; };
  return !shape.vertices[vertex].operators.front().pinned && std::ranges::none_of(shape.edges, gathers);
}

}  // namespace

void Autoscaler::restart() {
  before_.clear();
  windows_ = 0;
  advice_.clear();
}

void Autoscaler::acted() {
  if (wanted_ == Want::More) grew_at_ = rate_;
  windows_ = 0;
}

std::optional<ProposedChange> Autoscaler::observe(const Look& look) {
  const std::vector<TaskWork> before = std::exchange(before_, look.tasks);
  if (before.size() != look.tasks.size()) return std::nullopt;
  auto [want, change] = decide(look, loads_since(before, look));
  advice_ = change.what;
  windows_ = std::exchange(wanted_, want) == want ? windows_ + 1 : 1;
  if (want == Want::Nothing || windows_ < (want == Want::Fewer ? kWindowsToShrink : kWindowsToGrow)) return std::nullopt;
  return std::move(change);
}

std::vector<Autoscaler::Load> Autoscaler::loads_since(const std::vector<TaskWork>& before, const Look& look) const {
  std::vector<Load> loads(look.shape.vertices.size());
  for (std::size_t task = 0; task < before.size(); ++task) {
    const TaskWork& now = look.tasks[task];
    if (now.ran_ns <= before[task].ran_ns) continue;
    const auto ran = static_cast<double>(now.ran_ns - before[task].ran_ns);
    const double busy = std::min(1.0, static_cast<double>(now.busy_ns - before[task].busy_ns) / ran);
    Load& load = loads[look.shape.tasks[task].vertex];
    load.busy += busy;
    load.hottest = std::max(load.hottest, busy);
    load.rate += static_cast<double>(now.records - before[task].records) * 1e9 / ran;
  }
  return loads;
}

std::pair<Autoscaler::Want, ProposedChange> Autoscaler::decide(const Look& look, const std::vector<Load>& loads) {
  rate_ = 0;
  for (std::size_t vertex = 0; vertex < loads.size(); ++vertex) {
    if (look.shape.vertices[vertex].operators.front().kind == GraphNode::Kind::Source) rate_ += loads[vertex].rate;
  }
  const auto busiest = static_cast<std::uint32_t>(std::ranges::max_element(loads, {}, &Load::hottest) - loads.begin());
  const double hottest = loads[busiest].hottest;
  const auto stay = [&](const std::string& but) {
    const std::string& name = look.shape.vertices[busiest].operators.front().name;
    return std::pair(Want::Nothing,
                     ProposedChange{"no change: the busiest task, of '" + name + "', is " + whole(100 * hottest) + "% busy" + but});
  };
  if (!look.plan.paused.empty()) return stay(", and a source is paused");
  if (hottest < kHigh) {
    grew_at_ = 0;
    ProposedChange fewer = rescale(look, loads, Want::Fewer, 1);
    return fewer.what.empty() ? stay("") : std::pair(Want::Fewer, std::move(fewer));
  }
  if (const auto bins = look.loads.find(busiest); bins != look.loads.end()) {
    if (auto spread = spread_keys(look.shape, look.plan, {*bins})) return {Want::Spread, std::move(*spread)};
  }
  if (!may_scale(look.shape, busiest)) return stay(", but the job's code says how many there are");
  if (rate_ < kLeastGain * grew_at_) return stay(", but more tasks brought no more records");
  ProposedChange more = rescale(look, loads, Want::More, hottest < kSaturated ? 1 : 2);
  return more.what.empty() ? stay(", but there is no room, or no use, for more") : std::pair(Want::More, std::move(more));
}

/// `demand`: how many times today's records sources would bring.
ProposedChange Autoscaler::rescale(const Look& look, const std::vector<Load>& loads, Want want, double demand) {
  ProposedChange change;
  for (std::uint32_t vertex = 0; vertex < loads.size(); ++vertex) {
    const std::set<std::uint32_t> joined = look.shape.joined_to(vertex);
    const auto busy_of = [&](std::uint32_t one) { return loads[one].busy; };
    if (std::ranges::max(joined, {}, busy_of) != vertex || !may_scale(look.shape, vertex)) continue;
    const Load& load = loads[vertex];
    const std::uint32_t now = look.shape.vertices[vertex].parallelism;
    const auto needed = std::clamp(static_cast<std::uint32_t>(std::ceil(demand * load.busy / kAim)), 1U, look.most);
    if (want == Want::More ? needed <= now : needed >= now || load.hottest >= kLow) continue;
    for (const std::uint32_t together : joined) {
      for (const ShapeOperator& one : look.shape.vertices[together].operators) {
        if (!one.pinned) change.step.operators[one.name] = needed;
      }
    }
    const std::string can = load.busy > 0 ? ", a task can do " + whole(load.rate / load.busy) : "";
    change.say("parallelism of '" + look.shape.vertices[vertex].operators.front().name + "' " + std::to_string(now) + " to " +
               std::to_string(needed) + " (" + whole(100 * load.busy / now) + "% busy with " + whole(load.rate) + " records/s" + can + ")");
  }
  return change;
}

}  // namespace weir
