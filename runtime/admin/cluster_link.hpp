// The service behind a handle to a cluster's admin actor. Clients never use CAF's network protocol: cli::ChangeClient sends their requests
// to a node's HTTP port, with the same certificate and token as `weir`, and retries when a response is lost.
//
// Requests block, so they run in order on a dedicated thread.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include <weir/actors/admin_service.hpp>
#include <weir/admin/admin.hpp>
#include <weir/base/serial_thread.hpp>
#include <weir/cli/change_client.hpp>

namespace weir {

class ClusterLink final : public AdminService {
 public:
  /// Throws Failure if an address is invalid or a file cannot be read.
  ClusterLink(const ClusterAccess& cluster, AdminPost post);
  /// Waits for the current request, without retrying it.
  ~ClusterLink() override;
  ClusterLink(const ClusterLink&) = delete;
  ClusterLink& operator=(const ClusterLink&) = delete;

  // On the admin actor's thread.
  void change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) override;
  void withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) override;
  void list(const admin::List& list, AdminReply<api::ChangeList> reply) override;
  void propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) override;

  // On any other thread. These block, and throw Failure.
  /// Finds a job by id or name. It does not retry, so that a wrong address is reported immediately.
  JobId find_job(const std::string& job);
  api::JobInfo job_info(JobId job);
  void stop_job(JobId job);
  /// Returns the bundle's SHA-256.
  std::string upload(const std::filesystem::path& bundle);

 private:
  template <class T>
  void send(std::function<T()> request, admin::Refusal::Kind if_unreachable, AdminReply<T> reply);
  template <class T>
  T await(const std::function<T()>& request);

  AdminPost post_;
  cli::ChangeClient client_;  // used only by thread_
  SerialThread thread_;
};

}  // namespace weir
