// `weir recover`.
#include <weir/cli/invocation.hpp>

#include <iostream>
#include <memory>

#include <CLI/CLI.hpp>

#include <weir/actors/quorum_recovery.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/cli/answer.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_table.hpp>

namespace weir::cli {
namespace {

struct RecoverLine {
  std::string data;
  std::optional<std::string> rejoin;
  bool force = false;
};

constexpr const char* kRecoveryNotForced = "Nothing was changed. To proceed, repeat the command with --force.\n";

void print_survivor(const QuorumRecovery::Survivor& survivor) {
  std::vector<std::string> voters;
  for (const Member& member : survivor.members) {
    if (member.role == Role::Voter) voters.push_back(member.address);
  }
  std::cout << "voters: " << printable(joined(voters, ", ")) << '\n'
            << "this node's log ends at term " << survivor.last_term << ", index " << survivor.last_index << '\n';
  TextTable table({{"ID"}, {"NAME"}, {"STATUS"}, {"CHECKPOINT"}, {"TAKEN"}});
  for (const auto& [id, job] : survivor.state.jobs()) {
    const bool has_checkpoint = !job.manifests.empty();
    table.add({std::to_string(id), job.spec.name, job.ended() ? "ended" : "active",
               has_checkpoint ? std::to_string(job.newest_checkpoint()) : "-",
               has_checkpoint ? time_text(job.manifests.front().completed_ms) : "-"});
  }
  if (!survivor.state.jobs().empty()) std::cout << table.text();
}

void recover_survivor(const RecoverLine& line) {
  QuorumRecovery recovery(line.data);
  print_survivor(recovery.inspect());
  std::cout << "\nRecovery makes this node the only voter, and restarts the active jobs from these checkpoints.\n"
               "Everything that the cluster did after the end of this log is lost: checkpoints, jobs, and changes\n"
               "to the catalog and to tokens. Sinks may repeat the output of lost checkpoints.\n"
               "Stop all nodes first. Recover only one: the voter with the highest term, and then the highest index.\n\n";
  if (!line.force) {
    std::cout << kRecoveryNotForced;
    return;
  }
  const std::filesystem::path copy = recovery.copy_path();
  recovery.make_only_voter(SystemClock().now().ms);
  std::cout << "This node is now the only voter. Its former log is in " << copy.string() << ".\n"
            << "Start this node. On every other node that has a data directory, run this before you start it:\n"
            << "  weir recover --data DIR --rejoin " << recovery.cluster() << " --force\n";
}

void rejoin_recovered(const RecoverLine& line) {
  const auto cluster = parse_whole<std::uint64_t>(*line.rejoin, 16);
  if (!cluster || *cluster == 0) throw Misuse("--rejoin needs the cluster id that 'weir recover' has printed, not '" + *line.rejoin + "'");
  QuorumRecovery recovery(line.data);
  if (parse_whole<std::uint64_t>(recovery.cluster(), 16) == cluster) {
    std::cout << "This node already belongs to cluster " << recovery.cluster() << ".\n";
  } else if (!line.force) {
    std::cout << "Rejoining discards this node's log of cluster " << recovery.cluster() << ", and keeps its checkpoints.\n"
              << kRecoveryNotForced;
  } else {
    recovery.rejoin(*cluster);
    std::cout << "This node now belongs to cluster " << recovery.cluster() << ". Start it.\n";
  }
}

}  // namespace

void add_recover_command(CLI::App& app) {
  const auto line = std::make_shared<RecoverLine>();  // owned by the command
  CLI::App* command = app.add_subcommand("recover", "Recover from a lost quorum, on a stopped node");
  command->add_option("--data", line->data, "the data directory of the node that becomes the only voter")->option_text("DIR")->required();
  command->add_option("--rejoin", line->rejoin, "instead, let this node join the recovered cluster")->option_text("ID");
  command->add_flag("--force", line->force, "make the change; the default is to show it");
  command->callback([line] { line->rejoin ? rejoin_recovered(*line) : recover_survivor(*line); });
}

}  // namespace weir::cli
