#include <weir/coordination/autoscaler.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include <weir/coordination/time_split.hpp>

namespace weir {
namespace {

// Parts of its time that a task is busy.
constexpr double kAim = 0.7;
constexpr double kHigh = 0.85;
constexpr double kSaturated = 0.95;
constexpr double kLow = 0.4;
constexpr double kHeldBack = 0.1;  // of a source's time, from which on the job counts as behind

constexpr double kLeastGain = 1.1;  // in records, for more tasks to have helped
constexpr std::uint32_t kWindowsToGrow = 2;
constexpr std::uint32_t kWindowsToShrink = 12;
constexpr double kLeastKeyedRecords = 100;  // with fewer, chance alone makes a key look hot
constexpr double kLeastNamedRecords = 30;   // suffice if the senders have also seen the key recur

std::string whole(double number) { return std::to_string(std::llround(number)); }

/// Not where the author gave a number, or sends all records to one task.
bool may_scale(const JobShape& shape, std::uint32_t vertex) {
  const auto gathers = [&](const ShapeEdge& edge) { return edge.to == vertex && edge.routing == Routing::Kind::Global; };
  return !shape.vertices[vertex].operators.front().pinned && std::ranges::none_of(shape.edges, gathers);
}

const ShapeOperator& head_of(const Autoscaler::Look& look, std::uint32_t vertex) { return look.shape.vertices[vertex].operators.front(); }

/// The bin of key groups that gets most of a vertex's records.
struct HottestBin {
  double share = 0;          // 0: not known
  std::string name;          // its key, if one stands out
  bool is_reliable = false;  // the share is based on enough records to decide against more tasks
};

/// The bins cover only the last seconds, which are few records for a slow function. The senders find recurring keys over a number of samples
/// instead, so a key that they name is hot at any rate.
HottestBin hottest_bin(const Autoscaler::Look& look, std::uint32_t vertex) {
  const auto bins = look.loads.find(vertex);
  const double all = bins == look.loads.end() ? 0 : std::accumulate(bins->second.begin(), bins->second.end(), 0.0);
  if (all == 0) return {};
  const auto most = std::ranges::max_element(bins->second);
  const std::uint32_t shift = bin_shift(look.shape.key_groups);
  const auto bin = static_cast<KeyGroup>(most - bins->second.begin());
  const double share = static_cast<double>(*most) / all;
  for (const auto& [place, text] : look.hot_keys) {
    if (place.first == vertex && place.second >> shift == bin) return {share, "key " + text, all >= kLeastNamedRecords};
  }
  return all < kLeastKeyedRecords ? HottestBin() : HottestBin{share, "key group " + std::to_string(bin << shift), true};
}

/// 0 if it is not known.
double reliable_hot_share(const Autoscaler::Look& look, std::uint32_t vertex) {
  const HottestBin bin = hottest_bin(look, vertex);
  return bin.is_reliable ? bin.share : 0;
}

/// More tasks than this would leave the one with the hottest key the busiest. That key's range has a neighbour on either side.
std::uint32_t most_of_use(const Autoscaler::Look& look, std::uint32_t vertex) {
  const double share = reliable_hot_share(look, vertex);
  return share > 0 ? std::min(look.most, static_cast<std::uint32_t>(std::ceil(1 / share)) + 1) : look.most;
}

}  // namespace

TaskWork work_of(const wire::TaskFigures& task) {
  const StateTimes& time = task.time;
  const bool reads = task.inputs.empty() && !task.chain.empty();
  const std::uint64_t at_rest_ns = time.idle_ns + time.backpressured_ns + (reads ? task.chain.front().time.server_ns : 0);
  return {
      time.total_ns(), rise(at_rest_ns, time.total_ns()), task.records_in + task.records_read, time.backpressured_ns, task.capacity_used_ns,
      task.split};
}

TaskLoad load_between(const TaskWork& before, const TaskWork& now) {
  if (now.ran_ns <= before.ran_ns) return {};
  const auto times = [](const TaskWork& work) { return StateTimes{.busy_ns = work.busy_ns, .backpressured_ns = work.held_back_ns}; };
  const TimeSplit split = TimeSplit::between(times(before), times(now), now.ran_ns - before.ran_ns);
  const auto per_ns = [&](std::uint64_t TaskWork::* count) {
    return static_cast<double>(rise(before.*count, now.*count)) / static_cast<double>(now.ran_ns - before.ran_ns);
  };
  return {std::max(split.occupied(), std::min(1.0, per_ns(&TaskWork::capacity_used_ns))), split.backpressured,
          1e9 * per_ns(&TaskWork::records)};
}

void Autoscaler::restart() {
  growth_.renew();
  before_.clear();
  windows_ = 0;
  advice_.clear();
}

void Autoscaler::acted() {
  if (last_.growth || last_.futile) growth_.set(last_.growth);
  if (last_.futile) futile_.set(last_.futile);
  windows_ = 0;
}

std::optional<ProposedChange> Autoscaler::observe(const Look& look) {
  const std::vector<TaskWork> before = std::exchange(before_, look.tasks);
  if (before.size() != look.tasks.size()) return std::nullopt;
  const Want wanted = std::exchange(last_, decide(look, loads_since(before, look))).want;
  advice_ = last_.change.what;
  windows_ = last_.want == wanted ? windows_ + 1 : 1;
  if (last_.want == Want::Nothing || windows_ < (last_.want == Want::Fewer ? kWindowsToShrink : kWindowsToGrow)) return std::nullopt;
  return last_.change;
}

std::vector<Autoscaler::Load> Autoscaler::loads_since(const std::vector<TaskWork>& before, const Look& look) const {
  std::vector<Load> loads(look.shape.vertices.size());
  for (std::size_t task = 0; task < before.size(); ++task) {
    const TaskLoad own = load_between(before[task], look.tasks[task]);
    Load& load = loads[look.shape.tasks[task].vertex];
    if (own.busy > load.hottest) load.split = look.tasks[task].split;
    load.busy += own.busy;
    load.hottest = std::max(load.hottest, own.busy);
    load.rate += own.rate;
    load.held_back = std::max(load.held_back, own.held_back);
    load.working += own.rate > 0 ? 1 : 0;
  }
  return loads;
}

Autoscaler::Decision Autoscaler::stay(const Look& look, const Load& load, std::uint32_t vertex, const std::string& but) {
  return {Want::Nothing,
          {"no change: the busiest task, of '" + head_of(look, vertex).name + "', is " + whole(100 * load.hottest) + "% busy" + but}};
}

Autoscaler::Decision Autoscaler::decide(const Look& look, const std::vector<Load>& loads) {
  growth_.age();
  futile_.age();
  const auto busiest = static_cast<std::uint32_t>(std::ranges::max_element(loads, {}, &Load::hottest) - loads.begin());
  const Load& load = loads[busiest];
  if (!look.plan.paused.empty()) return stay(look, load, busiest, ", and a source is paused");
  if (load.hottest >= kHigh) return relieve(look, loads, busiest);
  for (std::uint32_t vertex = 0; vertex < loads.size(); ++vertex) {
    const ShapeOperator& head = head_of(look, vertex);
    if (head.kind != GraphNode::Kind::Source || loads[vertex].held_back < kHeldBack) continue;
    return stay(look, load, busiest,
                ", and source '" + head.name + "' is backpressured " + whole(100 * loads[vertex].held_back) + "% of the time");
  }
  growth_.set(std::nullopt);
  futile_.set(std::nullopt);
  ProposedChange fewer = rescale(look, loads, Want::Fewer, 1);
  return fewer.what.empty() ? stay(look, load, busiest, "") : Decision{Want::Fewer, std::move(fewer)};
}

/// What to do about a vertex with a task that is too busy.
Autoscaler::Decision Autoscaler::relieve(const Look& look, const std::vector<Load>& loads, std::uint32_t busiest) {
  const Load& load = loads[busiest];
  const std::string& name = head_of(look, busiest).name;
  const std::uint32_t tasks = look.shape.vertices[busiest].parallelism;
  const auto but = [&](const std::string& why) { return stay(look, load, busiest, ", but " + why); };
  if (const auto bins = look.loads.find(busiest); bins != look.loads.end()) {
    if (auto spread = spread_keys(look.shape, look.plan, {*bins})) return {Want::Spread, std::move(*spread)};
  }
  if (!may_scale(look.shape, busiest)) return but("its parallelism is fixed in the job's code");
  const std::string cause = cause_of_skew(look, load, busiest);
  const std::string in_vain = "more tasks did not raise the throughput" + (cause.empty() ? "" : ": " + cause);
  if (const Growth* grown = growth_.about(name); grown != nullptr && grown->tasks == tasks && load.rate < kLeastGain * grown->rate) {
    return {.want = Want::Back, .change = {grown->back.what + " (" + in_vain + ")", grown->back.step}, .futile = Futile{name, in_vain}};
  }
  if (const Futile* futile = futile_.about(name)) return but(cause.empty() ? futile->why : in_vain);
  const bool one_key_fills_it = tasks > 1 && kLeastGain * reliable_hot_share(look, busiest) >= load.hottest / load.busy;
  if (one_key_fills_it) return but(cause);
  if (!look.against_scaling.empty()) return but("more tasks cannot help: " + look.against_scaling);
  const bool behind = load.hottest >= kSaturated || std::ranges::max(loads, {}, &Load::held_back).held_back >= kSaturated;
  ProposedChange more = rescale(look, loads, Want::More, behind ? 2 : 1);
  if (more.what.empty()) return but(cause.empty() ? "more tasks would not fit or would not help" : cause);
  return {Want::More, more, growth_by(look, load, busiest, more.step)};
}

Autoscaler::Growth Autoscaler::growth_by(const Look& look, const Load& load, std::uint32_t vertex, const PlanStep& step) {
  const std::string& name = head_of(look, vertex).name;
  const auto grown = step.operators.find(name);
  Growth growth{name, load.rate, grown == step.operators.end() ? 0 : grown->second};
  for (const ShapeVertex& one : look.shape.vertices) {
    for (const ShapeOperator& op : one.operators) {
      if (step.operators.contains(op.name)) growth.back.step.operators[op.name] = one.parallelism;
    }
  }
  growth.back.say("parallelism of '" + name + "' " + std::to_string(growth.tasks) + " back to " +
                  std::to_string(look.shape.vertices[vertex].parallelism));
  return growth;
}

/// Why one task has so much more to do than the others; empty when that is not so, or not known.
std::string Autoscaler::cause_of_skew(const Look& look, const Load& load, std::uint32_t vertex) {
  const std::uint32_t tasks = look.shape.vertices[vertex].parallelism;
  const double share = load.hottest / load.busy;
  if (tasks == 1) return {};
  if (head_of(look, vertex).kind == GraphNode::Kind::Source) {
    if (load.working == tasks && share < kHigh) return {};
    return "a split is read by one task, and " + std::to_string(load.working) + " of " + std::to_string(tasks) + " had records" +
           (load.split.empty() ? "" : "; the busiest reads split '" + load.split + "'");
  }
  const HottestBin bin = hottest_bin(look, vertex);
  if (2 * bin.share < share) return {};
  return "a key is processed by one task, and " + bin.name + " has " + whole(100 * bin.share) + "% of the records";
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
    const auto needed = std::clamp(static_cast<std::uint32_t>(std::ceil(demand * load.busy / kAim)), 1U, most_of_use(look, vertex));
    if (want == Want::More ? needed <= now : needed >= now || load.hottest >= kLow) continue;
    for (const std::uint32_t together : joined) {
      for (const ShapeOperator& one : look.shape.vertices[together].operators) {
        if (!one.pinned) change.step.operators[one.name] = needed;
      }
    }
    const std::string can = load.busy > 0 ? ", one task can process " + whole(load.rate / load.busy) : "";
    change.say("parallelism of '" + look.shape.vertices[vertex].operators.front().name + "' " + std::to_string(now) + " to " +
               std::to_string(needed) + " (" + whole(100 * load.busy / now) + "% busy with " + whole(load.rate) + " records/s" + can + ")");
  }
  return change;
}

}  // namespace weir
