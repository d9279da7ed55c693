// Changes jobs over HTTP exactly once, for `weir` and for cluster handles. Until the timeout expires, an unanswered request is retried on
// the next node, and a premature one on the same node. Retries are safe because a change carries an idempotency key and a withdrawal
// carries the id of its change. Nothing is retried before the first response, so that a wrong address is reported immediately.
//
// Single-threaded, except for give_up(). Calls block, and throw the exception of ApiClient's last attempt.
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

  /// The retry timeout starts at a request's first failure, because one attempt on a hung node may exceed it.
  explicit ChangeClient(const Connection& connection, Duration retry_timeout = kPatience)
      : client_(connection), retry_timeout_(retry_timeout) {}

  /// Finds a job by id or name.
  std::uint64_t find_job(const std::string& job);
  api::JobInfo job_info(std::uint64_t job);
  std::vector<CatalogObject> catalog() { return client_.catalog(); }
  std::string function_code(const std::string& id) { return client_.function_code(id); }
  /// Waits until a worker has planned the job.
  api::PlanInfo plan(std::uint64_t job);
  void stop_job(std::uint64_t job);
  /// Returns the bundle's SHA-256. If a later change goes to a node that lacks the bundle, it is uploaded again.
  std::string upload(const std::filesystem::path& bundle);
  std::string upload_bytes(const std::string& bundle);

  /// Returns when the change is accepted. A request without a token is given one. After Unreachable or NoAnswer the change may have
  /// been made, and the message names the token.
  api::ChangeInfo change(std::uint64_t job, api::ChangeRequest request);
  /// A `change` of 0 selects the change in progress.
  api::ChangeInfo withdraw(std::uint64_t job, std::uint64_t change);
  api::ChangeList changes(std::uint64_t job);
  /// Waits until the change is done or undone.
  api::ChangeInfo outcome(std::uint64_t job, api::ChangeInfo change, const std::function<void(const api::ChangeInfo&)>& while_pending = {});

  /// Stops all further retries. Thread-safe.
  void give_up();

 private:
  using Upload = std::function<std::string(ApiClient&)>;

  std::string upload_by(const Upload& upload);
  /// Calls `ask` with retries. `if_lost` is appended to the error message if no response arrives.
  template <class Ask>
  std::invoke_result_t<Ask&> with_retries(Ask ask, const std::string& if_lost = "");
  void supply_bundle(const std::string& name);

  ApiClient client_;
  Duration retry_timeout_;
  bool answered_ = false;
  std::map<std::string, Upload> uploaded_;  // by SHA-256
  std::mutex mutex_;                        // guards given_up_
  std::condition_variable giving_up_;
  bool given_up_ = false;
};

}  // namespace weir::cli
