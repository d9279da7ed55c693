// Jobs that are changed while they run, on real daemons: the output is what it is undisturbed, and what cannot be is refused in one line.
#include <doctest/doctest.h>

#include <algorithm>
#include <fstream>

#include <weir/admin/admin.hpp>

#include "support/count_rows.hpp"
#include "support/daemons.hpp"
#include "support/effort.hpp"
#include "support/loopback_server.hpp"
#include "support/sanitized.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;
using weir::testing::check_counts;
using weir::testing::count_job_on;
using weir::testing::Daemons;
using weir::testing::JobStatus;
using weir::testing::TemporaryDirectory;

namespace {

const std::vector<std::string> kNodes = {"--slots", "4", "--node-timeout", "15s", "--heartbeat", "200ms"};  // no node is lost

template <class T>
T read(const std::string& json) {
  return api::from_json<T>(json).or_throw();
}

/// Asks for a change, waits until it is over, and says what became of it.
api::ChangeInfo change(Daemons& nodes, std::uint64_t job, const std::string& command, const std::vector<std::string>& words) {
  std::vector<std::string> line{command, std::to_string(job)};
  line.insert(line.end(), words.begin(), words.end());
  line.push_back("--json");
  return read<api::ChangeInfo>(nodes.ask(line));
}

api::PlanInfo plan(Daemons& nodes, std::uint64_t job) {
  return read<api::PlanInfo>(nodes.ask({"job", std::to_string(job), "--plan", "--json"}));
}

std::uint32_t parallelism_of(Daemons& nodes, std::uint64_t job, const std::string& name) {
  for (const api::VertexInfo& vertex : plan(nodes, job).vertices) {
    const auto found = std::ranges::find(vertex.operators, name, &api::OperatorInfo::name);
    if (found != vertex.operators.end()) return vertex.parallelism;
  }
  return 0;
}

/// slow_count on one node, until it is stopped.
struct Counting {
  TemporaryDirectory directory;
  Daemons nodes{directory / "cluster", 1, kNodes};
  std::uint64_t job = 0;
  std::string id;

  explicit Counting(const std::vector<std::string>& more = {}) {
    std::vector<std::string> words = count_job_on("2", "200ms", directory / "out.csv", 1'000'000'000);
    words.insert(words.end(), more.begin(), more.end());
    job = nodes.submit("slow_count", words);
    id = std::to_string(job);
    nodes.await_checkpoint(job, 0);
  }

  void run_on(std::uint64_t checkpoints) { nodes.await_checkpoint(job, nodes.status(job).checkpoint + checkpoints); }

  /// It never restarted, and every key's counts are there once.
  void stop_and_check() {
    CHECK(read<api::JobInfo>(nodes.ask({"job", id, "--json"})).restarts == 0);
    Admin::connect(id, {nodes.http(0)})->stop();
    const std::int64_t rows = testing::read_counts(directory / "out.csv").rows;
    CHECK(rows > 0);
    check_counts(directory / "out.csv", rows);
  }
};

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("a job that is rescaled, moved and spread anew, and whose node is drained, has the output that it has undisturbed") {
  const TemporaryDirectory directory;
  Daemons nodes(directory / "cluster", 3, kNodes);
  constexpr std::int64_t kRecords = testing::kSanitized ? 1'200'000 : 300'000;  // it must outlast five changes
  const std::uint64_t job = nodes.submit("slow_count", count_job_on("2", "200ms", directory / "out.csv", kRecords));
  nodes.await_checkpoint(job, 0);
  change(nodes, job, "limit", {"numbers", "3000"});  // until they are over, which takes long on a loaded machine

  const api::ChangeInfo more = change(nodes, job, "rescale", {"4"});
  CHECK_MESSAGE(more.status == "done", more.message);
  CHECK(more.what == "parallelism 2 to 4");
  CHECK(more.pause_ms.value_or(0) > 0);
  CHECK(parallelism_of(nodes, job, "count") == 4);

  CHECK(change(nodes, job, "rescale", {"count", "3"}).status == "done");
  CHECK(parallelism_of(nodes, job, "count") == 3);
  CHECK(parallelism_of(nodes, job, "numbers") == 4);

  const auto tasks = read<api::TaskList>(nodes.ask({"job", std::to_string(job), "--tasks", "--json"})).tasks;
  const std::string target = tasks.back().node == tasks.front().node ? tasks.at(1).node : tasks.back().node;
  CHECK(change(nodes, job, "move", {"0", target}).status == "done");
  CHECK(read<api::TaskList>(nodes.ask({"job", std::to_string(job), "--tasks", "--json"})).tasks.front().node == target);
  CHECK(change(nodes, job, "rebalance", {}).status == "done");

  const std::size_t drained = (nodes.leader() + 1) % nodes.size();
  const auto known = read<api::NodeList>(nodes.ask({"nodes", "--json"})).nodes;
  const auto node = std::ranges::find(known, nodes.address(drained), &api::NodeInfo::address);
  REQUIRE(node != known.end());
  nodes.hide(drained);
  nodes.ask({"drain", node->name});
  CHECK(nodes.await_exit(drained) == 0);
  change(nodes, job, "limit", {"numbers", "none"});

  const JobStatus end = nodes.await_end(job);
  CHECK_MESSAGE(end.status == "finished", end.message);
  check_counts(directory / "out.csv", kRecords);
  const auto changes = read<api::ChangeList>(nodes.ask({"changes", std::to_string(job), "--json"})).changes;
  CHECK(changes.size() == 7);  // with the two limits, and the move off the drained node
  CHECK(std::ranges::all_of(changes, [](const api::ChangeInfo& one) { return one.status == "done"; }));
}

TEST_CASE("an overloaded job is rescaled twice in a row and stopped, and every key's counts are there once" * testing::long_only()) {
  Counting counting({"--set", "work-us=10000"});
  for (const char* parallelism : {"3", "4"}) {
    const api::ChangeInfo rescaled = change(counting.nodes, counting.job, "rescale", {parallelism});
    CHECK_MESSAGE(rescaled.status == "done", rescaled.message);
  }
  counting.stop_and_check();
}

TEST_CASE("new code takes over what the old one counted, and code that cannot read it gives way") {
  const TemporaryDirectory directory;
  Daemons nodes(directory / "cluster", 1, kNodes);
  const auto records = testing::effort<std::int64_t>(testing::kSanitized ? 600'000 : 300'000, 600'000);
  const std::string output = "output=" + (directory / "out.csv").string();
  const std::uint64_t job = nodes.submit(
      "visits", {"--set", output, "--set", "count=" + std::to_string(records), "--parallelism", "2", "--checkpoint-interval", "200ms"});
  nodes.await_checkpoint(job, 0);
  const std::string next = Daemons::bundle("visits_next");

  const std::string kept = nodes.refusal({"upgrade", std::to_string(job), next});
  CHECK_MESSAGE(kept.find("'rows'") != std::string::npos, kept);
  const std::string wrong = nodes.refusal({"upgrade", std::to_string(job), next, "--set", "wrong=true", "--drop-state", "rows"});
  CHECK_MESSAGE(wrong.find("visits") != std::string::npos, wrong);
  CHECK_MESSAGE(has(wrong, "count"), wrong);
  CHECK(nodes.status(job).attempt == 1);  // refused before anything stopped

  const std::string said = nodes.ask({"upgrade", std::to_string(job), next, "--drop-state", "rows", "--dry-run"});
  for (const char* note : {"the state of 'rows' is dropped", "state 'visits/visits' drops the field Visits.", "adds the field Visits.last",
                           "widens a field", "operator 'once' is new", "no probation"}) {
    CHECK_MESSAGE(has(said, note), said);
  }
  const api::ChangeInfo done = change(nodes, job, "upgrade", {next, "--drop-state", "rows"});
  CHECK(done.notes.size() >= 6);
  CHECK_MESSAGE(done.status == "done", done.message);
  CHECK(parallelism_of(nodes, job, "once") == 2);
  const JobStatus end = nodes.await_end(job);
  CHECK_MESSAGE(end.status == "finished", end.message);
  check_counts(directory / "out.csv", records);
}

TEST_CASE("new code that fails on probation gives way to the old, and a job that has failed goes on with an upgrade") {
  Counting run;
  const auto admin = Admin::connect(run.id, {run.nodes.http(0)});
  const auto upgrade_and_fail = [&](const std::string& probation) {
    const auto made = change(run.nodes, run.job, "upgrade", {"--set", "harm=throw", "--set", "harm-at=-1", "--probation", probation});
    REQUIRE(made.status == "done");
    return admin->change({.options = {{"harmful", "true"}}}).id;
  };
  const std::uint64_t harmed = upgrade_and_fail("1h");
  while (admin->changes().front().id == harmed || !admin->changes().front().ended_ms) REQUIRE_FALSE(run.nodes.status(run.job).ended());
  const api::ChangeInfo back = admin->changes().front();
  CHECK(back.status == "done");
  CHECK_MESSAGE(has(back.what, "before change 1, which failed on probation"), back.what);
  CHECK(has(back.what, "asked to fail"));
  CHECK_FALSE(read<api::JobInfo>(run.nodes.ask({"job", run.id, "--json"})).options.contains("harm"));
  run.run_on(1);

  upgrade_and_fail("0s");
  CHECK(run.nodes.await_end(run.job).status == "failed");
  CHECK(has(run.nodes.refusal({"rescale", run.id, "3"}), "or an upgrade restarts it"));
  CHECK(change(run.nodes, run.job, "upgrade", {"--set", "harm=none", "--dry-run"}).status == "possible");
  CHECK(change(run.nodes, run.job, "upgrade", {"--set", "harm=none"}).status == "done");
  run.run_on(1);
  admin->stop();
  CHECK(run.nodes.status(run.job).status == "stopped");
  check_counts(run.directory / "out.csv", testing::read_counts(run.directory / "out.csv").rows);
}

TEST_CASE("an upgrade gives a lookup the table that the job names then, and a rescale does not" * testing::long_only()) {
  const TemporaryDirectory tables;
  const auto write = [&](const std::string& name, int key) {
    std::ofstream(tables / name) << "key,count\n0," << key << '\n';
    return "table=" + (tables / name).string();
  };
  Counting run({"--set", write("may.csv", 1)});
  const auto await_key = [&](std::int64_t key) {
    while (!testing::read_counts(run.directory / "out.csv").counts.contains(key))
      REQUIRE_FALSE(run.nodes.await_checkpoint(run.job, run.nodes.status(run.job).checkpoint).ended());
  };
  const std::string june = write("june.csv", 2);
  CHECK(change(run.nodes, run.job, "upgrade", {"--set", june}).notes.front() == "lookup 'become' reloads its table");
  await_key(2);
  write("june.csv", 3);
  CHECK(change(run.nodes, run.job, "rescale", {"3"}).status == "done");
  run.run_on(1);
  write("june.csv", 4);
  CHECK(change(run.nodes, run.job, "upgrade", {"--set", june}).status == "done");
  const std::size_t of_may = testing::read_counts(run.directory / "out.csv").counts[1].size();
  await_key(4);
  run.stop_and_check();
  auto counts = testing::read_counts(run.directory / "out.csv").counts;
  CHECK(counts[1].size() == of_may);
  CHECK_FALSE(counts.contains(3));
}

TEST_CASE("live options, pauses and limits take effect while the same attempt runs") {
  const TemporaryDirectory directory;
  Daemons nodes(directory / "cluster", 1, kNodes);
  const std::uint64_t job = nodes.submit("slow_count", count_job_on("2", "200ms", directory / "out.csv", 10'000'000));
  nodes.await_checkpoint(job, 0);
  const std::string id = std::to_string(job);

  CHECK(change(nodes, job, "set", {"say-each=1000"}).status == "done");
  const auto said = [&] { return nodes.ask({"logs", id}).find("saw ") != std::string::npos; };
  while (!said() && !nodes.status(job).ended()) {}
  CHECK(said());

  const auto read_now = [&] { return read<api::JobInfo>(nodes.ask({"job", id, "--json"})).records_read; };
  CHECK(change(nodes, job, "pause", {}).what == "pause numbers");
  // Two checkpoints later the figures are those of a source that stands still.
  const std::uint64_t first = nodes.await_checkpoint(job, nodes.status(job).checkpoint + 4).checkpoint;
  const std::uint64_t still = read_now();
  nodes.await_checkpoint(job, first + 4);
  CHECK(read_now() == still);
  CHECK(change(nodes, job, "resume", {}).status == "done");
  while (read_now() == still && !nodes.status(job).ended()) {}
  CHECK(read_now() > still);

  CHECK(change(nodes, job, "limit", {"numbers", "50"}).what == "'numbers' at most 50/s");
  CHECK(change(nodes, job, "limit", {"numbers", "none"}).status == "done");
  CHECK(change(nodes, job, "tune", {"checkpoint-interval=1s"}).what == "checkpoint-interval=1s");
  CHECK(nodes.status(job).attempt == 1);
  nodes.ask({"cancel", id});
}

TEST_CASE("what a job cannot be changed to is refused in one line that says what would do, and nothing changes") {
  const TemporaryDirectory directory;
  Daemons nodes(directory / "cluster", 1, kNodes);
  const std::uint64_t job = nodes.submit("slow_count", count_job_on("2", "200ms", directory / "out.csv", 10'000'000));
  nodes.await_checkpoint(job, 0);
  const std::string id = std::to_string(job);
  const auto refusal = [&](std::vector<std::string> words) { return nodes.refusal(std::move(words)); };
  const auto says = [](const std::string& message, const std::string& part) {
    CHECK_MESSAGE(message.find(part) != std::string::npos, message);
  };

  says(refusal({"rescale", "slow_cuont", "4"}), "did you mean slow_count?");
  says(refusal({"rescale", id, "cuont", "4"}), "job 'slow_count' has no operator 'cuont'; did you mean 'count'?");
  says(refusal({"rescale", id, "file", "2"}), "operator 'file' cannot have parallelism 2; at most 1");
  says(refusal({"rescale", id, "5"}), "needs 5 slots and the cluster has 4 free");
  says(refusal({"rescale", id, "0"}), "the parallelism must be from 1 to 32768, not '0'");
  says(refusal({"rescale", id, "129"}), "must be 1 to 128, the number of the job's key groups");
  says(refusal({"move", id, "77", "nowhere"}), "has no task '77'");
  says(refusal({"move", id, "0", "nowhere"}), "there is no node 'nowhere'; there are ");
  says(refusal({"set", id, "say-eahc=3"}), "did you mean 'say-each'?");
  says(refusal({"set", id, "say-each=often"}), "option --say-each: 'often' is not a whole number");
  says(refusal({"set", id, "rate=3"}), "option 'rate' is read when the job starts; weir upgrade");
  says(refusal({"pause", id, "letters"}), "has no source 'letters'; it has numbers");
  says(refusal({"limit", id, "numbers", "-1"}), "must be above 0 records per second; to stop it, pause it");
  says(refusal({"upgrade", id, Daemons::bundle("visits")}), "there is no option");
  says(refusal({"drain", "nowhere"}), "there is no node 'nowhere'");
  says(refusal({"limit", id, "numbers", "nan"}), "RATE must be a number of records per second or 'none', not 'nan'");
  says(refusal({"withdraw", id}), "no change of job " + id + " is in progress");

  const api::ChangeInfo tried = change(nodes, job, "rescale", {"4", "--dry-run"});
  CHECK(tried.status == "possible");
  CHECK(tried.nodes.size() == 4);
  CHECK(nodes.status(job).attempt == 1);
  nodes.ask({"cancel", id});
}

TEST_CASE("a tap shows rows of a stream, and an attached sink gets all of them until it is detached") {
  Counting run;
  const std::string tapped = run.nodes.ask({"tap", run.id, "file", "--rows", "5"});
  CHECK(std::ranges::count(tapped, '\n') == 5);
  CHECK_MESSAGE((tapped.starts_with("{\"key\":") && has(tapped, ",\"count\":")), tapped);
  CHECK(has(run.nodes.refusal({"tap", run.id, "cuont"}), "did you mean 'count'?"));

  const std::string file = run.directory / "branch.jsonl";
  CHECK(has(run.nodes.refusal({"attach", run.id, "count", run.directory / "out.csv"}), "already exists"));
  CHECK(has(run.nodes.refusal({"attach", run.id, "file", file}), "is a sink"));
  CHECK(has(run.nodes.refusal({"detach", run.id, file}), "has no attached sink"));
  const api::ChangeInfo attached = change(run.nodes, run.job, "attach", {"count", file});
  CHECK(attached.moved_bytes == 0);  // all tasks have stayed
  CHECK(change(run.nodes, run.job, "rescale", {"3"}).status == "done");
  run.run_on(2);
  CHECK(change(run.nodes, run.job, "detach", {file}).status == "done");
  const std::string written = testing::content_of(file);
  run.run_on(2);
  run.stop_and_check();
  CHECK(testing::content_of(file) == written);

  std::map<std::int64_t, std::int64_t> last;
  std::istringstream lines(written);
  for (std::string line; std::getline(lines, line);) {
    const std::int64_t count = std::stoll(line.substr(line.rfind(':') + 1));
    const auto [before, first] = last.try_emplace(std::stoll(line.substr(line.find(':') + 1)), count);
    if (!first) REQUIRE(count == ++before->second);
  }
  CHECK(last.size() == 100);
}

TEST_CASE("new code whose shadow gives other rows is refused, and code that gives the same takes over") {
  Counting run;
  const std::string differs = run.nodes.refusal({"upgrade", run.id, "--set", "keys=101", "--shadow", "1s"});
  CHECK_MESSAGE(has(differs, "the shadow run differs"), differs);
  CHECK_MESSAGE(has(differs, R"(such as {\"key\":100,)"), differs);
  const api::ChangeInfo same =
      Admin::connect("slow_count", {run.nodes.http(0)})->upgrade(Daemons::bundle("slow_count"), {.shadow_ms = 1000});
  CHECK_MESSAGE(same.status == "done", same.message);
  run.stop_and_check();
  CHECK(testing::read_counts(run.directory / "out.csv").counts.size() == 100);
}

TEST_CASE("a command that is repeated with its token finds its change") {
  Counting run;
  const api::ChangeInfo first = change(run.nodes, run.job, "rescale", {"3", "--change-token", "mine"});
  CHECK(change(run.nodes, run.job, "rescale", {"3", "--change-token", "mine"}).id == first.id);
  const api::ChangeInfo other = change(run.nodes, run.job, "rescale", {"2"});
  CHECK(other.id == first.id + 1);
  CHECK(other.token.has_value());
  run.stop_and_check();
}

TEST_CASE("a change that is withdrawn makes way for the next one") {
  Counting run;
  const auto admin = Admin::connect(run.id, {run.nodes.http(0)});
  change(run.nodes, run.job, "upgrade", {"--set", "keys=101", "--shadow", "1h", "--detach"});
  while (admin->changes().front().status != "shadowing") run.run_on(1);
  CHECK(change(run.nodes, run.job, "rescale", {"3", "--detach"}).status == "waiting");
  const api::ChangeInfo withdrawn = change(run.nodes, run.job, "withdraw", {});
  CHECK(withdrawn.id == 1);
  CHECK(withdrawn.message == "it was withdrawn");
  while (!admin->changes().front().ended_ms) run.run_on(1);
  CHECK(parallelism_of(run.nodes, run.job, "count") == 3);
  run.stop_and_check();
  CHECK(testing::read_counts(run.directory / "out.csv").counts.size() == 100);
}

TEST_CASE("a job goes on when nobody listens to an attached sink any more" * testing::long_only()) {
  Counting run;
  {
    testing::LoopbackServer listener;
    CHECK(change(run.nodes, run.job, "attach", {"count", "tcp://127.0.0.1:" + std::to_string(listener.port())}).status == "done");
    listener.accept();
    CHECK(listener.receive(7).starts_with("{\"key\":"));
  }
  while (!has(run.nodes.ask({"logs", run.id}), "rows are dropped until it listens")) run.run_on(1);
  CHECK(change(run.nodes, run.job, "rescale", {"3"}).status == "done");
  run.stop_and_check();
}

TEST_CASE("hot ranges of keys are moved apart") {
  Counting run({"--set", "hot=true"});
  const auto least_share = [&] {
    std::vector<std::uint64_t> records;
    for (; records.empty() || records[0] + records[1] < 20'000; run.run_on(1)) {
      const auto tasks = read<api::TaskList>(run.nodes.ask({"job", run.id, "--tasks", "--json"})).tasks;
      records = {tasks.at(2).records_in, tasks.at(3).records_in};
    }
    return static_cast<double>(std::ranges::min(records)) / static_cast<double>(records[0] + records[1]);
  };
  CHECK(least_share() == 0);
  const api::ChangeInfo spread = change(run.nodes, run.job, "rebalance", {"--keys"});
  CHECK_MESSAGE(has(spread.what, "instead of 100%"), spread.what);
  CHECK(least_share() > 0.4);
  CHECK(has(run.nodes.refusal({"rebalance", run.id, "--keys"}), "no other assignment of key ranges"));
  run.stop_and_check();
}

TEST_CASE("a job that scales itself gives its busy operator more tasks, and says why") {
  Counting run({"--set", "work-us=1000"});
  CHECK(change(run.nodes, run.job, "autoscale", {"on", "--most", "3"}).what == "autoscale on, up to 3 tasks");
  const auto admin = Admin::connect(run.id, {run.nodes.http(0)});
  while (parallelism_of(run.nodes, run.job, "count") == 2) run.run_on(1);
  const std::string why = admin->changes().front().what;
  CHECK_MESSAGE(why.starts_with("autoscale: parallelism of 'count' 2 to 3 ("), why);
  const auto shows_bottleneck = [&] {
    const auto tasks = read<api::TaskList>(run.nodes.ask({"job", run.id, "--tasks", "--json"})).tasks;
    return std::ranges::any_of(tasks, [](const api::TaskInfo& task) { return task.vertex == 0 && task.held_back > 0.5; }) &&
           std::ranges::any_of(tasks, [](const api::TaskInfo& task) { return task.vertex == 1 && task.busy > 0.5; });
  };
  while (!shows_bottleneck()) run.run_on(1);
  admin->change({.options = {{"work-us", "0"}}, .autoscale = 0});
  run.stop_and_check();
}
