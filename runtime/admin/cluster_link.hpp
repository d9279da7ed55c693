// The service behind a handle to a cluster's admin actor. Clients never speak BASP, so requests go to the HTTP port of a node, with the
// certificate and the token that `weir` would use. cli::ChangeClient makes them, and asks again when an answer is lost.
//
// A resource. Requests block, so they are made in order on a thread of its own.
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
  /// Throws Failure when an address makes no sense or a file cannot be read.
  ClusterLink(const ClusterAccess& cluster, AdminPost post);
  /// Waits for the request at hand, which is not made again.
  ~ClusterLink() override;
  ClusterLink(const ClusterLink&) = delete;
  ClusterLink& operator=(const ClusterLink&) = delete;

  // On the admin actor's thread.
  void change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) override;
  void withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) override;
  void list(const admin::List& list, AdminReply<api::ChangeList> reply) override;
  void propose(const command::ChangeJob& change, AdminReply<api::ChangeInfo> reply) override;

  // On any other thread. These block, and throw Failure.
  /// By its number or its name. Tried once, so that a wrong address is reported at once.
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
  cli::ChangeClient client_;  // of the thread
  SerialThread thread_;
};

}  // namespace weir
