#include <weir/node/machine_services.hpp>

#include <csignal>
#include <cstdlib>

#include <unistd.h>

#include <spdlog/logger.h>

#include <weir/base/clock.hpp>
#include <weir/base/machine_secret.hpp>
#include <weir/node/worker_environment.hpp>

namespace weir {

Result<std::unique_ptr<MachineServices>> MachineServices::open(MachineServicesOptions options) {
  auto bundles = BundleStore::open(options.data / "bundles");
  if (!bundles) return bundles.error();
  if (std::error_code ignored; !std::filesystem::exists(socket_guard_file(), ignored))
    options.log->warn("killed workers will not discard their unsent data, because {} is missing", socket_guard_file().string());
  return std::unique_ptr<MachineServices>(new MachineServices(std::move(options), std::move(bundles).or_throw()));
}

MachineServices::MachineServices(MachineServicesOptions options, BundleStore bundles)
    : options_(std::move(options)),
      bundles_(std::move(bundles)),
      machine_({.data = options_.data}),
      workers_(WorkerProcessesOptions{options_.data / "logs", options_.worker_memory_bytes, options_.ended}) {}

void MachineServices::start_worker(JobId job, std::uint64_t attempt, const std::string& name) {
  launch(job, attempt, name, options_.worker);
}

void MachineServices::start_confined_worker(JobId job, std::uint64_t attempt, const ConfinedWorker& worker) {
  std::vector<std::string> command = options_.worker;
  command.insert(command.end(), {"--owner", worker.owner, "--scratch", worker.scratch.string()});
  launch(job, attempt, worker.name, std::move(command));
}

void MachineServices::launch(JobId job, std::uint64_t attempt, const std::string& name, std::vector<std::string> command) {
  if (const auto secret = machine_secret(); !secret) options_.log->error("{}", secret.error().message);  // which the worker needs
  command.insert(command.end(), {"--job", std::to_string(job), "--attempt", std::to_string(attempt), "--mark-records"});
  log_job(Level::Info, {job, name, "starting a worker for attempt " + std::to_string(attempt)});
  workers_.start(job, attempt, std::move(command), [this, job, name](const WorkerLogRecord& record) {
    const std::string level(record.level.empty() ? level_of_output(record.text) : record.level);
    if (!record.text.empty()) recent_.add({SystemClock().now().ms, job, name, level, record.line()});
  });
}

void MachineServices::kill_worker(JobId job, std::uint64_t attempt, const std::string& why) { workers_.kill(job, attempt, why); }

Result<void> MachineServices::keep_bundle(const std::string& sha256, std::string_view bytes) {
  std::optional<std::string> piece(bytes);
  const BundlePieces whole = [&]() -> Result<std::optional<std::string>> { return std::exchange(piece, std::nullopt); };
  auto kept = bundles_.put(whole, {.expected = sha256});
  if (!kept) return Error{kept.error().message, kept.error().details};
  return {};
}

void MachineServices::forget_bundles(const std::set<std::string>& wanted) {
  constexpr std::chrono::hours kLately{24};
  for (const std::string& id : bundles_.remove_others(wanted, kLately)) options_.log->info("removed bundle {}: no job uses it", id);
}

/// Said again it changes nothing: a second signal would end the node at once.
void MachineServices::end_node() {
  if (!told_to_end_.exchange(true)) ::kill(::getpid(), SIGTERM);
}

void MachineServices::fail_node(const std::string& why) {
  options_.log->error("this node exits: {}", why);
  std::_Exit(EXIT_FAILURE);
}

void MachineServices::set_log_level(const std::string& level) {
  options_.log->set_level(spdlog::level::from_str(level));
  options_.log->info("the log level is now {}", level);
}

void MachineServices::log(Level level, const std::string& line) { write_log(level, line, {0, "", line}); }

void MachineServices::log_job(Level level, const JobLogLine& line) {
  if (line.name.empty()) log(level, line.labelled());
  else write_log(level, line.labelled(), line);
}

void MachineServices::write_log(Level level, const std::string& shown, const JobLogLine& recent) {
  const char* name = level == Level::Error ? "error" : level == Level::Warning ? "warning" : level == Level::Info ? "info" : "debug";
  if (level != Level::Debug) recent_.add({SystemClock().now().ms, recent.job, recent.name, name, recent.text});
  options_.log->log(spdlog::level::from_str(name), "{}", shown);
}

}  // namespace weir
