// Changes a running job from C++: one on a cluster, or one that it runs in this process. Link Weir::admin.
//
//   const auto job = weir::Admin::start("clicks", build, {.parallelism = 2});      // or weir::Admin::connect("clicks")
//   job->change({.parallelism = 4});
//   job->change({.options = {{"threshold", "5000"}}});
//   job->stop();
//
// It is a client of the job's admin actor; administered_job.hpp gives CAF programs the actor's handle.
//
// A resource; any thread. Calls block until they are done, and throw Failure with one line when they are refused.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include <weir/graph/options.hpp>
#include <weir/node/api_types.hpp>
#include <weir/operators/job.hpp>

namespace spdlog {
class logger;  // NOLINT(readability-identifier-naming)
}

namespace weir {

struct LocalJob {
  std::map<std::string, std::string> options = {};
  std::uint32_t parallelism = 1;
  std::uint32_t threads = 0;             // 0: one per core
  std::filesystem::path state_dir = {};  // from whose newest checkpoint it goes on; empty: a temporary one
  Duration checkpoint_interval{10'000};  // with the default, checkpoints are adaptive
  /// Receives the job's warnings, such as the cause of a restart, and its final failure. By default they go to standard error. It is called
  /// on the job's threads, and must neither block nor call the Admin.
  std::function<void(const std::string&)> on_warning = {};
  Duration stop_timeout{30'000};                // how long the destructor waits for the last checkpoint; 0: it takes none
  std::shared_ptr<spdlog::logger> logger = {};  // shared with the host; gets all messages, in place of standard error
  /// The standard options of a job's program, such as {"--state=disk", "--checkpoint-dir=s3://bucket/jobs"}. They override the members above.
  std::vector<std::string> arguments = {};
};

/// As the options of the command `weir`.
struct ClusterAccess {
  std::string node = "127.0.0.1:7071";  // or several with commas, of which any will do
  std::filesystem::path token_file = {};
  std::filesystem::path ca = {};
  Duration patience{30'000};  // for how long a request is repeated while no node answers or none leads; an election takes seconds
};

class Admin {
 public:
  /// New code: a bundle's file for a job on a cluster, a function for one in this process.
  using Code = std::variant<std::filesystem::path, BuildPipeline>;

  struct Status {
    enum class State : std::uint8_t { Running, Finished, Stopped, Failed };
    State state = State::Running;  // a job that is restarting counts as running, and a cancelled one as stopped
    std::uint64_t restarts = 0;
    std::string failure = {};  // of a job that has failed
  };

  /// Runs a job in this process. Destroying its Admin stops the job as stop() does, but reports a failure only as a warning.
  static std::unique_ptr<Admin> start(const std::string& name, BuildPipeline build, const LocalJob& options = {});
  /// A job on a cluster, by its number or its name.
  static std::unique_ptr<Admin> connect(const std::string& job, const ClusterAccess& cluster = {});
  virtual ~Admin() = default;

  /// What became of it: "done", or "undone" with the reason, and then the job goes on as it was.
  virtual api::ChangeInfo change(const api::ChangeRequest& request) = 0;
  /// The same with new code; `request` may have options, and state to drop.
  virtual api::ChangeInfo upgrade(const Code& code, api::ChangeRequest request) = 0;
  /// Newest first.
  virtual std::vector<api::ChangeInfo> changes() = 0;
  /// Ends the job with a last checkpoint, and waits for that.
  virtual void stop() = 0;
  /// Until the job has ended. Throws Failure when it failed.
  virtual void wait() = 0;
  /// Does not wait for the job. For a job on a cluster, it sends one request.
  virtual Status status() { throw Failure("this implementation of Admin has no status"); }
  /// What `weir job` shows: record counts and rates, checkpoints, the operators' metrics and the diagnosis.
  virtual api::JobInfo info() { throw Failure("this implementation of Admin has no metrics"); }
  /// Writes a savepoint to a new directory or URL, and waits for it. The job keeps running; after stop(), its last checkpoint is written.
  virtual void savepoint(const std::filesystem::path& /*directory*/) { throw Failure("use 'weir savepoint' for a job on a cluster"); }
};

}  // namespace weir
