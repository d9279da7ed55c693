#include <weir/shell/script_verification.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <iostream>
#include <list>
#include <thread>
#include <utility>

#include <weir/actors/embedded_job.hpp>
#include <weir/base/descriptor.hpp>
#include <weir/base/text.hpp>
#include <weir/cli/invocation.hpp>
#include <weir/cli/printable.hpp>
#include <weir/shell/client_arguments.hpp>
#include <weir/shell/compared_sink.hpp>
#include <weir/shell/completed_calls.hpp>
#include <weir/shell/python_job.hpp>
#include <weir/shell/resource_use.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/sql/job_relations.hpp>
#include <weir/sql/table_dataset.hpp>

namespace weir::shell {
namespace {

constexpr Duration kVerificationPoll{50};
constexpr Duration kLagAfterCommit{5'000};     // sinks publish a checkpoint at about the time at which its offsets are committed
constexpr Duration kLagWithoutCommit{10'000};  // in addition to two checkpoint intervals
constexpr Duration kIdlenessMargin{1'000};
constexpr Duration kRowsInFlight{1'000};  // a row that takes longer from a halted source to its sink counts as recent

/// Statements that write to the same place are compared together, whatever their other hints say.
sql::TableLocators destination_of(const sql::Sink& statement) {
  const rows::TableOptions& options = statement.table().table.connected.spec().options;
  sql::TableLocators destination = sql::locators_of(options);
  destination[""] = statement.name();  // first, since it orders the report
  destination["branch"] = options.text("branch").value_or("");
  return destination;
}

/// Sends what the job's functions print to standard error, since standard output is for the report. Their processes inherit it.
class DivertedOutput {
 public:
  DivertedOutput() { ::dup2(STDERR_FILENO, STDOUT_FILENO); }
  ~DivertedOutput() {
    std::fflush(stdout);
    ::dup2(original_.get(), STDOUT_FILENO);
  }
  DivertedOutput(const DivertedOutput&) = delete;
  DivertedOutput& operator=(const DivertedOutput&) = delete;

 private:
  const Descriptor original_{::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)};
};

class ScriptVerification {
 public:
  explicit ScriptVerification(const cli::VerifyRequest& request)
      : request_(request), sources_(cli::or_misuse([&] { return OtherJob::of(request); })) {}

  void plan() {
    const bool is_python = request_.file.extension() == ".py";
    const ScriptBundle bundle = is_python ? read_python_job(request_.file, request_.options) : ScriptBundle();
    std::vector<std::string> words = request_.client_arguments;
    sql::Script script = is_python ? sql::Script{bundle.file, bundle.text, bundle.time_zone} : read_script(request_.file);
    script.continues = [](const sql::ScriptSettings&) { return true; };  // the other job has run the script's DDL
    rows::TableConnectors connectors = sources_.connectors(PythonJob(bundle.python).connectors());
    connectors.trial = rows::Trial{[](const rows::TableSpec&, const rows::WritePlan& plan) { return discarding_sink(plan.name); }};
    try {
      planned_ = plan_with_options(with_code(ClientArguments(words).applied_to(script)), options_, connectors);
    } catch (const sql::ScriptErrors& errors) {
      throw cli::ScriptRefused(errors.what());
    } catch (const MissingOption& missing) {
      throw Failure(std::string(missing.what()) + "; pass options with --set NAME=VALUE");
    }
    print_notices(planned_);
    for (const sql::ScriptJob* job : planned_.jobs()) {
      for (const sql::RelationPtr& root : job->planned.relations ? job->planned.relations->sinks : sql::Relations()) {
        const auto* statement = dynamic_cast<const sql::Sink*>(root.get());
        if (statement == nullptr || statement->table().is_view) continue;
        // A Python program ends each stream that has no sink with a blackhole.
        if (!is_python || statement->table().table.connected.connector() != "blackhole")
          statements_[destination_of(*statement)].push_back(statement);
      }
    }
    if (statements_.empty()) throw Failure(script.name + " has no INSERT, so there is nothing to compare");
    for (const auto* names : {&request_.included, &request_.excluded}) {
      for (const std::string& name : *names) require_column(name);
    }
  }

  cli::JobVerification run() && {
    std::vector<JobGraph> graphs;
    for (const sql::ScriptJob* job : planned_.jobs()) {
      graphs.push_back(job->planned.graph);
      graphs.back().name = request_.file.stem().string();
      halts_.push_back(job->planned.relations && sources_.prepare(job->planned, graphs.back()));
      if (halts_.back()) complete_calls_at_stop(graphs.back());
    }
    for (const auto& [destination, statements] : statements_)
      record(sinks_.emplace_back(statements, sources_, request_), statements, graphs);
    cli::JobVerification report;
    if (std::ranges::any_of(sinks_, &ComparedSink::is_comparable)) run_jobs(std::move(graphs), report);
    report.exact = !sources_.have_read_more();
    for (ComparedSink& sink : sinks_) std::move(sink).report_to(report);
    return report;
  }

 private:
  void require_column(const std::string& name) const {
    for (const auto& [destination, statements] : statements_) {
      for (const rows::Field& field : statements.front()->table().fields) {
        if (name == statements.front()->name() + "." + field.name) return;
      }
    }
    throw Failure("the script writes no column " + name + "; name one as TABLE.COLUMN");
  }

  void record(ComparedSink& sink, const std::vector<const sql::Sink*>& statements, std::vector<JobGraph>& graphs) const {
    for (std::size_t job = 0; job < graphs.size(); ++job) {
      const auto& relations = planned_.jobs()[job]->planned.relations;
      for (const sql::Sink* statement : statements) {
        if (relations && relations->streams.contains(statement))
          graphs[job].nodes[relations->streams.at(statement).node].make = sink.trial_sink(*statement);
      }
    }
  }

  void run_jobs(std::vector<JobGraph> graphs, cli::JobVerification& report) {
    const double cpu_before = resource_use_so_far().cpu_seconds;
    const bool may_advance = !sources_.is_other_job_stopped() && !sources_.are_bounded();
    for (std::size_t i = 0; i < graphs.size(); ++i) {
      const sql::ScriptJob& job = *planned_.jobs()[i];
      // Only a savepoint's barrier follows all rows, even those that an operator has postponed.
      const ManifestKind ending = halts_[i] ? ManifestKind::Savepoint : ManifestKind::Checkpoint;
      const std::unique_ptr<EmbeddedJob>& trial = trials_.emplace_back(start(std::move(graphs[i]), job.settings.parallelism, ending));
      if (!halts_[i]) wait_until([&] { return has_ended(*trial); });
    }
    wait_for_halts();
    if (!may_advance) stop_trials();
    const ResourceUse use = resource_use_so_far();
    report.cpu_seconds = std::max(0.0, std::round(100 * (use.cpu_seconds - cpu_before)) / 100);  // the system counts hundredths
    report.peak_memory_bytes = std::max(peak_memory_bytes_, use.peak_memory_bytes);
    if (may_advance) return compare_with_running_job(request_.max_lag.value_or(default_lag()));
    for (ComparedSink& sink : sinks_) {
      read(sink);
      sink.compare(sources_);
    }
  }

  /// The sinks are read between the two positions of the sources. Meanwhile the trial follows the input instead of catching up afterwards,
  /// when it would merge the changes of a key that cancel each other.
  void compare_with_running_job(Duration lag) {
    wait_for(std::min(lag, kRowsInFlight));
    for (ComparedSink& sink : sinks_) sink.begin_recent_rows();
    sources_.follow();
    wait_for(lag);
    for (ComparedSink& sink : sinks_) read(sink);
    sources_.halt_at_end();
    wait_for_halts();
    stop_trials();
    for (ComparedSink& sink : sinks_) sink.compare(sources_);
    if (std::ranges::any_of(sinks_, &ComparedSink::differs)) wait_for(lag);
    for (ComparedSink& sink : sinks_) {
      if (!sink.differs()) continue;
      read(sink);
      sink.compare(sources_);
    }
  }

  Duration default_lag() const {
    if (sources_.have_positions()) return kLagAfterCommit;
    return kLagWithoutCommit + 2 * planned_.jobs().back()->settings.checkpoint_interval.value_or(Duration(0));
  }

  /// A job has no checkpoints and no restarts, which would repeat rows.
  std::unique_ptr<EmbeddedJob> start(JobGraph graph, std::optional<std::uint32_t> parallelism, ManifestKind ending) const {
    const std::uint32_t cores = std::clamp(std::thread::hardware_concurrency(), 1U, kDefaultKeyGroups);
    PlanOptions plan{.parallelism = request_.parallelism.value_or(parallelism.value_or(cores))};
    plan.key_groups = std::max(plan.key_groups, plan.parallelism);
    EmbeddedJobOptions options;
    options.restart.attempts = 1;
    options.last_checkpoint = ending;
    options.warn = [](const std::string& text) { std::cerr << "warning: " + cli::printable(text) + "\n"; };
    return std::make_unique<EmbeddedJob>(Plan::make(std::move(graph), plan), std::move(options), nullptr);
  }

  void read(ComparedSink& sink) {
    std::unique_ptr<EmbeddedJob> job;
    try {
      if (!sink.is_comparable()) return;
      job = start(sink.reading_job(), std::nullopt, ManifestKind::Checkpoint);
    } catch (const Failure& failure) {
      return sink.give_up(failure.what());
    }
    wait_until([&] { return job->wait_for(kVerificationPoll).has_value(); });
    if (const JobOutcome outcome = *job->wait_for(Duration(0)); outcome.state == JobOutcome::State::Failed) sink.give_up(outcome.message);
  }

  /// Throws if the trial has failed.
  static bool has_ended(EmbeddedJob& trial) {
    const std::optional<JobOutcome> outcome = trial.wait_for(Duration(0));
    if (outcome && outcome->state == JobOutcome::State::Failed) throw Failure("the trial failed: " + outcome->message, outcome->details);
    return outcome.has_value();
  }

  bool have_trials_ended() const {
    return std::ranges::count_if(trials_, [](const auto& trial) { return has_ended(*trial); }) == std::ssize(trials_);
  }

  void wait_for_halts() {
    wait_until([&] { return have_trials_ended() || sources_.have_halted(); });
    if (sources_.idle_timeout() > Duration(0)) wait_for(sources_.idle_timeout() + kIdlenessMargin);
  }

  /// A job that is stopped delivers the rows on their way, and fires no window.
  void stop_trials() {
    for (const std::unique_ptr<EmbeddedJob>& trial : trials_) trial->stop();
    wait_until([&] { return have_trials_ended(); });
  }

  void wait_for(Duration time) {
    wait_until([&, end = steady_now() + time] {
      have_trials_ended();  // throws if one has failed
      return steady_now() >= end;
    });
  }

  void wait_until(const std::function<bool()>& condition) {
    const std::uint64_t limit = request_.max_memory_bytes.value_or(physical_memory_bytes() / 2);
    for (bool is_over = false; !is_over;) {
      is_over = condition();
      peak_memory_bytes_ = std::max(peak_memory_bytes_, resource_use_so_far().peak_memory_bytes);
      if (peak_memory_bytes_ > limit)
        throw Failure("the verification needs more than " + bytes_text(limit) + " of memory; raise --max-memory");
      if (!is_over) std::this_thread::sleep_for(kVerificationPoll);
    }
  }

  const cli::VerifyRequest& request_;
  const Options options_{request_.options};
  ReplayedSources sources_;
  sql::PlannedScript planned_;
  std::map<sql::TableLocators, std::vector<const sql::Sink*>> statements_;  // by destination
  std::vector<bool> halts_;                                                 // for each job, whether it must be stopped
  std::list<ComparedSink> sinks_;
  std::uint64_t peak_memory_bytes_ = 0;
  std::vector<std::unique_ptr<EmbeddedJob>> trials_;  // last, since their tasks use the members above
};

}  // namespace

cli::JobVerification verify_script(const cli::VerifyRequest& request) {
  const DivertedOutput diverted;
  ScriptVerification verification(request);
  cli::or_misuse([&] { verification.plan(); });
  return std::move(verification).run();
}

}  // namespace weir::shell
