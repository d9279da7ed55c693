// One life of a node's daemon. Like actors/daemon/node_actor, it routes packets between its parts and its peers.
#pragma once

#include <weir/coordination/disk_watch.hpp>

#include "coordinator.hpp"
#include "members.hpp"
#include "store.hpp"
#include "worker_pool.hpp"

namespace weir::testing::cluster {

class Daemon {
 public:
  Daemon(World& its_world, Host& its_host);

  void crash();
  void on_disconnected(ClusterNodeId node);

  /// Runs `arrival` on a node, which may be this one. It is dropped unless the two are connected and count each other as members.
  template <class Arrival>
  void post(ClusterNodeId to, Arrival arrival) {
    if (to == id) return process.after(Duration(0), [this, arrival = std::move(arrival)] { arrival(*this); });
    Daemon* peer = members_.peer(to);
    if (peer == nullptr) return;
    members_.transmit(*peer, [this, peer, arrival = std::move(arrival)] {
      if (peer->members_.peer(id) == this) arrival(*peer);
    });
  }
  void send(ClusterNodeId to, message::Packet packet);
  void to_leader(message::Packet packet) { send(leader(), std::move(packet)); }

  template <class... Words>
  void note(const Words&... words) {
    world.journal.note("node ", id, ": ", words...);
  }
  ProcessingTime now() const { return host.machine.steady_now(); }
  Members& members() { return members_; }
  Coordinator& coordinator() { return coordinator_; }
  WorkerPool& workers() { return workers_; }
  Store& store(JobId job) { return stores_.try_emplace(job, *this, job).first->second; }
  const DiskWatch& disk_watch() const { return disk_watch_; }

  World& world;
  Host& host;
  const ClusterNodeId id = host.machine.id;
  Process process{host.machine};

 private:
  /// 0 if none is known.
  ClusterNodeId leader() const;
  void tick();
  void on_packet(ClusterNodeId from, const message::Packet& packet);

  Members members_{*this};
  WorkerPool workers_{*this};
  Coordinator coordinator_{*this};
  std::map<JobId, Store> stores_;
  DiskWatch disk_watch_;
  std::int64_t ticks_ = 0;
};

}  // namespace weir::testing::cluster
