#include <weir/node/worker_process.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <mutex>

#include <execinfo.h>
#include <unistd.h>

#include <weir/actors/worker_runtime.hpp>
#include <weir/base/crash_note.hpp>
#include <weir/base/error_codes.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/log_mark.hpp>
#include <weir/base/release_series.hpp>
#include <weir/connectors/batch_json.hpp>
#include <weir/node/branches.hpp>
#include <weir/node/bundle.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/worker_fence.hpp>

namespace weir {
namespace {

constinit std::atomic<bool> hang_told = false;  // for a signal handler, which can be given nothing
constinit std::atomic<bool> marks_log_records = false;
static_assert(std::atomic<bool>::is_always_lock_free);

void print(std::string_view text) { (void)!::write(STDERR_FILENO, text.data(), text.size()); }

/// Says why the process ends. It allocates nothing, and writes the record in one piece, since other threads may be writing.
void print_final_record(std::string_view code, std::initializer_list<std::string_view> text) {
  std::array<char, PIPE_BUF> line;
  char* end = line.data();
  const auto append = [&](std::initializer_list<std::string_view> parts) {
    for (const std::string_view part : parts) {
      const std::size_t room = static_cast<std::size_t>(line.data() + line.size() - 1 - end);
      end += part.copy(end, room);
    }
  };
  if (marks_log_records) append({log_mark::kBegin, log_mark::kFinal, code, log_mark::kEnd});
  else append({kLastWords});
  append(text);
  *end++ = '\n';
  print({line.data(), end});
}

void mark_log_records() {
  marks_log_records = true;
  ::setenv(log_mark::kWarningVariable, std::string(log_mark::kBegin).append(log_mark::kWarning).append(log_mark::kEnd).c_str(), 1);
}

/// Only what is safe in a signal handler; the signal's name stands in what the daemon says of the process's end.
void on_crash(int signal) {
  std::array<void*, 36> frames{};  // the innermost; the daemon shows the last 40 lines
  const std::string_view site = current_crash_site();
  if (!site.empty() && !hang_told) print_final_record("", {"it crashed in operator '", site, "'"});
  print("the worker crashed; backtrace:\n");
  ::backtrace_symbols_fd(frames.data(), ::backtrace(frames.data(), frames.size()), STDERR_FILENO);
  ::raise(signal);  // the handler is gone by now (SA_RESETHAND): this ends the process
}

void catch_crashes() {
  std::array<void*, 1> first{};
  ::backtrace(first.data(), first.size());  // loads what it needs, which must not happen in the handler
  struct sigaction action{};
  action.sa_handler = on_crash;
  action.sa_flags = SA_RESETHAND | SA_NODEFER | SA_ONSTACK;
  for (const int signal : {SIGSEGV, SIGBUS, SIGABRT, SIGFPE, SIGILL}) ::sigaction(signal, &action, nullptr);
}

/// The workers of a process have the same code and options. Its pipeline is built once, so that tasks which stay and their new neighbours
/// share its live options. Any thread.
class Loader {
 public:
  explicit Loader(ScriptLoader scripts) : scripts_(std::move(scripts)) {}

  std::string series(const wire::Assign& assign) {
    const std::lock_guard lock(mutex_);
    if (!series_) {
      const Result<BundleMark> mark = read_bundle_mark(assign.bundle);
      series_ = mark ? std::string(series_of(mark->version)) : std::string();
    }
    return *series_;
  }

  Result<std::shared_ptr<const Plan>> load(const wire::Assign& assign) {
    try {
      const std::lock_guard lock(mutex_);
      const PlanOptions options{assign.parallelism, assign.key_groups, assign.drop_state, assign.operators, assign.cuts};
      if (assign.shadow) return std::make_shared<const Plan>(plan_shadow(assign, options));
      const ScriptLoader scripts = with_backfill(scripts_, assign.backfill);
      if (!first_) first_ = plan_job(LoadedBundle::load(assign.bundle, scripts).or_throw().job(), assign.options, options);
      return std::make_shared<const Plan>(replanned(*first_, options, assign.branches));
    } catch (...) {
      return current_exception_error();
    }
  }

 private:
  Plan plan_shadow(const wire::Assign& assign, const PlanOptions& options) const {
    const ScriptLoader as_trial = [scripts = scripts_](ScriptBundle script) {
      script.is_trial = true;
      return scripts(script);
    };
    const Plan first = plan_job(LoadedBundle::load(assign.bundle, as_trial).or_throw().job(), assign.options, options);
    Plan plan = replanned(first, options, assign.branches);
    make_shadow(plan.graph);
    return plan;
  }

  ScriptLoader scripts_;
  std::mutex mutex_;
  std::optional<Plan> first_;
  std::optional<std::string> series_;
};

}  // namespace

int run_worker_process(const WorkerProcessOptions& options) {
  // What the job prints must not wait in a buffer that is lost when this process is killed, as workers are.
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  std::signal(SIGXFSZ, SIG_IGN);  // a write beyond the limit of a file's size fails then, and says so
  if (options.marks_records) mark_log_records();
  catch_crashes();
  const auto hung = [limit = options.hang_timeout](const std::string& what, pthread_t thread) {
    hang_told = true;
    print_final_record(error_codes::kHang.name,
                       {what, " has not returned for ", std::to_string(limit.count()), " ms: it is looping or blocked"});
    ::pthread_kill(thread, SIGABRT);  // whose backtrace is the one to see
  };
  const WorkerFence fence;
  const auto expect_exit = [&](WorkerExit exit) { fence.expect(exit); };
  Loader loader(options.scripts);
  const auto load = [&](const wire::Assign& assign) { return loader.load(assign); };
  const auto series = [&](const wire::Assign& assign) { return loader.series(assign); };
  const auto ran = run_worker(
      {options.job, options.attempt, options.node, options.process, options.hang_timeout, hung, load, json_of_batch, series, expect_exit});
  if (ran) return 0;
  print_final_record(ran.error().details->code, {ran.error().message});
  return 1;
}

}  // namespace weir
