// A change that a running attempt cannot take in: tasks hold at a checkpoint, then the next attempt begins from it under the new
// plan, and its first checkpoint makes that the job's. If the attempt fails before, the one after it runs under the old plan.
#include <weir/actors/job_run.hpp>

#include <utility>

namespace weir {

/// By which this attempt runs.
JobPlan JobRun::plan() const {
  const JobRecord& job = record();
  return tries_change() ? after(job.plan, job.pending.front().step) : job.plan;
}

/// Whether this attempt runs under a plan that is not the job's yet.
bool JobRun::tries_change() const {
  const auto& pending = record().pending;
  return change_ != 0 && !pending.empty() && pending.front().id == change_;
}

/// Whether there is one that the log has not ended, nor been told to.
bool JobRun::has_change_due() const {
  const auto& pending = record().pending;
  return !pending.empty() && pending.front().id != ended_change_;
}

/// What an attempt that begins now has to try: a change that is prepared, or one that finds nothing running.
std::uint64_t JobRun::change_to_try() const {
  const JobRecord& job = record();
  const bool due = has_change_due() && job.pending.front().attempt == 0 && job.wish == JobWish::Run;
  // A job that begins anew anyway, perhaps again and again, is mended by new code.
  const bool mends = due && job.pending.front().step.options_are_read == PlanStep::Read::Anew;
  if (due && job.pending.front().step.shadow && !switches_) return 0;  // it is to be compared first
  return due && (switches_ || to_be_placed_ || mends) ? job.pending.front().id : 0;
}

PlacementRequest JobRun::placement(const JobPlan& plan) const {
  const JobRecord& job = record();
  PlacementRequest request{job_, job.spec.name, plan.slots(), job.slots, {}, plan.places};
  std::set<ClusterNodeId> had = environment_.nodes_up();
  had.insert(job.slots.begin(), job.slots.end());
  for (const ClusterNodeId former : job.slots) {
    const auto keep = keepers(job_, former, had, job.spec.replication);
    request.holders.emplace_back(keep.begin(), keep.end());
  }
  return request;
}

Result<std::vector<ClusterNodeId>> JobRun::would_take(const PlanStep& step) const {
  auto slots = weir::place(placement(after(record().plan, step)), environment_.placement_nodes(job_));
  if (!slots) return slots;
  for (const auto& [slot, node] : step.places) {
    if (slot < slots->size() && (*slots)[slot] != node) return Error{node_named(node) + " has no free slot"};
  }
  return slots;
}

/// Where the attempt that begins now runs; workers that are there already count first.
Result<std::vector<ClusterNodeId>> JobRun::find_slots() {
  if (change_ == 0) drop_prepared();  // the job is to stop
  PlacementRequest request = placement(plan());
  if (prepared_ && prepared_->slots.size() == request.slots) {
    for (std::uint32_t slot = 0; slot < request.slots; ++slot) request.wanted[slot] = prepared_->slots[slot];
  }
  auto slots = weir::place(request, environment_.placement_nodes(job_));
  if (prepared_ && (!slots || *slots != prepared_->slots)) drop_prepared();  // others have taken what was free a moment ago
  return slots;
}

void JobRun::on_change() {
  if (taking_over_ || begin_at_) return;  // it is looked at when that is done
  steer();
  pursue_change();
  prepare_to_move();
  carry_out();
}

void JobRun::steer() {
  if (supervisor_.phase() != JobSupervisor::Phase::Running) return;
  const JobPlan now = plan();
  supervisor_.set_interval(now.checkpoint_interval, environment_.now());
  tell_workers(steer_message(now));
  const bool shadowed = prepared_ && prepared_->trial && prepared_->unready == 0 && has_change_due();
  if (shadowed) tell_prepared(steer_message(after(now, record().pending.front().step)));
}

wire::Steer JobRun::steer_message(const JobPlan& plan) const {
  wire::Steer told{plan.options, plan.rates(), static_cast<std::uint64_t>(plan.alignment_limit.count())};
  for (const auto& [stream, tap] : live_.taps) told.taps[stream] = tap.rate;
  told.sample = prepared_ && prepared_->trial;
  return told;
}

/// Does what is next for the change that is under way, if there is one.
void JobRun::pursue_change() {
  const JobRecord& job = record();
  if (tries_change()) return supervisor_.checkpoint(environment_.now());  // with it the plan is the job's
  if (to_be_placed_) return place();
  if (!has_change_due() || job.wish != JobWish::Run || job.ending != 0) return;
  if (supervisor_.phase() != JobSupervisor::Phase::Running) return;
  if (prepared_) return hand_over();
  const PendingChange& due = job.pending.front();
  auto slots = would_take(due.step);
  if (!slots) return end_change(due.id, slots.error().message);
  live_.changing = "preparing";
  prepare_workers(std::move(slots).or_throw());
}

/// A checkpoint is complete, so perhaps the change that was tried is done, or the next one may begin.
void JobRun::pursue_change_after_checkpoint() {
  if (change_ != 0 && !tries_change()) {
    change_ = shape_of_ = 0;
    moved_bytes_.reset();
    live_.changing.clear();
  }
  pursue_change();
}

/// After whatever made it stand still.
void JobRun::goes_again() {
  const auto since = std::exchange(stands_still_, std::nullopt);
  stood_still_ = since ? std::optional(environment_.now() - *since) : std::nullopt;
  if (change_ != 0) live_.changing = "settling";
  else if (since)
    environment_.propose(command::ChangeJob{.job = job_,
                                            .what = "moved off a node that ends",
                                            .step = {},
                                            .asked_ms = environment_.wall_clock_ms(),
                                            .pause_ms = stood_still_->count()},
                         [](const Logged&) {});
}

/// Ends the change that the attempt tries, instead of the job. False when it tries none.
bool JobRun::give_up_change(const std::string& why) {
  using Phase = JobSupervisor::Phase;
  const Phase phase = supervisor_.phase();
  if (!tries_change() || (phase != Phase::Beginning && phase != Phase::Deploying && phase != Phase::Running)) return false;
  end_change(std::exchange(change_, 0), why);
  undone_attempt_ = attempt_;
  supervisor_.moves("it goes on as before", environment_.now());
  return true;
}

Result<void> JobRun::withdraw() {
  if (!has_change_due()) return Error{"no change of job " + std::to_string(job_) + " is under way"};
  const PendingChange& due = record().pending.front();
  if (switches_ || tries_change() || due.attempt != 0) {
    return Error{"the job has switched to change " + std::to_string(due.id) + " (" + due.what + "); change it back when that is done"};
  }
  end_change(due.id, "it was withdrawn");
  carry_out();
  return {};
}

void JobRun::end_change(std::uint64_t change, const std::string& why) {
  drop_prepared();
  live_.changing.clear();
  switches_ = false;
  stands_still_.reset();
  environment_.warn(job_, "change " + std::to_string(change) + " came to nothing: " + why);
  moved_bytes_.reset();
  ended_change_ = change;
  environment_.propose(command::EndChange{job_, change, why, environment_.wall_clock_ms()},
                       [this, alive = std::weak_ptr(alive_)](const Logged& applied) {
                         if (!alive.expired() && !applied) ended_change_ = 0;  // it is looked at again
                       });
}

/// The shape is known from attempts before; one by another plan has another.
void JobRun::forget_shape_of_others() {
  if (std::exchange(shape_of_, change_) != change_) live_.shape.reset();
}

void JobRun::failed(FailedBy by, const TaskFailure& failure) {
  if (attempt_ == undone_attempt_ || give_up_change(describe(failure))) return;
  switch (by) {
    case FailedBy::Code: return supervisor_.failed(failure, environment_.now());
    case FailedBy::Surroundings: return supervisor_.lost(failure, environment_.now());
    case FailedBy::Nature: return supervisor_.fail(describe(failure));
  }
}

}  // namespace weir
