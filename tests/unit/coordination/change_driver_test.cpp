// A change from the first successors to the first checkpoint under the new plan, with a real supervisor and surroundings that the test
// plays: what is tried again, what is undone, and what the running job notices of it.
#include <doctest/doctest.h>

#include <weir/coordination/backfill_driver.hpp>
#include <weir/dataflow/backfill_names.hpp>

using namespace weir;

namespace {

using Stage = ChangeDriver::Stage;
using Cause = ChangeDriver::Cause;
using Calls = std::vector<std::string>;

JobShape shape_with(const std::string& source) {
  JobShape shape;
  shape.job = "job";
  shape.vertices = {{{{0, source, GraphNode::Kind::Source}}, 1}};
  shape.tasks = {{0, 0}};
  return shape;
}

/// A job of one task that runs, takes no checkpoint by itself, and is to be changed.
struct ChangeBench final : ChangeEnvironment {
  explicit ChangeBench(WantedChange wanted = {"the change"}) {
    supervisor.start(0, now);
    deploy();
    driver.begin(std::move(wanted));
    advance();
  }

  Result<std::uint64_t> prepare(Handover::Copying copying) override {
    if (!refusal.empty()) return Error{refusal};
    calls.emplace_back(copying == Handover::Copying::Ahead ? "prepare" : "prepare without copying");
    has_successors = true;
    return supervisor.reserve_attempt();
  }
  void copy(const Manifest& checkpoint) override { calls.push_back("copy " + std::to_string(checkpoint.checkpoint)); }
  void drop() override {
    if (std::exchange(has_successors, false)) calls.emplace_back("drop");
  }
  void release(CheckpointId hold) override { calls.push_back("release " + std::to_string(hold)); }
  std::vector<OperatorFigures> operators() const override { return {{"out", {}, {}, sink_waits}}; }
  void warn(const std::string& text) override { calls.push_back(text); }
  void entered(const std::string& state) override { states.push_back(state); }
  void undone(const std::string& why, const SharedErrorDetails& /*failure*/) override { calls.push_back("undone: " + why); }

  /// What an owner does after each event.
  void advance(Duration by = Duration(0)) {
    now = now + by;
    supervisor.tick(now);
    carry_out();
    if (!filling || driver.stage() == Stage::Idle) driver.pursue(newest ? &*newest : nullptr, now);
    else if (supervisor.phase() == JobSupervisor::Phase::Running) filling->pursue(shape, newest ? &*newest : nullptr, now);
    carry_out();
  }
  void carry_out() {
    for (JobEffects effects = supervisor.take_effects(); !effects.empty(); effects = supervisor.take_effects()) {
      for (const JobEffect& effect : effects) {
        driver.observe(effect, now);
        if (const auto* trigger = std::get_if<effect::Trigger>(&effect)) barrier = trigger->barrier;
        if (const auto* commit = std::get_if<effect::Commit>(&effect)) newest = commit->manifest;
        if (std::holds_alternative<effect::Begin>(effect) && driver.stage() == Stage::Switching) {
          driver.settle();
          has_successors = false;
        }
      }
    }
  }
  void deploy() {
    if (filling) supervisor.take_shape(shape = shape_with(filling->is_deployed() ? backfill::hidden_name(1, "", "in") : "in"));
    supervisor.restored(newest ? newest->checkpoint : 0);
    supervisor.ready(0, now);
    advance();
  }
  void tasks_are_gone() {
    supervisor.gone(now);
    advance();
  }
  /// The checkpoint under way, with one keyed part; nothing of it is published yet.
  void complete() {
    REQUIRE(supervisor.checkpoints().under_way() == barrier.checkpoint);
    PartReference part;
    part.chunk.checkpoint = barrier.checkpoint;
    supervisor.stored(0, barrier.checkpoint, {barrier.parent == 0 ? SnapshotMode::Full : SnapshotMode::Delta, {{0, {part}}}}, now);
    carry_out();
    if (filling) newest->operators.front().parts.push_back(progress_mark());
    supervisor.committed(barrier.checkpoint, now);
    advance();
  }
  void fail_checkpoint() {
    supervisor.store_failed(barrier.checkpoint, "the disk is full", now);
    advance();
  }
  void prepared() {
    driver.prepared();
    advance();
  }
  void copied(std::uint64_t bytes) {
    driver.copied(bytes, now);
    advance();
  }
  /// Two rounds, after which the checkpoint at which tasks hold is under way.
  void copy_until_hold() {
    prepared();
    if (supervisor.checkpoints().under_way()) complete();
    copied(100);
    complete();
    copied(120);
    REQUIRE(barrier.afterwards == Barrier::Afterwards::Hold);
    calls.clear();
  }
  void run_under_new_plan() {
    copy_until_hold();
    complete();
    tasks_are_gone();
    deploy();
    REQUIRE(driver.stage() == Stage::Settling);
  }
  void fail(Cause cause) {
    driver.failed("no good", cause, now);
    advance();
  }
  PartReference progress_mark() const {
    PartReference mark;
    mark.table = std::string(backfill::kProgressMark) + progress + " 1 2 in";
    mark.kind = ChunkKind::Union;
    mark.rows = 1;
    return mark;
  }
  void switch_after(Duration pause) {
    copy_until_hold();
    advance(pause);
    complete();
    tasks_are_gone();
    deploy();
  }
  void begin_backfill() {
    PendingChange change;
    change.id = 1;
    filling.emplace(change, driver, supervisor);
    switch_after(Duration(7));
    REQUIRE(filling->phase() == BackfillDriver::Phase::Filling);
  }
  void report(const std::string& reached) {
    progress = reached;
    advance(Duration(10'000));
    complete();
  }
  bool runs(std::uint64_t attempt) const { return supervisor.running(attempt); }
  Calls taken() { return std::exchange(calls, {}); }

  ProcessingTime now;
  JobShape shape = shape_with("in");
  JobSupervisor supervisor{shape, {}, "test"};
  ChangeDriver driver{supervisor, *this};
  std::optional<BackfillDriver> filling;
  std::string progress = "behind";
  std::optional<Manifest> newest;
  Barrier barrier;  // the last one
  Calls calls;
  Calls states;
  bool has_successors = false;
  std::string refusal;
  std::string sink_waits;
};

}  // namespace

TEST_CASE("checkpoints go on during a long round of copying") {
  ChangeBench bench;
  bench.supervisor.set_interval(Duration(1000), bench.now);
  bench.prepared();
  bench.complete();
  bench.advance(Duration(9'999));
  CHECK_FALSE(bench.supervisor.checkpoints().under_way());
  CHECK(bench.driver.next_event() == bench.now + Duration(1));
  for (const Duration later : {Duration(1), Duration(10'000)}) {
    bench.advance(later);
    CHECK(bench.barrier.mode == Barrier::Mode::Aligned);
    bench.complete();
  }
  CHECK(bench.taken() == Calls{"prepare", "copy 1"});
  SUBCASE("the next round copies one of its own") {
    bench.copied(100);
    CHECK(bench.barrier.mode == Barrier::Mode::Switching);
    bench.complete();
    CHECK(bench.taken() == Calls{"copy 4"});
  }
  SUBCASE("the change ends although rounds get no shorter") {
    bench.copied(100);
    bench.complete();
    bench.advance(Duration(30'000));
    bench.complete();
    bench.copied(200);
    CHECK(bench.barrier.afterwards == Barrier::Afterwards::Hold);
  }
  SUBCASE("after a full one it begins anew at once") {
    bench.supervisor.require_full();
    bench.advance(Duration(10'000));
    bench.complete();
    CHECK(bench.taken() == Calls{"drop", "prepare"});
  }
}

TEST_CASE("a change copies in rounds, switches at a checkpoint at which tasks hold, and asks for one under the new plan") {
  ChangeBench bench;
  CHECK(bench.driver.stage() == Stage::Preparing);
  CHECK_FALSE(bench.supervisor.checkpoints().under_way());
  bench.prepared();
  bench.complete();
  bench.copied(100);
  bench.complete();
  bench.copied(120);
  CHECK(bench.taken() == Calls{"prepare", "copy 1", "copy 2"});
  CHECK(bench.driver.hold() == 3);
  bench.advance(Duration(20));
  bench.complete();
  CHECK(bench.driver.stage() == Stage::Switching);
  bench.tasks_are_gone();
  bench.advance(Duration(15));
  bench.deploy();
  CHECK(bench.runs(2));
  CHECK(bench.supervisor.checkpoints().under_way() == 4);
  CHECK(bench.driver.pause() == Duration(35));
  CHECK(bench.driver.moved_bytes() == 120);
  bench.driver.finish();
  CHECK(bench.taken().empty());
  CHECK_FALSE(bench.driver.next_event());
}

TEST_CASE("each state is told once when it is entered, and again when the change is prepared anew") {
  ChangeBench bench;
  bench.prepared();
  bench.complete();
  bench.driver.start_over();
  bench.advance();
  bench.run_under_new_plan();
  bench.advance(Duration(1000));
  CHECK(bench.states == Calls{"preparing", "copying", "preparing", "copying", "switching", "settling"});
}

TEST_CASE("successors that fail are prepared anew a second later, the third time without copying ahead, and then no more") {
  ChangeBench bench;
  bench.fail(Cause::Passing);
  CHECK(bench.driver.next_event() == bench.now + Duration(1000));
  bench.advance(Duration(999));
  CHECK(bench.taken() == Calls{"prepare", "drop"});
  bench.advance(Duration(1));
  CHECK(bench.taken() == Calls{"the change is being retried: no good", "prepare"});
  bench.fail(Cause::Code);
  bench.advance(Duration(1000));
  CHECK(bench.taken() == Calls{"drop", "the change is being retried: no good", "prepare without copying"});
  bench.prepared();
  CHECK(bench.driver.hold() == 1);
  bench.fail(Cause::Passing);
  CHECK(bench.taken() == Calls{"release 1", "drop", "undone: no good"});
  CHECK(bench.driver.stage() == Stage::Idle);
  CHECK(bench.runs(1));
}

TEST_CASE("a failure that lasts, or one of new code, undoes a change at once while the job runs on") {
  for (const bool new_code : {false, true}) {
    ChangeBench bench({"the change", new_code});
    bench.fail(new_code ? Cause::Code : Cause::Lasting);
    CHECK(bench.taken() == Calls{"prepare", "drop", "undone: no good"});
    CHECK(bench.runs(1));
  }
}

TEST_CASE("a change that cannot be prepared is undone") {
  ChangeBench bench;
  bench.refusal = "no slots are free";
  bench.driver.start_over();
  bench.advance();
  CHECK(bench.taken() == Calls{"prepare", "drop", "undone: no slots are free"});
}

TEST_CASE("starting over costs no try and no time") {
  ChangeBench bench;
  for (int times = 0; times < 5; ++times) {
    bench.calls.clear();
    bench.driver.start_over();
    bench.advance();
    CHECK(bench.taken() == Calls{"drop", "prepare"});
  }
}

TEST_CASE("successors start over after a full checkpoint, which does not build on what they have") {
  ChangeBench bench;
  bench.prepared();
  bench.complete();
  bench.supervisor.require_full();
  bench.copied(100);
  bench.complete();
  CHECK(bench.taken() == Calls{"prepare", "copy 1", "drop", "prepare"});
}

TEST_CASE("tasks go on when the checkpoint at which they hold is given up") {
  ChangeBench bench;
  bench.copy_until_hold();
  bench.fail_checkpoint();
  CHECK(bench.taken() == Calls{"release 3", "drop"});
  CHECK(bench.driver.stage() == Stage::Due);
}

TEST_CASE("a job that fails while its change is prepared is changed once it runs again") {
  ChangeBench bench;
  const TaskFailure failure{"in", "", "no good"};
  CHECK_FALSE(bench.driver.absorbs(failure, bench.now));
  bench.supervisor.failed(failure, bench.now);
  bench.advance();
  CHECK_FALSE(bench.driver.next_event());
  bench.tasks_are_gone();
  bench.advance(Duration(1000));
  CHECK(bench.taken() == Calls{"prepare", "drop"});
  bench.deploy();
  CHECK(bench.taken() == Calls{"the change is being retried: the job failed while the change was being prepared", "prepare"});
}

TEST_CASE("a stop that comes between releases tasks that hold, and nothing is switched") {
  ChangeBench bench;
  bench.copy_until_hold();
  bench.supervisor.stop(bench.now);
  bench.complete();
  CHECK(bench.taken() == Calls{"release 3"});
  CHECK(bench.barrier.afterwards == Barrier::Afterwards::End);
  CHECK(bench.runs(1));
}

TEST_CASE("sinks publish before new code takes over, unless they wait for their server") {
  for (const bool server_is_away : {false, true}) {
    ChangeBench bench({.name = "the change", .new_code = true});
    bench.copy_until_hold();
    bench.complete();
    CHECK(bench.driver.stage() == Stage::Copying);
    CHECK(bench.driver.next_event() == bench.now + Duration(100));
    if (server_is_away) bench.sink_waits = "the server is away";
    else bench.supervisor.published(0, 3, bench.now);
    bench.advance();
    CHECK(bench.driver.stage() == Stage::Switching);
  }
}

TEST_CASE("no state is dropped while a sink waits with unpublished rows") {
  ChangeBench bench({.name = "the change", .drops_state = true});
  bench.sink_waits = "the server is away";
  bench.copy_until_hold();
  bench.complete();
  CHECK(bench.taken() ==
        Calls{"release 3", "drop", "undone: state cannot be dropped while rows are unpublished, and 'out' waits: the server is away"});
}

TEST_CASE("a shadow is compared first, and other successors take over") {
  ChangeBench bench({.name = "the change", .shadow = true});
  bench.copy_until_hold();
  bench.complete();
  REQUIRE(bench.driver.stage() == Stage::Comparing);
  bench.driver.release();
  bench.driver.compared();
  bench.advance();
  CHECK(bench.taken() == Calls{"release 3", "drop", "prepare"});
  CHECK(bench.runs(1));
  bench.run_under_new_plan();
  CHECK(bench.runs(3));
}

TEST_CASE("successors that are lost during the switch do not undo the change") {
  ChangeBench bench;
  bench.copy_until_hold();
  bench.complete();
  bench.fail(Cause::Passing);
  bench.tasks_are_gone();
  CHECK(bench.taken() == Calls{"drop"});
  CHECK(bench.driver.stage() == Stage::Settling);
}

TEST_CASE("all failures of the first attempt under the new plan cost the change, and the next attempt begins at once") {
  ChangeBench bench;
  bench.run_under_new_plan();
  CHECK(bench.driver.absorbs({"", "", "no good"}, bench.now));
  CHECK(bench.driver.absorbs({"", "", "and another"}, bench.now));
  CHECK(bench.taken() == Calls{"undone: no good"});
  bench.tasks_are_gone();
  bench.deploy();
  CHECK(bench.runs(3));
  CHECK_FALSE(bench.driver.absorbs({"", "", "the old plan's own"}, bench.now));
}

TEST_CASE("a patient change spends no try while checkpoints fail, and goes on as soon as one completes") {
  ChangeBench bench({.name = "the change", .patient = true});
  bench.prepared();
  for (int times = 0; times < 5; ++times) {
    bench.fail_checkpoint();
    bench.supervisor.checkpoint(bench.now);
    bench.advance(Duration(900));
  }
  CHECK(bench.taken() == Calls{"prepare", "drop"});
  bench.complete();
  CHECK(bench.driver.stage() == Stage::Preparing);
}

TEST_CASE("a change that is not patient is undone when the first checkpoint under the new plan fails") {
  ChangeBench bench;
  bench.run_under_new_plan();
  bench.fail_checkpoint();
  CHECK(bench.taken() == Calls{"undone: a checkpoint failed: the disk is full"});
}

TEST_CASE("for a patient change the first checkpoint under the new plan is tried once a second") {
  ChangeBench bench({.name = "the change", .patient = true});
  bench.run_under_new_plan();
  bench.fail_checkpoint();
  CHECK_FALSE(bench.supervisor.checkpoints().under_way());
  bench.advance(Duration(1000));
  CHECK(bench.supervisor.checkpoints().under_way() == 5);
  CHECK(bench.driver.stage() == Stage::Settling);
}

TEST_CASE("a backfill switches only at a checkpoint that has caught up") {
  ChangeBench bench;
  bench.begin_backfill();
  bench.report("behind");
  CHECK(bench.taken().empty());
  CHECK(bench.filling->earlier_pause() == Duration(7));
  bench.report("ready");
  bench.copy_until_hold();
  bench.progress = "behind";
  bench.advance(Duration(30));
  bench.complete();
  CHECK(bench.taken() == Calls{"release " + std::to_string(bench.newest->checkpoint), "drop"});
  CHECK(bench.filling->earlier_pause() == Duration(30));
  bench.report("ready");
  bench.switch_after(Duration(1));
  CHECK(bench.driver.stage() == Stage::Settling);
  CHECK_FALSE(bench.filling->withdraw(bench.now));
}

TEST_CASE("a withdrawn backfill leaves by a switch, or with the next restart") {
  ChangeBench bench;
  bench.begin_backfill();
  CHECK(bench.filling->withdraw(bench.now));
  bench.advance();
  SUBCASE("a switch") {
    bench.switch_after(Duration(1));
    CHECK(bench.supervisor.phase() == JobSupervisor::Phase::Running);
    CHECK(backfill::change_in(bench.shape) == 0);
  }
  SUBCASE("a restart") { bench.filling->on_restart(&*bench.newest, bench.now); }
  CHECK(bench.calls.back() == "undone: it was withdrawn");
}

TEST_CASE("a backfill continues after five crashes") {
  ChangeBench bench;
  bench.begin_backfill();
  bench.report("ready");
  bench.filling->on_restart(&*bench.newest, bench.now);
  CHECK(bench.filling->phase() == BackfillDriver::Phase::Filling);
  CHECK_FALSE(bench.has_successors);
  for (int crash = 1; crash <= 6; ++crash) CHECK(bench.filling->tolerates_crash() == (crash <= 5));
}
