// Runs a plan in this process from the command line: claims its output, opens the state directory, shows progress, stops on
// Ctrl-C after a last checkpoint, writes the savepoint, and reports the end in one line. A second Ctrl-C ends it at once. With a savepoint wanted, that last checkpoint is one:
// aligned, so that it holds no records in flight, and full. After SIGUSR1 it writes one while the job runs on.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include <weir/actors/embedded_job.hpp>
#include <weir/base/address.hpp>
#include <weir/node/state_directory.hpp>

namespace weir {

class QueryService;

/// Of a program's port, as a node has them. Empty: none.
struct PortSecrets {
  std::filesystem::path token_file;
  std::filesystem::path certificate;
  std::filesystem::path key;
  std::filesystem::path ca;
};

struct RunOptions {
  PlanOptions plan;
  EmbeddedJobOptions job;
  std::filesystem::path state_dir;  // empty: no checkpoints
  std::uint64_t state_limit_bytes = StoreOptions{}.limit_bytes;
  StartMode start = StartMode::Start;
  std::filesystem::path from_savepoint;  // empty: none
  std::filesystem::path savepoint;       // where to write one at the end; empty: none
  std::filesystem::path stats;           // where to write figures; empty: nowhere
  bool quiet = false;
  std::optional<Address> admin = {};  // where it takes commands
  bool is_script = false;             // advice is about SQL, and any job's savepoint will do: an edited script may have another file's name
  /// Where it shows the dashboard; the same as `admin` if there is that. A port of 0: the usual one if that is free, and else any.
  std::optional<Address> dashboard = {};
  /// SQL for that port, which owns it. Empty: the program has none.
  std::function<std::shared_ptr<QueryService>(EmbeddedJob& job, const RunOptions& options)> start_queries = {};
  PortSecrets secrets = {};
  std::filesystem::path state_scratch = {};  // for state on disk; empty: in `state_dir`
  std::uint64_t memory_bytes = 0;            // that the process may use from then on; 0: no limit
};

/// Finished also if it had finished before. Throws Failure when state or output cannot be used, or no savepoint could be written.
JobOutcome::State run_to_end(Plan plan, RunOptions options);

/// The same with the exit status: 0 when the job finished or was stopped, 1 when it failed.
int run_embedded(Plan plan, RunOptions options);

}  // namespace weir
