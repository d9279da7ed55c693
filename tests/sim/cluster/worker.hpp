// A model of a worker process of an unbounded job. It restores and stores its tasks' state through its daemon, exchanges barriers with
// the attempt's other workers, and writes to the sinks. The kernel kills it at the last lease deadline that it has seen.
#pragma once

#include <weir/graph/job_shape.hpp>
#include <weir/wire/control.hpp>

#include "store.hpp"

namespace weir::testing::cluster {

struct Attempt {
  JobId job = 0;
  std::uint64_t number = 0;
  friend auto operator<=>(const Attempt&, const Attempt&) = default;
};

/// The job option with the size of each checkpoint part, which decides how the leader repairs replicas.
inline constexpr const char* kPartBytesOption = "part_bytes";
/// If a job has this option, its checkpoints wait for the disks of its workers.
inline constexpr const char* kStateOnDiskOption = "state_on_disk";

class Worker {
 public:
  Worker(Daemon& daemon, const Attempt& attempt, const wire::StartWorker& start);

  /// From its daemon.
  void deliver(const message::Packet& packet);
  void kill(const wire::WorkerGone& gone);
  Process& process() { return process_; }

 private:
  struct Alignment {
    std::optional<wire::Trigger> trigger;
    std::size_t barriers = 0;
  };

  template <NamedRecord M>
  void tell(const M& content);
  void fail(const wire::WorkerFailed& failed);
  /// Returns a reply for the daemon's store that runs `then` in this process.
  Store::Reply reply_here(const Store::Reply& then);
  Sink& sink(std::uint32_t task) { return world_.sink(attempt_.job, task); }

  void on_loaded();
  void watch_lease();
  void write_rows();
  void on_packet(const message::Packet& packet);
  void deploy(const wire::Deploy& deploy);
  void restore(const Manifest& manifest);
  void link(Connection& connection, Worker& peer, std::uint32_t number);
  void on_trigger(const wire::Trigger& trigger);
  void store_if_aligned(CheckpointId checkpoint);
  void store(const wire::Trigger& trigger);
  void complete(CheckpointId checkpoint);

  Daemon& daemon_;
  World& world_;
  Attempt attempt_;
  std::string address_;
  JobShape shape_;
  std::uint32_t part_bytes_;
  bool has_state_on_disk_;
  Process process_;
  Connection* node_ = nullptr;  // null until it has loaded its job
  std::optional<ProcessingTime> lease_;
  std::size_t peers_ = 0;
  std::vector<std::pair<Connection*, Worker*>> links_;
  std::map<std::uint32_t, TaskState> tasks_;
  std::map<CheckpointId, Alignment> aligning_;
  CheckpointId restored_ = 0;
  CheckpointId triggered_ = 0;
  CheckpointId passed_ = 0;  // the newest checkpoint that was stored or abandoned
  bool is_running_ = false;
  std::optional<wire::WorkerFailed> failure_;
};

}  // namespace weir::testing::cluster
