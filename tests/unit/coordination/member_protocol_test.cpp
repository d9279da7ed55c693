// Verdicts and leases among three voters and a node without a vote. The test is the network and the log.
#include <doctest/doctest.h>

#include <algorithm>

#include <weir/coordination/member_protocol.hpp>

using namespace weir;

namespace {

NodeAnnouncement protocol_node(ClusterNodeId id) { return {{id, std::to_string(id), "host:" + std::to_string(id), ""}, 1, 4, "0.1.0", id}; }

struct ProtocolCluster {
  struct Node {
    MemberProtocol protocol;
    std::optional<ProcessingTime> lease = {};
    int rejoins = 0;
  };

  explicit ProtocolCluster(const std::set<std::uint64_t>& voters = {1, 2, 3}) {
    std::map<ClusterNodeId, ClusterNode> admitted;
    for (ClusterNodeId id = 1; id <= 4; ++id) admitted[id] = protocol_node(id).node;
    for (ClusterNodeId id = 1; id <= 4; ++id) {
      nodes.emplace(id, Node{MemberProtocol(protocol_node(id), {}, now)});
      at(id).on_voters(voters, now);
      at(id).on_admitted(admitted);
    }
    heal();
    elect(1);
    pass(2);
  }

  MemberProtocol& at(ClusterNodeId id) { return nodes.at(id).protocol; }
  bool has_lease(ClusterNodeId id) const { return now < nodes.at(id).lease.value_or(ProcessingTime::max()); }
  bool is_dead(ClusterNodeId id) const { return has_verdict(log, id); }
  bool reaches(ClusterNodeId from, ClusterNodeId to) const { return from == to || !cuts.contains(std::minmax(from, to)); }

  void isolate(ClusterNodeId id) {
    for (const auto& [other, node] : nodes) cuts.insert(std::minmax(id, other));
  }
  void heal() {
    cuts.clear();
    for (const auto& [from, sender] : nodes) {
      for (const auto& [to, receiver] : nodes) deliver(from, to, membership::Hello{sender.protocol.view().self()});
    }
  }
  /// What `observer` sees when the process of `id` exits.
  void close_and_refuse(ClusterNodeId observer, ClusterNodeId id) {
    cuts.insert(std::minmax(observer, id));
    at(observer).on_connection_lost(id, now);
    at(observer).on_call_failed(protocol_node(id).node.address, CallFailure::Refused);
  }
  void elect(ClusterNodeId id) {
    leader = id;
    ++term;
    for (auto& [other, node] : nodes) {
      const auto standing = other == id ? KnownLeader::Standing::Leads : KnownLeader::Standing::Follows;
      if (reaches(id, other)) node.protocol.on_leader(protocol_node(id).node.address, term, standing, now);
    }
    at(id).on_entries(log, now);
    at(id).lead(term, now);
  }

  void pass(int seconds) {
    for (int tick = 0; tick < 4 * seconds; ++tick) {
      now = now + Duration(250);
      for (auto& [id, node] : nodes) {
        if (reaches(leader, id)) node.protocol.on_entries(log, now);
        node.protocol.tick(now);
        carry_out(id);
      }
      for (const auto& [id, node] : nodes) REQUIRE((id == crashed || !is_dead(id) || !has_lease(id)));
    }
  }
  void carry_out(ClusterNodeId id) {
    for (const MemberEffect& effect : at(id).take_effects()) {
      if (const auto* lease = std::get_if<membership::Lease>(&effect)) nodes.at(id).lease = lease->until;
      if (std::holds_alternative<membership::Rejoin>(effect)) ++nodes.at(id).rejoins;
      if (const auto* one = std::get_if<membership::Propose>(&effect); one && one->term == term && commits) (void)log.apply({one->change});
      if (const auto* send = std::get_if<membership::Send>(&effect)) {
        for (const ClusterNodeId to : send->to) deliver(id, to, send->message);
      }
    }
  }
  void deliver(ClusterNodeId from, ClusterNodeId to, const MemberMessage& message) {
    if (from == to || !nodes.contains(to) || !reaches(from, to)) return;
    if (const auto* hello = std::get_if<membership::Hello>(&message)) {
      if (const auto refusal = at(to).on_hello(hello->node, now); refusal && hello->node == at(from).view().self())
        deliver(to, from, *refusal);
    }
    if (const auto* refusal = std::get_if<membership::Refusal>(&message)) at(to).on_refusal(from, *refusal, now);
    if (const auto* beat = std::get_if<membership::Beat>(&message)) at(to).on_beat(from, *beat, now);
    if (const auto* goodbye = std::get_if<membership::Goodbye>(&message)) at(to).on_goodbye(from, *goodbye, now);
    if (const auto* lease = std::get_if<LeaseMessage>(&message)) at(to).on_lease(from, *lease, now);
    carry_out(to);
  }

  ProcessingTime now;
  std::map<ClusterNodeId, Node> nodes;
  std::set<std::pair<ClusterNodeId, ClusterNodeId>> cuts;
  StoredEntries log;
  bool commits = true;
  ClusterNodeId leader = 0;
  ClusterNodeId crashed = 0;  // its workers are gone, so its lease does not matter
  std::uint64_t term = 0;
};

}  // namespace

TEST_CASE("leases are renewed without the log") {
  ProtocolCluster cluster;
  cluster.pass(30);
  for (ClusterNodeId id = 1; id <= 4; ++id) CHECK(cluster.has_lease(id));
  CHECK(cluster.log.revision == 0);
}

TEST_CASE("an isolated node is declared dead after its lease, and its return ends no other incarnation") {
  ProtocolCluster cluster;
  cluster.isolate(4);
  cluster.pass(9);
  CHECK_FALSE(cluster.is_dead(4));
  cluster.pass(3);
  CHECK(node_verdicts(cluster.log).at(4).why == "node '4' was silent for 11s");
  CHECK(cluster.at(4).view().members().size() == 3);
  SUBCASE("under the same leader") {}
  SUBCASE("under the next leader") { cluster.elect(2); }
  cluster.heal();
  cluster.pass(2);
  for (ClusterNodeId id = 1; id <= 4; ++id) CHECK(cluster.nodes.at(id).rejoins == (id == 4 ? 1 : 0));
  CHECK(cluster.has_lease(4));
  CHECK_FALSE(cluster.is_dead(4));
}

TEST_CASE("a leader in a minority renews no lease beyond what its successor waits for") {
  ProtocolCluster cluster;
  cluster.cuts = {{1, 2}, {1, 3}, {2, 4}, {3, 4}};
  cluster.elect(2);
  cluster.pass(13);
  CHECK(cluster.is_dead(1));
  CHECK(cluster.is_dead(4));
  CHECK(cluster.has_lease(3));
}

TEST_CASE("an election ends no lease") {
  ProtocolCluster cluster;
  SUBCASE("after the leader is lost") {
    cluster.isolate(1);
    cluster.pass(7);
  }
  SUBCASE("however long it takes, while the former leader reaches a quorum") {
    for (ClusterNodeId id = 1; id <= 3; ++id) cluster.at(id).on_leader("", 2, KnownLeader::Standing::Follows, cluster.now);
    cluster.pass(30);
  }
  cluster.elect(2);
  for (int second = 0; second < 12; ++second) {
    for (ClusterNodeId id = 2; id <= 4; ++id) CHECK(cluster.has_lease(id));
    cluster.pass(1);
  }
}

TEST_CASE("a node that returns while its verdict is being logged gets no lease") {
  ProtocolCluster cluster;
  cluster.commits = false;
  cluster.isolate(4);
  cluster.pass(12);
  cluster.heal();
  cluster.pass(3);
  CHECK_FALSE(cluster.has_lease(4));
  cluster.commits = true;
  cluster.pass(4);
  CHECK(cluster.has_lease(4));
}

TEST_CASE("a closed connection and a refusing port shorten the wait only if no member hears the node") {
  ProtocolCluster cluster;
  cluster.close_and_refuse(1, 4);
  cluster.pass(3);
  CHECK_FALSE(cluster.is_dead(4));
  CHECK(cluster.at(2).view().member(1)->unheard == std::vector<ClusterNodeId>{4});
  cluster.crashed = 4;
  cluster.close_and_refuse(2, 4);
  cluster.close_and_refuse(3, 4);
  cluster.pass(1);
  CHECK(cluster.is_dead(4));
}

TEST_CASE("a port that refuses calls after a silence is no evidence of a crash") {
  ProtocolCluster cluster;
  cluster.isolate(4);
  cluster.pass(5);
  for (ClusterNodeId id = 1; id <= 3; ++id) cluster.close_and_refuse(id, 4);
  cluster.pass(4);
  CHECK_FALSE(cluster.is_dead(4));
}

TEST_CASE("the next leader logs the goodbye of its predecessor without waiting") {
  ProtocolCluster cluster;
  cluster.crashed = 1;
  cluster.at(1).leave();
  cluster.carry_out(1);
  cluster.isolate(1);
  cluster.elect(2);
  cluster.pass(1);
  CHECK(cluster.is_dead(1));
}

TEST_CASE("the only voter keeps its lease until there are other voters") {
  ProtocolCluster cluster({1});
  cluster.isolate(1);
  cluster.pass(30);
  CHECK_FALSE(cluster.nodes.at(1).lease);
  cluster.at(1).on_voters({1, 2, 3}, cluster.now);
  cluster.pass(11);
  CHECK_FALSE(cluster.has_lease(1));
}

TEST_CASE("a node of protocol 5 ends an incarnation only as the leader, and its heartbeats then renew the lease") {
  ProtocolCluster cluster;
  MemberProtocol& node = cluster.at(4);
  REQUIRE_FALSE(node.on_hello(protocol_node(5), cluster.now));
  cluster.deliver(5, 4, membership::Refusal{"", 1, false});
  CHECK(cluster.nodes.at(4).rejoins == 0);
  CHECK(node.hello_for("host:5").incarnation == 2);
  CHECK(node.hello_for("host:1").incarnation == 1);
  cluster.isolate(4);
  cluster.pass(10);
  cluster.deliver(5, 4, membership::Beat{1, "host:5", 2, {5}});
  CHECK(cluster.has_lease(4));
  cluster.deliver(5, 4, membership::Refusal{"", 2, false});
  CHECK(cluster.nodes.at(4).rejoins == 1);
  CHECK(node.view().self().incarnation == 3);
}
