// What concerns nodes: `weir nodes`, `drain` and `log`.
#include <weir/cli/invocation.hpp>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <memory>
#include <thread>

#include <CLI/CLI.hpp>

#include <weir/base/result.hpp>
#include <weir/cli/answer.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_table.hpp>
#include <weir/node/node_status_types.hpp>

namespace weir::cli {
namespace {

void print_own_view(const api::NodeStatus& own) {
  const api::RaftStatus& raft = own.raft;
  const auto time = [](std::int64_t ms) { return std::to_string(ms) + " ms"; };
  std::cout << "This is the view of node '" << printable(own.name) << "' alone.\n"
            << "leader  " << printable(own.leader.value_or("none for " + std::to_string(own.leaderless_ms / 1000) + " s")) << '\n'
            << "raft    " << printable(raft.state) << ", term " << raft.term << ", commit index " << raft.commit_index << ", last index "
            << raft.last_index << '\n';
  if (raft.failure) std::cout << "error   " << printable(*raft.failure) << '\n';
  std::cout << "sync    last " << time(raft.last_sync_ms) << ", pending " << time(raft.pending_sync_ms) << '\n'
            << "lease   "
            << (!own.lease_ms        ? "unlimited"
                : *own.lease_ms == 0 ? "expired"
                                     : time(*own.lease_ms) + " left")
            << '\n';
  TextTable table({{"PEER"}, {"ADDRESS"}, {"CONNECTED"}, {"VOTES"}, {"REPLICATES"}});
  const auto word = [](std::optional<bool> is) { return !is ? "-" : *is ? "yes" : "no"; };
  for (const api::PeerStatus& peer : own.peers)
    table.add({peer.name, peer.address, word(peer.connected), word(peer.votes), word(peer.replicating)});
  if (!own.peers.empty()) std::cout << '\n' << table.text();
}

void list_locally(const Invocation& invocation) {
  const std::string json = ApiClient(invocation.connection).get("/node");
  invocation.json ? print_json(json) : print_own_view(answer<api::NodeStatus>(json));
}

/// Absent if no node answers, or if it is of a release before 0.22.
std::optional<api::NodeStatus> try_own_view(ApiClient& client) {
  client.set_patience(std::chrono::seconds(2));
  try {
    return answer<api::NodeStatus>(client.get("/node"));
  } catch (const Failure&) {
    return std::nullopt;
  }
}

/// Without a leader, this prints the node's own view and still throws, because scripts wait for the command to succeed.
std::string fetch_node_list(const Invocation& invocation) {
  ApiClient client(invocation.connection);
  try {
    return client.get("/nodes");
  } catch (const Unreachable&) {
    if (const auto own = invocation.json ? std::nullopt : try_own_view(client)) print_own_view(*own);
    throw;
  }
}

void list(const Invocation& invocation) {
  const std::string json = fetch_node_list(invocation);
  if (invocation.json) return print_json(json);
  const auto nodes = answer<api::NodeList>(json).nodes;
  const bool has_problems = std::ranges::any_of(nodes, [](const api::NodeInfo& node) { return node.problem.has_value(); });
  const bool has_zones = std::ranges::any_of(nodes, [](const api::NodeInfo& node) { return node.zone.has_value(); });
  TextTable table({{"NAME"},
                   {"STATUS"},
                   {"ROLE"},
                   {"SLOTS", kRight},
                   {"USED", kRight},
                   {"ADDRESS"},
                   {"HTTP"},
                   {"VERSION"},
                   {"ID"},
                   {has_zones ? "ZONE" : ""},
                   {has_problems ? "PROBLEM" : ""}});
  for (const api::NodeInfo& node : nodes) {
    const std::string role = node.leader ? "leader" : node.votes.value_or(false) ? "voter" : node.eligible ? "eligible" : "worker";
    const std::string status = node.quarantine && node.status == "up" ? "quarantined" : node.status;
    table.add({node.name, status, role, std::to_string(node.slots), std::to_string(node.slots_used), node.address, node.http, node.version,
               node.id, node.zone.value_or(""), node.problem ? node.problem->sentence : ""});
  }
  std::cout << table.text();
}

/// By its name, its address or its id.
api::NodeInfo find_node(ApiClient& client, const std::string& which) {
  std::vector<api::NodeInfo> meant;
  for (api::NodeInfo& node : answer<api::NodeList>(client.get("/nodes")).nodes) {
    if (node.name == which || node.address == which || node.id == which) meant.push_back(std::move(node));
  }
  if (meant.empty()) throw Failure("there is no node '" + which + "'; 'weir nodes' lists them");
  if (meant.size() > 1) {
    throw Failure(std::to_string(meant.size()) + " nodes are called '" + which + "'; select one by its id, which 'weir nodes' shows");
  }
  return std::move(meant.front());
}

void forget(const Invocation& invocation, const std::string& which) {
  ApiClient client(invocation.connection);
  const api::NodeInfo node = find_node(client, which);
  client.remove("/nodes/" + node.id);
  const std::string what = "node " + node.name + " at " + node.address + " was removed; it rejoins the cluster if it is restarted";
  std::cout << (invocation.json ? api::to_json(node) : printable(what)) << '\n';
}

/// Whether a node is there no more, as far as another one knows.
bool has_ended(ApiClient& client, const api::NodeInfo& node) {
  const auto nodes = answer<api::NodeList>(client.get("/nodes")).nodes;
  const auto found = std::ranges::find(nodes, node.id, &api::NodeInfo::id);
  return found == nodes.end() || found->status == "left" || found->status == "away";
}

std::vector<api::JobInfo> jobs_of(ApiClient& client) { return answer<api::JobList>(client.get("/jobs")).jobs; }

/// A node that runs out of time ends all the same.
void tell_of_restarts(ApiClient& client, const std::vector<api::JobInfo>& before) {
  for (const api::JobInfo& job : jobs_of(client)) {
    const auto was = std::ranges::find(before, job.id, &api::JobInfo::id);
    if (was == before.end() || was->status != "running" || (job.status != "restarting" && job.status != "starting")) continue;
    std::cerr << printable("weir: job " + job.name +
                           " was not handed over, and restarts from its checkpoint; nodes with large state need a " +
                           "longer --drain-timeout")
              << '\n';
  }
}

void drain(const Invocation& invocation, const std::string& which, bool detach) {
  constexpr auto kLook = std::chrono::milliseconds(100);
  ApiClient client(invocation.connection);
  const api::NodeInfo node = find_node(client, which);
  const std::vector<api::JobInfo> before = detach ? std::vector<api::JobInfo>() : jobs_of(client);
  client.post("/nodes/" + node.id + "/drain");
  std::string what = "node " + node.name + " is handing over its work and will then shut down";
  try {
    while (!detach && !has_ended(client, node)) std::this_thread::sleep_for(kLook);
    if (!detach) {
      tell_of_restarts(client, before);
      what = "node " + node.name + " has shut down";
    }
  } catch (const Unreachable&) {  // it was the one that answers, or the last of the cluster
    what += "; no other node was given that could report its progress";
  }
  std::cout << (invocation.json ? api::to_json(node) : printable(what)) << '\n';
}

}  // namespace

void add_node_list_command(CLI::App& app, Invocation& invocation) {
  CLI::App* command = app.add_subcommand("nodes", "List the cluster's nodes");
  add_connection_options(*command, invocation);
  const auto which = std::make_shared<std::string>();  // owned by the command
  const CLI::Option* forgets =
      command->add_option("--forget", *which, "remove a node that is permanently down, by name, address or id")->option_text("NODE");
  const CLI::Option* local =
      command->add_flag("--local")->description("show the asked node's own view, which needs no leader")->excludes("--forget");
  command->callback([which, forgets, local, &invocation] {
    if (local->count() != 0) return list_locally(invocation);
    forgets->count() == 0 ? list(invocation) : forget(invocation, *which);
  });

  CLI::App* drains = app.add_subcommand("drain", "Move a node's work to other nodes and shut it down");
  drains->add_option("NODE", *which, "node name, address or id")->required();
  const auto detach = std::make_shared<bool>(false);  // owned by the command
  drains->add_flag("--detach", *detach, "do not wait for the node to shut down");
  add_connection_options(*drains, invocation);
  drains->callback([which, detach, &invocation] { drain(invocation, *which, *detach); });

  CLI::App* log = app.add_subcommand("log", "Set the log level of all nodes until they restart");
  log->add_option("LEVEL", *which, "debug, info, warning or error")->required();
  add_connection_options(*log, invocation);
  log->callback([which, &invocation] { ApiClient(invocation.connection).post("/log-level", api::to_json(api::LogLevelRequest{*which})); });
}

}  // namespace weir::cli
