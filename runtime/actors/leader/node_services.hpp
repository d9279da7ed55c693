// What a node's actor needs of the machine it runs on. The node layer implements it; called from actors' threads.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/coordination/cluster_state.hpp>
#include <weir/wire/cluster_messages.hpp>
#include <weir/wire/machine_figures.hpp>

namespace weir {

/// How a worker's process ended.
struct WorkerEnd {
  JobId job = 0;
  std::uint64_t attempt = 0;
  std::string how = {};                 // "killed by signal 11 (Segmentation fault)", and what it said of it
  std::vector<std::string> last_lines = {};  // of what it wrote
  enum class Cause : std::uint8_t {
    Outside,  // it was killed, could not be started, or ended because it had nothing to do
    Itself,   // its own code crashed, and may do so again
  };
  Cause cause = Cause::Outside;
  SharedErrorDetails details = {};
};

/// The worker of a developer's job.
struct ConfinedWorker {
  std::string name;  // of the job
  std::string owner;
  std::filesystem::path scratch;
};

struct JobLogLine {
  JobId job = 0;
  std::string name;  // empty if the cluster has forgotten the job
  std::string text;

  std::string labelled() const { return "job " + std::to_string(job) + (name.empty() ? "" : " (" + name + ")") + ": " + text; }
};

class NodeServices {
 public:
  virtual ~NodeServices() = default;

  /// Starts a worker's process, which will say WorkerHello. Its end is told to the node's actor as message::WorkerEnded, also when
  /// it could not be started at all.
  virtual void start_worker(JobId job, std::uint64_t attempt, const std::string& name) = 0;
  /// The same for a process that confines itself; see base/confinement.hpp.
  virtual void start_confined_worker(JobId /*job*/, std::uint64_t /*attempt*/, const ConfinedWorker& /*worker*/) {}
  /// Ends it at once. No error when there is none. Where it is not the leader's will that it ends, `why` is told of its end.
  virtual void kill_worker(JobId job, std::uint64_t attempt, const std::string& why = "") = 0;
  /// Sets when all workers are killed, by steady_now(), even if this process is frozen by then. Absent: never. Does not block.
  virtual void set_worker_lease(std::optional<ProcessingTime> /*deadline*/) {}

  virtual bool has_bundle(const std::string& sha256) = 0;
  virtual Result<std::filesystem::path> bundle_file(const std::string& sha256) = 0;
  /// Empty at the end.
  virtual Result<std::string> read_bundle(const std::string& sha256, std::uint64_t offset, std::size_t bytes) = 0;
  virtual Result<void> keep_bundle(const std::string& sha256, std::string_view bytes) = 0;
  /// All but these, and those of lately, which may be about to be used.
  virtual void forget_bundles(const std::set<std::string>& wanted) = 0;

  /// All that workers of jobs printed which are not known any more.
  virtual void forget_logs(const wire::KnownJobs& known) = 0;

  /// What this node's workers of a job printed last; nothing when none ran here. Any thread; reads files.
  virtual std::vector<wire::WorkerLog> read_logs(JobId job, const wire::ReadWorkerLogs& wanted) = 0;

  /// What this node and its workers wrote of late: of one job, or with 0 of all. From memory.
  virtual wire::RecentLines recent_lines(JobId /*job*/, std::uint32_t /*most*/) { return {}; }
  /// As it was measured last; absent when that is long ago. Does not block.
  virtual std::optional<api::MachineInfo> machine() { return {}; }

  /// The daemon hands over what runs here and ends, as when its process is told to.
  virtual void end_node() = 0;
  /// Logs the reason. A daemon then exits at once with a failure status, and its workers with it.
  virtual void fail_node(const std::string& why) { log(Level::Error, why); }

  /// From now on the daemon's log has lines of this level and above: debug, info, warning, error.
  virtual void set_log_level(const std::string& level) = 0;
  /// A line for the daemon's log.
  enum class Level : std::uint8_t { Debug, Info, Warning, Error };
  virtual void log(Level level, const std::string& line) = 0;
  /// The same for a line about a job.
  virtual void log_job(Level level, const JobLogLine& line) { log(level, line.labelled()); }
};

}  // namespace weir
