// What the admin actor tells those who wait for a change or subscribe, however seldom it looks and whatever it is shown.
#include <doctest/doctest.h>

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include <weir/actors/change_watch.hpp>

using namespace weir;

namespace {

using Lines = std::vector<std::string>;

api::ChangeInfo change_in(std::uint64_t id, Lines states) {
  api::ChangeInfo change{.id = id, .what = "a change", .status = states.back(), .states = std::move(states)};
  if (change.status == "done" || change.status == "undone") change.ended_ms = 1;
  return change;
}

/// The test is the service: it accepts every change as `accepted`, and answers lists when it chooses to.
struct WatchBench final : AdminService {
  static constexpr JobId kJob = 7;

  ChangeWatch watch{*this};
  api::ChangeInfo accepted = change_in(1, {"waiting"});
  std::deque<AdminReply<api::ChangeList>> lists;
  Lines said;

  void change(const admin::Change&, AdminReply<api::ChangeInfo> reply) override { reply(accepted); }
  void withdraw(const admin::Withdraw&, AdminReply<api::ChangeInfo> reply) override { reply(accepted); }
  void propose(const command::ChangeJob&, AdminReply<api::ChangeInfo> reply) override { reply(accepted); }
  void list(const admin::List&, AdminReply<api::ChangeList> reply) override { lists.push_back(std::move(reply)); }

  void answer(AdminResult<api::ChangeList> list) {
    REQUIRE(!lists.empty());
    const auto reply = std::move(lists.front());
    lists.pop_front();
    reply(std::move(list));
  }
  /// What clients are told when the watch sees these changes, newest first.
  Lines shows(std::vector<api::ChangeInfo> changes) {
    if (lists.empty()) watch.look(kJob);
    answer(api::ChangeList{std::move(changes)});
    return std::exchange(said, {});
  }
  void ask(const admin::Change& change = {.job = kJob}) {
    watch.change(change, [this](const auto& outcome) { said.push_back(outcome ? "outcome " + outcome->status : outcome.error().message); });
  }
  void subscribe(std::vector<api::ChangeInfo> so_far = {}) {
    const auto entered = [this](const admin::StateEntered& news) {
      CHECK(news.change.states.back() == news.change.status);
      CHECK(news.change.ended_ms.has_value() == news.change.status.ends_with("done"));
      said.push_back(std::to_string(news.change.id) + " " + news.change.status);
    };
    watch.subscribe(kJob, {1, entered, [this](const admin::SubscriptionEnded& ended) { said.push_back("ended: " + ended.why); }},
                    [](const auto&) {});
    answer(api::ChangeList{std::move(so_far)});
  }
};

}  // namespace

TEST_CASE("a subscriber is told every state between two looks, each once, and the last one before the outcome") {
  WatchBench bench;
  bench.subscribe();
  bench.ask();
  CHECK(bench.shows({change_in(1, {"waiting", "preparing", "copying"})}) == Lines{"1 waiting", "1 preparing", "1 copying"});
  CHECK(bench.shows({change_in(1, {"waiting", "preparing", "copying"})}).empty());
  CHECK(bench.shows({change_in(2, {"waiting", "done"}), change_in(1, {"waiting", "preparing", "copying", "preparing", "undone"})}) ==
        Lines{"1 preparing", "1 undone", "outcome undone", "2 waiting", "2 done"});
}

TEST_CASE("a subscriber is not told what happened before it subscribed") {
  WatchBench bench;
  const api::ChangeInfo old = change_in(1, {"waiting", "done"});
  bench.subscribe({change_in(2, {"waiting", "preparing"}), old});
  CHECK(bench.shows({change_in(2, {"waiting", "preparing", "copying"}), old}) == Lines{"2 copying"});
}

TEST_CASE("an outdated list repeats no state and fails no request") {
  WatchBench bench;
  bench.subscribe();
  bench.ask();
  bench.shows({change_in(1, {"waiting", "preparing"})});
  CHECK(bench.shows({}).empty());
  CHECK(bench.shows({change_in(1, {"waiting"})}).empty());
  CHECK(bench.shows({change_in(1, {"waiting", "preparing", "done"})}) == Lines{"1 done", "outcome done"});
}

TEST_CASE("news that comes while a list is on its way causes one more look") {
  WatchBench bench;
  bench.ask();
  bench.watch.look(WatchBench::kJob);
  bench.watch.look(WatchBench::kJob);
  CHECK(bench.lists.size() == 1);
  bench.shows({change_in(1, {"waiting"})});
  CHECK(bench.lists.size() == 1);
  CHECK(bench.shows({change_in(1, {"waiting", "done"})}) == Lines{"outcome done"});
  CHECK(!bench.watch.is_watching());
}

TEST_CASE("a detached change and a dry run are answered at once, and not watched") {
  WatchBench bench;
  bench.ask({.job = WatchBench::kJob, .detach = true});
  bench.accepted = {.what = "a change", .status = "possible"};
  bench.ask({.request = {.dry_run = true}, .job = WatchBench::kJob});
  CHECK(bench.said == Lines{"outcome waiting", "outcome possible"});
  CHECK(!bench.watch.is_watching());
}

TEST_CASE("a request whose change is forgotten is told so") {
  WatchBench bench;
  bench.ask();
  CHECK(bench.shows({change_in(101, {"waiting", "done"})}) == Lines{"change 1 has ended, and its outcome is no longer recorded"});
}

TEST_CASE("a subscription outlasts a cluster without a leader, but not its job") {
  WatchBench bench;
  bench.subscribe();
  bench.ask();
  bench.answer(admin::Refusal{{"no leader"}, admin::Refusal::Kind::Unavailable});
  CHECK(bench.shows({change_in(1, {"waiting", "done"})}) ==
        Lines{"1 waiting", "change 1 was accepted, but its outcome is not known: no leader", "1 done"});
  bench.watch.look(WatchBench::kJob);
  bench.answer(admin::Refusal{{"there is no job 7"}, admin::Refusal::Kind::NoSuchJob});
  CHECK(bench.said == Lines{"ended: there is no job 7"});
  CHECK(!bench.watch.is_watching());
}

TEST_CASE("a job without a pending change is polled seldom, and not at all once its subscriber is dropped") {
  WatchBench bench;
  bench.subscribe();
  for (int poll = 1; poll < 10; ++poll) bench.watch.poll();
  CHECK(bench.lists.empty());
  bench.watch.poll();
  bench.answer(api::ChangeList{{change_in(1, {"waiting"})}});
  bench.watch.poll();
  bench.answer(api::ChangeList{{change_in(1, {"waiting"})}});
  bench.watch.drop(1);
  CHECK(!bench.watch.is_watching());
}
