#include <doctest/doctest.h>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/job_evidence.hpp>
#include <weir/coordination/quarantine.hpp>
#include <weir/coordination/store_deadlines.hpp>

using namespace weir;

namespace {

using NodeSet = Quarantine::Nodes;
using FaultKind = NodeFault::Kind;

/// Four nodes that probe their disks at different times. Node 1 leads.
struct ProbedCluster {
  struct Disk {
    Duration sync{0};
    std::uint64_t bytes_per_tick = 0;
    std::uint64_t stored = 0;
    std::optional<ProcessingTime> began;
    DiskWatch watch;
  };

  ProbedCluster() {
    for (const ClusterNodeId node : all) {
      disks[node].sync = 0s;
      unheard[node] = {};
      run(500ms);
    }
  }

  void run(Duration time) {
    for (const ProcessingTime end = now + time; now < end; now = now + Duration(250)) {
      for (auto& [node, disk] : disks) {
        if (disk.began && now - *disk.began >= disk.sync) {
          disk.began.reset();
          disk.watch.on_probed({});
        }
        disk.watch.on_stored(disk.stored += disk.bytes_per_tick);
        if (disk.watch.tick(now)) disk.began = now;
        quarantine.on_report(node, disk.watch.report(), now);
      }
      quarantine.review(unheard, now);
    }
  }

  NodeSet usable(JobId job = 1, ClusterNodeId from = 0) const { return quarantine.usable(job, all, from); }

  NodeSet all{1, 2, 3, 4};
  ProcessingTime now;
  std::map<ClusterNodeId, Disk> disks;
  std::map<ClusterNodeId, NodeSet> unheard;
  Quarantine quarantine{1};
};

}  // namespace

TEST_CASE("a hung disk is quarantined, and is held twice as long each time it fails again") {
  ProbedCluster cluster;
  for (const Duration hold : {10s, 20s, 40s}) {
    cluster.disks[3].sync = 1h;
    cluster.run(8s);
    CHECK(cluster.usable() == NodeSet{1, 2, 4});
    cluster.disks[3].sync = 0s;
    cluster.run(hold - 1s);
    CHECK(cluster.usable() == NodeSet{1, 2, 4});
    cluster.run(3s);
    CHECK(cluster.usable() == cluster.all);
  }
  CHECK_FALSE(cluster.quarantine.next_event());
}

TEST_CASE("a full disk that then fails is reported again, since its replicas must now be replaced") {
  ProbedCluster cluster;
  const auto changes_after = [&](const DiskReport& report) {
    cluster.quarantine.on_report(3, report, cluster.now);
    cluster.quarantine.review(cluster.unheard, cluster.now);
    return cluster.quarantine.take_changes().size();
  };
  CHECK(changes_after({.error = "full", .details = {.code = error_codes::kDiskFull}}) == 1);
  CHECK(changes_after({.error = "broken"}) == 1);
  CHECK(changes_after({.error = "broken"}) == 0);
}

TEST_CASE("a slow disk is quarantined only while the others are fast") {
  ProbedCluster cluster;
  cluster.disks[1].sync = 1500ms;
  cluster.run(10s);
  CHECK(cluster.quarantine.responsive(cluster.all) == NodeSet{2, 3, 4});
  for (auto& [node, disk] : cluster.disks) disk.sync = 1500ms;
  cluster.run(20s);
  CHECK(cluster.quarantine.empty());
}

TEST_CASE("disks that slow down and recover together are never quarantined") {
  for (const Duration sync : {750ms, 1500ms, 4000ms, 9000ms, 100'000ms}) {
    ProbedCluster cluster;
    for (auto& [node, disk] : cluster.disks) disk.sync = sync;
    cluster.run(60s);
    cluster.quarantine.add({FaultKind::Store, 2, 0, 1, {"overdue", error_codes::kDiskTimeout}}, cluster.now);
    for (auto& [node, disk] : cluster.disks) disk.sync = 0s;
    cluster.run(10s);
    CHECK_MESSAGE(cluster.quarantine.take_changes().empty(), sync.count());
  }
}

TEST_CASE("neither a large checkpoint nor a pause of the node quarantines a disk") {
  ProbedCluster cluster;
  cluster.disks[2].sync = 20s;
  cluster.disks[2].bytes_per_tick = 8 << 20;
  cluster.run(120s);
  CHECK(cluster.quarantine.take_changes().empty());
  DiskWatch paused;
  REQUIRE(paused.tick(cluster.now));
  CHECK_FALSE(paused.tick(cluster.now + Duration(60s)));
  CHECK_FALSE(paused.is_hung());
}

TEST_CASE("failed links exclude their common end from tasks, and each end from the other's replicas") {
  ProbedCluster cluster;
  cluster.unheard[3] = cluster.unheard[4] = {2};
  cluster.run(2s);
  CHECK(cluster.quarantine.empty());
  cluster.run(2s);
  CHECK(cluster.quarantine.exclusions(1) == std::vector<NodeSet>{{2}, {3, 4}});
  CHECK(cluster.usable(1, 2) == NodeSet{1, 2});
  CHECK(cluster.usable(1, 3) == NodeSet{1, 3, 4});
  CHECK(cluster.usable(1, 1) == cluster.all);
  cluster.quarantine.forget(2);
  CHECK(cluster.quarantine.empty());
}

TEST_CASE("of two groups that cannot reach each other, only one is quarantined") {
  ProbedCluster cluster;
  cluster.unheard[1] = cluster.unheard[3] = {2, 4};
  cluster.run(4s);
  CHECK(cluster.quarantine.exclusions(1) == std::vector<NodeSet>{{2, 4}, {1, 3}});
}

TEST_CASE("a node that the leader does not hear either has no failed link") {
  ProbedCluster cluster;
  cluster.disks.erase(2);
  cluster.unheard[3] = {2};
  cluster.run(30s);
  CHECK(cluster.quarantine.empty());
}

TEST_CASE("a job's errors quarantine nodes only for that job, and never all of them") {
  ProbedCluster cluster;
  cluster.quarantine.add({FaultKind::Mount, 2, 0, 1}, cluster.now);
  cluster.quarantine.add({FaultKind::Store, 3, 0, 1}, cluster.now);
  CHECK(cluster.quarantine.exclusions(1) == std::vector{NodeSet{2}});
  CHECK(cluster.usable(1) == NodeSet{1, 2, 4});
  CHECK(cluster.quarantine.exclusions(2).empty());
  CHECK(cluster.usable(2) == cluster.all);
  for (const ClusterNodeId node : cluster.all) cluster.quarantine.add({FaultKind::Store, node, 0, 1}, cluster.now);
  CHECK(cluster.usable(1) == cluster.all);
  cluster.run(61s);
  CHECK(cluster.quarantine.empty());
}

TEST_CASE("a link between workers has failed when it breaks twice without another explanation") {
  BrokenLinks links;
  links.broke({2, 3});
  CHECK(links.conclude({}).empty());
  links.broke({2, 3});
  links.excuse(3);
  CHECK(links.conclude({}).empty());
  links.broke({1, 3});
  CHECK(links.conclude({}) == std::vector<BrokenLinks::Link>{{1, 3}, {2, 3}});
}

TEST_CASE("a task that is blocked in a file operation is blamed on its node, unless other nodes have one too") {
  const auto verdict = [](const NodeSet& blocked, std::uint64_t runs_per_report) {
    BlockedTasks tasks;
    for (std::uint64_t second = 0; second <= 12; ++second) {
      for (const std::uint32_t node : {1U, 2U}) {
        wire::TaskFigures figures;
        figures.task = node;
        figures.busy_ns = second * runs_per_report;
        figures.chain.emplace_back().time.disk_ns = blocked.contains(node) ? second * 1'000'000'000 : 0;
        tasks.observe(node, figures, ProcessingTime() + std::chrono::seconds(second));
      }
    }
    return tasks.take_verdict().value_or(0);
  };
  CHECK(verdict({2}, 0) == 2);
  CHECK(verdict({2}, 1) == 0);
  CHECK(verdict({1, 2}, 0) == 0);
}

TEST_CASE("a wait for disk space is measured in time, however often it is reported") {
  BlockedTasks tasks;
  const auto verdict = [&](Duration time, const std::string& full_disk) {
    wire::TaskFigures figures;
    figures.busy_ns = static_cast<std::uint64_t>(time.count());
    figures.chain.emplace_back().full_disk = full_disk;
    tasks.observe(2, figures, ProcessingTime() + time);
    return tasks.take_verdict().value_or(0);
  };
  for (Duration time = 0s; time < 12s; time += 100ms) CHECK(verdict(time, "/data") == 0);
  CHECK(verdict(12s, "") == 0);
  CHECK(verdict(13s, "/data") == 0);
  CHECK(verdict(25s, "/data") == 2);
}

TEST_CASE("a store's deadline counts the time without progress, and doubles when it expires") {
  StoreDeadlines deadlines;
  std::vector<int> expiries;
  for (int second = 1; second <= 150; ++second) {
    if (second % 15 == 0) deadlines.progressed(1);
    const auto overdue = deadlines.tick({1, 2});
    CHECK_FALSE(overdue.contains(1));
    if (overdue.contains(2)) expiries.push_back(second);
  }
  CHECK(expiries == std::vector{20, 60, 140});
}

TEST_CASE("a failed mount is readmitted only after its probes have stopped failing") {
  ProbedCluster cluster;
  const NodeFault mount{FaultKind::Mount, 3, 0, 1};
  cluster.quarantine.add(mount, cluster.now);
  for (int second = 0; second < 200; ++second) {
    cluster.run(1s);
    cluster.quarantine.prolong(mount, cluster.now);
  }
  cluster.run(59s);
  CHECK(cluster.quarantine.exclusions(1) == std::vector{NodeSet{3}});
  cluster.run(2s);
  CHECK(cluster.quarantine.empty());
}
