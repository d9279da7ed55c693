#include <weir/coordination/bottleneck_causes.hpp>

#include <algorithm>
#include <utility>

#include <weir/coordination/phrases.hpp>
#include <weir/coordination/skew.hpp>

namespace weir::diagnosis {
namespace {

// Shares of a task's time.
constexpr double kLeastOccupied = 0.5;  // for a task to be the cause itself
constexpr double kWaitsMuch = 0.35;     // regardless of its time computing or waiting for a core
constexpr double kWaitsMostly = 0.6;    // for a job at full speed to have a cause
constexpr double kMinReportedShare = 0.1;

constexpr double kHeavyRecordS = 50e-6;  // many times what the engine takes for a record
constexpr double kSoonCaughtUpS = 30;
constexpr double kStuckAfterS = 15;  // without a record

/// On an overloaded machine, a task waits for a core after each sleep. The sleeps are the cause if a free core would not suffice.
bool is_limited_by_waits(const TimeSplit& time, const Bottleneck& bottleneck) {
  constexpr double kAssumedOverload = 5;
  if (time.waiting() >= kWaitsMuch) return true;
  return time.waiting() > time.busy && (time.waiting() > time.core || time.waiting() * bottleneck.overload.value_or(kAssumedOverload) >= 1);
}

/// True if a lightly loaded task still causes backpressure by its work: the tasks of its vertex are saturated in turn, and have no other
/// input to wait for.
bool takes_turns(const JobPicture& picture, std::uint32_t vertex) {
  double occupied = 0;
  for (const std::uint32_t task : picture.vertices[vertex].tasks) occupied += picture.tasks[task]->time.occupied();
  return occupied >= 1 && std::ranges::count(picture.shape.edges, vertex, &ShapeEdge::to) == 1;
}

/// A bottleneck's task, and the operator of its chain that takes most of the time.
class Culprit {
 public:
  Culprit(const JobPicture& picture, const Bottleneck& bottleneck)
      : picture_(picture),
        bottleneck_(bottleneck),
        span_(*picture.tasks[bottleneck.task]),
        vertex_(picture.vertex_of(bottleneck.task)),
        waits_(is_limited_by_waits(span_.time, bottleneck)) {
    const auto cost = [&](std::size_t op) {
      const TimeSplit& own = span_.chain[op].time;
      return waits_ ? own.waiting() : own.busy + own.core;
    };
    for (std::size_t op = 1; op < std::min(span_.chain.size(), operators().size()); ++op) {
      if (cost(op) > cost(op_)) op_ = op;
    }
    if (op_ < span_.chain.size()) own_ = span_.chain[op_];
  }

  Explanation explain(const JoinWatch& joins) const {
    const auto overloaded = op_ == 0 && !at_full_speed() ? std::optional(vertex_) : std::nullopt;
    if (std::optional<Finding> join = joins.explain(picture_, vertex_, overloaded)) return {with_effect(std::move(*join))};
    if (span_.time.occupied() < kLeastOccupied && !takes_turns(picture_, vertex_))
      return {unread_input(), bottleneck_.demand == Demand::Bounded};
    if (std::optional<Finding> skew = find_skew(picture_, bottleneck_, work())) {
      if (op_ > 0) skew->facts.push_back("most of that task's time goes to " + name());
      for (std::string& effect : effects()) skew->facts.push_back(std::move(effect));
      return {std::move(*skew)};
    }
    const Finding reason = waits_ ? waiting() : computing();
    return {blamed(reason), only_sets_pace(), reason.sentence};
  }

 private:
  const std::vector<ShapeOperator>& operators() const { return picture_.shape.vertices[vertex_].operators; }
  bool is(GraphNode::Kind kind) const { return operators()[op_].kind == kind; }
  std::string name() const { return phrase::name(operators()[op_].name); }
  std::string node() const { return node_of(picture_.job, bottleneck_.task); }
  std::string peer() const { return own_.now != nullptr ? own_.now->peer : ""; }
  Work work() const { return waits_ ? Work::Waiting : at_full_speed() ? Work::Light : Work::Heavy; }
  bool passes_records() const { return span_.in_per_s() > 0 || span_.out_per_s() > 0; }
  bool is_stuck() const { return !passes_records() && span_.still_s >= kStuckAfterS; }

  /// Converts a share of time to seconds per record. Returns 0 if no record has passed.
  double per_record(double share) const {
    const double per_s = is(GraphNode::Kind::Source) ? own_.out_per_s : own_.in_per_s;
    return per_s > 0 ? share / per_s : 0;
  }
  std::string per_record_text(double share) const {
    return per_record(share) >= 1e-6 ? " (" + phrase::time(per_record(share)) + " a record)" : "";
  }

  bool at_full_speed() const {
    if (bottleneck_.demand == Demand::Unknown) return !waits_ && per_record(own_.time.busy) < kHeavyRecordS;
    return bottleneck_.demand != Demand::Behind;
  }

  bool only_sets_pace() const {
    if (is_stuck() || !at_full_speed()) return false;
    const bool soon_over = bottleneck_.demand == Demand::CatchingUp && bottleneck_.catch_up_s.value_or(0) < kSoonCaughtUpS;
    const bool waits_mostly = waits_ && span_.time.waiting() >= kWaitsMostly * (1 - span_.time.core);
    return !waits_mostly || is(GraphNode::Kind::Source) || soon_over || bottleneck_.demand == Demand::Undecided;
  }

  /// Returns the effects on the sources, the most significant first.
  std::vector<std::string> effects() const {
    std::vector<std::string> all;
    if (bottleneck_.sources_wait >= kMinReportedShare)
      all.push_back("sources wait " + phrase::percent(bottleneck_.sources_wait) + " of the time");
    if (bottleneck_.lag_s.value_or(0) >= kHarmlessLagS) all.push_back("the lag is " + phrase::time(*bottleneck_.lag_s));
    return all;
  }

  Finding with_effect(Finding finding) const {
    const std::vector<std::string> all = effects();
    if (!all.empty()) finding.sentence += ", and " + all.front();
    if (all.size() > 1) finding.facts.push_back(all.back());
    return finding;
  }

  /// Completes a finding whose sentence is only the reason.
  Finding blamed(Finding finding) const {
    finding.sentence = operator_text(operators()[op_]) + " is the bottleneck: " + finding.sentence;
    finding.place = {vertex_, operators()[op_].name, {}, finding.place.node, "bottleneck"};
    if (is_stuck()) {
      finding.level = Level::Stuck;
      finding.facts.push_back("no record has passed " + task_text(picture_.shape, bottleneck_.task, op_) + " for " +
                              phrase::time(span_.still_s));
      finding.against_scaling = name() + " makes no progress";
    }
    if (waits_ && span_.time.core >= kMinReportedShare) {
      finding.facts.push_back("it also waits " + phrase::percent(span_.time.core) + " of the time for a core of " + phrase::node(node()));
    }
    add_uneven_load(finding, picture_, bottleneck_.task, op_);
    return with_effect(std::move(finding));
  }

  Finding waiting() const {
    const TimeSplit& time = span_.time;
    const std::string share = phrase::percent(time.waiting()) + " of the time";
    const std::string waits_for = passes_records() ? "waits " + share + " for " : "has waited " + phrase::time(span_.still_s) + " for ";
    const OperatorSum& sum = picture_.vertices[vertex_].operators[op_];
    if (time.disk > time.blocking + time.server) {
      return {.cause = Cause::SlowDisk,
              .sentence = "it " + waits_for + "the disk of " + phrase::node(node()),
              .advice = "Check what else uses that disk, use a faster one, or take checkpoints less often.",
              .place = {.node = node()}};
    }
    if (is(GraphNode::Kind::Sink)) {
      const std::string takes = passes_records() ? "takes " + phrase::count(sum.in_per_s, "record") + " a second and " : "";
      return {Cause::SlowSink, Level::Slow, "it " + takes + waits_for + phrase::peer(peer(), "its writes"),
              "Check the system that it writes to. More tasks or larger batches help only if that system can take more."};
    }
    if (is(GraphNode::Kind::Source))
      return {Cause::SlowSource, Level::Slow, "it " + waits_for + phrase::peer(peer(), "its reads"),
              "Check the system that it reads from."};
    if (sum.calls) return slow_calls(*sum.calls);
    if (time.server > time.blocking)
      return {Cause::SlowCalls, Level::Slow, "it " + waits_for + phrase::peer(peer(), "its server"), "Check that server first."};
    return {Cause::BlockingCode, Level::Slow,
            passes_records() ? "its code blocks " + share + per_record_text(own_.time.waiting())
                             : "its code has been blocked for " + phrase::time(span_.still_s),
            "Its function sleeps, waits for a lock or makes a synchronous call. Move the call into async or async_blocking."};
  }

  Finding slow_calls(CallSum calls) const {
    const double twice_the_mean_s = 2 * calls.mean_s().value_or(0);
    // With ordered results, one call that hangs blocks all completed calls.
    if (!passes_records() && calls.oldest_s > twice_the_mean_s) calls.times = {};
    Finding finding{Cause::SlowCalls, Level::Slow, calls_text(calls, peer()), std::string(kSlowCallsAdvice)};
    if (calls.capacity > 0)
      finding.facts.push_back(std::to_string(calls.under_way) + " of " + std::to_string(calls.capacity) + " calls are in flight");
    if (const double p99_s = calls.times.quantile_ns(0.99).value_or(0) / 1e9; p99_s > twice_the_mean_s)
      finding.facts.push_back("one call in a hundred takes " + phrase::time(p99_s) + " or more");
    return finding;
  }

  /// If other programs use the cores instead, more tasks get a larger share of them.
  bool job_fills_all_cores() const {
    double busy = 0;
    for (const std::optional<TaskSpan>& span : picture_.tasks) busy += span ? span->time.busy : 0;
    const std::uint32_t cores = picture_.job.nodes != nullptr ? picture_.job.nodes->cores() : 0;
    return cores > 0 && busy >= 0.85 * cores;
  }

  Finding computing() const {
    const TimeSplit& time = span_.time;
    const std::string computes = "computes " + phrase::percent(own_.time.busy) + " of the time" + per_record_text(own_.time.busy);
    if (time.core > time.busy || (time.core >= kWaitsMuch && job_fills_all_cores())) {
      return {.cause = Cause::NoFreeCores,
              .sentence = phrase::node(node()) + " has no free core, so it waits " + phrase::percent(time.core) + " of the time for one",
              .advice = "Add a node, or move tasks or other programs off this machine.",
              .facts = {name() + " " + computes},
              .place = {.node = node()},
              .against_scaling = job_fills_all_cores() ? "the job already uses all cores" : ""};
    }
    const std::string why = own_.time.busy >= time.busy / 2 ? "it " + computes
                                                            : "its task computes " + phrase::percent(time.busy) +
                                                                  " of the time, more in this operator than in any other";
    if (is(GraphNode::Kind::Source))
      return {Cause::SlowSource, Level::Slow, why, "Add tasks with 'weir rescale', and splits for them to read."};
    return {is(GraphNode::Kind::Sink) ? Cause::SlowSink : Cause::HeavyCode, Level::Slow, why,
            "Add tasks with 'weir rescale', or make its code cheaper."};
  }

  /// Describes backpressure from a task that is not busy.
  Finding unread_input() const {
    const std::string& head = operators().front().name;
    return with_effect(
        {.cause = Cause::Backpressure,
         .sentence =
             phrase::name(head) + " causes backpressure though it is busy only " + phrase::percent(span_.time.occupied()) + " of the time",
         .advice = "It waits for another input, for a checkpoint's barrier or for the network. Check its other inputs first.",
         .place = {.vertex = vertex_, .operator_name = head, .mark = "bottleneck"},
         .hold = 15s,  // a load that has just started or ended looks like this for one span
         .against_scaling = "the backpressure is not caused by load"});
  }

  const JobPicture& picture_;
  const Bottleneck& bottleneck_;
  const TaskSpan& span_;
  std::uint32_t vertex_;
  bool waits_;  // rather than computes
  std::size_t op_ = 0;
  OperatorSpan own_;
};

}  // namespace

Explanation explain(const JobPicture& picture, const Bottleneck& bottleneck, const JoinWatch& joins) {
  return Culprit(picture, bottleneck).explain(joins);
}

}  // namespace weir::diagnosis
