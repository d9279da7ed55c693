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
#include <weir/base/terminal.hpp>
#include <weir/node/admin_port.hpp>
#include <weir/node/error_report.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/late_watch.hpp>
#include <weir/node/operator_report.hpp>
#include <weir/node/progress_report.hpp>
#include <weir/node/repeated_signal.hpp>
#include <weir/node/run_savepoints.hpp>
#include <weir/node/standalone_run.hpp>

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

/// One line that says what became of the job.
void report(const JobOutcome& outcome, const std::string& summary, const RunOptions& options, spdlog::logger& log) {
  const bool stored = !options.state_dir.empty() || !options.checkpoint_dir.empty();
  switch (outcome.state) {
    case JobOutcome::State::Failed: {
      const Error error{without_escape_codes(outcome.message) + "; " + summary, outcome.details};
      if (!send_error_report(error)) log.error("error: {}", error.message);
      break;
    }
    case JobOutcome::State::Stopped: log.info("{}{}", summary, stored ? "; --resume continues from there" : ""); break;
    case JobOutcome::State::Finished:
      if (!options.state_dir.empty()) StateDirectory::mark_finished(options.state_dir, outcome.ended_with);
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
  const InterruptGuard guard(options);
  const IgnoredSignal too_large(SIGXFSZ);
  const auto log = make_log(plan.graph.name, options);
  options.job.warn = [log](const std::string& text) { log->warn("warning: {}", without_escape_codes(text)); };
  options.job.inform = [log](const std::string& text) { log->info("{}", text); };
  JobOutcome outcome;
  std::string summary;
  {
    StandaloneRun run(std::move(plan), options);
    if (run.job() == nullptr) return JobOutcome::State::Finished;
    EmbeddedJob& job = *run.job();
    ProgressReport progress(job, options.quiet ? ProgressReport::Show::Nothing : ProgressReport::Show::OnTerminal);
    const auto port = options.admin || options.dashboard ? weir_admin_port()->open(job, run.options(), run.queries()) : nullptr;
    if (port) announce(port->address(), options, *log);
    outcome = watch(job, progress, run.options(), *log);
    progress.clear();
    for (const std::string& line : metric_lines(progress.operators())) log->info("{}", line);
    for (const std::string& line : late_lines(progress.operators(), language_of(options))) options.job.warn(line);
    outcome = run.finish(outcome);
    summary = progress.summary(outcome.state);
    if (!options.stats.empty()) progress.write(options.stats);
  }
  report(outcome, summary, options, *log);
  return outcome.state;
}

int run_embedded(Plan plan, RunOptions options) {
  return run_to_end(std::move(plan), std::move(options)) == JobOutcome::State::Failed ? kFailed : kDone;
}

}  // namespace weir
