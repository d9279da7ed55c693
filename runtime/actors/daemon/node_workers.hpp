// A node's workers: which were started, which have said hello, which are to end. Part of the node's actor, whose thread it uses.
//
// A process is known by the attempt for which it was started. The worker of an attempt that changes the job may live in the process of the
// one before; a process ends with the last of its workers, or when one that runs is killed. When a job has published its last
// checkpoint, its worker first destroys the operators, which may still have to talk to their servers.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <thread>

#include <caf/actor.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/node_id.hpp>

#include <weir/actors/node_services.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>
#include <weir/coordination/worker_starts.hpp>
#include <weir/wire/control.hpp>

namespace weir {

class NodeWorkers {
 public:
  /// Workers listen where the node, which is this one, does. Services outlive this. `jobs` has a directory for each job.
  NodeWorkers(caf::event_based_actor* node, NodeServices& services, const ClusterNode& self, std::filesystem::path jobs);

  /// Ends workers of earlier attempts at the job first, and waits until they are gone, unless it is to be there ahead. The bundle is there.
  void start(JobId job, std::uint64_t attempt, wire::StartWorker start);
  /// Ends the job's workers up to the packet's attempt, or those from `first` on. Whether there is one of that attempt.
  bool kill(const message::Packet& packet, const wire::KillWorker& order);
  bool empty() const { return workers_.empty(); }
  /// Ends those that wait to take another one's place.
  void end_ahead();
  /// Ends all workers.
  void end_all();
  /// Whether there is one for the packet's job and attempt, or is to be.
  bool has(const message::Packet& packet) const;

  /// Sets when all workers are killed, by steady_now(). Absent, as initially: never.
  void extend_lease(std::optional<ProcessingTime> deadline);
  std::optional<ProcessingTime> lease() const { return lease_; }

  /// Ends those that were started and have not said hello for too long, that take too long to close their operators, or that were there
  /// ahead and are not needed any more.
  void tick(ProcessingTime now);

  void on_hello(const message::Packet& packet, const caf::actor& worker);
  /// Whether a process is that of the worker for the packet's job and attempt, which then has just been heard.
  bool hear(const message::Packet& packet, const caf::node_id& process);
  /// To the worker that the packet is for, if it is there.
  void pass_on(const message::Packet& packet);
  /// To the worker that the packet is for, or with job 0 to all, unless they are ahead or are to end. Returns how many were told.
  std::uint32_t tell_running(const message::Packet& packet);
  /// Returns true if the worker counts as gone now. Otherwise on_ended() reports it.
  bool on_retired(const message::Packet& packet);
  /// What to tell the leader of each worker that the process had; the first of the last lines says whose they are, and how it ended.
  std::vector<message::Packet> on_ended(const WorkerEnd& end);
  void on_down(const caf::node_id& process);

 private:
  using Key = std::pair<JobId, std::uint64_t>;  // job and attempt
  struct OneWorker {
    wire::StartWorker start;
    caf::actor handle;      // null until it said hello
    bool to_end = false;
    std::optional<ProcessingTime> started = {};  // its process was
    ProcessingTime heard = {};                   // the last word of it, from its hello on
    bool given_up = false;                       // it never said hello, was ahead in vain, or did not close in time
    std::optional<wire::StartWorker> next = {};  // in the place of one that a leader before this one had started ahead
    std::uint64_t process = 0;
    std::optional<ProcessingTime> retired = {};  // as the last one of its process
    bool loaded = false;                         // it has loaded its job, or has failed to
    std::optional<ProcessingTime> closing = {};  // since when it has been destroying the operators of a job that has ended
  };

  /// Returns false if there is no such worker, or if it is to end already.
  bool close(const Key& key);
  void end(JobId job, std::uint64_t first, std::uint64_t up_to);
  void launch(const Key& key, OneWorker& worker);
  /// Whether its process has another worker that is to go on.
  bool shares_process(const Key& key) const;
  void stop(const Key& key, OneWorker& worker);
  void forget(const Key& key);
  /// Starts the first worker of each job, oldest job first, as far as the throttle allows. Workers of live changes bypass it.
  void start_those_due();

  caf::event_based_actor* node_;
  NodeServices& services_;
  std::string name_;  // of the node
  std::string host_;
  std::filesystem::path jobs_;
  std::map<Key, OneWorker> workers_;
  std::optional<ProcessingTime> lease_;
  StartThrottle throttle_{std::thread::hardware_concurrency()};
};

}  // namespace weir
