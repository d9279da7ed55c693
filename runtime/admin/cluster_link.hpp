// The service behind a handle to a cluster's admin actor. Clients never speak BASP, so requests go to the HTTP port of a node, with the
// certificate and the token that `weir` would use. A request that gets no answer is made again at the next node, until the patience of
// ClusterAccess is over. That is safe: a change carries a token, and a withdrawal the number of its change.
//
// A resource. Requests block, so they are made in order on a thread of its own.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <string>

#include <weir/actors/admin_service.hpp>
#include <weir/admin/admin.hpp>
#include <weir/base/serial_thread.hpp>
#include <weir/cli/api_client.hpp>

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
  enum class Try : std::uint8_t { First, Again };
  template <class T>
  using Request = std::function<T(Try)>;

  template <class T>
  AdminResult<T> persist(const Request<T>& request, Duration patience);
  template <class T>
  void send(Request<T> request, AdminReply<T> reply);
  template <class T>
  T await(Request<T> request, Duration patience);

  Duration patience_;
  AdminPost post_;
  cli::ApiClient client_;                                  // of the thread
  std::map<std::string, std::filesystem::path> uploaded_;  // likewise; by SHA-256
  std::mutex mutex_;
  std::condition_variable ending_;
  bool ends_ = false;
  SerialThread thread_;
};

}  // namespace weir
