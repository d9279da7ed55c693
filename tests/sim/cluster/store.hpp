// A model of actors/store/store_actor: one job's checkpoint parts on one node. It uses the real StoreDeadlines.
#pragma once

#include <weir/actors/remote_messages.hpp>
#include <weir/coordination/store_deadlines.hpp>

#include "world.hpp"

namespace weir::testing::cluster {

class Store {
 public:
  struct Answer {
    Parts parts = {};
    Error error = {};  // without a message on success
    ClusterNodeId blamed = 0;
  };
  using Reply = std::function<void(const Answer&)>;

  Store(Daemon& daemon, JobId job);

  void write(std::uint64_t attempt, const Parts& parts, const std::vector<ClusterNodeId>& keepers, Reply reply);
  /// Reads from this node's disk, and then from all other nodes.
  void read(const std::vector<ChunkId>& names, Reply reply);
  void on_packet(ClusterNodeId leader, const message::Packet& packet);
  void on_disconnected(ClusterNodeId node) { stop_waiting(node, {.error = {"a node that was to store a replica is gone"}}); }
  /// Call it every StoreDeadlines::kTick.
  void tick();

 private:
  struct Request {
    enum class Kind : std::uint8_t { Write, LocalRead, GlobalRead };
    Kind kind = Kind::Write;
    Reply reply;
    std::set<ClusterNodeId> awaited = {};
    std::vector<ChunkId> missing = {};
    Parts found = {};
    Duration age{0};
  };

  void ask(std::uint64_t number, ClusterNodeId node, const std::function<void(Store&, const Reply&)>& work);
  void ask_for_parts(std::uint64_t number, ClusterNodeId node);
  void ask_others(std::uint64_t number);
  void on_answer(std::uint64_t number, ClusterNodeId node, const Answer& answer);
  void stop_waiting(ClusterNodeId node, const Answer& why);
  void write_here(const Parts& parts, const Reply& reply);
  void change_files(Action change);
  void keep(const Manifest& manifest);

  Daemon& daemon_;
  JobId job_;
  Disk& disk_;
  Host::JobFiles& files_;
  std::uint64_t attempt_ = 0;
  std::uint64_t last_request_ = 0;
  std::map<std::uint64_t, Request> requests_;
  StoreDeadlines deadlines_;
};

}  // namespace weir::testing::cluster
