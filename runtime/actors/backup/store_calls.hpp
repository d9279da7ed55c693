// Blocking requests from a storage thread of the leader to the stores of a job. Thread-safe.
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <random>

#include <weir/actors/backup_context.hpp>

namespace weir::backup {

class StoreCalls {
 public:
  using Requests = std::map<ClusterNodeId, wire::UploadRequest>;
  using Replies = std::map<ClusterNodeId, wire::UploadReply>;

  StoreCalls(const BackupContext& context, JobId job) : context_(context), job_(job) {}

  /// Sends the requests, and waits for all replies. A node that is lost or too slow gets a reply with an error.
  Replies ask(Requests requests);
  void on_reply(ClusterNodeId node, wire::UploadReply reply);
  /// Requests to other nodes than these fail, also those that are waiting.
  void set_nodes(std::map<ClusterNodeId, std::string> nodes);
  std::map<ClusterNodeId, std::string> nodes() const;

 private:
  void fail_unreachable();

  const BackupContext& context_;
  const JobId job_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::map<ClusterNodeId, std::string> nodes_;
  std::uint64_t request_ = std::uint64_t{std::random_device()()} << 32;  // replies to an earlier leader may still arrive
  Requests waiting_;
  Replies replies_;
};

}  // namespace weir::backup
