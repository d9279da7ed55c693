// What people may ask to change about a running job, as the leader answers it: done, under way, only tried, or refused in one line.
#include <doctest/doctest.h>

#include <support/fake_cluster_control.hpp>
#include <support/json_schema.hpp>
#include <weir/node/api_types.hpp>
#include <weir/node/openapi.hpp>

namespace weir {
namespace {

using testing::AdminAnswer;
using testing::FakeClusterControl;

struct Bench {
  FakeClusterControl control;
  JobId job = control.running_job("wc");
  std::string path = "/api/v1/jobs/" + std::to_string(job) + "/changes";

  Bench() { control.live_job(job).shape->live = {{"threshold", DeclaredOption::Kind::Real}}; }

  AdminAnswer ask(const std::string& method, const std::string& body = "") {
    static const testing::OpenApi api{std::string(openapi_description())};
    const AdminAnswer answer = testing::ask(control, method, path, body);
    CHECK(api.check_answer(method, path, static_cast<int>(answer.status), answer.body) == std::vector<std::string>{});
    return answer;
  }
  api::ChangeInfo change(const std::string& body, std::uint32_t status) {
    const AdminAnswer answer = ask("POST", body);
    CHECK_MESSAGE(answer.status == status, answer.body);
    return api::from_json<api::ChangeInfo>(answer.body).or_throw();
  }
  std::string refusal(const std::string& body) {
    const AdminAnswer answer = ask("POST", body);
    CHECK((answer.status == 400 || answer.status == 409));
    return api::from_json<api::ErrorInfo>(answer.body).or_throw().error;
  }
  const JobPlan& plan() const { return control.state().job(job)->plan; }
};

TEST_CASE("a change that needs a restart is under way when it is answered, and listed") {
  Bench bench;
  const api::ChangeInfo made = bench.change(R"({"parallelism": 4})", 202);
  CHECK(made.id == 1);
  CHECK(made.what == "parallelism 2 to 4");
  CHECK(made.status == "waiting");
  for (const char* stage : {"preparing", "switching"}) bench.control.apply(command::EnterStage{bench.job, 1, stage});
  const auto list = api::from_json<api::ChangeList>(bench.ask("GET").body).or_throw().changes;
  REQUIRE(list.size() == 1);
  CHECK(list.front().status == "switching");
  CHECK(list.front().states == std::vector<std::string>{"waiting", "preparing", "switching"});
}

TEST_CASE("a request with a token that is asked again finds its change, although it could not be made a second time") {
  Bench bench;
  const std::string attach = R"({"attach": {"tcp://127.0.0.1:9": "words"}, "token": "once"})";
  CHECK(bench.change(attach, 202).token == "once");
  CHECK(bench.change(attach, 202).id == 1);
  CHECK(bench.refusal(R"({"attach": {"tcp://127.0.0.1:9": "words"}})") == "tcp://127.0.0.1:9 is already attached; detach it first");
  bench.control.apply(command::EndJob{bench.job, 1, {}, 1});
  CHECK(bench.change(attach, 200).status == "undone");
}

TEST_CASE("a request that needs the job's plan may be repeated while the leader has none") {
  Bench bench;
  const auto retry = [&](const std::string& body) {
    const AdminAnswer answer = bench.ask("POST", body);
    CHECK(answer.status == 409);
    return api::from_json<api::ErrorInfo>(answer.body).or_throw().retry.value_or(false);
  };
  CHECK_FALSE(retry(R"({"pause": ["x"]})"));
  bench.control.forget_live(bench.job);
  CHECK(retry(R"({"pause": ["lines"]})"));
  CHECK(bench.refusal(R"({"pause": ["lines"]})") == "job 'wc' is not planned yet; try again when it runs");
}

TEST_CASE("a token is neither empty nor long") {
  Bench bench;
  CHECK(bench.refusal(R"({"parallelism": 3, "token": ""})") == "token: expected 1 to 200 bytes");
  CHECK(bench.refusal(R"({"parallelism": 3, "token": ")" + std::string(201, 'x') + R"("})") == "token: expected 1 to 200 bytes");
}

TEST_CASE("a job's requests are taken one at a time, each as the one before has left the job") {
  Bench bench;
  std::vector<std::string> answers;
  const auto note = [&](const AdminResult<api::ChangeInfo>& reply) { answers.push_back(reply ? reply->status : reply.error().message); };
  bench.control.hold();
  bench.control.admin().change({{.attach = {{"tcp://127.0.0.1:9", "words"}}}, bench.job}, note);
  bench.control.admin().change({{.attach = {{"tcp://127.0.0.1:9", "words"}}}, bench.job}, note);
  bench.control.admin().propose({.job = bench.job, .what = "autoscale", .step = {}, .behind = command::ChangeJob::Behind::Nobody}, note);
  CHECK(bench.control.waiting() == 1);
  bench.control.release();
  CHECK(answers == std::vector<std::string>{"waiting", "tcp://127.0.0.1:9 is already attached; detach it first",
                                            "change 1 of job 1 'wc' (attach tcp://127.0.0.1:9 to 'words') is still in progress"});
}

TEST_CASE("a node that loses the lead says whether a change may have been made") {
  Bench bench;
  std::vector<admin::Refusal::Kind> kinds;
  const auto note = [&](const AdminResult<api::ChangeInfo>& reply) { kinds.push_back(reply.error().kind); };
  bench.control.hold();
  for (const std::uint32_t tasks : {3, 4}) bench.control.admin().change({{.parallelism = tasks}, bench.job}, note);
  bench.control.is_leader = false;
  bench.control.lose();
  CHECK(kinds == std::vector{admin::Refusal::Kind::Unknown, admin::Refusal::Kind::Unavailable});
  CHECK(bench.ask("POST", R"({"parallelism": 3})").status == 503);
}

TEST_CASE("a change is withdrawn by its number, or the one that is under way, and saying so again does no harm") {
  Bench bench;
  for (const char* body : {R"({"parallelism": 3})", R"({"parallelism": 4})", R"({"parallelism": 1})"}) bench.change(body, 202);
  bench.change(R"({"pause": ["lines"]})", 200);
  bench.path = "/api/v1/jobs/1/withdraw";
  CHECK(bench.change(R"({"change": 2})", 202).message == "it was withdrawn");
  CHECK(bench.change("", 202).id == 1);
  CHECK(bench.change(R"({"change": 1})", 202).status == "undone");
  CHECK(bench.control.state().job(bench.job)->pending.size() == 1);
  CHECK(bench.refusal(R"({"change": 4})") == "change 4 (pause lines) is already done; make a new change to revert it");
  CHECK(bench.refusal(R"({"change": 5})") == "job 1 has no change 5");
  CHECK(bench.refusal(R"({"chnage": 3})") == "chnage: there is no such field");
  CHECK(bench.change("{}", 202).id == 3);
  CHECK(bench.refusal("{}") == "no change of job 1 is in progress");
}

TEST_CASE("a waiting change whose turn comes while it is withdrawn is given up as the one under way") {
  Bench bench;
  for (const char* body : {R"({"parallelism": 3})", R"({"parallelism": 4})"}) bench.change(body, 202);
  bench.control.hold();
  bench.control.admin().withdraw({.change = 2, .job = bench.job}, [](const auto& reply) { CHECK(reply.ok()); });
  bench.control.apply(command::EndChange{bench.job, 1, "no good", 1});
  bench.control.release();
  CHECK(bench.control.state().job(bench.job)->pending.empty());
}

TEST_CASE("what a running job takes in is done when it is answered") {
  Bench bench;
  const api::ChangeInfo made =
      bench.change(R"({"options": {"threshold": "5"}, "pause": ["lines"], "limits": {"lines": 2.5}, "checkpoint_interval_ms": 500})", 200);
  CHECK(made.status == "done");
  CHECK(made.what == "threshold=5, 'lines' at most 2.5/s, pause lines, checkpoint-interval=500ms");
  CHECK(bench.plan().options.at("threshold") == "5");
  CHECK(bench.plan().limits.at("lines") == 2.5);
  CHECK(bench.plan().paused.contains("lines"));
  bench.change(R"({"resume": ["lines"], "unlimited": ["lines"]})", 200);
  CHECK(bench.plan().limits.empty());
  CHECK(bench.plan().paused.empty());
}

TEST_CASE("operators of a chain get the same parallelism, and what cannot have it keeps its own") {
  Bench bench;
  JobShape& shape = *bench.control.live_job(bench.job).shape;
  shape.vertices[0].operators.push_back({3, "one file", GraphNode::Kind::Sink, 1});
  bench.change(R"({"operators": {"words": 3}})", 202);
  const PlanStep& step = bench.control.state().job(bench.job)->pending.front().step;
  CHECK(step.operators == std::map<std::string, std::uint32_t>{{"lines", 3}, {"words", 3}});
}

TEST_CASE("a change that is only tried says where the job's slots would be, and changes nothing") {
  Bench bench;
  const api::ChangeInfo tried = bench.change(R"({"parallelism": 3, "dry_run": true})", 200);
  CHECK(tried.status == "possible");
  CHECK(tried.nodes == std::vector<std::string>{"a", "a", "a"});
  CHECK(bench.refusal(R"({"parallelism": 5, "dry_run": true})") == "too few slots are free");
  CHECK(bench.control.state().job(bench.job)->pending.empty());
}

TEST_CASE("what cannot be is refused with what would do") {
  Bench bench;
  CHECK(bench.refusal("{}") == "nothing to change: the request sets neither the parallelism nor any other field");
  CHECK(bench.refusal(R"({"paralelism": 3})") == "paralelism: there is no such field");
  CHECK(bench.refusal(R"({"operators": {"wrods": 3}})") == "job 'wc' has no operator 'wrods'; did you mean 'words'?");
  CHECK(bench.refusal(R"({"pause": ["x"]})") == "job 'wc' has no source 'x'; it has lines");
  CHECK(bench.refusal(R"({"options": {"treshold": "5"}})") == "job 'wc' has no live option 'treshold'; did you mean 'threshold'?");
  CHECK(bench.refusal(R"({"options": {"threshold": "high"}})") == "option --threshold: 'high' is not a number");
  CHECK(bench.refusal(R"({"options": {"input": "/b"}})") ==
        "option 'input' is read when the job starts; weir upgrade 1 --set input=VALUE restarts it from its state");
  CHECK(bench.refusal(R"({"restart": true, "unset": ["inptu"]})") == "job 'wc' has no given option 'inptu'; did you mean 'input'?");
  CHECK(bench.refusal(R"({"moves": {"0": "z"}})") == "there is no node 'z'; there are a");
  CHECK(bench.refusal(R"({"moves": {"9": "a"}})").starts_with("job 'wc' has no task '9'; it has lines -> words (1/2), "));
  CHECK(bench.refusal(R"({"limits": {"lines": 0}})") ==
        "the rate of source 'lines' must be above 0 records per second; to stop it, pause it");
  CHECK(bench.refusal(R"({"checkpoint_interval_ms": 0})") == "the checkpoint interval must be longer than 0");
  bench.control.apply(command::EndJob{bench.job, 1, {}, 1});
  CHECK(bench.refusal(R"({"parallelism": 3})") == "job 1 has ended");
}

TEST_CASE("a node is told to end, and one that is not there cannot be") {
  Bench bench;
  CHECK(testing::ask(bench.control, "POST", "/api/v1/nodes/000000000000000a/drain").status == 202);
  CHECK(bench.control.has_left(0xa));
  CHECK(testing::ask(bench.control, "POST", "/api/v1/nodes/00000000000000ff/drain").status == 404);
}

TEST_CASE("the level of all nodes' logs is one that there is") {
  Bench bench;
  CHECK(testing::ask(bench.control, "POST", "/api/v1/log-level", R"({"level": "debug"})").status == 204);
  CHECK(bench.control.log_level == "debug");
  CHECK(testing::ask(bench.control, "POST", "/api/v1/log-level", R"({"level": "loud"})").status == 400);
}

}  // namespace
}  // namespace weir
