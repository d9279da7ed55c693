// Changes drawn at random, one after the other, of a job under load on three real nodes.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include <weir/node/api_types.hpp>

#include "support/count_rows.hpp"
#include "support/daemons.hpp"
#include "support/seeds.hpp"
#include "support/temporary_directory.hpp"

namespace weir::testing {

class RandomChanges {
 public:
  enum class Victim : std::uint8_t { Worker, Follower, Leader };

  RandomChanges() : job_(nodes_.submit("slow_count", count_job_on("3", "200ms", directory_ / "out.csv", 1'000'000'000))) {
    nodes_.await_checkpoint(job_, 0);
  }

  /// All of them are done, and the job never restarts.
  void undisturbed(int changes) {
    for (int number = 0; number < changes; ++number) {
      const api::ChangeInfo change = await(ask(), "done");
      REQUIRE_MESSAGE(change.status == "done", change.what, ": ", change.message);
    }
    CHECK(read<api::JobInfo>({"job", id()}).restarts == 0);
  }

  /// kill -9 as soon as a change is seen in this state, or in a later one: the job then runs by the old plan or by the new.
  void with_kill(Victim victim, const std::string& state) {
    const std::uint32_t before = read<api::JobInfo>({"job", id()}).parallelism;
    const std::size_t leader = nodes_.leader();
    const std::size_t node = victim == Victim::Leader ? leader : (leader + 1 + pick(2)) % 3;
    const std::uint64_t number = ask();
    await(number, state);
    if (victim == Victim::Worker) {
      for (std::size_t next = 0; next < 3 && !nodes_.kill_worker((node + next) % 3); ++next) {}
    } else {
      nodes_.kill(node);
      nodes_.start(node);
      nodes_.await_up(3);
    }
    const api::ChangeInfo change = await(number, "done");
    REQUIRE(!nodes_.await_checkpoint(job_, nodes_.status(job_).checkpoint + 1).ended());
    CHECK(read<api::JobInfo>({"job", id()}).parallelism == (change.status == "done" ? parallelism_.value_or(before) : before));
  }

  /// The job is given an end that it has not reached, and must then have every row once.
  void finish() {
    nodes_.ask({"pause", id()});
    nodes_.await_checkpoint(job_, nodes_.status(job_).checkpoint + 2);
    const std::int64_t records = 2 * read_counts(directory_ / "out.csv").rows + 100'000;
    nodes_.ask({"upgrade", id(), "--set", "count=" + std::to_string(records), "--set", "rate=0"});
    nodes_.ask({"resume", id()});
    const JobStatus end = nodes_.await_end(job_);
    CHECK_MESSAGE(end.status == "finished", end.message);
    check_counts(directory_ / "out.csv", records);
  }

 private:
  std::string id() const { return std::to_string(job_); }
  std::uint32_t pick(std::uint32_t choices) { return static_cast<std::uint32_t>(random_() % choices); }

  template <class T>
  T read(std::vector<std::string> words) {
    words.emplace_back("--json");
    return api::from_json<T>(nodes_.ask(std::move(words))).or_throw();
  }

  std::uint64_t ask() {
    const std::uint32_t tasks = 1 + pick(5);
    const std::vector<std::vector<std::string>> all = {
        {"rescale", id(), std::to_string(tasks)},
        {"rescale", id(), "count", std::to_string(tasks)},
        {"rescale", id(), "numbers", std::to_string(tasks)},
        {"move", id(), std::to_string(pick(3)), read<api::NodeList>({"nodes"}).nodes.at(pick(3)).name},
        {"rebalance", id()},
        {"upgrade", id(), Daemons::bundle("slow_count")}};
    const std::uint32_t kind = pick(static_cast<std::uint32_t>(all.size()));
    parallelism_ = kind == 0 ? std::optional(tasks) : std::nullopt;
    std::vector<std::string> words = all[kind];
    words.emplace_back("--detach");
    return read<api::ChangeInfo>(words).id;
  }

  api::ChangeInfo await(std::uint64_t number, const std::string& state) {
    const std::vector<std::string> order = {"waiting", "preparing", "copying", "switching", "settling", "done", "undone"};
    for (;;) {
      const auto changes = read<api::ChangeList>({"changes", id()}).changes;
      const auto change = std::ranges::find(changes, number, &api::ChangeInfo::id);
      REQUIRE(change != changes.end());
      if (std::ranges::find(order, change->status) >= std::ranges::find(order, state)) return *change;
    }
  }

  std::mt19937_64 random_{Seeds(1).first};
  TemporaryDirectory directory_;
  Daemons nodes_{directory_ / "cluster", 3, {"--slots", "5", "--node-timeout", "3s", "--heartbeat", "200ms"}};
  std::uint64_t job_;
  std::optional<std::uint32_t> parallelism_;  // of the job, if the last change is one of that
};

}  // namespace weir::testing
