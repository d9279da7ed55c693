#include <weir/actors/job_actor.hpp>

#include <optional>
#include <utility>

#include <caf/all.hpp>

#include <weir/actors/alarms.hpp>
#include <weir/actors/attempt.hpp>
#include <weir/actors/embedded_views.hpp>
#include <weir/actors/guarded_handlers.hpp>
#include <weir/actors/messages.hpp>
#include <weir/actors/published_checkpoints.hpp>
#include <weir/actors/view_cut.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/version.hpp>
#include <weir/coordination/change_driver.hpp>
#include <weir/coordination/lookup_tables.hpp>
#include <weir/coordination/rate_shares.hpp>
#include <weir/dataflow/memory_limit.hpp>
#include <weir/graph/acknowledged_input.hpp>
#include <weir/graph/pushed_input.hpp>

namespace weir {
namespace {

std::uint64_t state_bytes_of(const JobBoard& board) {
  std::uint64_t bytes = 0;
  for (std::size_t task = 0; task < board.task_count; ++task) bytes += board.tasks[task].state_bytes;
  return bytes;
}

SupervisorOptions supervisor_options(const JobActorOptions& options) {
  using Keeps = SupervisorOptions::Keeps;
  return {options.job.checkpoint, options.job.restart, options.job.last_checkpoint, options.writer ? Keeps::Checkpoints : Keeps::Nothing};
}

class Job final : private ChangeEnvironment {
 public:
  Job(caf::event_based_actor* self, JobActorOptions options)
      : self_(self), options_(std::move(options)), supervisor_(JobShape::of(*options_.plan), supervisor_options(options_), kVersion) {}

  /// Runs `act`, and executes the resulting effects of the supervisor. This is the job's only catch site: a bug here must fail the job
  /// rather than hang it.
  template <class Act>
  void guarded(Act&& act) {
    try {
      act();
      carry_out();
      pursue_savepoint();
      with_change([&] { change_.pursue(newest_ ? &*newest_ : nullptr, steady_now()); });
      carry_out();
    } catch (const std::exception& exception) {
      supervisor_.fail(exception_text(exception), exception_error(exception).details);
      carry_out();
    }
    if (follower_.changed) follower_.changed(supervisor_);
    arm();
  }

  void on_start(const message::StartJob&) {
    if (options_.writer) self_->monitor(options_.writer);
    supervisor_.start(0, steady_now());
  }

  void on_read(const message::NewestRead& read) {
    if (supervisor_.phase() != Phase::Beginning || read.attempt != supervisor_.attempt()) return;
    if (read.state->manifest && awaits_upload(read.state->manifest->checkpoint)) {
      after_upload_.emplace_back([this, read] { on_read(read); });
      return;
    }
    for (const std::string& warning : read.state->warnings) options_.job.warn(warning);
    if (read.state->manifest) supervisor_.builds_on(attempt_->has_followed() ? *newest_ : *read.state->manifest);
    deploy(read.state->manifest ? Result<StoredState>(std::move(*read.state)) : initial_state());
  }

  void on_ready(const message::Ready& ready) {
    if (sent_by(ready.task)) supervisor_.ready(ready.task, steady_now());
  }
  void on_failed(const message::Failed& failed) {
    if (sent_by(failed.task)) {
      if (!change_.absorbs(failed.failure, steady_now())) supervisor_.failed(failed.failure, steady_now());
    } else if (next_ && next_->sent_by(failed.task)) {
      const bool lasting = failed.failure.remedy == TaskFailure::Remedy::None;
      change_.failed(weir::describe(failed.failure), lasting ? Cause::Lasting : Cause::Code, steady_now());
    }
  }

  void on_replan(const message::Replan& replan) {
    if (supervisor_.phase() == Phase::Ended) return replan.news.over(Error{"the job has ended"});
    if (replan.terms.fallbacks_known != fallbacks_) return replan.news.over(Error{"the job was rolled back to its old code first"});
    wanted_ = replan;
    change_.begin({.name = replan.terms.name,
                   .new_code = replan.code == PlanCode::New,
                   .drops_state = replan.plan->options.drop_state != plan_->options.drop_state,
                   .drains = has_pushed_input(plan_->graph)});
  }
  void on_withdraw(const message::WithdrawReplan& withdraw) {
    if (change_.stage() < Stage::Switching) change_.undo(withdraw.why, steady_now());
    withdraw.then();
  }
  void on_piece(const message::PieceRead& read) {
    if (restoring_ && read.attempt == attempt_->number()) return take_piece(std::move(*read.state));
    if (!next_ || read.attempt != next_->number()) return;
    if (!*read.state) return change_.failed(read.state->error().message, Cause::Passing, steady_now());
    if (wanted_.code == PlanCode::New) renew_tables(*wanted_.plan, (*read.state)->job);
    with_change([&] { next_->preload((*read.state)->job); });
  }
  void on_preloaded(const message::Preloaded& preloaded) {
    if (next_ && next_->sent_by(preloaded.task) && next_->on_preloaded(preloaded)) continue_copying();
    if (restoring_ && sent_by(preloaded.task) && attempt_->on_preloaded(preloaded)) continue_restoring();
  }
  void on_retired(const message::Retired& retired) {
    if (sent_by(retired.task) && attempt_->on_down(attempt_->tasks()[retired.task].address()) && attempt_->gone())
      supervisor_.gone(steady_now());
  }
  /// An interval ends adaptive checkpoints, even if it equals their longest one. Without an interval, the job keeps its pace.
  void on_steer(const message::SteerJob& told) {
    supervisor_.pace().note_change();
    if (told.checkpoint_interval) {
      supervisor_.set_interval(told.checkpoint_interval, steady_now());
      supervisor_.pace().set_mode(CheckpointPace::Mode::Fixed);
    }
    steer_ = told.steer;
    steer_tasks();
    steer_->options.clear();  // they have been applied, and a later plan has its own
    told.then();
  }

  void on_follow(const message::FollowJob& told) {
    follower_ = told.follower;
    const auto both = [](auto first, auto second) {
      return [first = std::move(first), second = std::move(second)](const std::string& text) {
        first(text);
        second(text);
      };
    };
    options_.job.warn = both(options_.job.warn, follower_.warned);
    options_.job.inform = both(options_.job.inform, follower_.informed);
  }
  void on_follow_reports(const message::FollowReports& told) { record_change_ = told.record; }
  void on_change_report(const ChangeReport& report) {
    if (record_change_) record_change_(report);
  }
  void on_tap(const message::TapJob& told) {
    taps_ = told.rates;
    if (!steer_) steer_.emplace().alignment_limit_ms = static_cast<std::uint64_t>(options_.job.alignment_limit.count());
    if (supervisor_.phase() == Phase::Running) steer_tasks();
  }
  void on_seen(const message::Seen& seen) {
    if (follower_.tapped) follower_.tapped(seen.rows.tapped);
  }

  void on_finished(const message::Finished& finished) {
    if (sent_by(finished.task)) supervisor_.finished(finished.task, steady_now());
  }
  void on_checkpoint_wanted(const message::CheckpointWanted& wanted) {
    if (sent_by(wanted.task) && change_.stage() == ChangeDriver::Stage::Idle) supervisor_.checkpoint(steady_now());
  }
  void on_demand(const message::Demand& demand) {
    if (sent_by(demand.task)) supervisor_.pace().on_demand(demand.demand);
  }
  void on_lanes(const message::Lanes& lanes) {
    if (sent_by(lanes.task)) attempt_->tell_all(lanes);
  }
  void on_completed(const message::Completed& completed) {
    if (!sent_by(completed.task)) return;
    if (options_.job.temporary_checkpoints && published_.add(completed) && tasks_can_acknowledge()) announce_upload();
    if (!completed.has_to_acknowledge) supervisor_.published(completed.task, completed.checkpoint, steady_now());
  }

  void on_stored(const message::Stored& stored) {
    if (attempt_ && attempt_->number() == stored.attempt) attempt_->board()->tasks[stored.task].stored(stored.checkpoint);
    if (supervisor_.running(stored.attempt)) supervisor_.stored(stored.task, stored.checkpoint, std::move(*stored.parts), steady_now());
  }
  void on_committed(const message::Committed& committed) {
    if (awaits_upload(committed.checkpoint)) {
      after_upload_.emplace_back([this, committed] { on_committed(committed); });
      return;
    }
    if (attempt_) supervisor_.set_state_bytes(state_bytes_of(*attempt_->board()));
    supervisor_.committed(committed.checkpoint, steady_now());
  }
  void on_uploader(const UploaderEvent& event) {
    switch (event.kind) {
      case UploaderEvent::Kind::Warning: return options_.job.warn(event.text);
      case UploaderEvent::Kind::Recovered: return options_.job.inform(event.text);
      case UploaderEvent::Kind::Fenced: fallback_.reset(); return supervisor_.fail(event.text);
      case UploaderEvent::Kind::Uploaded: break;
    }
    for (const auto& retry : std::exchange(after_upload_, {})) retry();
    if (tasks_can_acknowledge()) announce_upload();
  }
  /// Handles a failure to store a part, or to commit a checkpoint of any attempt.
  void on_store_failed(const message::StoreFailed& failed) {
    supervisor_.commit_failed(failed.checkpoint, failed.message, steady_now(), failed.details);
    if (failed.attempt == supervisor_.attempt()) supervisor_.store_failed(failed.checkpoint, failed.message, steady_now(), failed.details);
  }

  void on_tick(const message::JobTick& tick) {
    alarms_.rang(tick.due);
    supervisor_.tick(steady_now());
    if (const auto due = next_sharing(); due && *due <= steady_now()) share_limits();
  }

  void on_down(const caf::down_msg& down) {
    if (options_.writer && down.source == options_.writer.address()) {
      fallback_.reset();
      return supervisor_.fail("the checkpoint writer ended: " + to_string(down.reason));
    }
    const auto task = attempt_ ? attempt_->on_down(down.source) : std::nullopt;
    if (!task) return;
    const TaskFailure failure{attempt_->plan()->task_name(*task), "", "its actor ended: " + to_string(down.reason)};
    if (!change_.absorbs(failure, steady_now())) supervisor_.lost(failure, steady_now());
    if (attempt_->gone()) supervisor_.gone(steady_now());
  }

  void on_ask_views(const message::AskViews& ask) {
    const bool runs = attempt_ && supervisor_.phase() == Phase::Running;
    if (runs && ask.wanted.wants_cut && options_.writer) attempt_->tell_all(message::WantCut{});
    views_.ask(ask, runs ? attempt_.get() : nullptr);
  }
  void on_views_read(const message::ViewsRead& answer) { views_.on_read(answer.read); }

  void on_stop(const message::StopJob&) { supervisor_.stop(steady_now()); }

  /// Takes a savepoint without stopping the job.
  void on_take_savepoint(const message::TakeSavepoint& take) {
    if (savepoint_) return report(take, "another is being written to " + savepoint_->directory.string());
    if (ended_with_ == 0U) return report(take, "the job has ended without a last checkpoint");
    savepoint_ = Savepoint{take, ended_with_.value_or(0)};
  }
  void on_savepoint_written(const message::SavepointWritten& written) {
    if (const auto wanted = std::exchange(savepoint_, std::nullopt)) report(*wanted, written.error);
    if (outcome_) end();
  }

  /// The job's owner is shutting down, so all actors stop immediately.
  void on_quit(const message::Quit&) {
    quitting_ = true;
    if (supervisor_.phase() == Phase::Ended) return self_->quit();
    supervisor_.quit();
  }

 private:
  using Phase = JobSupervisor::Phase;
  using Stage = ChangeDriver::Stage;
  using Cause = ChangeDriver::Cause;

  /// A savepoint of the running job.
  struct Savepoint : message::TakeSavepoint {
    CheckpointId checkpoint = 0;  // its checkpoint; 0 if not triggered yet
    bool writing = false;
  };

  void report(const message::TakeSavepoint& take, const std::string& error) const {
    const std::string failure = "no savepoint was written to " + take.directory.string() + ": " + error;
    if (take.done) take.done(error.empty() ? Result<void>() : Error{failure});
    else if (error.empty()) options_.job.inform("savepoint written to " + take.directory.string() + "; the job keeps running");
    else options_.job.warn(failure);
  }

  /// The savepoint is written after the job has committed the output that it covers, so a job restored from it never touches that output.
  void pursue_savepoint() {
    if (!savepoint_ || savepoint_->writing) return;
    if (savepoint_->checkpoint == 0) return supervisor_.checkpoint(steady_now(), Barrier::Mode::Savepoint);
    if (!ended_with_ && !supervisor_.has_published(savepoint_->checkpoint)) return;
    savepoint_->writing = true;
    self_->send(options_.writer, message::WriteSavepoint{savepoint_->checkpoint, savepoint_->directory});
  }

  static std::string describe(const Manifest& manifest) {
    return (manifest.kind == ManifestKind::Savepoint ? "savepoint " : "checkpoint ") + std::to_string(manifest.checkpoint) + ", taken " +
           to_text(EventTime{manifest.completed_ms});
  }

  bool sent_by(std::uint32_t task) const { return attempt_ && attempt_->sent_by(task); }

  /// With PublishAfter::Upload, a checkpoint is neither complete nor restored before it is uploaded, since sinks publish on both occasions.
  bool awaits_upload(CheckpointId checkpoint) const {
    const auto& uploader = options_.job.uploader;
    return uploader && options_.job.publish_after == PublishAfter::Upload && uploader->status().checkpoint < checkpoint;
  }
  /// Otherwise sources must learn how far they may acknowledge their input.
  void announce_upload() {
    if (options_.job.temporary_checkpoints) return attempt_->tell_all(published_.by_all());
    if (!options_.job.uploader || options_.job.publish_after == PublishAfter::Upload) return;
    attempt_->tell_all(message::Fence{options_.job.fencing_token});
    attempt_->tell_all(message::Uploaded{std::max(initial_savepoint_, options_.job.uploader->status().checkpoint)});
  }
  bool tasks_can_acknowledge() const {
    const bool retires = supervisor_.phase() == Phase::Stopping && attempt_ && next_;
    return supervisor_.phase() == Phase::Deploying || supervisor_.phase() == Phase::Running || retires;
  }

  void steer_tasks() {
    steer_->shares = rate_shares_.shares();
    steer_->taps = taps_;
    attempt_->steer(*steer_, follower_.json);
  }
  std::optional<ProcessingTime> next_sharing() const {
    const bool limited = steer_ && !steer_->limits.empty() && supervisor_.phase() == Phase::Running;
    return limited ? std::optional(shared_at_ + RateShares::kWindow) : std::nullopt;
  }
  void share_limits() {
    shared_at_ = steady_now();
    const auto now_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds(Duration(shared_at_.ms)).count());
    const JobBoard& board = *attempt_->board();
    std::map<std::uint32_t, SourceWork> tasks;
    for (std::uint32_t task = 0; task < board.task_count; ++task)
      tasks[task] = {now_ns, board.tasks[task].records_read, board.tasks[task].limited};
    if (rate_shares_.observe(supervisor_.shape(), steer_->limits, tasks)) steer_tasks();
  }

  /// Rolls back a job that failed during probation: its next attempt runs the old code.
  void roll_back(const std::string& failure) {
    change_.undo("the job failed first, and was rolled back to its old code", steady_now());
    const FallbackPlan fallback = *std::exchange(fallback_, std::nullopt);
    ++fallbacks_;
    options_.job.warn(failure + "; rolling back to the old code");
    fallback.taken(failure);
    wanted_ = {fallback.plan, PlanCode::New, fallback.news};
    change_.begin({.name = "the rollback", .new_code = true});
    change_.settle();
    supervisor_.start_again();
  }

  /// An exception from `act` undoes the change, and does not fail the job.
  template <class Act>
  void with_change(Act&& act) {
    try {
      act();
    } catch (const std::exception& exception) {
      change_.undo(exception_text(exception), steady_now());
    }
  }

  // ChangeEnvironment: the successors are the actors of the next attempt.
  Result<std::uint64_t> prepare(Handover::Copying copying) override {
    next_ = make_attempt(supervisor_.reserve_attempt(), wanted_.plan);
    const bool may_stay = wanted_.code == PlanCode::Same && copying == Handover::Copying::Ahead;
    spawn_tasks(*next_, may_stay ? Predecessors{attempt_->plan(), attempt_->tasks()} : Predecessors{});
    change_.prepared();
    return next_->number();
  }
  void copy(const Manifest& checkpoint) override {
    next_->follow(checkpoint);
    continue_copying();
  }
  void continue_copying() {
    if (const Manifest* piece = next_->piece()) self_->send(options_.writer, message::ReadPiece{next_->number(), *piece});
    else change_.copied(next_->preloaded_bytes(), steady_now());
  }
  void drop() override {
    if (next_) std::exchange(next_, nullptr)->kill();
  }
  void release(CheckpointId hold) override { attempt_->tell_all(message::Release{hold}); }
  std::vector<OperatorFigures> operators() const override {
    const JobBoard& board = *attempt_->board();
    std::vector<OperatorFigures> all;
    for (std::uint32_t task = 0; task < board.task_count; ++task) add_task(all, board.tasks[task].operators.figures(), task);
    return all;
  }
  void warn(const std::string& text) override { options_.job.warn(text); }
  void entered(const std::string& state) override { wanted_.news.entered(state); }
  void undone(const std::string& why, const SharedErrorDetails& /*failure*/) override { wanted_.news.over(Error{why}); }

  std::unique_ptr<Attempt> make_attempt(std::uint64_t number, const std::shared_ptr<const Plan>& plan) {
    auto board = plan == options_.plan ? options_.board : std::make_shared<JobBoard>(plan->tasks.size());
    return std::make_unique<Attempt>(self_, AttemptOptions{{0, number}, plan, options_.clock, std::move(board), options_.writer});
  }

  /// Effects may lead to more of them, such as the end of an attempt that has no actors yet.
  void carry_out() {
    for (JobEffects effects = supervisor_.take_effects(); !effects.empty(); effects = supervisor_.take_effects()) {
      for (JobEffect& one : effects) {
        change_.observe(one, steady_now());
        std::visit([this](auto& what) { carry_out(what); }, one);
      }
    }
  }

  void carry_out(const effect::Begin& begin) {
    if (change_.stage() == Stage::Switching) change_.settle();
    const auto rest = next_ ? std::optional(next_->rest(*newest_)) : std::nullopt;
    attempt_ = next_ ? std::move(next_) : make_attempt(begin.attempt, change_.stage() == Stage::Settling ? wanted_.plan : plan_);
    supervisor_.take_shape(JobShape::of(*attempt_->plan()));
    isolating_ = begin.isolating;
    rate_shares_.restart();
    published_.begin_attempt(attempt_->plan()->tasks.size());
    if (options_.writer)
      self_->send(options_.writer, message::Begin{begin.attempt, attempt_->plan(), rest, std::exchange(reading_, Reading::Pieces)});
    else deploy(initial_state());
  }
  void carry_out(const effect::Go& go) {
    if (go.restored_from != 0) attempt_->tell_all(message::Complete{go.restored_from});
    if (steer_) steer_tasks();
    attempt_->tell_all(message::Go{});
    options_.began({attempt_->plan(), attempt_->board()});
    if (savepoint_ && savepoint_->checkpoint > go.restored_from) savepoint_->checkpoint = 0;  // its checkpoint never completed
  }
  void carry_out(const effect::Trigger& trigger) {
    const Barrier& barrier = trigger.barrier;
    const bool wanted = barrier.mode == Barrier::Mode::Savepoint && barrier.afterwards == Barrier::Afterwards::GoOn;
    if (savepoint_ && wanted) savepoint_->checkpoint = barrier.checkpoint;
    attempt_->tell_all(message::Trigger{barrier, trigger.stops});
  }
  void carry_out(effect::Commit& commit) {
    commit.manifest.completed_ms = options_.clock->now().ms;
    newest_ = commit.manifest;
    const bool is_awaited = options_.job.publish_after == PublishAfter::Upload || commit.afterwards == Barrier::Afterwards::End;
    if (options_.job.uploader && is_awaited) options_.job.uploader->stop_pacing();
    if (change_.stage() == Stage::Settling) {  // from here on the old plan may not be able to read the newest checkpoint
      plan_ = wanted_.plan;
      fallback_ = wanted_.terms.fallback;
      if (fallback_ && fallback_->probation) probation_until_ = steady_now() + *fallback_->probation;
      wanted_.news.over(Replanned{change_.pause().value_or(Duration(0)), change_.moved_bytes().value_or(0)});
      change_.finish();
    }
    const bool is_early = !is_awaited && commit.manifest.checkpoint > supervisor_.checkpoints().newest_regular();
    self_->send(options_.writer, message::Commit{std::make_shared<Manifest>(std::move(commit.manifest)), is_early});
  }
  void carry_out(const effect::Complete& complete) {
    if (options_.writer) {  // otherwise this is the final checkpoint, which is not stored
      options_.board->checkpoints.fetch_add(1);
      options_.board->last_checkpoint.store(complete.checkpoint);
      options_.board->last_checkpoint_ms.store(complete.took.count());
      if (newest_) options_.board->manifests.show(*newest_);
    }
    const bool is_cut = newest_ && newest_->checkpoint == complete.checkpoint && is_cut_through_views(*newest_);
    if (is_cut) attempt_->tell_all(message::CutComplete{complete.checkpoint});
    attempt_->tell_all(message::Complete{complete.checkpoint});
  }
  void carry_out(const effect::GiveUp& given_up) {
    attempt_->abandon(given_up.checkpoint);
    newest_.reset();
    if (options_.writer) self_->send(options_.writer, message::GiveUp{attempt_->number(), given_up.checkpoint});
    if (savepoint_ && savepoint_->checkpoint == given_up.checkpoint) on_savepoint_written({savepoint_->directory, given_up.why});
  }
  void carry_out(const effect::Kill&) {
    restoring_.reset();
    if (next_) {
      attempt_->retire(next_->staying());
      next_->adopt();
    } else {
      attempt_->kill();
    }
    if (attempt_->gone()) supervisor_.gone(steady_now());
  }
  void carry_out(const effect::Warn& warn) { options_.job.warn(warn.text); }
  void carry_out(const effect::Inform& news) { options_.job.inform(news.text); }
  void carry_out(const effect::Restarting&) {
    if (change_.stage() != Stage::Switching) options_.board->restarts.fetch_add(1);
  }
  void carry_out(const effect::Ended& ended) {
    const bool on_probation = fallback_ && steady_now() <= probation_until_ && !quitting_ && !supervisor_.stop_requested();
    if (on_probation && ended.outcome.state == JobOutcome::State::Failed) return roll_back(ended.outcome.message);
    outcome_ = ended.outcome;
    ended_with_ = ended.outcome.ended_with;
    change_.undo("the job ended first", steady_now());
    end();
  }
  /// Waits for a savepoint that is being written.
  void end() {
    if (savepoint_ && savepoint_->writing && !quitting_) return;
    if (savepoint_) on_savepoint_written({savepoint_->directory, "the job ended first"});
    else options_.ended(*std::exchange(outcome_, std::nullopt));
    if (quitting_) self_->quit();
  }

  /// Returns the initial state of a job that has no checkpoint of its own.
  Result<StoredState> initial_state() {
    if (!options_.job.savepoint) return StoredState{};
    const std::filesystem::path& directory = *options_.job.savepoint;
    auto state = load_savepoint({directory, options_.job.storage}, Reading::Pieces);
    if (!state) return state;
    initial_savepoint_ = state->manifest->checkpoint;
    const std::string& mine = options_.plan->graph.name;
    const std::string& theirs = state->manifest->job;
    if (theirs != mine) return Error{directory.string() + " holds the state of job '" + theirs + "', not of '" + mine + "'"};
    return state;
  }

  /// Applies moved paths and renewed lookup tables to state from an earlier run or before an upgrade; this run's own state needs neither.
  /// Returns true if it renewed the tables.
  bool adapt(StoredState& stored) {
    const CheckpointId checkpoint = stored.manifest ? stored.manifest->checkpoint : 0;
    if (!found_) found_ = checkpoint;
    if (checkpoint == *found_) weir::move_paths(stored.job, options_.job.moved);
    const bool upgraded = change_.stage() == Stage::Settling && wanted_.code == PlanCode::New;
    if (!stored.manifest || (checkpoint != *found_ && !upgraded)) return false;
    renew_tables(*attempt_->plan(), stored.job);
    return true;
  }

  void report_kept_tables() const {
    const Plan& plan = *attempt_->plan();
    for (const auto& [lookup, kept] : lookup_tables(plan.graph, plan.options.drop_state).kept) {
      options_.job.inform(kept_table_text(plan.graph.nodes[lookup].name, kept.why));
    }
  }

  void deploy(Result<StoredState> read) {
    if (!read) return supervisor_.fail(read.error().message, read.error().details);
    StoredState stored = std::move(read).or_throw();
    if (adapt(stored)) report_kept_tables();
    supervisor_.restored(stored.manifest ? stored.manifest->checkpoint : 0);
    if (stored.manifest) options_.job.inform("continuing from " + describe(*stored.manifest) + " in " + stored.place);
    if (attempt_->tasks().empty()) spawn_tasks(*attempt_, {});
    announce_upload();
    if (!stored.is_in_pieces) return hand_to_tasks(stored.job);
    restoring_ = std::move(stored);
    attempt_->restore(*restoring_->manifest);
    continue_restoring();
  }

  /// Reads the next piece, or at last the rest.
  void continue_restoring() {
    Manifest wanted = attempt_->piece() != nullptr ? *attempt_->piece() : attempt_->rest(*restoring_->manifest);
    if (restoring_->reader) take_piece(load(*restoring_->reader, std::move(wanted)));
    else self_->send(options_.writer, message::ReadPiece{attempt_->number(), std::move(wanted)});
  }

  void take_piece(Result<StoredState> read) {
    if (!read) return on_damaged(read.error().message);
    adapt(*read);
    if (attempt_->piece() == nullptr) restoring_.reset();
    hand_to_tasks(read->job);
  }

  /// The next attempt looks for an older checkpoint that is intact.
  void on_damaged(const std::string& why) {
    const std::string message = describe(*restoring_->manifest) + ", is corrupt: " + why;
    if (restoring_->reader) return supervisor_.fail(is_remote_url(restoring_->place) ? why : message);
    if (found_ == restoring_->manifest->checkpoint) found_.reset();
    reading_ = Reading::CheckedPieces;
    supervisor_.lost({"", "", message}, steady_now());
  }

  void hand_to_tasks(const StoredJob& stored) {
    const auto hand = [&] { restoring_ ? attempt_->preload(stored) : attempt_->connect(stored); };
    if (change_.stage() == Stage::Settling) with_change(hand);
    else hand();
  }

  void spawn_tasks(Attempt& attempt, const Predecessors& before) const {
    JobSettings common;
    common.checkpointed = static_cast<bool>(options_.writer);
    common.temporary_checkpoints = options_.job.temporary_checkpoints;
    common.flushes = common.temporary_checkpoints && acknowledges_input(attempt.plan()->graph);
    common.isolating = isolating_;
    common.alignment_limit = effective_alignment_limit(attempt.plan()->graph, options_.job.alignment_limit);
    common.credit = options_.job.credit;
    common.state = options_.job.state;
    common.disk = options_.job.disk;
    common.memory = memory_;
    attempt.spawn(std::vector<bool>(attempt.plan()->tasks.size(), true), common, before);
  }

  void arm() {
    const auto next = earliest({supervisor_.next_event(), change_.next_event(), next_sharing()});
    if (!next || !alarms_.set(*next)) return;
    self_->delayed_send(self_, delay_until(*next, steady_now()), message::JobTick{*next});
  }

  caf::event_based_actor* self_;
  EmbeddedViews views_{self_};
  JobActorOptions options_;
  JobSupervisor supervisor_;
  std::unique_ptr<Attempt> attempt_;                                 // empty before the first
  bool isolating_ = false;                                           // the attempt runs record by record
  std::optional<CheckpointId> found_;                                // the checkpoint of an earlier run; 0 if none
  std::optional<StoredState> restoring_;                             // while its pieces go to the tasks
  Reading reading_ = Reading::Pieces;                                // for the next attempt
  std::shared_ptr<MemoryLimit> memory_ = MemoryLimit::of_process();  // shared with the tasks
  bool quitting_ = false;
  std::optional<Savepoint> savepoint_;
  std::optional<JobOutcome> outcome_;       // set from the job's end until it is reported
  std::optional<CheckpointId> ended_with_;  // set from the job's end on; 0 without a last checkpoint
  Alarms alarms_;
  std::shared_ptr<const Plan> plan_ = options_.plan;  // after the last change that is done
  std::optional<Manifest> newest_;                    // this run's latest checkpoint, committed or being committed
  ChangeDriver change_{supervisor_, *this};
  message::Replan wanted_;         // the driver's change, or its last
  std::unique_ptr<Attempt> next_;  // its successors, until they take over
  std::optional<wire::Steer> steer_;
  JobFollower follower_;
  std::function<void(const ChangeReport&)> record_change_;
  std::map<std::string, double> taps_;
  RateShares rate_shares_;
  ProcessingTime shared_at_;
  std::optional<FallbackPlan> fallback_;
  ProcessingTime probation_until_;
  std::uint32_t fallbacks_ = 0;         // the number of rollbacks so far
  CheckpointId initial_savepoint_ = 0;  // counts as uploaded
  std::vector<std::function<void()>> after_upload_;
  PublishedCheckpoints published_;
};

}  // namespace

caf::behavior job_actor(caf::event_based_actor* self, JobActorOptions options) {
  const auto job = std::make_shared<Job>(self, std::move(options));
  self->set_down_handler(guarded_handler(job, &Job::on_down));
  return guarded_handlers(job, &Job::on_start, &Job::on_read, &Job::on_ready, &Job::on_failed, &Job::on_finished, &Job::on_stored,
                          &Job::on_committed, &Job::on_store_failed, &Job::on_completed, &Job::on_tick, &Job::on_stop, &Job::on_ask_views,
                          &Job::on_views_read, &Job::on_quit, &Job::on_take_savepoint, &Job::on_savepoint_written, &Job::on_replan,
                          &Job::on_piece, &Job::on_preloaded, &Job::on_retired, &Job::on_steer, &Job::on_withdraw,
                          &Job::on_checkpoint_wanted, &Job::on_follow, &Job::on_tap, &Job::on_seen, &Job::on_follow_reports,
                          &Job::on_change_report, &Job::on_uploader, &Job::on_lanes, &Job::on_demand);
}

}  // namespace weir
