// A model of actors/daemon/node_workers, which starts and kills a node's workers. It uses the real StartThrottle.
#pragma once

#include <weir/coordination/worker_starts.hpp>

#include "worker.hpp"

namespace weir::testing::cluster {

class WorkerPool {
 public:
  explicit WorkerPool(Daemon& daemon);

  void on_packet(const message::Packet& packet);
  void from_worker(const message::Packet& packet);
  void on_exit(const Attempt& attempt, const wire::WorkerGone& gone);
  void set_lease(std::optional<ProcessingTime> until);
  void start_those_due();
  void kill_all();

  std::optional<ProcessingTime> lease() const { return lease_; }
  std::vector<Worker*> running() const;

 private:
  struct Entry {
    wire::StartWorker start;
    Worker* worker = nullptr;  // null until it has its turn
    std::optional<ProcessingTime> loading_since = {};
  };

  void kill(const Attempt& first, const Attempt& last);

  Daemon& daemon_;
  StartThrottle throttle_{2};
  std::optional<ProcessingTime> lease_;
  std::map<Attempt, Entry> entries_;
};

}  // namespace weir::testing::cluster
