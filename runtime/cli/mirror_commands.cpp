#include <weir/cli/mirror_commands.hpp>

#include <algorithm>
#include <iostream>
#include <memory>
#include <thread>

#include <CLI/CLI.hpp>

#include <weir/base/text.hpp>
#include <weir/cli/answer.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_table.hpp>
#include <weir/coordination/phrases.hpp>
#include <weir/dataflow/mirror_records.hpp>

namespace weir::cli {
namespace {

constexpr std::chrono::milliseconds kMirrorPoll{250};

struct MirrorLine {
  std::string job;
  api::MirrorCommand command;
  bool cancels = false;
  bool detaches = false;
};

/// Waits for a job that starts or restarts.
template <class Request>
std::string when_running(const Request& request) {
  constexpr std::chrono::seconds kRestartTime{30};
  for (const auto deadline = std::chrono::steady_clock::now() + kRestartTime;; std::this_thread::sleep_for(kMirrorPoll)) {
    try {
      return request();
    } catch (const NotReady&) {
      if (std::chrono::steady_clock::now() > deadline) throw;
    }
  }
}

void print_tables(const api::MirrorInfo& mirror) {
  constexpr auto kRight = TextTable::Align::Right;
  TextTable text({{"TABLE"}, {"STATE"}, {"BACKLOG", kRight}, {"DEAD LETTERS", kRight}, {"REASON"}});
  for (const api::MirrorTableInfo& table : mirror.tables) {
    text.add({table.name, table.state, table.backlog_bytes ? phrase::bytes(static_cast<double>(*table.backlog_bytes)) : "-",
              table.dead_letters ? std::to_string(*table.dead_letters) : "-", table.reason.value_or("")});
  }
  std::cout << text.text();
}

void show_or_command(const Invocation& invocation, const MirrorLine& line) {
  ApiClient client(invocation.connection);
  const std::string path = job_path(client, line.job) + "/mirrors";
  const api::MirrorCommand& command = line.command;
  const std::string json =
      when_running([&] { return command.action.empty() ? client.get(path) : client.post(path, api::to_json(command)); });
  if (invocation.json) return print_json(json);
  if (!command.action.empty()) {
    std::cout << "the mirror will " << command.action << " " << printable(joined(command.tables, ", ")) << "; 'weir mirror "
              << printable(line.job) << "' shows when it has\n";
    return;
  }
  const auto list = answer<api::MirrorList>(json);
  for (const api::MirrorInfo& mirror : list.mirrors) {
    if (command.mirror && mirror.name != *command.mirror) continue;
    if (list.mirrors.size() > 1) std::cout << "==> " << printable(mirror.name) << " <==\n";
    print_tables(mirror);
  }
}

void print_verification(const api::VerificationInfo& info) {
  std::uint64_t differing = 0;
  std::uint64_t repaired = 0;
  for (const api::VerifiedTableInfo& table : info.findings) {
    differing += table.differing_rows;
    repaired += table.repaired_rows;
    const std::string name = printable(table.name);
    if (table.problem) std::cout << name << ": not compared completely: " << printable(*table.problem) << '\n';
    if (table.differing_rows == 0) continue;
    std::cout << name << ": " << table.differing_rows << (table.differing_rows == 1 ? " row differs" : " rows differ") << '\n';
    for (const std::string& key : table.keys) std::cout << "  " << printable(key) << '\n';
    if (table.keys.size() < table.differing_rows && !table.keys.empty()) std::cout << "  ...\n";
  }
  std::cout << (info.status == "done" ? "compared " : "cancelled after ") << info.compared_rows << " rows of " << info.compared_tables
            << (info.compared_tables == 1 ? " table" : " tables") << ", transferring "
            << phrase::bytes(static_cast<double>(info.transferred_bytes)) << ": " << differing << " differ"
            << (info.repair ? ", " + std::to_string(repaired) + " repaired" : "") << '\n';
}

bool is_clean(const api::VerificationInfo& info) {
  return info.status == "done" && std::ranges::all_of(info.findings, [](const api::VerifiedTableInfo& table) {
           return !table.problem && table.repaired_rows == table.differing_rows;
         });
}

/// The request is its own poll: its token starts nothing again, unless a restart of the job has ended the verification.
void verify_mirror(Invocation& invocation, MirrorLine line) {
  ApiClient client(invocation.connection);
  const std::string path = job_path(client, line.job) + "/mirrors";
  line.command.action = line.cancels ? "cancel-verify" : "verify";
  line.command.token = new_token();
  for (;; std::this_thread::sleep_for(kMirrorPoll)) {
    const std::string json = when_running([&] { return client.post_idempotent(path, api::to_json(line.command)); });
    const auto info = answer<api::MirrorInfo>(json).verification;
    const bool waits = !line.cancels && !line.detaches;
    if (waits && !(info && info->ended_ms)) continue;
    if (waits && !is_clean(*info)) invocation.status = kFailed;
    if (invocation.json) return print_json(json);
    if (waits) return print_verification(*info);
    std::cout << (line.cancels ? "no verification runs any longer\n" : "the verification has started\n");
    return;
  }
}

}  // namespace

void add_mirror_commands(CLI::App& app, Invocation& invocation) {
  const auto line = std::make_shared<MirrorLine>();  // owned by the commands
  CLI::App* mirror =
      add_job_command(app, invocation, "mirror", "List, copy, pause, resume or skip the tables of a database mirror", line->job);
  mirror->add_option("ACTION", line->command.action, "copy, pause, resume or skip; without one, the tables are listed")
      ->check(CLI::IsMember({"copy", "pause", "resume", "skip"}).description(""));
  mirror->add_option("TABLE", line->command.tables, "tables of the source");
  mirror->callback([&invocation, line] { show_or_command(invocation, *line); });

  CLI::App* verify = add_job_command(app, invocation, "verify", "Compare a database mirror with its source, and repair it", line->job);
  verify->add_option("TABLE", line->command.tables, "tables of the source; by default all");
  verify->add_flag("--repair", line->command.repair, "copy the rows that differ, and delete those that the source does not have");
  verify->add_option("--rate", line->command.rows_per_s, "maximum rows per second that each server reads")->option_text("N");
  verify->add_flag("--detach", line->detaches, "exit without waiting for the result");
  verify->add_flag("--cancel", line->cancels, "cancel the verification that is running");
  verify->callback([&invocation, line] { verify_mirror(invocation, *line); });

  for (CLI::App* command : {mirror, verify})
    command->add_option("--mirror", line->command.mirror, "name of the mirror, if the job has several")->option_text("NAME");
}

}  // namespace weir::cli
