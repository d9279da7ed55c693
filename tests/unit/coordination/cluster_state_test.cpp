// What the cluster's log may do to its state, and what is refused.
#include <doctest/doctest.h>

#include <weir/coordination/cluster_state.hpp>

using namespace weir;

namespace {

using Effect = Applied::Effect;

JobSpec spec(const std::string& name = "flights") {
  JobSpec made;
  made.name = name;
  made.bundle = std::string(64, 'a');
  return made;
}

ClusterNode node(ClusterNodeId id, const std::string& address) { return {id, "node" + std::to_string(id), address, ""}; }

Manifest manifest(CheckpointId checkpoint, std::uint64_t attempt) {
  Manifest made;
  made.checkpoint = checkpoint;
  made.attempt = attempt;
  return made;
}

struct Bench {
  Bench() {
    accept(command::AdmitNode{node(1, "a:1")});
    accept(command::AdmitNode{node(2, "b:1")});
  }
  Applied accept(const ClusterCommand& command) {
    const auto applied = state.apply(command);
    REQUIRE_MESSAGE(applied.ok(), (applied.ok() ? "" : applied.error().message));
    return *applied;
  }
  /// The reason; nothing has changed.
  std::string refuse(const ClusterCommand& command) {
    const ClusterState before = state;
    const auto applied = state.apply(command);
    REQUIRE(!applied.ok());
    CHECK(state == before);
    return applied.error().message;
  }
  JobId submit() { return accept(command::Submit{spec(), "", 5}).job; }
  JobId begin() {
    const JobId job = submit();
    accept(command::BeginAttempt{job, 1, {1, 2}, 0});
    return job;
  }
  const JobRecord& job(JobId id) const { return *state.job(id); }

  ClusterState state;
};

}  // namespace

TEST_CASE("jobs are numbered from 1, and a number is never given again") {
  Bench bench;
  CHECK(bench.submit() == 1);
  CHECK(bench.submit() == 2);
  bench.accept(command::EndJob{2, 0, {}, 9});
  bench.accept(command::ForgetJob{2});
  CHECK(!bench.state.job(2));
  CHECK(bench.submit() == 3);
}

TEST_CASE("the same token stands for the same job, and for no other one") {
  Bench bench;
  CHECK(bench.accept(command::Submit{spec(), "mine", 5}) == Applied{Effect::Changed, 1, {}});
  CHECK(bench.accept(command::Submit{spec(), "mine", 99}) == Applied{Effect::Nothing, 1, {}});
  CHECK(bench.job(1).submitted_ms == 5);
  CHECK(bench.refuse(command::Submit{spec("other"), "mine", 5}) ==
        "the token 'mine' was used to submit job 1 'flights', which is a different job");
  CHECK(bench.accept(command::Submit{spec(), "yours", 5}).job == 2);
}

TEST_CASE("two jobs that live do not write the same file") {
  Bench bench;
  const auto writing = [](const std::string& name, std::vector<std::string> files) {
    JobSpec made = spec(name);
    made.writes = std::move(files);
    return made;
  };
  bench.accept(command::Submit{writing("first", {"/out/a", "/out/b"}), "mine", 5});
  bench.accept(command::Submit{writing("other", {"/out/c"}), "", 5});
  CHECK(bench.refuse(command::Submit{writing("second", {"/out/d", "/out/b"}), "", 5}) ==
        "job 1 'first' is writing /out/b; stop it first, or name another file");
  CHECK(bench.accept(command::Submit{writing("first", {"/out/a", "/out/b"}), "mine", 6}).job == 1);  // the same one
  bench.accept(command::EndJob{1, 0, {}, 9});
  bench.accept(command::Submit{writing("second", {"/out/d", "/out/b"}), "", 5});
}

TEST_CASE("a job that cannot run is refused with the reason") {
  Bench bench;
  const auto why = [&](auto change) {
    JobSpec wrong = spec();
    change(wrong);
    return bench.refuse(command::Submit{wrong, "", 0});
  };
  CHECK(why([](JobSpec& s) { s.name = ""; }) == "a job needs a name");
  CHECK(why([](JobSpec& s) { s.bundle = "../x"; }).find("64 lower-case hexadecimal digits, not '../x'") != std::string::npos);
  CHECK(why([](JobSpec& s) { s.parallelism = 129; }) ==
        "job 'flights' cannot run: its parallelism must be 1 to 128, the number of its key groups, not 129");
  CHECK(why([](JobSpec& s) { s.key_groups = kMaxKeyGroups + 1; }).find("32768") != std::string::npos);
  CHECK(why([](JobSpec& s) { s.checkpoint_interval = Duration(0); }).find("interval") != std::string::npos);
  CHECK(why([](JobSpec& s) { s.restart.factor = 0.0 / 0.0; }).find("factor") != std::string::npos);
  CHECK(why([](JobSpec& s) { s.retained = 0; }).find("retained") != std::string::npos);
  CHECK(why([](JobSpec& s) { s.replication = 0; }).find("at least one node") != std::string::npos);
}

TEST_CASE("attempts only go up, and run on nodes of the cluster") {
  Bench bench;
  const JobId job = bench.submit();
  CHECK(bench.refuse(command::BeginAttempt{job, 0, {1}, 0}).find("is outdated") != std::string::npos);
  bench.accept(command::BeginAttempt{job, 3, {1, 2}, 0});
  CHECK(bench.job(job).slots == std::vector<ClusterNodeId>{1, 2});
  CHECK(bench.refuse(command::BeginAttempt{job, 3, {1}, 0}) == "attempt 3 of job 1 'flights' is outdated: the job is at attempt 3");
  CHECK(bench.refuse(command::BeginAttempt{job, 4, {1, 7}, 0}).find("not in the cluster: 7") != std::string::npos);
  CHECK(bench.refuse(command::BeginAttempt{job, 4, {}, 0}).find("no slots") != std::string::npos);
  CHECK(bench.refuse(command::BeginAttempt{9, 1, {1}, 0}) == "there is no job 9");
}

TEST_CASE("a checkpoint counts only in the current attempt, and only with a new number") {
  Bench bench;
  const JobId job = bench.submit();
  CHECK(bench.refuse(command::CommitCheckpoint{job, manifest(1, 0)}).find("belongs to attempt 0") != std::string::npos);
  bench.accept(command::BeginAttempt{job, 1, {1}, 0});
  bench.accept(command::CommitCheckpoint{job, manifest(4, 1)});
  CHECK(bench.job(job).newest_checkpoint() == 4);
  CHECK(bench.refuse(command::CommitCheckpoint{job, manifest(4, 1)}) ==
        "checkpoint 4 of job 1 'flights' is not new: ids up to 4 are already used");
  bench.accept(command::BeginAttempt{job, 2, {2}, 7});
  CHECK(bench.refuse(command::CommitCheckpoint{job, manifest(8, 1)}) ==
        "checkpoint 8 of job 1 'flights' belongs to attempt 1, and the job is at attempt 2");
  CHECK(bench.refuse(command::CommitCheckpoint{job, manifest(7, 2)}).find("up to 7 are already used") != std::string::npos);
  bench.accept(command::CommitCheckpoint{job, manifest(8, 2)});
}

TEST_CASE("as many checkpoints are retained as the job wants, newest first") {
  Bench bench;
  const JobId job = bench.begin();
  for (CheckpointId checkpoint = 1; checkpoint <= 5; ++checkpoint) bench.accept(command::CommitCheckpoint{job, manifest(checkpoint, 1)});
  CHECK(bench.job(job).manifests == std::vector<Manifest>{manifest(5, 1), manifest(4, 1)});
}

TEST_CASE("of a job that has ended the newest checkpoint is remembered") {
  Bench bench;
  const JobId job = bench.begin();
  for (CheckpointId checkpoint = 1; checkpoint <= 2; ++checkpoint) bench.accept(command::CommitCheckpoint{job, manifest(checkpoint, 1)});
  bench.accept(command::EndJob{job, 1, {}, 9});
  CHECK(bench.job(job).manifests == std::vector<Manifest>{manifest(2, 1)});
}

TEST_CASE("the checkpoint that a job ends with is remembered until another attempt begins") {
  Bench bench;
  const JobId job = bench.begin();
  bench.accept(command::CommitCheckpoint{job, manifest(1, 1), Barrier::Afterwards::GoOn});
  CHECK(bench.job(job).ending == 0);
  bench.accept(command::CommitCheckpoint{job, manifest(2, 1), Barrier::Afterwards::End});
  CHECK(bench.job(job).ending == 2);
  bench.accept(command::BeginAttempt{job, 2, {1}, 0});
  CHECK(bench.job(job).ending == 0);
}

TEST_CASE("a job that is to end can only be cancelled") {
  Bench bench;
  const JobId job = bench.begin();
  CHECK(bench.refuse(command::Wish{job, JobWish::Savepoint, ""}).find("needs a directory") != std::string::npos);
  bench.accept(command::Wish{job, JobWish::Savepoint, "/s"});
  CHECK(bench.accept(command::Wish{job, JobWish::Savepoint, "/s"}).effect == Effect::Nothing);
  CHECK(bench.refuse(command::Wish{job, JobWish::Savepoint, "/t"}).find("already") != std::string::npos);
  CHECK(bench.refuse(command::Wish{job, JobWish::Run, ""}) ==
        "job 1 'flights' is already stopping with a savepoint, and can only be cancelled");
  bench.accept(command::Wish{job, JobWish::Cancel, "ignored"});
  CHECK(bench.job(job).savepoint == "");
  CHECK(bench.refuse(command::Wish{job, JobWish::Stop, ""}) == "job 1 'flights' is already being cancelled");
}

TEST_CASE("a savepoint after which a job runs on is taken one at a time, of the next savepoint that is complete") {
  Bench bench;
  const JobId job = bench.begin();
  const auto savepoint = [&] { return *bench.job(job).live_savepoint; };
  CHECK(bench.refuse(command::TakeSavepoint{job, ""}).find("needs a directory") != std::string::npos);
  bench.accept(command::TakeSavepoint{job, "/a"});
  CHECK(bench.accept(command::TakeSavepoint{job, "/a"}).effect == Effect::Nothing);
  const std::string waits = "a savepoint of job 1 'flights' is being written to /a; wait until it is complete";
  CHECK(bench.refuse(command::TakeSavepoint{job, "/b"}) == waits);
  CHECK(bench.refuse(command::Wish{job, JobWish::Savepoint, "/a"}).find("name another directory") != std::string::npos);
  bench.accept(command::CommitCheckpoint{job, manifest(1, 1)});
  CHECK_FALSE(savepoint().manifest);
  Manifest taken = manifest(2, 1);
  taken.kind = ManifestKind::Savepoint;
  bench.accept(command::CommitCheckpoint{job, taken});
  for (CheckpointId next = 3; next < 9; ++next) bench.accept(command::CommitCheckpoint{job, manifest(next, 1)});
  CHECK(savepoint().manifest == taken);  // though the job retains it no more
  CHECK(bench.refuse(command::TakeSavepoint{job, "/b"}) == waits);
  bench.accept(command::SavepointTaken{job, "/a", ""});
  CHECK(savepoint() == LiveSavepoint{"/a", {}, true, ""});
  bench.accept(command::TakeSavepoint{job, "/b"});
  bench.accept(command::EndJob{job, 1, {}, 9});
  CHECK(savepoint().over);
  CHECK(savepoint().error.find("the job ended first") != std::string::npos);
}

TEST_CASE("a job ends once, by its current attempt, and then nothing happens to it but being forgotten") {
  Bench bench;
  const JobId job = bench.begin();
  CHECK(bench.refuse(command::ForgetJob{job}) == "job 1 'flights' has not ended; cancel it first");
  CHECK(bench.refuse(command::EndJob{job, 0, {}, 9}) == "attempt 0 cannot end job 1 'flights', which is at attempt 1");
  const JobOutcome outcome{JobOutcome::State::Failed, "no good", 0, 0};
  bench.accept(command::EndJob{job, 1, outcome, 9});
  CHECK(bench.job(job).outcome == outcome);
  CHECK(bench.job(job).ended_ms == 9);
  const std::string ended = "job 1 'flights' has ended";
  CHECK(bench.refuse(command::EndJob{job, 1, {}, 10}) == ended);
  CHECK(bench.refuse(command::BeginAttempt{job, 2, {1}, 0}) == ended);
  CHECK(bench.refuse(command::CommitCheckpoint{job, manifest(1, 1)}) == ended);
  CHECK(bench.refuse(command::Wish{job, JobWish::Cancel, ""}) == ended);
  bench.accept(command::ForgetJob{job});
  CHECK(bench.refuse(command::ForgetJob{job}) == "there is no job 1");
}

TEST_CASE("a node that comes to the address of another replaces it") {
  Bench bench;
  CHECK(bench.accept(command::AdmitNode{node(1, "a:1")}).effect == Effect::Nothing);
  CHECK(bench.accept(command::AdmitNode{node(3, "b:1")}) == Applied{Effect::Changed, 0, {2}});
  CHECK(bench.accept(command::AdmitNode{node(3, "c:1")}) == Applied{Effect::Changed, 0, {}});
  CHECK(bench.state.nodes().size() == 2);
  CHECK(bench.accept(command::ForgetNode{3}) == Applied{Effect::Changed, 0, {3}});
  CHECK(bench.refuse(command::ForgetNode{3}) == "the cluster has no node 3");
  CHECK(bench.refuse(command::AdmitNode{node(0, "d:1")}).find("without an id") != std::string::npos);
}

TEST_CASE("a state that contradicts itself is refused") {
  Bench bench;
  const JobId job = bench.begin();
  bench.accept(command::CommitCheckpoint{job, manifest(1, 1)});
  bench.accept(command::CommitCheckpoint{job, manifest(2, 1)});
  const ClusterState::Content right = bench.state.content();
  REQUIRE(ClusterState::of(right));
  CHECK(*ClusterState::of(right) == bench.state);
  const auto wrong = [&](auto change) {
    ClusterState::Content content = right;
    change(content);
    return !ClusterState::of(content).ok();
  };
  CHECK(wrong([&](auto& content) { content.next_job = job; }));
  CHECK(wrong([&](auto& content) { content.jobs[job].id = 7; }));
  CHECK(wrong([&](auto& content) { content.jobs[job].spec.bundle = ""; }));
  CHECK(wrong([&](auto& content) { content.jobs[job].checkpoints_used = 1; }));
  CHECK(wrong([&](auto& content) { content.jobs[job].ending = 1; }));
  CHECK(wrong([&](auto& content) { content.jobs[job].attempt = 0; }));
  CHECK(wrong([&](auto& content) { std::swap(content.jobs[job].manifests[0], content.jobs[job].manifests[1]); }));
  CHECK(wrong([&](auto& content) { content.nodes[1].address = "b:1"; }));
}

namespace {

command::ChangeJob to_parallelism(JobId job, std::uint32_t tasks) {
  command::ChangeJob change{.job = job, .what = "parallelism " + std::to_string(tasks), .step = {}, .asked_ms = 3};
  change.step.parallelism = tasks;
  return change;
}

}  // namespace

TEST_CASE("a change is the job's plan with the first checkpoint of its attempt") {
  Bench bench;
  const JobId job = bench.begin();
  bench.accept(command::CommitCheckpoint{job, manifest(1, 1)});
  CHECK(bench.accept(to_parallelism(job, 2)).change == 1);
  CHECK(bench.job(job).plan.parallelism == 1);
  bench.accept(command::BeginAttempt{job, 2, {1, 2}, 1, 1});
  CHECK(bench.job(job).plan.parallelism == 1);
  bench.accept(command::CommitCheckpoint{.job = job, .manifest = manifest(2, 2), .pause_ms = 40});
  CHECK(bench.job(job).plan.parallelism == 2);
  REQUIRE(bench.job(job).changes.size() == 1);
  CHECK(bench.job(job).changes.front().undone == "");
  CHECK(bench.job(job).changes.front().pause_ms == 40);
}

TEST_CASE("a change whose attempt gives way to another one is undone") {
  Bench bench;
  const JobId job = bench.begin();
  bench.accept(to_parallelism(job, 2));
  bench.accept(command::BeginAttempt{job, 2, {1, 2}, 1, 1});
  bench.accept(command::BeginAttempt{job, 3, {1}, 1});
  CHECK(bench.job(job).pending.empty());
  CHECK(bench.job(job).changes.front().undone == "its first attempt failed");
  CHECK(bench.job(job).plan.parallelism == 1);
  CHECK(bench.refuse(command::BeginAttempt{job, 4, {1}, 1, 1}) == "attempt 4 of job 1 'flights' belongs to change 1, which has ended");
}

TEST_CASE("a change of a job that never ran, and one that a running attempt takes in, is done at once") {
  Bench bench;
  const JobId job = bench.submit();
  bench.accept(to_parallelism(job, 4));
  CHECK(bench.job(job).plan.parallelism == 4);
  bench.accept(command::BeginAttempt{job, 1, {1, 2}, 0});
  bench.accept(to_parallelism(job, 2));
  command::ChangeJob pause{.job = job, .what = "pause readings", .step = {}, .asked_ms = 4};
  pause.step.paused["readings"] = true;
  CHECK(bench.accept(pause).change == 3);
  CHECK(bench.job(job).plan.paused.contains("readings"));
  CHECK(bench.job(job).pending.size() == 1);
}

TEST_CASE("a change with a token that the job remembers is not made again, whatever has become of the job") {
  Bench bench;
  const JobId job = bench.begin();
  command::ChangeJob once = to_parallelism(job, 2);
  once.token = "once";
  const Applied known{Applied::Effect::Nothing, job, {}, 1};
  CHECK(bench.accept(once).change == 1);
  CHECK(bench.accept(once) == known);
  bench.accept(command::EndJob{job, 1, {}, 9});
  CHECK(bench.accept(once) == known);
  CHECK(bench.job(job).changes.size() == 1);
}

TEST_CASE("a change keeps the stages that it enters while it is under way, up to a limit") {
  Bench bench;
  const JobId job = bench.begin();
  bench.accept(to_parallelism(job, 2));
  bench.accept(to_parallelism(job, 3));
  for (const char* stage : {"preparing", "preparing", "copying"}) bench.accept(command::EnterStage{job, 1, stage});
  CHECK(bench.refuse(command::EnterStage{job, 2, "preparing"}) == "change 2 of job 1 'flights' is not in progress");
  bench.accept(command::EndChange{job, 1, "no good", 5});
  CHECK(bench.job(job).changes.front().stages == std::vector<std::string>{"preparing", "copying"});
  for (std::size_t stage = 1; stage <= 2 * kMostStages; ++stage) bench.accept(command::EnterStage{job, 2, std::to_string(stage)});
  CHECK(bench.job(job).pending.front().stages.size() == kMostStages);
  CHECK(bench.job(job).pending.front().stages.back() == std::to_string(2 * kMostStages));
}

TEST_CASE("a change that waits can be ended, but not as one that waits once it is under way") {
  constexpr auto kWaiting = command::EndChange::Which::Waiting;
  Bench bench;
  const JobId job = bench.begin();
  for (const std::uint32_t tasks : {2, 3}) bench.accept(to_parallelism(job, tasks));
  CHECK(bench.refuse(command::EndChange{job, 1, "withdrawn", 5, kWaiting}) == "change 1 of job 1 'flights' is not waiting");
  CHECK(bench.refuse(command::EndChange{job, 2, "withdrawn", 5}) == "change 2 of job 1 'flights' is not in progress");
  bench.accept(command::EndChange{job, 2, "withdrawn", 5, kWaiting});
  CHECK(bench.job(job).pending.size() == 1);
  CHECK(bench.accept(to_parallelism(job, 4)).change == 3);
}

TEST_CASE("what a job cannot be changed to is refused") {
  Bench bench;
  const JobId job = bench.begin();
  CHECK(bench.refuse(to_parallelism(job, 200)) ==
        "the parallelism of job 'flights' must be 1 to 128, the number of the job's key groups, not 200");
  bench.accept(to_parallelism(job, 2));
  command::ChangeJob alone = to_parallelism(job, 3);
  alone.behind = command::ChangeJob::Behind::Nobody;
  CHECK(bench.refuse(alone) == "change 1 of job 1 'flights' (parallelism 2) is still in progress");
  bench.accept(command::Wish{job, JobWish::Stop, ""});
  CHECK(bench.refuse(to_parallelism(job, 3)) == "job 1 'flights' is stopping, and can no longer be changed");
  bench.accept(command::EndJob{job, 1, {}, 9});
  CHECK(bench.job(job).changes.front().undone == "the job ended first");
}

TEST_CASE("a failure on probation takes the upgrade back, once, and a later one ends the job") {
  Bench bench;
  const JobId id = bench.begin();
  command::ChangeJob upgrade{.job = id, .what = "upgrade", .step = {}};
  upgrade.step.bundle = std::string(64, 'b');
  upgrade.step.options["new"] = "1";
  upgrade.step.probation = Duration(100);
  upgrade.step.added = {"totals"};
  bench.accept(upgrade);
  bench.accept(command::BeginAttempt{id, 2, {1}, 0, 1});
  bench.accept(command::CommitCheckpoint{id, manifest(1, 2)});
  command::EndJob failure{id, 2, {JobOutcome::State::Failed, "a bug"}, 100};

  SUBCASE("in time") {
    bench.accept(failure);
    REQUIRE(bench.job(id).pending.size() == 1);
    const JobPlan back = after(bench.job(id).plan, bench.job(id).pending.front().step);
    CHECK(back.bundle == spec().bundle);
    CHECK(back.options.empty());
    CHECK(back.drop_state == std::vector<std::string>{"totals"});
    CHECK(bench.job(id).restarts() == 0);
    bench.refuse(failure);  // the same proposal again
    failure.attempt = bench.job(id).attempt;
    bench.accept(failure);
    CHECK(bench.job(id).failed());
  }
  SUBCASE("too late") {
    failure.ended_ms = 101;
    bench.accept(failure);
    CHECK(bench.job(id).failed());
    CHECK(bench.refuse(upgrade).ends_with("has ended"));  // as a log of an earlier release may have it
    upgrade.step.revives = true;
    bench.accept(upgrade);
    CHECK_FALSE(bench.job(id).ended());
    CHECK(bench.job(id).newest_checkpoint() == 1);
  }
}

TEST_CASE("a job that has failed does not go on while another one writes its files") {
  Bench bench;
  JobSpec writing = spec();
  writing.writes = {"/out.csv"};
  bench.accept(command::Submit{writing, "", 5});
  bench.accept(command::EndJob{1, 0, {JobOutcome::State::Failed, "a bug"}, 9});
  bench.accept(command::Submit{writing, "", 10});
  command::ChangeJob upgrade{.job = 1, .what = "upgrade", .step = {}};
  upgrade.step.options_are_read = PlanStep::Read::Anew;
  upgrade.step.revives = true;
  CHECK(bench.refuse(upgrade).starts_with("job 2 'flights' is writing /out.csv"));
}
