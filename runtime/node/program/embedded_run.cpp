#include <weir/node/embedded_run.hpp>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include <unistd.h>

#include <spdlog/logger.h>
#include <spdlog/sinks/stdout_sinks.h>

#include <weir/base/clock.hpp>
#include <weir/base/ignored_signal.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/base/terminal.hpp>
#include <weir/base/version.hpp>
#include <weir/graph/acknowledged_input.hpp>
#include <weir/graph/implied_checkpoints.hpp>
#include <weir/graph/keyed_sinks.hpp>
#include <weir/graph/run_cleanup.hpp>
#include <weir/node/admin_port.hpp>
#include <weir/node/error_report.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/late_watch.hpp>
#include <weir/node/operator_report.hpp>
#include <weir/node/output_claims.hpp>
#include <weir/node/progress_report.hpp>
#include <weir/node/repeated_signal.hpp>
#include <weir/node/run_checks.hpp>
#include <weir/node/run_savepoints.hpp>
#include <weir/node/start_rehearsal.hpp>
#include <weir/node/state_owner.hpp>
#include <weir/node/temporary_state_directory.hpp>
#include <weir/node/uploaded_state.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {
namespace {

constexpr Duration kLook{100};     // between two looks at the job
constexpr int kInterrupted = 130;  // as shells have it: 128 and the signal's number

// When the first interrupt came, by steady_now(); signal handlers reach nothing else.
std::atomic<std::int64_t> interrupted_ms{0};
std::atomic<bool> savepoint_wanted{false};

/// Asked twice, it ends the process at once, whatever the program is at; what is stored stays.
void on_interrupt(int) {
  const std::int64_t now = std::max<std::int64_t>(steady_now().ms, 1);
  std::int64_t first = 0;
  if (!interrupted_ms.compare_exchange_strong(first, now) && now - first >= kSameSignal.count()) ::_exit(kInterrupted);
}

void on_savepoint_wanted(int) { savepoint_wanted = true; }

/// Catches SIGINT, SIGTERM and SIGUSR1 for as long as it lives.
class InterruptGuard {
 public:
  /// A program's own handler of SIGUSR1 stays where no savepoint can be wanted.
  explicit InterruptGuard(const RunOptions& options) {
    interrupted_ms = 0;
    savepoint_wanted = false;
    struct sigaction action{};
    action.sa_handler = on_interrupt;
    sigaction(SIGINT, &action, &old_int_);
    sigaction(SIGTERM, &action, &old_term_);
    action.sa_handler = on_savepoint_wanted;
    action.sa_flags = SA_RESTART;
    sigaction(SIGUSR1, &action, &old_usr1_);
    if (options.savepoint.empty() && options.live_savepoints.empty() && old_usr1_.sa_handler != SIG_DFL)
      sigaction(SIGUSR1, &old_usr1_, nullptr);
  }
  ~InterruptGuard() {
    sigaction(SIGINT, &old_int_, nullptr);
    sigaction(SIGTERM, &old_term_, nullptr);
    sigaction(SIGUSR1, &old_usr1_, nullptr);
  }
  InterruptGuard(const InterruptGuard&) = delete;
  InterruptGuard& operator=(const InterruptGuard&) = delete;

 private:
  struct sigaction old_int_{};
  struct sigaction old_term_{};
  struct sigaction old_usr1_{};
};

/// Lines on standard error: "word_count: finished in ..."; what is wrong says so itself: "word_count: warning: ...".
std::shared_ptr<spdlog::logger> make_log(const std::string& job, const RunOptions& options) {
  auto log = std::make_shared<spdlog::logger>(job, std::make_shared<spdlog::sinks::stderr_sink_mt>());
  log->set_pattern((is_terminal(stderr) ? std::string(kClearLine) : "") + "%n: %v");
  log->set_level(options.quiet ? spdlog::level::warn : spdlog::level::info);
  return log;
}

void report_finished_before(const StateDirectory& state, const StartPoint& start, const RunOptions& options, spdlog::logger& log) {
  const bool is_uploaded = start.downloads && start.uploaded;
  log.info("the job has already finished ({} in {}); --start-over runs it again",
           is_uploaded ? uploaded_text(*start.uploaded) : state.newest(),
           is_uploaded ? options.checkpoint_dir.url : options.state_dir.string());
  const std::optional<CheckpointHistory> history = is_uploaded ? history_of_upload(*start.uploaded) : read_history(options.state_dir);
  if (history && history->job.code != options.identity.code && !options.has_successor)
    log.warn("warning: nothing was run, although the job that has finished had other code or options; --start-over runs this version");
}

struct RunState {
  std::unique_ptr<CheckpointStore> store = {};  // null: the job has finished before
  std::unique_ptr<CheckpointUploader> uploader = {};
};

/// Checks the local and the uploaded checkpoints, and only then applies the start mode to them.
RunState open_run_state(const Plan& plan, const RunOptions& options, spdlog::logger& log) {
  const std::string& name = plan.graph.name;
  const bool uploads = !options.checkpoint_dir.empty();
  require_own_state(name, options);
  StateDirectory state(options.state_dir, {.job = name, .weir_version = kVersion, .limit_bytes = options.state_limit_bytes});
  const StartPoint start = find_start_point(name, &state, options);
  if (start.has_finished) {
    report_finished_before(state, start, options, log);
    return {};
  }
  if (uploads || options.start == StartMode::StartOver) check_restore(plan, start, &state, options);  // otherwise a failure costs nothing
  if (start.uploaded || options.start == StartMode::StartOver)
    rehearse_connectors(plan, start.uploaded || !options.from_savepoint.empty() ? StartCheck::Kind::Restored : StartCheck::Kind::Fresh);
  auto uploader = uploads ? begin_uploads(state, start, options) : nullptr;
  if (options.start == StartMode::Resume && state.newest().empty() && options.from_savepoint.empty())
    log.info("{} holds no checkpoint yet; starting from the beginning", uploads ? options.checkpoint_dir.url : options.state_dir.string());
  // begin_uploads() has applied the mode. Otherwise a run without a checkpoint to resume begins a new history.
  state.begin(uploads || start.local != 0 ? StartMode::Resume : StartMode::StartOver);
  return {state.take_store(), std::move(uploader)};
}

/// One line that says what became of the job.
void report(const JobOutcome& outcome, const std::string& summary, const RunOptions& options, spdlog::logger& log) {
  const bool stored = !options.state_dir.empty();
  switch (outcome.state) {
    case JobOutcome::State::Failed: {
      const Error error{without_escape_codes(outcome.message) + "; " + summary, outcome.details};
      if (!send_error_report(error)) log.error("error: {}", error.message);
      break;
    }
    case JobOutcome::State::Stopped: log.info("{}{}", summary, stored ? "; --resume continues from there" : ""); break;
    case JobOutcome::State::Finished:
      if (stored) StateDirectory::mark_finished(options.state_dir, outcome.ended_with);
      log.info("{}", summary);
  }
}

void take_savepoint(EmbeddedJob& job, const RunOptions& options, spdlog::logger& log) {
  try {
    job.take_savepoint(next_live_savepoint(options));
  } catch (const Failure& failure) {
    log.warn("warning: SIGUSR1 requests a savepoint, but {}; the job keeps running without one", failure.what());
  }
}

/// Waits for the upload of the final checkpoint. A job that has failed does not wait through an outage.
JobOutcome finish_uploads(CheckpointUploader& uploader, JobOutcome outcome, spdlog::logger& log) {
  using WaitMode = CheckpointUploader::WaitMode;
  uploader.set_deletion_delay({});  // nobody else would delete the replaced objects
  if (outcome.state == JobOutcome::State::Finished) uploader.attach(kFinishedAttachment, "");
  else if (outcome.state == JobOutcome::State::Stopped) uploader.request();
  if (uploader.wait(WaitMode::UntilFailure) || outcome.state == JobOutcome::State::Failed) return outcome;
  if (!uploader.status().is_fenced)
    log.warn("warning: waiting until the final checkpoint is uploaded; a second interrupt exits without it");
  if (uploader.wait(WaitMode::ThroughOutages)) return outcome;
  return {JobOutcome::State::Failed, uploader.status().error};
}

JobLanguage language_of(const RunOptions& options) { return options.is_script ? JobLanguage::Sql : JobLanguage::Cpp; }

/// Waits for the end; an interrupt stops the job.
JobOutcome watch(EmbeddedJob& job, ProgressReport& progress, const RunOptions& options, spdlog::logger& log) {
  bool stopping = false;
  LateWatch late(progress, language_of(options));
  for (;;) {
    if (auto outcome = job.wait_for(kLook)) return *outcome;
    progress.update();
    for (const std::string& line : late.new_warnings()) log.warn("warning: {}", without_escape_codes(line));
    if (savepoint_wanted.exchange(false)) take_savepoint(job, options, log);
    if (interrupted_ms == 0 || std::exchange(stopping, true)) continue;
    log.info("stopping{}; a second interrupt exits immediately", options.state_dir.empty() ? "" : " with a final checkpoint");
    job.stop();
  }
}

void announce(const Address& port, const RunOptions& options, spdlog::logger& log) {
  const bool has_tls = !options.secrets.certificate.empty();
  if (options.admin) log.info("accepting commands at {}", to_text(port));
  if (options.dashboard)
    log.warn("dashboard at {}://{}/", has_tls ? "https" : "http", to_text(port));  // also with --quiet: the port may be any
}

}  // namespace

StorageLocation job_checkpoint_dir(const RunOptions& options, const std::string& job) {
  if (options.checkpoint_dir.empty()) return {};
  const auto without_scheme = [](const std::string& url) { return url.substr(std::min(url.find("://"), url.size())) + "/"; };
  StorageLocation folder = options.checkpoint_dir / storage_folder_name(job);
  for (const std::filesystem::path& savepoint : {options.savepoint, options.from_savepoint}) {
    if (!without_scheme(savepoint.string()).starts_with(without_scheme(folder.url))) continue;
    throw Failure("the savepoint " + savepoint.string() +
                  " lies in the job's own checkpoint directory; specify another place for one of them");
  }
  return folder;
}

JobOutcome::State run_to_end(Plan plan, RunOptions options) {
  const std::string name = plan.graph.name;
  if (!options.job.checkpoint.interval) options.job.checkpoint.interval = implied_checkpoint_interval(plan.graph);
  const InterruptGuard guard(options);
  const IgnoredSignal too_large(SIGXFSZ);
  std::optional<TemporaryStateDirectory> temporary;
  if (options.state_dir.empty() && options.job.checkpoint.interval) options.state_dir = temporary.emplace().path();
  std::optional<TemporaryRun> cleanup;
  const bool uploads = !options.checkpoint_dir.empty();
  options.job.temporary_checkpoints = temporary && !uploads;
  if (temporary && !uploads && options.savepoint.empty()) cleanup.emplace(plan.graph);
  if (options.job.temporary_checkpoints) check_temporary_state(plan.graph);
  check_run_options(plan, options);
  const auto log = make_log(name, options);
  options.job.warn = [log](const std::string& text) { log->warn("warning: {}", without_escape_codes(text)); };
  options.job.inform = [log](const std::string& text) { log->info("{}", text); };
  if (const auto warning = options.job.temporary_checkpoints ? temporary_state_warning(plan.graph) : std::nullopt)
    options.job.warn(*warning);
  const OutputClaims claims(plan.graph);
  std::unique_ptr<CheckpointStore> store;
  if (!options.state_dir.empty()) {
    RunState state = open_run_state(plan, options, *log);
    if (!state.store) return JobOutcome::State::Finished;
    store = std::move(state.store);
    options.job.uploader = std::move(state.uploader);
    if (!temporary) write_history(options.state_dir, {history_id_for(options.state_dir), options.identity});
    if (options.job.uploader)
      options.job.fencing_token = {history_id_for(options.state_dir), options.start == StartMode::Resume ? SystemClock().now().ms : 0};
  }
  if (options.memory_bytes != 0) limit_memory(limit_with_stacks(options.memory_bytes, options.job.threads));
  if (options.job.state.uses_disk || has_keyed_sinks(plan.graph)) {
    std::filesystem::path scratch = options.state_scratch;
    if (scratch.empty()) scratch = (options.state_dir.empty() ? temporary.emplace().path() : options.state_dir) / kScratchDirectory;
    options.job.disk = open_state_disk(scratch, state_memory_bytes(options.job.state)).or_throw();
  }
  if (!options.from_savepoint.empty()) options.job.savepoint = options.from_savepoint;
  if (!options.savepoint.empty()) options.job.last_checkpoint = ManifestKind::Savepoint;

  JobOutcome outcome;
  std::string summary;
  {
    EmbeddedJob job(std::move(plan), options.job, std::move(store));
    ProgressReport progress(job, options.quiet ? ProgressReport::Show::Nothing : ProgressReport::Show::OnTerminal);
    const auto port = options.admin || options.dashboard ? weir_admin_port()->open(job, options) : nullptr;
    if (port) announce(port->address(), options, *log);
    outcome = watch(job, progress, options, *log);
    progress.clear();
    if (uploads) outcome = finish_uploads(*options.job.uploader, outcome, *log);
    summary = progress.summary(outcome.state);
    for (const std::string& line : metric_lines(progress.operators())) log->info("{}", line);
    const JobLanguage language = language_of(options);
    for (const std::string& line : late_lines(progress.operators(), language)) log->warn("warning: {}", without_escape_codes(line));
    if (!options.stats.empty()) progress.write(options.stats);
  }
  if (options.job.disk && outcome.state == JobOutcome::State::Finished) options.job.disk->stores->drop_abandoned_copies();
  if (outcome.state != JobOutcome::State::Failed && !options.savepoint.empty()) {
    write_final_savepoint(outcome.ended_with, name, options);
    log->info("savepoint written to {}", options.savepoint.string());
  }
  if (temporary && !uploads) options.state_dir.clear();  // nothing can be resumed
  report(outcome, summary, options, *log);
  return outcome.state;
}

int run_embedded(Plan plan, RunOptions options) {
  return run_to_end(std::move(plan), std::move(options)) == JobOutcome::State::Failed ? kFailed : kDone;
}

}  // namespace weir
