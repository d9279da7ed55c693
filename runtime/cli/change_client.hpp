// Changes jobs over HTTP exactly once, for `weir` and for a handle to a cluster. A request that gets no answer is made again at the next
// node, and one that comes too early at the same node, until the patience is over. That is safe: a change carries a token, and a withdrawal
// the number of its change. Until a node has answered once nothing is repeated, so that a wrong address is reported at once.
//
// A resource for one thread, except give_up(). Calls block, and throw what ApiClient throws at their last try.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <type_traits>

#include <weir/base/time.hpp>
#include <weir/cli/api_client.hpp>
#include <weir/node/api_types.hpp>

namespace weir::cli {

class ChangeClient {
 public:
  static constexpr Duration kPatience{30'000};  // an election takes seconds

  /// The patience counts from a request's first failure, since one try at a node that hangs may take longer than all of it.
  explicit ChangeClient(const Connection& connection, Duration patience = kPatience) : client_(connection), patience_(patience) {}

  /// By its number or its name.
  std::uint64_t find_job(const std::string& job);
  api::JobInfo job_info(std::uint64_t job);
  /// Waits until a worker has planned the job.
  api::PlanInfo plan(std::uint64_t job);
  void stop_job(std::uint64_t job);
  /// Returns the bundle's SHA-256. The file is sent again to a node that lacks it when it is asked for the change.
  std::string upload(const std::filesystem::path& bundle);
  std::string upload_bytes(const std::string& bundle);

  /// Returns when the change is accepted. A request without a token is given one. After Unreachable or NoAnswer the change may have
  /// been made, and the message names the token.
  api::ChangeInfo change(std::uint64_t job, api::ChangeRequest request);
  /// 0 means the change that is under way.
  api::ChangeInfo withdraw(std::uint64_t job, std::uint64_t change);
  api::ChangeList changes(std::uint64_t job);
  /// Waits until the change is over.
  api::ChangeInfo outcome(std::uint64_t job, api::ChangeInfo change);

  /// From now on no request is repeated. Any thread.
  void give_up();

 private:
  using Upload = std::function<std::string(ApiClient&)>;

  std::string upload_by(const Upload& upload);
  /// `if_lost` is added to the message when no answer came.
  template <class Ask>
  std::invoke_result_t<Ask&> persist(Ask ask, const std::string& if_lost = "");
  void supply_bundle(const std::string& name);

  ApiClient client_;
  Duration patience_;
  bool answered_ = false;
  std::map<std::string, Upload> uploaded_;  // by SHA-256
  std::mutex mutex_;                        // of given_up_
  std::condition_variable giving_up_;
  bool given_up_ = false;
};

}  // namespace weir::cli
