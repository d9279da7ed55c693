// `weir worker`: what a node starts, not people. It has the code of a job in it, so that the node has not.
#include <weir/cli/invocation.hpp>

#include <iostream>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include <weir/base/exception_text.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/settings.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/node/bundle.hpp>
#include <weir/node/error_report.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/node/job_description.hpp>
#include <weir/node/job_outline.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/worker_process.hpp>
#include <weir/wire/message.hpp>

namespace weir::cli {
namespace {

struct WorkerLine {
  std::int64_t heartbeat_ms = 1000;
  std::int64_t timeout_ms = 5000;
  std::int64_t hang_timeout_ms = 30'000;
  std::string describe;
  std::string backfill;
  std::string owner;
  std::string scratch;
  std::string signature_cache;
  bool state = false;
  bool options = false;
  bool json_errors = false;
  WorkerProcessOptions process;
  std::vector<std::string> settings;
  PlanOptions plan;
};

ScriptLoader with_signature_cache(const ScriptLoader& load, const std::string& directory) {
  if (directory.empty()) return load;
  return [load, directory](ScriptBundle script) {
    script.signature_cache = directory;
    return load(script);
  };
}

/// All that can be wrong here is what was submitted.
void describe(const WorkerLine& line) {
  try {
    std::optional<BackfillRun> run;
    if (!line.backfill.empty()) run = wire::decode<BackfillRun>(bytes_from_base64(line.backfill).value_or("")).or_throw();
    const ScriptLoader scripts = with_signature_cache(line.process.scripts, line.signature_cache);
    const auto bundle = LoadedBundle::load(line.describe, with_backfill(scripts, run)).or_throw();
    if (line.options) {
      std::cout << describe_options(bundle.job()) << '\n';
      return;
    }
    const auto given = parse_settings(line.settings);
    const std::string earlier = run && run->restores ? read_owned_bundle(run->bundle).text : "";
    const std::string json = line.state ? to_json(outline_after(plan_job(bundle.job(), given, line.plan), earlier))
                                        : describe_job(bundle.job(), given, line.plan);
    std::cout << json << '\n';
  } catch (const std::exception& exception) {
    throw Misuse(exception_error(exception));
  } catch (...) {
    throw Misuse("the job's pipeline function threw an exception that is not a std::exception");
  }
}

int describe_as_owner(const WorkerLine& line) {
  try {
    run_as_owner(owner_of_bundle_file(line.describe), [&] { describe(line); });
    return kDone;
  } catch (const Failure& failure) {
    if (!line.json_errors) throw Misuse(failure.what());
    std::cout << '\n' << error_report_of({printable(failure.what()), failure.details()}) << '\n';
    return kMisused;
  }
}

int work(WorkerLine& line) {
  line.process.process.heartbeat = Duration(line.heartbeat_ms);
  line.process.process.connection_timeout = Duration(line.timeout_ms);
  line.process.hang_timeout = Duration(line.hang_timeout_ms);
  if (line.process.node.empty()) throw Misuse("worker needs --describe or --node");
  return run_worker_process(line.process);
}

}  // namespace

void add_worker_command(CLI::App& app, Invocation& invocation) {
  auto line = std::make_shared<WorkerLine>();  // owned by the command
  CLI::App* command = app.add_subcommand("worker", "Run a job's tasks; a node starts this command")->group("");
  command->add_option("--describe", line->describe, "print the bundle's description and plan as JSON")->option_text("BUNDLE");
  command->add_flag("--mark-records", line->process.marks_records, "mark warnings and the final error for the node");
  command->add_flag("--state", line->state, "with --describe: print the state that its operators declare instead");
  command->add_option("--backfill", line->backfill, "with --state: the backfill to report on")->option_text("BASE64");
  command->add_option("--signature-cache", line->signature_cache, "with --describe: cache the signatures of Java functions here")
      ->option_text("DIR");
  command->add_flag("--options", line->options, "with --describe: print only the options that it takes");
  command->add_flag("--json-errors", line->json_errors, "with --describe: print an error as JSON too");
  add_repeatable_option(*command, "--set", line->settings, "NAME=VALUE", "set a job option");
  command->add_option("--parallelism", line->plan.parallelism, "tasks per operator")->option_text("N [1]");
  command->add_option("--key-groups", line->plan.key_groups, "partitions of keyed state")->option_text("N [128]");
  command->add_option("--node", line->process.node, "address of the node that started it")
      ->option_text("HOST:PORT")
      ->excludes("--describe");
  command->add_option("--job", line->process.job, "job id")->option_text("ID");
  command->add_option("--attempt", line->process.attempt, "attempt number")->option_text("N");
  command->add_option("--owner", line->owner, "the developer to whose directories the job is confined")->option_text("NAME");
  command->add_option("--scratch", line->scratch, "with --owner: the directory for state on disk")->option_text("DIR");
  command->add_option("--threads", line->process.process.threads, "task threads; 0: one per core")->option_text("N [0]");
  command->add_option("--heartbeat-ms", line->heartbeat_ms, "heartbeat interval")->option_text("N [1000]");
  command->add_option("--timeout-ms", line->timeout_ms, "time after which a silent connection is lost")->option_text("N [5000]");
  command->add_option("--hang-timeout-ms", line->hang_timeout_ms, "time limit for one call of the job's code; 0: none")
      ->option_text("N [30000]");
  command->add_option("--tls-certificate", line->process.process.certificate, "the node's certificate")->option_text("FILE");
  command->add_option("--tls-key", line->process.process.key, "the node's private key")->option_text("FILE");
  command->add_option("--tls-ca", line->process.process.ca, "the cluster's CA certificate")->option_text("FILE");
  command->callback([line, &invocation] {
    line->process.scripts = invocation.scripts.load;
    if (line->describe.empty()) run_as_owner(line->owner, [&] { invocation.status = work(*line); }, line->scratch);
    else invocation.status = describe_as_owner(*line);
  });
}

}  // namespace weir::cli
