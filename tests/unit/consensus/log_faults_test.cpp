// The log under partial failures, in virtual time. The election timeout is 100 ms, a tenth of a node's.
#include <doctest/doctest.h>

#include <algorithm>

#include <weir/consensus/log_warnings.hpp>

#include "support/log_cluster.hpp"

using namespace weir;
using weir::testing::LogCluster;
using Disk = LogCluster::Disk;

namespace {

bool commits(LogCluster& cluster) {
  const auto& proposed = cluster.propose(cluster.await_leader(), "at " + std::to_string(cluster.now_ms()));
  return cluster.run_until([&] { return proposed.outcome.has_value(); }) && proposed.outcome->applied();
}

/// Node 0 leads.
void make_with_disks(LogCluster& cluster, std::size_t nodes) {
  cluster.simulates_disks = true;
  cluster.make(nodes);
  REQUIRE(commits(cluster));
  cluster.run_for(50);
  REQUIRE(cluster.leader() == 0);
}

VoterProgress progress_of(LogCluster& cluster, std::size_t node) {
  const auto voters = cluster[cluster.await_leader()].server->status().voters;
  const auto found = std::ranges::find(voters, cluster[node].id, [](const VoterProgress& one) { return one.voter.id; });
  REQUIRE(found != voters.end());
  return *found;
}

}  // namespace

TEST_CASE("slow syncs are reported, depose no leader and prevent no election") {
  const std::vector<std::vector<std::uint64_t>> cases{{160, 160, 160}, {320, 0, 0}, {0, 320, 0}, {0, 1000, 120}, {1000, 900, 1100}};
  for (std::uint64_t seed = 0; seed < 3 * cases.size(); ++seed) {
    CAPTURE(seed);
    LogCluster cluster(seed);
    make_with_disks(cluster, 3);
    const Leadership before = cluster[0].leadership;
    for (std::size_t i = 0; i < 3; ++i) cluster[i].sync_ms = cases[seed % cases.size()][i];
    for (int i = 0; i < 4; ++i) CHECK(commits(cluster));
    cluster.run_for(2500);
    CHECK(cluster[0].leadership == before);
    for (std::size_t i = 0; i < 3; ++i) CHECK(progress_of(cluster, i).sync_time >= Duration(cluster[i].sync_ms));
    cluster.kill(0);
    CHECK(commits(cluster));
    CHECK(cluster[1].leadership.term <= before.term + 3);
  }
}

TEST_CASE("a voter with a slow disk is added to a busy cluster") {
  LogCluster cluster(1);
  make_with_disks(cluster, 1);
  const std::size_t added = cluster.add_node();
  cluster[added].sync_ms = 320;
  cluster.join(added);
  const auto outcome = cluster.add_voter(0, added);
  for (int i = 0; i < 100 && !outcome->has_value(); ++i) {
    cluster.propose(0, std::to_string(i));
    cluster.run_for(50);
  }
  CHECK(*outcome == Outcome());
}

TEST_CASE("a member with a full or hung disk gives up the leadership, is reported, and resumes") {
  for (const Disk fault : {Disk::Full, Disk::Hung}) {
    for (const std::size_t node : {0, 1}) {
      CAPTURE(node);
      LogCluster cluster(2);
      make_with_disks(cluster, 3);
      cluster[node].disk = fault;
      CHECK(commits(cluster));
      cluster.run_for(600);
      REQUIRE(cluster.leader().has_value());
      CHECK(cluster[node].leadership.standing == Standing::Follower);
      CHECK(cluster[node].leadership.leader == cluster[*cluster.leader()].leadership.leader);
      CHECK(commits(cluster));
      cluster.run_for(1100);
      CHECK_FALSE(progress_of(cluster, node).replicating);
      CHECK(progress_of(cluster, 2).replicating);
      CHECK_FALSE(log_disk_problem(cluster[node].server->status()).empty());
      cluster[node].disk = Disk::Working;
      cluster.run_for(200);
      CHECK(progress_of(cluster, node).replicating);
      cluster.kill(2);
      CHECK(commits(cluster));
    }
  }
}

TEST_CASE("a cluster resumes after all of its disks were full") {
  LogCluster cluster(3);
  make_with_disks(cluster, 3);
  for (std::size_t i = 0; i < 3; ++i) cluster[i].disk = Disk::Full;
  const auto& pending = cluster.propose(0, "pending");
  cluster.run_for(1000);
  CHECK_FALSE(pending.outcome.has_value());
  CHECK(cluster.propose(0, "refused").outcome == Outcome{Fate::Refused, "the disk is full"});
  for (std::size_t i = 0; i < 3; ++i) cluster[i].disk = Disk::Working;
  cluster.run_for(500);
  CHECK(commits(cluster));
  cluster.check_proposals();
}

TEST_CASE("elections end under every set of one-way cuts that leaves two of three members connected") {
  for (unsigned cuts = 0; cuts < 64; ++cuts) {  // two bits for each pair of members
    if ((cuts & 3) != 0 && (cuts & 12) != 0 && (cuts & 48) != 0) continue;
    CAPTURE(cuts);
    LogCluster cluster(cuts);
    make_with_disks(cluster, 3);
    for (std::size_t i = 0; i < 3; ++i) {
      if ((cuts >> (2 * i) & 1) != 0) cluster[i].unreachable.insert((i + 1) % 3);
      if ((cuts >> (2 * i) & 2) != 0) cluster[(i + 1) % 3].unreachable.insert(i);
    }
    cluster.run_for(1500);
    CHECK(commits(cluster));
    const Leadership settled = cluster[cluster.await_leader()].leadership;
    cluster.run_for(1000);
    for (std::size_t i = 0; i < 3; ++i) cluster[i].unreachable.clear();
    cluster.run_for(300);
    CHECK(cluster[cluster.await_leader()].leadership == settled);
  }
}

TEST_CASE("a command to an idle cluster does not wait for a heartbeat") {
  LogCluster cluster(4, {.longest_delay_ms = 0});
  cluster.make(3);
  for (int i = 0; i < 10; ++i) {
    cluster.run_for(50);
    const auto& proposed = cluster.propose(0, std::to_string(i));
    cluster.run_for(1);
    CHECK(proposed.outcome == Outcome());
  }
}

TEST_CASE("each problem of the log is logged when it begins and when it ends") {
  const std::vector<std::pair<LogStatus, std::string>> problems{
      {{.failure = "no space"}, "the cluster's log has failed on this node: no space; it resumes when a write succeeds"},
      {{.pending_sync_age = Duration(1200)}, "this node's disk is slow: a sync of the cluster's log has taken 1200 ms so far"},
      {{.voters = {{.voter = {1, "a:1"}, .replicating = false}}},
       "the voter at a:1 does not replicate the cluster's log; check that node and its disk"}};
  const LogStatus healthy{.voters = {{.voter = {1, "a:1"}}}, .syncs = 100};
  for (const auto& [status, text] : problems) {
    LogWarnings warnings;
    CHECK(warnings.update(status).at(0).text == text);
    CHECK(warnings.update(status).empty());
    CHECK_FALSE(warnings.update(healthy).at(0).is_problem);
    CHECK(warnings.update(healthy).empty());
  }
}
