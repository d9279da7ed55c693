#include <weir/graph/local_run.hpp>

#include <csignal>

#include <weir/actors/embedded_job.hpp>
#include <weir/base/ignored_signal.hpp>
#include <weir/base/text.hpp>
#include <weir/base/version.hpp>
#include <weir/graph/implied_checkpoints.hpp>
#include <weir/node/state_directory.hpp>
#include <weir/node/temporary_state_directory.hpp>

namespace weir {

void run_locally(JobGraph graph, const LocalRun& options) {
  const std::string name = graph.name;
  EmbeddedJobOptions job_options;
  job_options.threads = options.threads;
  job_options.restart.attempts = options.attempts;
  job_options.checkpoint.interval = implied_checkpoint_interval(graph);
  job_options.checkpoint.adaptive = true;
  std::optional<TemporaryStateDirectory> temporary;
  std::unique_ptr<CheckpointStore> store;
  if (job_options.checkpoint.interval)
    store = StateDirectory(temporary.emplace().path(), {.job = name, .weir_version = kVersion}).take_store();
  job_options.temporary_checkpoints = temporary.has_value();
  const IgnoredSignal too_large(SIGXFSZ);
  EmbeddedJob job(Plan::make(std::move(graph), {.parallelism = options.parallelism}), std::move(job_options), std::move(store));
  const auto outcome = job.wait_for(options.limit.value_or(Duration::max()));
  if (!outcome) {
    throw Failure("job '" + name + "' has not ended within " + to_text(*options.limit) +
                  "; give it bounded sources, or a longer limit: pipeline.run({.limit = 10min})");
  }
  if (outcome->state == JobOutcome::State::Failed) throw Failure(outcome->message, outcome->details);
}

}  // namespace weir
