#include <weir/admin/local_job.hpp>

#include <cstdio>

#include <spdlog/logger.h>

namespace weir {
namespace {

/// An exception must not reach the job's actor, so the warning goes to standard error if the callback throws.
void set_message_handlers(EmbeddedJobOptions& job, const std::string& name, const LocalJob& options) {
  const auto report = [name, logger = options.logger, callback = options.on_warning](spdlog::level::level_enum level,
                                                                                     const std::string& text) {
    const auto print = [&] { static_cast<void>(std::fputs((name + ": warning: " + text + "\n").c_str(), stderr)); };
    try {
      if (logger) logger->log(level, name + ": " + text);
      if (level == spdlog::level::info) return;
      if (callback) callback(text);
      else if (!logger) print();
    } catch (...) {
      print();
    }
  };
  job.inform = [report](const std::string& text) { report(spdlog::level::info, text); };
  job.warn = [report](const std::string& text) { report(spdlog::level::warn, text); };
  job.ended = [report](const JobOutcome& outcome) {
    if (outcome.state == JobOutcome::State::Failed) report(spdlog::level::err, "the job has failed: " + outcome.message);
  };
}

std::vector<char*> argv_of(std::vector<std::string>& words) {
  std::vector<char*> argv;
  argv.reserve(words.size());
  for (std::string& word : words) argv.push_back(word.data());
  return argv;
}

}  // namespace

RunOptions run_options_of(const JobDefinition& job, const LocalJob& options, const std::function<std::string()>& temporary_directory) {
  std::vector<std::string> words{job.name};
  words.insert(words.end(), options.arguments.begin(), options.arguments.end());
  const auto given = scan_command_line(static_cast<int>(words.size()), argv_of(words).data());
  for (const std::string name : {"help", "explain", "stats", "worker-memory"}) {
    if (given.contains(name)) throw Failure("--" + name + " applies to a whole program, so an embedded job does not accept it");
  }
  if (!given.contains("state-dir") && (!options.state_dir.empty() || !given.contains("checkpoint-dir")))
    words.push_back("--state-dir=" + (options.state_dir.empty() ? temporary_directory() : options.state_dir.string()));
  if (!given.contains("resume") && !given.contains("start-over")) words.emplace_back("--resume");

  auto parsed = parse_command_line(static_cast<int>(words.size()), argv_of(words).data(), job, Options());
  if (!std::holds_alternative<CommandLine>(parsed)) throw Failure("an embedded job cannot print its help");
  RunOptions run = std::get<CommandLine>(std::move(parsed)).run;
  if (!given.contains("parallelism")) run.plan.parallelism = options.parallelism;
  if (!given.contains("threads")) run.job.threads = options.threads;
  if (!given.contains("checkpoint-interval")) {
    run.job.checkpoint.interval = options.checkpoint_interval;
    run.job.checkpoint.adaptive = options.checkpoint_interval == LocalJob().checkpoint_interval;
  }
  run.job.is_guest = true;
  run.adopts_state |= run.checkpoint_dir.empty();  // a service may change its sources and sinks between two starts
  set_message_handlers(run.job, job.name, options);
  return run;
}

}  // namespace weir
