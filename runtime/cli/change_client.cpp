#include <weir/cli/change_client.hpp>

#include <algorithm>
#include <optional>
#include <thread>

#include <weir/base/clock.hpp>
#include <weir/cli/answer.hpp>

namespace weir::cli {
namespace {

constexpr Duration kRetryDelay{200};         // an election takes seconds
constexpr Duration kChangePollInterval{50};  // about as long as a change pauses a job

}  // namespace

template <class Ask>
std::invoke_result_t<Ask&> ChangeClient::with_retries(Ask ask, const std::string& if_lost) {
  std::optional<ProcessingTime> first_failure;
  const auto await_next_try = [&] {
    if (!first_failure) first_failure = steady_now();
    if (!answered_ || steady_now() - *first_failure >= retry_timeout_) return false;
    std::unique_lock lock(mutex_);
    return !giving_up_.wait_for(lock, kRetryDelay, [this] { return given_up_; });
  };
  for (;;) {
    try {
      auto result = ask();
      answered_ = true;
      return result;
    } catch (const NotReady&) {
      if (!await_next_try()) throw;
    } catch (const Unreachable& failure) {
      if (!await_next_try()) throw Unreachable(failure.what() + if_lost);
      client_.try_next_node();
    } catch (const NoAnswer& failure) {
      if (!await_next_try()) throw NoAnswer(failure.what() + if_lost);
      client_.try_next_node();
    }
  }
}

void ChangeClient::give_up() {
  const std::lock_guard lock(mutex_);
  given_up_ = true;
  giving_up_.notify_all();
}

std::uint64_t ChangeClient::find_job(const std::string& job) {
  return with_retries([&] { return answer<api::JobInfo>(client_.get(job_path(client_, job))).id; });
}

api::JobInfo ChangeClient::job_info(std::uint64_t job) {
  return with_retries([&] { return answer<api::JobInfo>(client_.get(job_path(job))); });
}

api::PlanInfo ChangeClient::plan(std::uint64_t job) {
  return with_retries([&] {
    auto planned = answer<api::PlanInfo>(client_.get(job_path(job) + "/plan"));
    if (!planned.vertices.empty()) return planned;
    if (ended(answer<api::JobInfo>(client_.get(job_path(job)))))
      throw Failure("job " + std::to_string(job) + " has ended; 'weir start' restarts a stopped or failed job");
    throw NotReady("the job is not planned yet; try again when it runs");
  });
}

void ChangeClient::stop_job(std::uint64_t job) {
  with_retries([&] {
    const bool over = ended(answer<api::JobInfo>(client_.get(job_path(job))));
    return over ? std::string() : client_.post(job_path(job) + "/stop");
  });
}

std::string ChangeClient::upload(const std::filesystem::path& bundle) {
  return upload_by([bundle](ApiClient& client) { return client.post_file("/bundles", bundle); });
}

std::string ChangeClient::upload_bytes(const std::string& bundle) {
  return upload_by([bundle](ApiClient& client) { return client.post_bytes("/bundles", bundle); });
}

std::string ChangeClient::upload_by(const Upload& upload) {
  std::string name = with_retries([&] { return answer<api::BundleInfo>(upload(client_)).bundle; });
  uploaded_[name] = upload;
  return name;
}

/// A bundle is stored on the node that received it, so it is uploaded again after a failover to another node.
void ChangeClient::supply_bundle(const std::string& name) {
  const auto upload = uploaded_.find(name);
  if (upload == uploaded_.end()) return;
  try {
    client_.get("/bundles/" + name);
  } catch (const NotFound&) {
    upload->second(client_);
  }
}

api::ChangeInfo ChangeClient::change(std::uint64_t job, api::ChangeRequest request) {
  if (!request.token) request.token = new_token();
  const std::string path = job_path(job) + "/changes";
  const std::string json = api::to_json(request);
  const auto ask = [&] {
    if (request.bundle) supply_bundle(*request.bundle);
    const bool runs_code = request.bundle || request.restart;  // the node plans the job first, which may take long
    return answer<api::ChangeInfo>(runs_code ? client_.post_job(path, json) : client_.post_idempotent(path, json));
  };
  return with_retries(ask, request.dry_run ? "" : "; to make the change at most once, retry with the token " + *request.token);
}

api::ChangeInfo ChangeClient::withdraw(std::uint64_t job, std::uint64_t change) {
  if (change == 0) {  // resolved once: a retry might otherwise withdraw the next change
    const auto all = changes(job).changes;
    const auto oldest = std::find_if(all.rbegin(), all.rend(), [](const api::ChangeInfo& one) { return !one.ended_ms; });
    if (oldest == all.rend()) throw Failure("no change of job " + std::to_string(job) + " is in progress");
    change = oldest->id;
  }
  const std::string json = api::to_json(api::WithdrawRequest{change});
  return with_retries([&] { return answer<api::ChangeInfo>(client_.post_idempotent(job_path(job) + "/withdraw", json)); },
                      "; change " + std::to_string(change) + " may have been withdrawn");
}

api::ChangeList ChangeClient::changes(std::uint64_t job) {
  return with_retries([&] { return answer<api::ChangeList>(client_.get(job_path(job) + "/changes")); });
}

api::ChangeInfo ChangeClient::outcome(std::uint64_t job, api::ChangeInfo change,
                                      const std::function<void(const api::ChangeInfo&)>& while_pending) {
  const std::uint64_t id = change.id;
  const auto look = [&] {
    const auto all = answer<api::ChangeList>(client_.get(job_path(job) + "/changes")).changes;
    const auto found = std::ranges::find(all, id, &api::ChangeInfo::id);
    if (found != all.end()) return *found;
    if (!all.empty() && all.front().id > id) throw Failure("change " + std::to_string(id) + " is no longer in the change history");
    throw NoAnswer("the node does not know the change");  // its leader may have been deposed
  };
  while (!change.ended_ms) {
    if (while_pending) while_pending(change);
    std::this_thread::sleep_for(kChangePollInterval);
    change = with_retries(look, "; change " + std::to_string(id) + " was accepted, but its outcome is not known");
  }
  return change;
}

}  // namespace weir::cli
