#include <weir/node/job_check.hpp>

#include <chrono>
#include <cstring>
#include <vector>

#include <nlohmann/json.hpp>

#include <weir/coordination/worker_errors.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/node/error_report.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/node/run_program.hpp>
#include <weir/wire/message.hpp>

namespace weir {
namespace {

constexpr std::chrono::seconds kLimit(20);

/// What the process printed may have lines of the job's own around it.
std::string json_in(const std::string& printed) {
  const std::size_t begin = printed.starts_with("{\n") ? 0 : printed.rfind("\n{\n");
  const std::size_t end = printed.rfind("\n}\n");
  if (begin == std::string::npos || end == std::string::npos || end < begin) return {};
  return printed.substr(begin, end + 3 - begin);
}

CheckedJob checked(const std::string& printed) {
  const auto json = nlohmann::json::parse(json_in(printed), nullptr, false);
  if (!json.is_object() || !json.contains("writes")) return {};
  return {json["writes"].get<std::vector<std::string>>()};
}

std::string how_it_ended(const ProgramRun& run, const std::string& program) {
  if (run.signal != 0) return "was killed by signal " + std::to_string(run.signal) + " (" + ::strsignal(run.signal) + ")";
  if (run.status == kNotStarted) return "could not be started: " + program;
  return "exited with status " + std::to_string(run.status);
}

/// What `weir worker --describe` prints with these words more.
Result<std::string> described(const JobCheckOptions& options, const std::filesystem::path& bundle, const api::SubmitRequest& request,
                              const std::vector<std::string>& more) {
  std::vector<std::string> command{options.program, "worker",        "--describe",
                                   bundle.string(), "--parallelism", std::to_string(request.parallelism.value_or(1))};
  if (request.key_groups) command.insert(command.end(), {"--key-groups", std::to_string(*request.key_groups)});
  for (const auto& [name, value] : request.options) command.insert(command.end(), {"--set", std::string(name).append("=").append(value)});
  command.emplace_back("--json-errors");
  if (!options.signature_cache.empty()) command.push_back("--signature-cache=" + options.signature_cache.string());
  command.insert(command.end(), more.begin(), more.end());
  const auto run = run_program(command, {.time = kLimit, .memory_bytes = options.memory_bytes});
  if (!run) return Error{"the process that reads the bundle: " + run.error().message};
  if (run->status == 0) return run->output;
  if (const auto error = read_error_report(json_in(run->output)); error && run->status == kMisused) return *error;
  const std::string ending = "the process that reads the bundle " + how_it_ended(*run, options.program);
  return run->signal != 0 ? Error{ending, ErrorDetails{.code = error_codes::kWorkerKilled}} : Error{ending};
}

}  // namespace

Result<CheckedJob> check_job(const JobCheckOptions& options, const std::filesystem::path& bundle, const api::SubmitRequest& request) {
  const auto printed = described(options, bundle, request, {});
  if (!printed) return printed.error();
  return checked(*printed);
}

Result<JobOutline> outline_job(const JobCheckOptions& options, const std::filesystem::path& bundle, const api::SubmitRequest& request,
                               const std::optional<BackfillRun>& backfill) {
  std::vector<std::string> flags{"--state"};
  if (backfill) append_base64(flags.emplace_back("--backfill="), wire::encode(*backfill));
  const auto printed = described(options, bundle, request, flags);
  if (!printed) return printed.error();
  return outline_from_json(json_in(*printed));
}

Result<api::BundleDescription> describe_bundle(const JobCheckOptions& options, const std::filesystem::path& bundle) {
  const auto printed = described(options, bundle, {}, {"--options"});
  if (!printed) return printed.error();
  const auto json = nlohmann::json::parse(json_in(*printed), nullptr, false);
  if (!json.is_object()) return Error{"the process that reads the bundle has printed no description"};
  api::BundleDescription description{json.value("name", ""), json.value("summary", "")};
  for (const nlohmann::json& one : json.at("options")) {
    api::BundleOption option{one.value("name", ""), one.value("kind", ""), one.value("help", "")};
    if (!one.value("required", false)) option.default_value = one.value("default", "false");  // a flag names none
    option.choices = one.value("choices", std::vector<std::string>());
    description.options.push_back(std::move(option));
  }
  return description;
}

}  // namespace weir
