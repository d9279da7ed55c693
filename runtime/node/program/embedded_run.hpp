// Runs a plan as a standalone job: locks its output, opens the state directory, shows progress, and prints a one-line summary. Ctrl-C stops
// the job with a final checkpoint, and a second Ctrl-C exits immediately. With --savepoint, the final checkpoint is a savepoint: full and
// aligned, so that it holds no in-flight records. SIGUSR1 writes a savepoint while the job keeps running.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>

#include <weir/actors/embedded_job.hpp>
#include <weir/base/address.hpp>
#include <weir/node/checkpoint_history.hpp>
#include <weir/node/state_directory.hpp>
#include <weir/state/deletion_delay.hpp>

namespace weir {

class QueryService;

/// The token and TLS files of a program's port, with the same meaning as for a node. An empty path means none.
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
  std::filesystem::path stats;           // where to write metrics; empty: nowhere
  bool quiet = false;
  std::optional<Address> admin = {};  // where it accepts commands
  bool is_script = false;             // advice refers to SQL, and savepoints of any job name are accepted
  /// The dashboard's address, which equals `admin` if that is set. Port 0 selects the default port if it is free, or else any.
  std::optional<Address> dashboard = {};
  std::optional<Address> postgres = {};    // where PostgreSQL clients query the job's views
  std::vector<std::string> accepted = {};  // the operators whose state may continue under an edited JobScript
  PortSecrets secrets = {};
  std::filesystem::path state_scratch = {};  // for state on disk; empty: in `state_dir`
  std::uint64_t memory_bytes = 0;            // that the process may use from then on; 0: no limit
  StorageLocation checkpoint_dir = {};  // this job's folder for uploads; empty: none. Without `state_dir`, the local store is temporary.
  std::map<std::string, std::string> attachments = {};  // uploaded with each checkpoint
  std::string live_savepoints = {};                     // replaces an empty `savepoint` for SIGUSR1
  Duration deletion_delay = kDefaultDeletionDelay;      // of replaced objects in `checkpoint_dir`
  JobIdentity identity = {};
  bool adopts_state = false;          // stored state counts as this job's, whatever its identity
  bool is_state_dir_derived = false;  // from the job's name, below a directory that other jobs may use too
  bool has_successor = false;         // a later job of the same script
};

/// Turns --checkpoint-dir into the job's own folder below it. Throws Failure if a savepoint option names a place in that folder.
StorageLocation job_checkpoint_dir(const RunOptions& options, const std::string& job);

/// Returns Finished also if the job had already finished. Throws Failure if state, output or the savepoint directory cannot be used.
JobOutcome::State run_to_end(Plan plan, RunOptions options);

/// Like run_to_end, but returns the exit status: 0 if the job finished or was stopped, 1 if it failed.
int run_embedded(Plan plan, RunOptions options);

}  // namespace weir
