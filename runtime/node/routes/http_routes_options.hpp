// What the routes of an HTTP port need of the node or program that serves them.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <weir/actors/admin_call.hpp>
#include <weir/actors/bundle_call.hpp>
#include <weir/actors/log_call.hpp>
#include <weir/base/result.hpp>
#include <weir/node/access_token.hpp>
#include <weir/node/api_types.hpp>
#include <weir/node/bundle_store.hpp>
#include <weir/node/job_check.hpp>
#include <weir/node/node_status_types.hpp>
#include <weir/node/query_support.hpp>

namespace weir {

class EntryStore;
class RecentLog;

struct HttpRoutesOptions {
  AccessToken token;  // empty: none is asked for
  /// The host names that are accepted when there is no token. With TLS, the certificate authenticates the name.
  enum class Names : std::uint8_t { Local, Any } names = Names::Local;
  std::string node;                                                // this one's name
  std::filesystem::path logs;                                      // of workers: <job>-<attempt>.log
  const BundleStore* bundles = nullptr;                            // outlives the routes; null: no node, and `ask` answers all of /api
  std::function<void(std::shared_ptr<AdminCall>)> ask;             // the leader
  std::function<void(std::shared_ptr<LogCall>)> gather_logs = {};  // of the other nodes, or of a program; none: there are no others
  /// The node's defaults for the settings that a submission omits.
  api::SubmitRequest defaults = {};
  /// Checks that a job can be built from a bundle and options. May be slow.
  std::function<Result<CheckedJob>(const std::filesystem::path& bundle, const api::SubmitRequest&)> check;
  std::uint64_t most_bundle_bytes = std::uint64_t{256} << 20;  // with debug information they are tens of megabytes
  std::size_t most_uploads = 8;                      // at once: each holds a thread for as long as its client takes; HttpServer sets it
  std::chrono::milliseconds answer_timeout{30'000};  // for the leader
  std::chrono::milliseconds health_timeout{2'000};
  std::chrono::milliseconds savepoint_timeout{100'000};  // for the leader to write one of a job that has ended; clients wait longer
  std::chrono::milliseconds logs_timeout{10'000};        // for the other nodes' logs; the gatherer's own timeout is shorter
  /// The state that such a job declares. May take a while.
  std::function<Result<JobOutline>(const std::filesystem::path& bundle, const api::SubmitRequest&, const std::optional<BackfillRun>&)>
      outline = {};
  QueryService* queries = nullptr;  // outlives the routes; null: this program has no SQL
  /// The options that a bundle's job takes. May take a while.
  std::function<Result<api::BundleDescription>(const std::filesystem::path& bundle)> describe = {};
  std::vector<std::string> features = {};  // of a program, as ServerInfo names them: what `ask` answers
  std::filesystem::path page_folder = {};  // the dashboard's files are read there for each request; empty: the embedded ones
  const RecentLog* recent = nullptr;       // this node's lines; outlives the routes
  std::function<void(std::shared_ptr<BundleCall>)> fetch_bundle = {};  // from another node; none: there are no others
  std::chrono::milliseconds fetch_timeout{20'000};
  AskTasks ask_tasks = {};                       // for posted rows and mirrors
  EntryStore* entries = nullptr;                 // outlives the routes; null in a standalone program
  std::function<api::NodeStatus()> status = {};  // this node's own view; none in a standalone program
  std::function<bool()> is_disk_hung = {};

  /// A program has one job, and neither bundles nor other nodes.
  bool is_node() const { return bundles != nullptr; }
  /// Returns null if scripts are not supported.
  ScriptService* scripts() const { return queries != nullptr ? queries->scripts() : nullptr; }
};

}  // namespace weir
