// What people change about a job while it runs: `weir rescale`, `move`, `rebalance`, `upgrade`, `set`, `pause`, `resume`, `limit`, `tune`,
// `attach`, `detach`, `autoscale`; `changes`, which lists it all, and `withdraw`.
#include <weir/cli/invocation.hpp>

#include <cmath>
#include <functional>
#include <iostream>
#include <memory>
#include <utility>

#include <CLI/CLI.hpp>

#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/cli/answer.hpp>
#include <weir/cli/change_client.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/settings.hpp>
#include <weir/cli/text_table.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/node/bundle.hpp>
#include <weir/node/usage_text.hpp>
#include <weir/state/key_group.hpp>
#include <weir/wire/legacy_changes.hpp>

namespace weir::cli {
namespace {

constexpr std::chrono::seconds kProgressInterval{5};  // between two lines about a backfill

struct ChangeLine {
  std::string job;
  std::vector<std::string> words;  // behind the job
  std::filesystem::path bundle;
  const ScriptSupport* scripts = nullptr;
  std::vector<std::string> settings;
  std::vector<std::string> unset;
  std::vector<std::string> drop_state;
  std::vector<std::string> accepted;
  bool detach = false;
  api::ChangeRequest request;
  std::string shadow;
  std::string probation;
  std::string backfill;
  std::string backfill_rate;
  std::uint32_t most_tasks = kMaxKeyGroups;
};

std::string milliseconds(std::int64_t ms) { return to_text(Duration(ms)); }

/// "done, the job stood still for 810ms".
std::string outcome(const api::ChangeInfo& change) {
  if (!change.message.empty()) return change.status + ": " + change.message;
  const bool stood_still = change.pause_ms && *change.pause_ms > 0;
  return change.status + (stood_still ? ", processing paused for " + milliseconds(*change.pause_ms) : "");
}

std::string report(const api::ChangeInfo& change) {
  return printable("change " + std::to_string(change.id) + ", " + change.what + ": " + outcome(change));
}

void ask(Invocation& invocation, const ChangeLine& line, const api::ChangeRequest& request, ChangeClient& client) {
  const std::uint64_t job = client.find_job(line.job);
  api::ChangeInfo change = client.change(job, request);
  const bool waits = !line.detach && !request.dry_run;
  auto next_report = std::chrono::steady_clock::now() + kProgressInterval;
  const auto show_progress = [&](const api::ChangeInfo& pending) {
    if (invocation.json || pending.message.empty() || std::chrono::steady_clock::now() < next_report) return;
    std::cerr << printable(outcome(pending)) << '\n';
    next_report = std::chrono::steady_clock::now() + kProgressInterval;
  };
  if (waits) change = client.outcome(job, std::move(change), show_progress);
  if (change.status == "undone") invocation.status = kFailed;
  if (invocation.json) {
    std::cout << api::to_json(change) << '\n';
  } else if (request.dry_run && !change.message.empty()) {
    std::cout << printable(change.message) << '\n';
  } else if (request.dry_run) {
    const std::string without_slots = request.bundle || request.restart ? "" : ", without a restart";
    const std::string where = change.nodes.empty() ? without_slots : ", with its slots on " + joined(change.nodes, ", ");
    std::cout << printable(change.what + " is possible" + where) << '\n';
  } else {
    std::cout << report(change) << '\n';
  }
  if (invocation.json || change.status == "undone") return;
  const api::ChangeInfo shown = wire::legacy::upgraded(change);
  for (const std::string& note : shown.notes) std::cout << "  " << printable(note) << '\n';
}

void withdraw(Invocation& invocation, const ChangeLine& line) {
  ChangeClient client(invocation.connection);
  const std::uint64_t job = client.find_job(line.job);
  const api::ChangeInfo change = client.outcome(job, client.withdraw(job, 0));
  if (change.status != "undone") invocation.status = kFailed;  // the leader was lost before it had logged that
  std::cout << (invocation.json ? api::to_json(change) : report(change)) << '\n';
}

void list_changes(const Invocation& invocation, const ChangeLine& line) {
  ApiClient client(invocation.connection);
  const std::string json = client.get(job_path(client, line.job) + "/changes");
  if (invocation.json) return print_json(json);
  TextTable table({{"CHANGE", kRight},
                   {"REQUESTED"},
                   {"AUTHOR"},
                   {"ACTION"},
                   {"STATUS"},
                   {"ELAPSED", kRight},
                   {"PAUSE", kRight},
                   {"MOVED", kRight},
                   {"MESSAGE"}});
  for (const api::ChangeInfo& one : answer<api::ChangeList>(json).changes) {
    const std::string author = wire::legacy::upgraded(one).author.value_or("-");
    table.add({std::to_string(one.id), time_text(one.asked_ms), author, one.what, one.status,
               one.ended_ms ? milliseconds(*one.ended_ms - one.asked_ms) : "-", one.pause_ms ? milliseconds(*one.pause_ms) : "-",
               bytes_text(one.moved_bytes), one.message});
  }
  std::cout << table.text();
}

std::uint32_t tasks_of(const std::string& text) {
  if (const auto tasks = parse_whole<std::uint32_t>(text); tasks && *tasks >= 1 && *tasks <= kMaxKeyGroups) return *tasks;
  throw Misuse("the parallelism must be from 1 to " + std::to_string(kMaxKeyGroups) + ", not '" + text + "'");
}

/// Those that were named, or all of the job.
std::vector<std::string> sources(ChangeClient& client, const ChangeLine& line) {
  if (!line.words.empty()) return line.words;
  std::vector<std::string> all;
  for (const api::VertexInfo& vertex : client.plan(client.find_job(line.job)).vertices) {
    if (vertex.operators.front().kind == "source") all.push_back(vertex.operators.front().name);
  }
  return all;
}

void set_limit(api::ChangeRequest& request, const std::string& source, const std::string& rate) {
  if (rate == "none") return request.unlimited.push_back(source);
  const auto number = parse_whole<double>(rate);
  if (!number || !std::isfinite(*number)) throw Misuse("RATE must be a number of records per second or 'none', not '" + rate + "'");
  request.limits[source] = *number;
}

std::uint32_t time_of(const std::string& name, const std::string& text) {
  const auto duration = parse_duration(text);
  if (!duration) throw Misuse(name + ": " + duration.error().message);
  if (duration->count() < 0 || !std::in_range<std::uint32_t>(duration->count())) throw Misuse(name + " must be from 0 to 49 days");
  return static_cast<std::uint32_t>(duration->count());
}

void tune(api::ChangeRequest& request, const std::vector<std::string>& words) {
  for (const auto& [name, value] : parse_settings(words)) {
    if (name == "checkpoint-interval") request.checkpoint_interval_ms = time_of(name, value);
    else if (name == "alignment-limit") request.alignment_limit_ms = time_of(name, value);
    else throw Misuse("only checkpoint-interval and alignment-limit can be tuned, not '" + name + "'");
  }
}

/// A script is planned here first, with the options that the job will have, so that errors come with their lines. Of several jobs in
/// it, the last one is the one that runs on.
PackedJob pack_upgrade(const api::ChangeRequest& request, const ChangeLine& line, ChangeClient& client) {
  std::map<std::string, std::string> options = request.options;
  options.merge(client.job_info(client.find_job(line.job)).options);
  for (const std::string& name : line.unset) options.erase(name);
  std::erase_if(options, [](const auto& option) { return backfill::is_option(option.first); });
  const ScriptBundle script = line.scripts->read(line.bundle, options);
  const ReadCatalog catalog{[&] { return client.catalog(); }, [&](const std::string& id) { return client.function_code(id); }, true};
  return last_job_of(line.scripts->pack(script, options, catalog));
}

/// Only the cluster has the old script, so a dry run there tells what the new one does to state.
void check_script_state(api::ChangeRequest request, const ChangeLine& line, ChangeClient& client) {
  request.dry_run = true;
  request.token.reset();
  const api::ChangeInfo tried = wire::legacy::upgraded(client.change(client.find_job(line.job), request));
  line.scripts->check_upgrade(tried.details.value_or(std::vector<api::Note>()), line.accepted);
}

/// Without new code the job's own, which reads its options anew.
void upgrade(api::ChangeRequest& request, ChangeLine& line, ChangeClient& client) {
  if (line.bundle.empty() && line.settings.empty() && line.unset.empty()) throw Misuse("nothing to upgrade: pass BUNDLE or --set");
  request.options = parse_settings(line.settings);
  if (!line.backfill.empty()) request.options[backfill::kModeOption] = line.backfill;
  if (!line.backfill_rate.empty()) request.options[backfill::kRateOption] = line.backfill_rate;
  request.unset = line.unset;
  if (!line.shadow.empty()) request.shadow_ms = time_of("--shadow", line.shadow);
  if (!line.probation.empty()) request.probation_ms = time_of("--probation", line.probation);
  if (!line.drop_state.empty()) request.drop_state = line.drop_state;
  if (!line.accepted.empty()) request.accept = line.accepted;
  request.restart = line.bundle.empty();
  if (request.restart) return;
  if (is_script(line.bundle)) {
    const PackedJob job = pack_upgrade(request, line, client);
    request.bundle = client.upload_bytes(to_bytes(job.bundle));
    if (request.dry_run) return;
    check_script_state(request, line, client);
    for (const auto& change : job.before) change();
    return;
  }
  if (const auto mark = read_bundle_mark(line.bundle); !mark) throw Misuse(mark.error().message);
  request.bundle = client.upload(line.bundle);
}

void rebuild_results(api::ChangeRequest& request, ChangeLine& line, ChangeClient&) {
  request.restart = true;
  request.rebuild = line.words;
  if (!line.backfill.empty()) request.options[backfill::kModeOption] = line.backfill;
  if (!line.backfill_rate.empty()) request.options[backfill::kRateOption] = line.backfill_rate;
}

void start_again(api::ChangeRequest& request, ChangeLine& line, ChangeClient& client) {
  const api::JobInfo job = client.job_info(client.find_job(line.job));
  if (!job.ended_ms) throw Misuse("job " + std::to_string(job.id) + " has not ended; it is " + job.status);
  request.restart = true;
}

/// A file is named as the one who types sees it.
std::string sink_of(const std::string& word) {
  return word.empty() || word.find("://") != std::string::npos ? word : std::filesystem::absolute(word).lexically_normal().string();
}

void autoscale(api::ChangeRequest& request, ChangeLine& line, ChangeClient&) {
  const std::string word = !line.words.empty() ? line.words.front() : request.dry_run ? "on" : "";
  if (word != "on" && word != "off") throw Misuse("expected on, off or --dry-run");
  request.autoscale = word == "on" ? line.most_tasks : 0;
}

using Fill = std::function<void(api::ChangeRequest&, ChangeLine&, ChangeClient&)>;

class Commands {
 public:
  Commands(CLI::App& app, Invocation& invocation) : app_(app), invocation_(invocation) { line_->scripts = &invocation.scripts; }

  /// A command that asks for a change; `fill` writes what it asks for.
  CLI::App* add(const std::string& name, const std::string& help, const Fill& fill) {
    CLI::App* command = add_plain(name, help);
    command->add_flag("--dry-run", line_->request.dry_run, "check the change and print what it would do, without making it");
    command->add_flag("--alone", line_->request.alone, "fail if another change is in progress, instead of waiting for it");
    command->add_flag("--detach", line_->detach, "do not wait for the change to finish");
    command->add_option("--change-token", line_->request.token, "idempotency key: a retry with the same key has no effect")
        ->option_text("TEXT [random]");
    command->callback([&invocation = invocation_, line = line_, fill] {
      ChangeClient client(invocation.connection);
      api::ChangeRequest request = line->request;
      or_misuse([&] { fill(request, *line, client); });
      ask(invocation, *line, request, client);
    });
    return command;
  }

  CLI::App* add_plain(const std::string& name, const std::string& help) {
    return add_job_command(app_, invocation_, name, help, line_->job);
  }

  const std::shared_ptr<ChangeLine>& line() const { return line_; }

 private:
  CLI::App& app_;
  Invocation& invocation_;
  std::shared_ptr<ChangeLine> line_ = std::make_shared<ChangeLine>();  // owned by the commands, of which one is called
};

void add_upgrade(Commands& commands) {
  const auto& line = commands.line();
  CLI::App* command = commands.add("upgrade", "Replace a job's code or options and keep its state", upgrade);
  command->add_option("BUNDLE", line->bundle, "shared object, .sql script or .py file with the new code; omit it to keep the current code");
  add_repeatable_option(*command, "--set", line->settings, "NAME=VALUE", "set a job option; the others keep their values");
  command->add_option("--shadow", line->shadow, "run old and new code side by side this long; switch only if their output matches")
      ->option_text("TIME");
  command->add_option("--probation", line->probation, "roll back to the old code if the job fails within this time; 0s: never")
      ->option_text("TIME [5min]");
  command->add_option("--backfill", line->backfill, "recompute edited queries from earlier input: auto, on, retained or off")
      ->check(CLI::IsMember({"auto", "on", "retained", "off"}))
      ->option_text("MODE [auto]");
  command->add_option("--backfill-rate", line->backfill_rate, "rows per second that a backfill reads from each input")
      ->option_text("N [500000]");
  add_repeatable_option(*command, "--unset", line->unset, "NAME", "remove a job option");
  add_repeatable_option(*command, "--accept", line->accepted, "NAME", "keep a script's state although its filter or aggregate has changed");
  add_repeatable_option(*command, "--drop-state", line->drop_state, "NAME",
                        "discard state that the new code lacks: OPERATOR or OPERATOR/STATE");

  CLI::App* rebuild = commands.add("rebuild", "Recompute views and keyed sinks of a SQL job from their tables", rebuild_results);
  rebuild->add_option("NAME", line->words, "materialized views, and sinks with a primary key")->required();
  rebuild->add_option("--backfill", line->backfill, "on: require the whole input; retained: use the input that is left")
      ->check(CLI::IsMember({"on", "retained"}))
      ->option_text("MODE [on]");
  rebuild->add_option("--backfill-rate", line->backfill_rate, "rows per second that are read from each input")->option_text("N [500000]");
}

void add_branches(Commands& commands) {
  const auto& line = commands.line();
  CLI::App* attach =
      commands.add("attach", "Add a JSON lines sink to one of a job's streams",
                   [](auto& request, ChangeLine& said, ChangeClient&) { request.attach[sink_of(said.words.back())] = said.words.front(); });
  attach->add_option("BRANCH", line->words, "operator name, and a new file or tcp://HOST:PORT")
      ->option_text("STREAM SINK")
      ->expected(2)
      ->required();
  CLI::App* detach = commands.add("detach", "Remove an attached sink",
                                  [](auto& request, ChangeLine& said, ChangeClient&) { request.detach = {sink_of(said.words.front())}; });
  detach->add_option("SINK", line->words, "the file or address given to 'weir attach'")->expected(1)->required();
}

}  // namespace

void add_change_commands(CLI::App& app, Invocation& invocation) {
  Commands commands(app, invocation);
  const auto words = [&](CLI::App* command, const std::string& name, const std::string& help) {
    return command->add_option(name, commands.line()->words, help);
  };

  CLI::App* rescale =
      commands.add("rescale", "Change the parallelism of a job or of one operator", [](auto& request, ChangeLine& line, ChangeClient&) {
        const std::uint32_t tasks = tasks_of(line.words.back());
        if (line.words.size() == 1) request.parallelism = tasks;
        else request.operators[line.words.front()] = tasks;
      });
  words(rescale, "TASKS", "new parallelism; with OPERATOR, only of that operator and those chained to it")
      ->option_text("[OPERATOR] N")
      ->expected(1, 2)
      ->required();

  CLI::App* move =
      commands.add("move", "Move a task and the rest of its slot to another node",
                   [](auto& request, ChangeLine& line, ChangeClient&) { request.moves[line.words.front()] = line.words.back(); });
  words(move, "WHERE", "task id or name from 'weir job --tasks', and the name of the target node")
      ->option_text("TASK NODE")
      ->expected(2)
      ->required();

  commands
      .add("rebalance", "Spread a job's slots evenly over the nodes",
           [](auto& request, ChangeLine&, ChangeClient&) { request.rebalance = !request.spread_keys; })
      ->add_flag("--keys", commands.line()->request.spread_keys, "spread its hot keys over its tasks instead");
  add_upgrade(commands);
  commands.add("start", "Start a stopped, cancelled or failed job from its last checkpoint", start_again);
  add_branches(commands);

  CLI::App* scaled = commands.add("autoscale", "Turn autoscaling and hot key balancing on or off", autoscale);
  words(scaled, "SWITCH", "omit it with --dry-run, which prints what the autoscaler would do now and why")
      ->option_text("on|off")
      ->expected(1);
  scaled->add_option("--most", commands.line()->most_tasks, "maximum parallelism of an operator; default: the number of slots")
      ->option_text("N")
      ->check(CLI::Range(1U, kMaxKeyGroups));

  CLI::App* set = commands.add("set", "Set job options that are declared live",
                               [](auto& request, ChangeLine& line, ChangeClient&) { request.options = parse_settings(line.words); });
  words(set, "OPTIONS", "the options and their new values")->option_text("NAME=VALUE...")->required();

  CLI::App* pause = commands.add("pause", "Pause a job's sources",
                                 [](auto& request, ChangeLine& line, ChangeClient& client) { request.pause = sources(client, line); });
  CLI::App* resume = commands.add("resume", "Resume paused sources",
                                  [](auto& request, ChangeLine& line, ChangeClient& client) { request.resume = sources(client, line); });
  for (CLI::App* command : {pause, resume}) words(command, "SOURCE", "source names; default: all")->option_text("[SOURCE...]");

  CLI::App* limit = commands.add("limit", "Set or remove a source's rate limit", [](auto& request, ChangeLine& line, ChangeClient&) {
    set_limit(request, line.words.front(), line.words.back());
  });
  words(limit, "LIMIT", "source name, and records per second or 'none'")->option_text("SOURCE RATE")->expected(2)->required();

  CLI::App* tuned = commands.add("tune", "Change the checkpoint interval or the alignment limit",
                                 [](auto& request, ChangeLine& line, ChangeClient&) { tune(request, line.words); });
  words(tuned, "SETTINGS", "checkpoint-interval=TIME, alignment-limit=TIME")->option_text("NAME=TIME...")->required();

  CLI::App* changes = commands.add_plain("changes", "List a job's changes and their outcomes");
  changes->callback([&invocation, line = commands.line()] { list_changes(invocation, *line); });
  CLI::App* withdrawn = commands.add_plain("withdraw", "Cancel the change that is in progress");
  withdrawn->callback([&invocation, line = commands.line()] { withdraw(invocation, *line); });
}

}  // namespace weir::cli
