#include <weir/admin/cluster_link.hpp>

#include <algorithm>
#include <csignal>
#include <optional>
#include <random>
#include <utility>

#include <pthread.h>

#include <weir/actors/admin_runtime.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/cli/answer.hpp>
#include <weir/node/job_changes.hpp>

namespace weir {
namespace {

using LinkFailure = admin::Refusal::Kind;

constexpr Duration kBetweenTries{200};  // an election takes seconds

std::string path_of_job(JobId job) { return "/jobs/" + std::to_string(job); }

std::string new_token() {
  constexpr int kDigits = 32;  // 128 bits
  constexpr std::string_view kHexadecimal = "0123456789abcdef";
  std::random_device random;
  std::string token;
  for (int digit = 0; digit < kDigits; ++digit) token += kHexadecimal[random() % kHexadecimal.size()];
  return token;
}

/// The client ignores SIGPIPE for the whole process while it sends, which another thread's client may undo at any time.
void block_broken_pipes() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

}  // namespace

ClusterLink::ClusterLink(const ClusterAccess& cluster, AdminPost post)
    : patience_(cluster.patience), post_(std::move(post)), client_({cluster.node, cluster.token_file, cluster.ca}) {
  thread_.run(block_broken_pipes);
}

ClusterLink::~ClusterLink() {
  const std::lock_guard lock(mutex_);
  ends_ = true;
  ending_.notify_all();
}

/// The patience counts from the first failure, since one try at a node that hangs may take longer than all of it.
template <class T>
AdminResult<T> ClusterLink::persist(const Request<T>& request, Duration patience) {
  std::optional<ProcessingTime> first_failure;
  for (;;) {
    admin::Refusal refusal;
    try {
      return request(first_failure ? Try::Again : Try::First);
    } catch (const cli::Unreachable& failure) {
      refusal = {{failure.what()}, LinkFailure::Unavailable};
    } catch (const cli::NoAnswer& failure) {
      refusal = {{failure.what()}, LinkFailure::Unknown};
    } catch (const cli::NotFound& failure) {
      return admin::Refusal{{failure.what()}, LinkFailure::NoSuchJob};
    } catch (const Failure& failure) {
      refusal = {{failure.what()}};
      if (!refusal.message.ends_with(kNotPlannedYet)) return refusal;  // a new leader learns the plan from the job's workers
    } catch (...) {
      return admin::Refusal{{current_exception_text()}, LinkFailure::Fault};
    }
    if (!first_failure) first_failure = steady_now();
    std::unique_lock lock(mutex_);
    if (steady_now() - *first_failure >= patience || ending_.wait_for(lock, kBetweenTries, [this] { return ends_; })) return refusal;
    client_.try_next_node();
  }
}

template <class T>
void ClusterLink::send(Request<T> request, AdminReply<T> reply) {
  thread_.run([this, request = std::move(request), reply = std::move(reply)] {
    post_([reply, result = persist(request, patience_)]() mutable { reply(std::move(result)); });
  });
}

template <class T>
T ClusterLink::await(Request<T> request, Duration patience) {
  return await_reply<T>([&](AdminReply<T> reply) { thread_.run([&, reply = std::move(reply)] { reply(persist(request, patience)); }); })
      .or_throw();
}

void ClusterLink::change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) {
  api::ChangeRequest request = change.request;
  if (!request.token) request.token = new_token();
  const auto ask = [this, request, path = path_of_job(change.job) + "/changes"](Try attempt) {
    // A bundle lies at the node that it was uploaded to, and this may be another.
    const auto bundle = uploaded_.find(request.bundle.value_or(""));
    if (attempt == Try::Again && bundle != uploaded_.end()) client_.post_file("/bundles", bundle->second);
    return cli::answer<api::ChangeInfo>(client_.post(path, api::to_json(request)));
  };
  // A connection that broke may have carried the request.
  send<api::ChangeInfo>(ask, [token = *request.token, reply = std::move(reply)](AdminResult<api::ChangeInfo> result) {
    const bool lost = !result && (result.error().kind == LinkFailure::Unavailable || result.error().kind == LinkFailure::Unknown);
    if (!lost) return reply(std::move(result));
    reply(admin::Refusal{{result.error().message + "; to make the change at most once, ask again with the token " + token},
                         LinkFailure::Unknown});
  });
}

void ClusterLink::withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) {
  const auto ask = [this, job = withdraw.job, change = withdraw.change](Try) mutable {
    const std::string path = path_of_job(job);
    if (change == 0) {  // once and for all tries: later the next change may be under way
      const auto changes = cli::answer<api::ChangeList>(client_.get(path + "/changes")).changes;
      const auto oldest = std::find_if(changes.rbegin(), changes.rend(), [](const api::ChangeInfo& one) { return !one.ended_ms; });
      if (oldest == changes.rend()) throw Failure("no change of job " + std::to_string(job) + " is under way");
      change = oldest->id;
    }
    return cli::answer<api::ChangeInfo>(client_.post(path + "/withdraw", api::to_json(api::WithdrawRequest{change})));
  };
  send<api::ChangeInfo>(ask, [reply = std::move(reply)](AdminResult<api::ChangeInfo> result) {
    if (result || result.error().kind != LinkFailure::Unavailable) reply(std::move(result));
    else reply(admin::Refusal{{result.error().message}, LinkFailure::Unknown});
  });
}

void ClusterLink::list(const admin::List& list, AdminReply<api::ChangeList> reply) {
  send<api::ChangeList>([this, list](Try) { return cli::answer<api::ChangeList>(client_.get(path_of_job(list.job) + "/changes")); },
                        std::move(reply));
}

void ClusterLink::propose(const command::ChangeJob& /*change*/, AdminReply<api::ChangeInfo> reply) {
  reply(admin::Refusal{{"only a cluster's leader proposes changes of its own"}});
}

JobId ClusterLink::find_job(const std::string& job) {
  return await<JobId>([&](Try) { return cli::answer<api::JobInfo>(client_.get(cli::job_path(client_, job))).id; }, Duration(0));
}

api::JobInfo ClusterLink::job_info(JobId job) {
  return await<api::JobInfo>([&](Try) { return cli::answer<api::JobInfo>(client_.get(path_of_job(job))); }, patience_);
}

void ClusterLink::stop_job(JobId job) {
  const auto stop = [&](Try) {
    const bool ended = cli::ended(cli::answer<api::JobInfo>(client_.get(path_of_job(job))));
    return ended ? std::string() : client_.post(path_of_job(job) + "/stop");
  };
  await<std::string>(stop, patience_);
}

std::string ClusterLink::upload(const std::filesystem::path& bundle) {
  const auto post = [&](Try) {
    std::string name = cli::answer<api::BundleInfo>(client_.post_file("/bundles", bundle)).bundle;
    uploaded_[name] = bundle;
    return name;
  };
  return await<std::string>(post, patience_);
}

}  // namespace weir
