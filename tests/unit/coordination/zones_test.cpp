// Replicas, repairs and votes in every assignment of zones to six nodes, and the default number of replicas.
#include <doctest/doctest.h>

#include <weir/coordination/copy_plan.hpp>
#include <weir/coordination/placement.hpp>
#include <weir/coordination/vote_keeper.hpp>

#include "support/checkpoint_samples.hpp"

using namespace weir;

namespace {

using ZonedIds = std::set<std::uint64_t>;

std::vector<ZoneLabels> all_zone_labels() {
  std::vector<ZoneLabels> all(729);
  for (std::size_t number = 0; number < all.size(); ++number) {
    for (std::size_t node = 1, digits = number; node <= 6; ++node, digits /= 3) all[number][node] = std::to_string(digits % 3);
  }
  return all;
}

template <class Nodes>
std::map<std::string, std::size_t> nodes_per_zone(const ZoneLabels& zones, const Nodes& nodes) {
  std::map<std::string, std::size_t> counts;
  for (const std::uint64_t node : nodes) ++counts[zones.at(node)];
  return counts;
}

ZonedIds settled_voters(VotersInSight seen) {
  VoteKeeper keeper(VoteKeeperOptions{});
  for (int steps = 0;; ++steps) {
    REQUIRE(steps < 10);
    const VoteChanges step = keeper.look(seen, {});
    if (step == VoteChanges{}) return seen.voters;
    seen.voters.insert(step.admit.begin(), step.admit.end());
    for (const VoterId voter : step.remove) seen.voters.erase(voter);
  }
}

}  // namespace

TEST_CASE("replicas cover as many zones as they can, also if the writer keeps none") {
  for (const ZoneLabels& zones : all_zone_labels()) {
    for (const ZonedIds& usable : {ZonedIds{1, 2, 3, 4, 5, 6}, ZonedIds{2, 3, 4, 5}}) {
      for (const std::uint32_t copies : {2U, 3U}) {
        const auto chosen = keepers(7, 1, usable, copies, zones);
        CHECK(ZonedIds(chosen.begin(), chosen.end()).size() == copies);
        CHECK(nodes_per_zone(zones, chosen).size() == std::min<std::size_t>(copies, nodes_per_zone(zones, usable).size()));
      }
    }
  }
}

TEST_CASE("all nodes keep equally many replicas if the zones are of equal size, or only one node has a label") {
  const ZonedIds all{1, 2, 3, 4, 5, 6};
  for (const ZoneLabels& zones : {ZoneLabels{{1, "a"}, {2, "a"}, {3, "a"}, {4, "b"}, {5, "b"}, {6, "b"}}, ZoneLabels{{4, "a"}}}) {
    for (JobId job = 1; job < 20; ++job) {
      ZonedIds targets;
      for (const ClusterNodeId node : all) targets.insert(replicas(job, node, all, 2, zones).at(0));
      CHECK(targets == all);
    }
  }
}

TEST_CASE("a repair copies a part to another zone if all of its replicas share one") {
  const ZonedIds all{1, 2, 3, 4, 5, 6};
  const Manifest manifest = testing::sample_manifest(1, {testing::part_of({1, 2, 0, 0}, 100)});
  for (const ZoneLabels& zones : all_zone_labels()) {
    const CopyPlan plan = plan_copies(1, {manifest, {{1, "1"}, {2, "1"}}, all, all, 2, zones});
    const bool is_exposed = zones.at(1) == zones.at(2) && nodes_per_zone(zones, all).size() > 1;
    CHECK(plan.lots.size() == (is_exposed ? 1 : 0));
    for (const auto& target : plan.lots) CHECK(zones.at(target.first) != zones.at(1));
  }
}

TEST_CASE("votes move until no spare node would spread them better, and the leader keeps its own") {
  for (const ZoneLabels& zones : all_zone_labels()) {
    for (const ZonedIds& up : {ZonedIds{1, 2, 3, 4}, ZonedIds{1, 2, 3, 4, 5, 6}}) {
      const ZonedIds voters = settled_voters({.leader = 1, .voters = {up.begin(), std::prev(up.end())}, .up = up, .zones = zones});
      CHECK(voters.size() == up.size() - 1);
      CHECK(voters.contains(1));
      auto counts = nodes_per_zone(zones, voters);
      const VoterId spare = *std::ranges::find_if(up, [&](VoterId node) { return !voters.contains(node); });
      for (const VoterId voter : voters) CHECK(counts[zones.at(voter)] <= counts[zones.at(spare)] + 1);
    }
  }
}

TEST_CASE("no vote moves between zones while a voter is down") {
  const ZoneLabels zones{{1, "a"}, {2, "a"}, {4, "b"}};
  CHECK(settled_voters({.leader = 1, .voters = {1, 2, 3}, .up = {1, 2, 4}, .zones = zones}) == ZonedIds{1, 2, 3});
}

TEST_CASE("the default replication follows the voters, and an explicit one does not") {
  ClusterState state;
  JobSpec by_default;
  by_default.replication_follows_quorum = true;
  for (ClusterNodeId node = 1; node <= 9; ++node) {
    const auto role = node == 2 ? ClusterNode::Role::WorkerOnly : ClusterNode::Role::Eligible;
    state.apply(command::AdmitNode{{node, "n", std::to_string(node), "", role}}).or_throw();
    CHECK(replication_factor(by_default, state) == (node < 6 ? 2 : 3));
    CHECK(replication_factor(JobSpec(), state) == 2);
  }
}
