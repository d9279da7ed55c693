// The admin actor as CAF programs use it: for a job in the test's process, for one on real daemons, and in examples/admin/steering.cpp.
#include <doctest/doctest.h>

#include <atomic>
#include <fstream>
#include <future>
#include <mutex>
#include <sstream>

#include <caf/all.hpp>

#include <weir/admin/administered_job.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/node/certificates.hpp>
#include <weir/node/http_server.hpp>
#include <weir/weir.hpp>

#include "support/build_paths.hpp"
#include "support/count_rows.hpp"
#include "support/daemons.hpp"
#include "support/effort.hpp"
#include "support/fake_cluster_control.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;

namespace {

using States = std::vector<std::string>;

constexpr std::chrono::seconds kAdminPatience(120);  // bounds a hung run; no test waits for it to pass

States all_states() { return {"waiting", "preparing", "copying", "switching", "settling", "done"}; }

/// The test as an actor.
class AdminUser {
 public:
  caf::actor_system& system() { return system_; }

  /// `meanwhile` runs between the request and its answer.
  template <class Answer, class Message>
  Result<Answer, admin::Refusal> ask(const AdminActor& actor, const Message& message, const std::function<void()>& meanwhile = [] {}) {
    Result<Answer, admin::Refusal> result = admin::Refusal{};
    auto request = self_->request(actor, kAdminPatience, message);
    meanwhile();
    request.receive([&](const Answer& answer) { result = answer; }, [&](const caf::error& error) { result = admin::refusal_of(error); });
    return result;
  }
  template <class Message>
  api::ChangeInfo outcome(const AdminActor& actor, const Message& message) {
    return ask<api::ChangeInfo>(actor, message).or_throw();
  }
  void subscribe(const AdminActor& actor) { ask<api::ChangeList>(actor, admin::Subscribe{}).or_throw(); }
  void unsubscribe(const AdminActor& actor) { self_->send(actor, admin::Unsubscribe{}); }

  /// The next thing that it is told: "3 copying", or why its subscription has ended.
  std::string news(std::chrono::seconds limit = kAdminPatience) {
    std::string text;
    self_->receive([&](const admin::StateEntered& entered) { text = std::to_string(entered.change.id) + " " + entered.change.status; },
                   [&](const admin::SubscriptionEnded& ended) { text = ended.why; }, caf::after(limit) >> [] {});
    return text;
  }
  /// All that it has been told by now.
  States news_so_far() {
    States all;
    for (std::string one = news(0s); !one.empty(); one = news(0s)) all.push_back(one);
    return all;
  }

 private:
  caf::actor_system_config config_;
  caf::actor_system system_{config_};
  caf::scoped_actor self_{system_};
};

States numbered(std::uint64_t change, States states) {
  for (std::string& state : states) state.insert(0, std::to_string(change) + " ");
  return states;
}

/// A job whose one record in flight can be held up, and with it every checkpoint.
struct GatedTicks {
  std::atomic<bool> closed = false;
  std::atomic<bool> held = false;

  BuildPipeline code() {
    return [this](Pipeline& pipeline, const Options& /*options*/) {
      const auto pass = [this](std::int64_t /*tick*/) {
        if (closed) {
          held = true;
          held.notify_all();
          closed.wait(true);
        }
        return true;
      };
      pipeline.source("ticks", Generate<std::int64_t>{.record = [](std::int64_t n) { return n; }, .records_per_second = 1000, .splits = 4})
          .filter(pass)
          .key_by([](std::int64_t n) { return n % 10; })
          .count("count")
          .sink("nowhere", Blackhole{});
    };
  }
  void close() {
    closed = true;
    held.wait(false);
  }
  void open() {
    closed = false;
    closed.notify_all();
  }
};

/// The example's program.
class Steering {
 public:
  Steering(const testing::TemporaryDirectory& directory, const std::vector<std::string>& words)
      : said_(directory / "steering"), process_(testing::bin_dir() + "/steering", words, said_) {}

  void await_said(const std::string& text) {
    for (bool ended = false; said().find(text) == std::string::npos; ended = process_.wait_for(10ms).has_value())
      REQUIRE_MESSAGE(!ended, said());
  }
  /// The states that it has printed of a change, once it has ended with that change done.
  States states_of(std::uint64_t change) {
    CHECK_MESSAGE(process_.wait_for(kAdminPatience) == 0, said());
    CHECK_MESSAGE(said().ends_with("outcome of change " + std::to_string(change) + ": done\n"), said());
    States states;
    std::istringstream lines(said());
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with("change " + std::to_string(change) + " ")) states.push_back(line.substr(line.rfind(' ') + 1));
    }
    return states;
  }
  std::optional<int> status() { return process_.wait_for(kAdminPatience); }
  std::string said() const { return testing::content_of(said_); }

 private:
  std::filesystem::path said_;
  testing::Process process_;
};

/// Three daemons with certificates and a token, and slow_count with a worker on each.
struct GuardedCluster {
  testing::TemporaryDirectory directory;
  std::string ca = directory / "tls/ca.pem";
  std::string token = directory / "token";
  testing::Daemons nodes{directory / "cluster", std::vector<testing::DaemonSetup>(3), node_options(), {"--ca", ca, "--token-file", token}};
  std::uint64_t job = nodes.submit("slow_count", testing::count_job_on("3", "200ms", directory / "out.csv", 1'000'000'000));
  std::string id = std::to_string(job);

  GuardedCluster() { nodes.await_checkpoint(job, 0); }

  std::vector<std::string> node_options() const {
    (void)make_authority({.directory = directory / "ca"}).or_throw();
    (void)make_node_certificate({.authority = directory / "ca", .name = "node", .hosts = {"127.0.0.1"}, .directory = directory / "tls"})
        .or_throw();
    std::ofstream(token) << "token-of-this-test-alone-0123456789\n";
    return {
        "--slots",  "4", "--heartbeat",  "200ms", "--tls-certificate", directory / "tls/node.pem", "--tls-key", directory / "tls/node.key",
        "--tls-ca", ca,  "--token-file", token};
  }
  /// All nodes, this one first.
  std::string from(std::size_t node) const {
    return nodes.http(node) + "," + nodes.http((node + 1) % 3) + "," + nodes.http((node + 2) % 3);
  }
  std::vector<api::ChangeInfo> changes() {
    return api::from_json<api::ChangeList>(nodes.ask({"changes", id, "--json"})).or_throw().changes;
  }

  void stop_and_check(std::uint32_t parallelism) {
    CHECK(api::from_json<api::JobInfo>(nodes.ask({"job", id, "--json"})).or_throw().parallelism == parallelism);
    Admin::connect(id, {from(0), token, ca})->stop();
    const std::int64_t rows = testing::read_counts(directory / "out.csv").rows;
    CHECK(rows > 0);
    testing::check_counts(directory / "out.csv", rows);
  }
};

}  // namespace

TEST_CASE("the example's actor rescales a job in its own process, and is told each state") {
  const testing::TemporaryDirectory directory;
  CHECK(Steering(directory, {"4"}).states_of(1) == all_states());
  Steering refused(directory, {"0"});
  CHECK(refused.status() == 1);
  CHECK(refused.said().ends_with("error: the parallelism must be 1 or more\n"));
}

TEST_CASE("the example's actor is told each state, and gets its answer although the leader is killed while its change waits" *
          weir::testing::long_only()) {
  GuardedCluster cluster;
  const std::size_t leader = cluster.nodes.leader();
  cluster.nodes.ask({"upgrade", cluster.id, "--set", "keys=100", "--shadow", "1h", "--detach"});
  Steering steering(cluster.directory, {"4", "slow_count", cluster.from(leader), cluster.token, cluster.ca});
  steering.await_said("change 2 (parallelism 3 to 4): waiting");
  cluster.nodes.kill(leader);
  cluster.nodes.await_checkpoint(cluster.job, cluster.nodes.status(cluster.job).checkpoint + 1);
  CHECK(Admin::connect(cluster.id, {cluster.from(leader), cluster.token, cluster.ca})->changes().size() == 2);
  AdminUser user;
  const auto job = AdministeredJob::connect(user.system(), cluster.id, {cluster.from(leader), cluster.token, cluster.ca});
  CHECK(user.outcome(job->admin_actor(), admin::Withdraw{.change = 1}).status == "undone");
  CHECK(steering.states_of(2) == all_states());
  CHECK(cluster.changes().size() == 2);
  cluster.stop_and_check(4);
}

TEST_CASE("the example's actor is told each state, and gets its answer although the leader is killed while its change is prepared") {
  GuardedCluster cluster;
  const std::size_t leader = cluster.nodes.leader();
  REQUIRE(cluster.nodes.stop_worker(leader));  // the change cannot go on without it
  Steering steering(cluster.directory, {"4", cluster.id, cluster.from(leader), cluster.token, cluster.ca});
  steering.await_said("preparing");
  cluster.nodes.kill(leader);
  const States told = steering.states_of(1);
  CHECK(told == all_states());
  const auto changes = cluster.changes();
  REQUIRE(changes.size() == 1);
  CHECK(changes.front().states == told);
  cluster.stop_and_check(4);
}

TEST_CASE("a cluster's admin actor wants the token, and knows a request again under the next leader") {
  GuardedCluster cluster;
  AdminUser user;
  const std::size_t leader = cluster.nodes.leader();
  const std::string wrong = cluster.directory / "wrong";
  std::ofstream(wrong) << "another-token-of-this-test-0123456789\n";
  CHECK_THROWS_WITH(AdministeredJob::connect(user.system(), cluster.id, {cluster.from(leader), wrong, cluster.ca}),
                    doctest::Contains("rejected the token"));
  const auto job = AdministeredJob::connect(user.system(), cluster.id, {cluster.from(leader), cluster.token, cluster.ca});
  const admin::Change attach{{.attach = {{cluster.directory / "branch.jsonl", "count"}}, .token = "once"}};
  const api::ChangeInfo first = user.outcome(job->admin_actor(), attach);
  CHECK(first.status == "done");
  cluster.nodes.kill(leader);
  const api::ChangeInfo again = user.outcome(job->admin_actor(), attach);
  CHECK(again.id == first.id);
  CHECK(again.states == first.states);
  CHECK(user.ask<api::ChangeList>(job->admin_actor(), admin::List{}).or_throw().changes.size() == 1);
  CHECK(user.ask<api::ChangeList>(job->admin_actor(), admin::List{99}).error().kind == admin::Refusal::Kind::NoSuchJob);
}

TEST_CASE("a change whose answer is lost with the leader is asked for again, and made once" * weir::testing::long_only()) {
  std::mutex mutex;
  testing::FakeClusterControl control;
  const JobId id = control.running_job("wc");
  int answers_to_lose = 2;
  HttpServerOptions options;
  options.address = "127.0.0.1:0";
  options.routes.ask = [&](const std::shared_ptr<AdminCall>& call) {
    const std::lock_guard lock(mutex);
    const testing::AdminAnswer answer = testing::ask(control, call->method, call->path, call->body);
    if (call->method == "POST" && answers_to_lose-- > 0) call->answer(504, R"({"error":"the leader was lost"})");
    else call->answer(answer.status, answer.body);
  };
  const auto server = HttpServer::start(std::move(options)).or_throw();
  const std::string node = "127.0.0.1:" + std::to_string(server->port());
  const auto job = Admin::connect("wc", {.node = node});
  CHECK(job->change({.pause = {"lines"}}).id == 1);
  CHECK(job->changes().size() == 1);

  std::unique_lock lock(mutex);
  CHECK(answers_to_lose == -1);
  answers_to_lose = 1;
  lock.unlock();
  const auto hasty = Admin::connect(std::to_string(id), {.node = node, .patience = Duration(0)});
  CHECK_THROWS_WITH(hasty->change({.resume = {"lines"}, .token = "mine"}),
                    "the leader was lost; to make the change at most once, retry with the token mine");
  CHECK(hasty->change({.resume = {"lines"}, .token = "mine"}).id == 2);
  CHECK(job->changes().size() == 2);
}

TEST_CASE("a subscriber is told the states of changes that others ask for, until it unsubscribes or the job's handle goes") {
  AdminUser user;
  GatedTicks ticks;
  auto job = AdministeredJob::start(user.system(), "ticks", ticks.code());
  const AdminActor actor = job->admin_actor();
  user.subscribe(actor);
  user.subscribe(actor);
  CHECK(job->change({.parallelism = 2}).states == all_states());
  CHECK(user.news_so_far() == numbered(1, all_states()));
  CHECK(user.outcome(actor, admin::Change{{.bundle = job->upload(ticks.code())}}).what == "upgrade");
  CHECK(user.news_so_far() == numbered(2, all_states()));
  user.unsubscribe(actor);
  job->change({.pause = {"ticks"}});
  CHECK(user.news_so_far().empty());
  user.subscribe(actor);
  job.reset();
  CHECK(user.news() == "the admin actor has ended");
  CHECK(user.ask<api::ChangeList>(actor, admin::List{}).error().message == "the admin actor has ended");
}

TEST_CASE("a subscriber that ends is let go") {
  AdminUser user;
  GatedTicks ticks;
  const auto job = AdministeredJob::start(user.system(), "ticks", ticks.code());
  caf::actor_addr subscriber;
  {
    const caf::scoped_actor passing(user.system());
    passing->request(job->admin_actor(), kAdminPatience, admin::Subscribe{})
        .receive([](const api::ChangeList&) {}, [](const caf::error&) { FAIL("the subscription was refused"); });
    subscriber = passing.address();
  }
  CHECK(job->change({.parallelism = 2}).status == "done");
  CHECK(!caf::actor_cast<caf::strong_actor_ptr>(subscriber));
}

TEST_CASE("changes of a job in this process wait for each other, and can be withdrawn") {
  AdminUser user;
  GatedTicks ticks;
  const auto job = AdministeredJob::start(user.system(), "ticks", ticks.code(), {.threads = 3});
  const AdminActor actor = job->admin_actor();
  user.subscribe(actor);
  ticks.close();
  for (const std::uint32_t tasks : {2, 3, 4}) user.outcome(actor, admin::Change{.request = {.parallelism = tasks}, .detach = true});
  for (std::string told; told != "1 copying";) REQUIRE(!(told = user.news()).empty());
  CHECK(user.ask<api::ChangeInfo>(actor, admin::Change{{.parallelism = 5, .alone = true}}).error().message ==
        "change 1 of job 1 'ticks' (parallelism 1 to 2) is still in progress");
  CHECK(user.outcome(actor, admin::Change{{.limits = {{"ticks", 500}}}}).status == "done");
  CHECK(user.outcome(actor, admin::Withdraw{.change = 2}).states == States{"waiting", "undone"});
  const api::ChangeInfo first = user.outcome(actor, admin::Withdraw{});
  CHECK(first.id == 1);
  CHECK(first.message == "it was withdrawn");
  ticks.open();
  for (std::string told; told != "3 done";) REQUIRE(!(told = user.news()).empty());
  CHECK(user.ask<api::ChangeInfo>(actor, admin::Withdraw{}).error().message == "no change of job 'ticks' is in progress");
  job->stop();
}

TEST_CASE("the admin actor goes on when a client has no handler for its answer") {
  AdminUser user;
  GatedTicks ticks;
  const auto job = AdministeredJob::start(user.system(), "ticks", ticks.code());
  std::promise<void> told_done;
  const auto careless = user.system().spawn([&told_done, actor = job->admin_actor()](caf::event_based_actor* self) -> caf::behavior {
    self->send(actor, admin::Subscribe{});
    self->send(actor, admin::Change{.request = {.parallelism = 2}, .detach = true});
    return {[&told_done, self](const admin::StateEntered& entered) {
      if (entered.change.status != "done") return;
      told_done.set_value();
      self->quit();
    }};
  });
  CHECK(told_done.get_future().wait_for(kAdminPatience) == std::future_status::ready);
  CHECK(user.outcome(job->admin_actor(), admin::Change{{.parallelism = 3}}).status == "done");
  caf::anon_send_exit(careless, caf::exit_reason::user_shutdown);
}

TEST_CASE("an option that is set during an upgrade is checked against the new code") {
  AdminUser user;
  GatedTicks ticks;
  const BuildPipeline with_option = [&](Pipeline& pipeline, const Options& options) {
    (void)options.live<std::int64_t>("mark", {.fallback = "0"});
    ticks.code()(pipeline, options);
  };
  const auto job = AdministeredJob::start(user.system(), "ticks", with_option, {.threads = 3});
  const AdminActor actor = job->admin_actor();
  ticks.close();
  user.outcome(actor, admin::Change{.request = {.bundle = job->upload(ticks.code())}, .detach = true});
  const auto set = user.ask<api::ChangeInfo>(actor, admin::Change{{.options = {{"mark", "7"}}}}, [&] {
    CHECK(job->changes().size() == 1);
    ticks.open();
  });
  REQUIRE(!set);
  CHECK_MESSAGE(set.error().message.find("mark") != std::string::npos, set.error().message);
  CHECK(job->changes().front().status == "done");
  CHECK(job->change({.restart = true}).status == "done");
}

TEST_CASE("what a job's code has captured outlives the job's functions") {
  std::atomic<int> outlived = 0;
  auto table = std::make_shared<int>(0);  // owned by the code alone, once that is made
  BuildPipeline code = [&outlived, table = std::move(table)](Pipeline& pipeline, const Options& /*options*/) {
    const std::shared_ptr<void> witness(nullptr, [&outlived, seen = std::weak_ptr(table)](void*) { outlived += seen.expired() ? 1 : 0; });
    pipeline.source("ticks", Generate<std::int64_t>{.record = [](std::int64_t n) { return n; }, .records_per_second = 1000})
        .filter([witness](std::int64_t /*tick*/) { return true; })
        .sink("nowhere", Blackhole{});
  };
  Admin::start("ticks", std::move(code)).reset();
  CHECK(outlived == 0);
}
