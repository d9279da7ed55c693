#include "sim/scheduler/sim_job.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <utility>
#include <vector>

#include <weir/coordination/handover.hpp>
#include <weir/testing/memory_disk.hpp>

#include "sim/scheduler/sim_store.hpp"

namespace weir::sim {
namespace {

constexpr std::uint64_t kStepLimit = 3'000'000;  // a job of this size needs a hundredth
constexpr int kMostCatchUpTimes = 20;            // for which a job with unbounded input may wait for a checkpoint
constexpr std::size_t kWaitWeight = 100;         // steps that a wait for a timer counts as, so that waiting jobs are killed too
constexpr ProcessingTime kStart{1'000'000};

class SimJob final : public JobSide {
 public:
  SimJob(const Workload& workload, Schedule schedule, std::mt19937_64& random)
      : workload_(workload), schedule_(std::move(schedule)), random_(random) {}

  SimResult run() {
    try {
      while (!attempt()) {}
    } catch (const std::exception& exception) {
      result_.fault = exception.what();
    }
    if (plan_) result_.history += plan_->to_text();
    return result_;
  }

  void on_store(std::uint32_t task, CheckpointId checkpoint, std::uint32_t node, StateChunk chunk) override {
    if (schedule_.packing) chunk.block = unpack(pack(chunk.block).or_throw()).or_throw();
    store_.add(*plan_, task, checkpoint, node, std::move(chunk));
  }
  void on_snapshot_done(std::uint32_t task, CheckpointId checkpoint, SnapshotMode mode) override {
    WEIR_CHECK(done_.insert({task, checkpoint}).second, "a task was done with a checkpoint twice:", task, checkpoint);
    stored_.push_back({task, checkpoint, store_.take_parts(task, checkpoint, mode)});
  }
  void on_completed(std::uint32_t, CheckpointId checkpoint) override {
    if (checkpoint == final_) ++final_told_;
  }

 private:
  struct Stored {
    std::uint32_t task;
    CheckpointId checkpoint;
    StoredParts parts;
  };

  /// One that is prepared while the job runs.
  struct Change {
    Parallelism parallelism;
    std::unique_ptr<Plan> plan = {};
    std::unique_ptr<Attempt> attempt = {};
    Handover handover = Handover();
    CopyRounds rounds = {};
  };

  std::size_t pick(std::size_t choices) { return random_() % choices; }

  std::uint32_t pick_parallelism() { return 1 + static_cast<std::uint32_t>(pick(schedule_.most_parallelism)); }

  void note(const std::string& event) { result_.history += "  " + std::to_string((clock_ - kStart).count()) + " ms: " + event + "\n"; }

  /// Runs until the job has ended (true), or was killed or stopped.
  bool attempt() {
    choose_parallelism();
    choose_disk();
    change_.reset();
    attempt_.reset();
    if (attempts_ > 0 && workload_.catch_up_time) clock_ = clock_ + Duration(pick(5000));
    while (arrive()) {}
    const PlanOptions options{schedule_.parallelism[0], schedule_.key_groups, {}, {}, cuts_};
    plan_ = std::make_unique<Plan>(Plan::make(workload_.graph(schedule_.parallelism), options));
    attempt_ = std::make_unique<Attempt>(*plan_, schedule_.attempt, nullptr, *this, clock_, random_);
    begin(manifest_.get());
    while (!ended()) {
      WEIR_CHECK(++result_.steps < kStepLimit, "the job does not end:\n", attempt_->describe());
      const std::size_t weight = std::exchange(has_waited_, false) ? kWaitWeight : 1;
      if (schedule_.kills > 0 && pick(schedule_.kill_every) < weight) return killed();
      if (schedule_.stops > 0 && final_ == 0 && pick(schedule_.kill_every) < weight) stopping_ = true;
      if (!arrive()) step();
    }
    return !stopping_ || stopped();
  }

  void begin(const Manifest* to_restore) {
    result_.stayed += attempt_->start(store_.restored(*plan_, to_restore));
    store_.forget_unfinished();
    stored_.clear();
    done_.clear();
    commit_.reset();
    final_ = 0;
    final_told_ = 0;
    stopping_ = false;
    is_stopped_ = false;
    fall_behind();
    note("starts from checkpoint " + std::to_string(complete_) + " at parallelism " + std::to_string(plan_->options.parallelism) +
         (schedule_.attempt.disk ? ", with state on disk" : ""));
    shape_ = JobShape::of(*plan_);
    coordinator_ = std::make_unique<CheckpointCoordinator>(shape_, CheckpointOptions{.interval = {}, .longest_chain = 4}, "test");
    if (manifest_) coordinator_->builds_on(*manifest_);
    coordinator_->start(complete_, ++attempts_, clock_);
    if (complete_ != 0) attempt_->order_all(Complete{complete_});
  }

  /// Another parallelism, other ranges of keys, or only tasks that move.
  bool prepare_change() {
    --schedule_.changes;
    choose_disk();
    change_ = Change{schedule_.parallelism};
    if (pick(3) != 0) change_->parallelism[pick(schedule_.parallelism_classes)] = pick_parallelism();
    JobGraph graph = workload_.graph(change_->parallelism);
    PlanOptions options{change_->parallelism[0], schedule_.key_groups};
    if (const auto step = static_cast<KeyGroup>(pick(12)); step < 16 / schedule_.most_parallelism) {
      for (const GraphNode& node : graph.nodes) {
        for (KeyGroup task = 1; task < node.parallelism.value_or(options.parallelism); ++task) {
          options.cuts[node.name].push_back(task * (step + 1) * schedule_.key_groups / 16);
        }
      }
    }
    change_->plan = std::make_unique<Plan>(Plan::make(std::move(graph), options));
    change_->attempt = std::make_unique<Attempt>(*change_->plan, schedule_.attempt, attempt_.get(), *this, clock_, random_);
    coordinator_->set_followed(CheckpointCoordinator::Followed::Yes);
    return true;
  }

  /// False when it has to wait.
  bool pursue_change() {
    switch (change_->handover.next(*coordinator_, manifest_.get(), clock_)) {
      case Handover::Step::Wait: return false;
      case Handover::Step::Checkpoint: return trigger();
      case Handover::Step::Copy: return copy();
      case Handover::Step::Hold: return hold();
      case Handover::Step::Switch: return pick(10) == 0 ? drop_change() : switch_over();
      case Handover::Step::StartOver: return drop_change();
    }
    return false;
  }

  bool copy() {
    std::vector<std::vector<RestoredTask>> pieces;
    for (const Manifest& piece : change_->rounds.round(*manifest_)) pieces.push_back(store_.restored(*change_->plan, &piece));
    change_->attempt->follow(std::move(pieces));
    change_->handover.copied(clock_ + Duration(pick(30)));
    return true;
  }

  bool hold() {
    const auto mode = pick(4) == 0 ? Barrier::Mode::Aligned : Barrier::Mode::Switching;
    const Barrier barrier = coordinator_->trigger(mode, clock_, Barrier::Afterwards::Hold).value();
    change_->handover.holds_at(barrier.checkpoint);
    attempt_->order_all(barrier);
    return pick(20) != 0 || drop_change();
  }

  bool switch_over() {
    schedule_.parallelism = change_->parallelism;
    cuts_ = change_->plan->options.cuts;
    old_plans_.push_back(std::exchange(plan_, std::move(change_->plan)));
    std::swap(attempt_, change_->attempt);
    const Manifest rest = change_->rounds.rest(*manifest_);
    note("switches to the tasks of a live change");
    begin(&rest);
    change_.reset();
    ++result_.changes;
    if (has_in_flight()) ++result_.overtaking_changes;
    return true;
  }

  bool drop_change() {
    attempt_->order_all(Release{change_->handover.hold()});
    coordinator_->set_followed(CheckpointCoordinator::Followed::No);
    change_.reset();
    return true;
  }

  bool killed() {
    --schedule_.kills;
    ++result_.kills;
    note("is killed");
    return false;
  }

  bool stopped() {
    --schedule_.stops;
    ++result_.stops;
    note("has stopped");
    return false;
  }

  bool ended() const { return final_ != 0 && final_told_ == plan_->tasks.size(); }

  bool has_in_flight() const {
    return manifest_ && std::any_of(manifest_->operators.begin(), manifest_->operators.end(), [](const auto& op) {
             return std::any_of(op.parts.begin(), op.parts.end(), [](const auto& part) { return part.kind == ChunkKind::InFlight; });
           });
  }

  void choose_parallelism() {
    if (attempts_ == 0 || pick(2) == 0) return;
    // Records in flight keep no order across a change of parallelism; see coordination/restore.hpp.
    if (has_in_flight() && workload_.order_matters()) return;
    schedule_.parallelism[pick(schedule_.parallelism_classes)] = pick_parallelism();
    cuts_.clear();
    ++result_.rescaled;
  }

  /// The machine of the last attempt with its copies, or another, or now and then the other backend.
  void choose_disk() {
    if (schedule_.state == Schedule::State::InMemory || (schedule_.attempt.disk && pick(2) == 0)) return;
    schedule_.attempt.disk = attempts_ > 0 && pick(6) == 0 ? nullptr : testing::memory_disk(std::uint64_t{256} << pick(7));
  }

  void step() {
    const std::size_t choice = pick(100);
    if (choice < 50 && attempt_->deliver_something()) return;
    if (choice < 90 && attempt_->run_something(Hurry::No)) return;
    // A monitored source always has a timer, so the job would never be found waiting if the clock jumped whenever it has no work.
    if (choice < 95 && (choice >= 90 || !workload_.catch_up_time) && !is_network_behind())
      clock_ = clock_ + Duration(pick(8) == 0 ? pick(2000) : pick(3));
    if (attempt_->tick_something()) return;
    if (coordinate()) return;
    if (attempt_->deliver_something() || attempt_->run_something(Hurry::Yes)) return;
    wait();
  }

  /// A step delivers one element, and idle sources report each listing to all receivers. If time passed regardless, a wide job would send
  /// these reports faster than the steps can deliver them.
  bool is_network_behind() const {
    constexpr std::size_t kMostInTransit = 1000;
    return attempt_->in_transit() > kMostInTransit;
  }

  /// Nothing can happen before the next timer or arrival.
  void wait() {
    std::optional<ProcessingTime> next = attempt_->next_alarm();
    if (const auto arrival = next_arrival(); arrival && (!next || *arrival < *next)) next = arrival;
    WEIR_CHECK(next.has_value(), "the job stands still:\n", attempt_->describe(), describe_checkpoint());
    waited_ += std::max(clock_, *next) - clock_;
    clock_ = std::max(clock_, *next);
    if (!workload_.catch_up_time) return;
    has_waited_ = true;
    if (!caught_up_behind_ && waited_ >= *workload_.catch_up_time) caught_up_behind_ = coordinator_->newest_used();
    WEIR_CHECK(next_arrival() || waited_ < kMostCatchUpTimes * *workload_.catch_up_time, "the job only waits:\n", attempt_->describe(),
               describe_checkpoint());
  }

  void fall_behind() {
    waited_ = Duration(0);
    caught_up_behind_.reset();
  }

  bool all_arrived() const { return arrived_ == workload_.arrivals.size(); }
  bool arrival_awaits_job() const { return !all_arrived() && workload_.arrivals[arrived_].since == Arrival::Since::CaughtUp; }

  /// Empty when there is none, or it waits for the job.
  std::optional<ProcessingTime> next_arrival() const {
    if (all_arrived() || arrival_awaits_job()) return std::nullopt;
    return last_arrival_ + workload_.arrivals[arrived_].delay;
  }

  /// False when no arrival is due.
  bool arrive() {
    if (arrival_awaits_job() && caught_up_behind_ && complete_ > *caught_up_behind_) {
      clock_ = clock_ + workload_.arrivals[arrived_].delay;
      last_arrival_ = clock_;
    } else if (const auto due = next_arrival(); due && *due <= clock_) {
      last_arrival_ = *due;
    } else {
      return false;
    }
    workload_.arrivals[arrived_++].happen();
    note("arrival " + std::to_string(arrived_));
    fall_behind();
    return true;
  }

  std::string describe_checkpoint() const {
    const auto under_way = coordinator_->under_way();
    if (!under_way) return "no checkpoint is under way";
    std::string text = "checkpoint " + std::to_string(*under_way) + " waits for";
    for (std::uint32_t task = 0; task < plan_->tasks.size(); ++task) {
      if (!done_.contains({task, *under_way})) text += " " + plan_->task_name(task) + ",";
    }
    return text;
  }

  /// What the job's actor and the checkpoint writer would do next. False when there is nothing.
  bool coordinate() {
    if (commit_ && pick(3) == 0) return commit();
    if (!stored_.empty() && pick(3) == 0) return take_stored();
    const auto under_way = coordinator_->under_way();
    if (under_way && !commit_ && under_way != final_ && pick(change_ ? 1000 : 60) == 0) return give_up(*under_way);
    if (change_ && pursue_change()) return true;
    if (!change_ && schedule_.changes > 0 && final_ == 0 && pick(schedule_.checkpoint_every) < 5) return prepare_change();
    if (!under_way && !change_ && final_ == 0) {
      if (stopping_ || (caught_up_behind_ && all_arrived())) return stop();
      if (caught_up_behind_ && arrival_awaits_job()) return trigger();
    }
    if (is_stopped_ && !under_way) return false;
    if (!under_way && schedule_.checkpoints > 0 && pick(schedule_.checkpoint_every) < 20) return trigger();
    if (!under_way && final_ == 0 && attempt_->all_finished()) {
      trigger();
      final_ = *coordinator_->under_way();
      return true;
    }
    if (commit_) return commit();
    return !stored_.empty() && take_stored();
  }

  bool trigger() {
    if (schedule_.checkpoints > 0) --schedule_.checkpoints;
    const std::size_t kind = pick(20);
    const auto of_round = kind < 14 ? Barrier::Mode::Switching : Barrier::Mode::Draining;
    const auto usual = change_ && kind < 18 ? of_round : Barrier::Mode::Aligned;
    const auto mode = kind == 0 ? Barrier::Mode::Savepoint : kind < 4 ? Barrier::Mode::Overtaking : usual;
    const auto barrier = coordinator_->trigger(mode, clock_);
    WEIR_CHECK(barrier.has_value(), "a checkpoint cannot start");
    attempt_->order_all(*barrier);
    return true;
  }

  /// Takes the checkpoint with which the attempt ends.
  bool stop() {
    const auto mode = pick(2) == 0 ? Barrier::Mode::Savepoint : Barrier::Mode::Aligned;
    const Barrier barrier = coordinator_->trigger(mode, clock_, Barrier::Afterwards::End).value();
    final_ = barrier.checkpoint;
    is_stopped_ = true;
    attempt_->order_all(barrier);
    return true;
  }

  bool give_up(CheckpointId checkpoint) {
    coordinator_->abandon(checkpoint);
    attempt_->order_all(Abandon{checkpoint});
    return true;
  }

  bool take_stored() {
    const std::size_t index = pick(stored_.size());
    Stored stored = std::move(stored_[index]);
    stored_.erase(stored_.begin() + static_cast<std::ptrdiff_t>(index));
    if (auto request = coordinator_->stored(stored.task, stored.checkpoint, std::move(stored.parts))) {
      commit_ = std::move(request);
    }
    return true;
  }

  bool commit() {
    manifest_ = std::make_unique<Manifest>(std::exchange(commit_, std::nullopt)->manifest);
    complete_ = manifest_->checkpoint;
    workload_.on_complete(complete_);
    note("checkpoint " + std::to_string(complete_) + " is complete" + (has_in_flight() ? ", with elements in flight" : ""));
    for (const OperatorParts& op : manifest_->operators) {
      result_.in_flight += static_cast<std::uint64_t>(
          std::count_if(op.parts.begin(), op.parts.end(), [](const auto& part) { return part.kind == ChunkKind::InFlight; }));
    }
    for (const OperatorParts& op : manifest_->operators) {
      result_.inherited += static_cast<std::uint64_t>(std::ranges::count(op.parts, true, &PartReference::is_inherited));
    }
    ++result_.checkpoints;
    // Killed between the commit and telling anyone: the sinks must publish after the restore.
    WEIR_CHECK(coordinator_->committed(manifest_->checkpoint, clock_), "a commit was not expected");
    attempt_->order_all(Complete{manifest_->checkpoint});
    return true;
  }

  const Workload& workload_;
  Schedule schedule_;  // with what is left of its checkpoints, kills, stops and changes, and the present parallelism and disk
  std::mt19937_64& random_;
  std::map<std::string, std::vector<KeyGroup>> cuts_;

  ProcessingTime clock_ = kStart;
  std::uint64_t attempts_ = 0;
  SimResult result_;

  std::size_t arrived_ = 0;
  ProcessingTime last_arrival_ = kStart;
  Duration waited_{0};                            // for timers, since the last arrival or start
  bool has_waited_ = false;                       // in the last step
  std::optional<CheckpointId> caught_up_behind_;  // the newest checkpoint that had begun when the job caught up

  SimStore store_;
  std::unique_ptr<Manifest> manifest_;  // of the newest complete checkpoint
  CheckpointId complete_ = 0;           // its number

  std::vector<std::unique_ptr<Plan>> old_plans_;  // by which tasks that have stayed were made
  std::unique_ptr<Plan> plan_;
  JobShape shape_;
  std::unique_ptr<CheckpointCoordinator> coordinator_;
  std::unique_ptr<Attempt> attempt_;
  std::optional<Change> change_;
  std::set<std::pair<std::uint32_t, CheckpointId>> done_;
  std::vector<Stored> stored_;
  std::optional<CommitRequest> commit_;
  CheckpointId final_ = 0;
  std::size_t final_told_ = 0;
  bool stopping_ = false;    // in order to be resumed
  bool is_stopped_ = false;  // the final checkpoint is that of a stop, so none may follow
};

}  // namespace

Schedule Schedule::random(std::mt19937_64& random) {
  const auto pick = [&](std::size_t choices) { return static_cast<std::uint32_t>(random() % choices); };
  Schedule schedule;
  schedule.key_groups = pick(2) != 0 ? 16 : 128;
  CreditOptions& credit = schedule.attempt.credit;
  credit.smallest_window = 1 + pick(2);
  credit.window = credit.smallest_window + pick(6);
  credit.batch_records = 1 + pick(40);
  credit.smallest_batch = 1;
  credit.first_batch = 1 + pick(40);
  credit.turn = Duration(std::array{0, 1, 3, 10}[pick(4)]);
  schedule.attempt.alignment_limit = Duration(std::array{0, 1, 5, 50, 1'000'000}[pick(5)]);
  schedule.attempt.isolating = pick(20) == 0;
  schedule.checkpoint_every = 20 + pick(200);
  schedule.kill_every = 500 + pick(5000);
  schedule.kills = pick(4);
  schedule.checkpoints = 30;
  schedule.packing = pick(4) == 0;
  schedule.changes = pick(3) == 0 ? 0 : 6;
  for (std::uint32_t& parallelism : schedule.parallelism) parallelism = 1 + pick(4);
  schedule.attempt.combines = pick(3) == 0;
  return schedule;
}

void SimResult::add(const SimResult& other) {
  steps += other.steps;
  checkpoints += other.checkpoints;
  in_flight += other.in_flight;
  kills += other.kills;
  stops += other.stops;
  rescaled += other.rescaled;
  changes += other.changes;
  overtaking_changes += other.overtaking_changes;
  stayed += other.stayed;
  inherited += other.inherited;
  results += other.results;
}

SimResult simulate(const Workload& workload, const Schedule& schedule, std::mt19937_64& random) {
  return SimJob(workload, schedule, random).run();
}

}  // namespace weir::sim
