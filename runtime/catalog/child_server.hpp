// Serves the node's local socket (base/node_socket.hpp), with a thread for each connection. Its clients are the node's own child processes.
// Those of developers run no native code of theirs, so the owner that a request states is trusted.
#pragma once

#include <atomic>
#include <thread>

#include <weir/base/node_socket.hpp>
#include <weir/shell/cluster_catalog.hpp>
#include <weir/shell/subscription.hpp>

namespace weir::shell {

class ChildServer {
 public:
  /// Both references must outlive the server.
  ChildServer(Descriptor listener, const HttpRoutesOptions& routes, ViewReader& views);
  ~ChildServer();
  ChildServer(const ChildServer&) = delete;
  ChildServer& operator=(const ChildServer&) = delete;

 private:
  void accept_all();
  void serve(NodeSocket& child);
  std::string secret_reply(const std::string& request) const;
  void relay_view(NodeSocket& child, const std::string& request);
  /// Returns the schema of the job, or of its successor, such as a job that was restored from its savepoint.
  std::string serving_schema(JobId job, const std::string& view);
  /// Returns the view's packed columns, or an empty string if no task has it or its job has failed.
  std::string current_columns(const SubscribeOrder& order) const;

  Descriptor listener_;
  ClusterCatalog catalog_;
  ViewReader& views_;
  std::atomic<bool> stopping_ = false;
  std::thread acceptor_;
};

}  // namespace weir::shell
