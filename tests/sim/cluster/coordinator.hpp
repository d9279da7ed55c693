// The part of a daemon that actors/daemon/coordinator_actor and cluster_log implement. It adds a real RaftServer and VoteKeeper to
// SimulatedCoordinator, and gives it the clocks of its machine. The log is never compacted.
#pragma once

#include <weir/consensus/raft_server.hpp>
#include <weir/coordination/member_protocol.hpp>
#include <weir/coordination/vote_keeper.hpp>

#include "support/simulated_coordinator.hpp"
#include "world.hpp"

namespace weir::testing::cluster {

class Coordinator final : private CoordinatorSurroundings, private LogTransport, private LogObserver, public SimulatedCoordinator {
 public:
  explicit Coordinator(Daemon& daemon);

  void crash() { raft_.reset(); }
  void step_down(VoterId successor = 0) { raft_->step_down(now_ms(), successor); }
  void on_view(const std::vector<MembershipEvent>& events);
  void on_verdict(const membership::Propose& verdict);
  void on_entries_held(ClusterNodeId node, std::uint64_t revision);
  std::set<VoterId> voters() const;

 private:
  // SimulatedCoordinator
  using SimulatedCoordinator::propose;
  ProcessingTime now() const override;
  std::int64_t wall_clock_ms() const override;
  void log(NodeServices::Level level, const std::string& text) override;
  void after(Duration delay, Action action) override;
  // CoordinatorSurroundings
  void to_node(ClusterNodeId node, message::Packet packet) override;
  void propose(std::uint64_t number, ClusterCommand command) override;
  void wrong(const std::string& what) override;
  // LogTransport, LogObserver
  using SimulatedCoordinator::send;
  void send(const Voter& to, std::vector<std::byte> message) override;
  void apply(std::uint64_t index, std::span<const std::byte> entry) override;
  std::vector<std::byte> snapshot() override { return {}; }
  void restore(std::span<const std::byte>) override { wrong("the log was compacted"); }
  void leadership(const Leadership& current) override;
  void failed(const std::string& why) override { wrong("the log has failed: " + why); }

  std::uint64_t now_ms() const { return static_cast<std::uint64_t>(now().ms); }
  void start_log();
  void take_office(std::uint64_t term);
  void publish_entries();
  void change_votes();

  Daemon& daemon_;
  std::unique_ptr<RaftServer> raft_;  // null on a node that is not eligible
  std::uint64_t term_ = 0;
  VoteKeeper votes_{VoteKeeperOptions()};
  std::set<VoterId> changing_;
};

}  // namespace weir::testing::cluster
