#include <weir/shell/script_process.hpp>

#include <cstdlib>
#include <memory>
#include <utility>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <weir/actors/embedded_job.hpp>
#include <weir/base/error_codes.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/process_timeout.hpp>
#include <weir/shell/limited_process.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/preview_tables.hpp>
#include <weir/shell/script_report.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/shell/slot_removal.hpp>
#include <weir/shell/view_suspension.hpp>

namespace weir::shell {
namespace {

constexpr Duration kBetweenPreviewNews{100};
constexpr int kPreviewNiceness = 5;           // real jobs take priority
constexpr std::uint32_t kPreviewThreads = 2;  // a source that blocks on its server leaves one thread for the rest
constexpr std::chrono::seconds kOrphanGrace{5};

template <class Info>
void send_report(PostgresChannel& channel, const Info& info) {
  channel.send('R', api::to_json(info));
  channel.flush();
}

/// The output of a client library may contain a secret, and must not reach the node's log.
void silence_output() {
  const Descriptor nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  ::dup2(nowhere.get(), STDOUT_FILENO);
  ::dup2(nowhere.get(), STDERR_FILENO);
}

/// Runs a script's jobs one after the other, without checkpoints and without restarts, which would repeat rows.
class PreviewRun {
 public:
  PreviewRun(const api::ScriptRequest& request, PostgresChannel& channel)
      : request_(request), channel_(channel), shown_(request.rows.value()) {}

  void run() {
    rows::TableConnectors connectors = table_connectors();
    connectors.trial = preview_trial(shown_);
    ScriptReport report = report_script(request_, ScriptUse::Preview, connectors);
    api::PreviewInfo planned{.errors = std::move(report.info.errors), .notices = std::move(report.info.notices)};
    if (!planned.errors.empty()) planned.status = "failed";
    if (report.graphs.size() > 1)
      planned.notices.push_back({"a preview writes nothing, so no job of the script sees an earlier one's rows"});
    send_report(channel_, planned);
    if (!planned.errors.empty()) return;
    std::optional<Error> failure;
    for (std::size_t i = 0; i < report.graphs.size() && !failure; ++i) failure = run_job(std::move(report.graphs[i]));
    if (failure && failure->is(error_codes::kOutOfMemory)) failure->message = "the preview exceeded its memory limit of 1 GiB";
    api::PreviewInfo last = shown_.take();
    last.message = failure ? failure->message : shown_.limit();
    last.status = failure ? "failed" : last.message ? "limit" : "finished";
    send_report(channel_, last);
  }

 private:
  /// Returns the error if the job fails.
  std::optional<Error> run_job(JobGraph graph) {
    try {
      start(std::move(graph));
    } catch (...) {
      return current_exception_error();
    }
    while (true) {
      const std::optional<JobOutcome> outcome = job_->wait_for(kBetweenPreviewNews);
      if (outcome && outcome->state == JobOutcome::State::Failed) return Error{outcome->message, outcome->details};
      if (outcome || shown_.is_job_full()) return std::nullopt;
      send_report(channel_, shown_.take());  // throws once the server is gone
    }
  }

  void start(JobGraph graph) {
    job_.reset();
    shown_.begin_job();
    preview_views(graph, shown_);
    EmbeddedJobOptions options;
    options.threads = kPreviewThreads;
    options.restart.attempts = 1;
    options.warn = [this](const std::string& text) { shown_.notice(text); };
    job_ = std::make_unique<EmbeddedJob>(Plan::make(std::move(graph), {}), std::move(options), nullptr);
  }

  const api::ScriptRequest& request_;
  PostgresChannel& channel_;
  PreviewRows shown_;
  std::unique_ptr<EmbeddedJob> job_;
};

[[noreturn]] void preview_and_exit(const api::ScriptRequest& request, PostgresChannel& channel) {
  ::alarm(static_cast<unsigned>((kLongestPreview + kOrphanGrace).count()));
  ::setpriority(PRIO_PROCESS, 0, ::getpriority(PRIO_PROCESS, 0) + kPreviewNiceness);
  PreviewRun preview(request, channel);
  try {
    preview.run();
  } catch (...) {  // the server is gone, or will see the socket close
    std::_Exit(kFailed);
  }
  std::_Exit(kDone);
}

void serve_script(const api::ScriptRequest& request, ScriptUse use, PostgresChannel& channel) {
  if (use == ScriptUse::Preview) preview_and_exit(request, channel);
  if (use == ScriptUse::DropSlots) return send_report(channel, remove_generated_slots(request));
  if (use == ScriptUse::Suspend) return send_report(channel, plan_suspension(request));
  const ScriptReport report = report_script(request, use, table_connectors());
  send_report(channel, report.info);
  if (use == ScriptUse::Pack) channel.send('S', report.catalogs + "\n" + report.stored);
  if (use == ScriptUse::Pack) channel.send('F', report.files);
  channel.flush();
}

}  // namespace

int run_script_process() {
  enter_limits("weir script");
  silence_output();
  ::alarm(static_cast<unsigned>((ProcessTimeout::kWallClockFactor * kLongestPlanning + kOrphanGrace).count()));
  PostgresChannel channel(STDIN_FILENO);
  try {
    const auto use = static_cast<ScriptUse>(channel.read(1).front());
    const auto request = api::from_json<api::ScriptRequest>(channel.read_body(kLongestScriptMessage)).or_throw();
    try {
      run_as_owner(owner_in(request.options), [&] { serve_script(request, use, channel); });
    } catch (const PermanentFailure& failure) {  // the process cannot be confined; a ScriptInfo has the same field for errors
      send_report(channel, api::PreviewInfo{.status = "failed", .errors = {{failure.what()}}});
      if (use == ScriptUse::Pack) channel.send('S', "");
      if (use == ScriptUse::Pack) channel.send('F', "");
      channel.flush();
    }
    return kDone;
  } catch (const Failure&) {
    return kMisused;
  }
}

}  // namespace weir::shell
