#include <weir/admin/cluster_link.hpp>

#include <utility>

#include <weir/actors/admin_runtime.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/ignored_signal.hpp>

namespace weir {
namespace {

using LinkFailure = admin::Refusal::Kind;

/// `if_unreachable` is Unknown for a request that changes something, since a connection that broke may have carried it.
template <class T>
AdminResult<T> answer_or_refusal(const std::function<T()>& request, LinkFailure if_unreachable) {
  try {
    return request();
  } catch (const cli::Unreachable& failure) {
    return admin::Refusal{{failure.what(), failure.details()}, if_unreachable};
  } catch (const cli::NoAnswer& failure) {
    return admin::Refusal{{failure.what(), failure.details()}, LinkFailure::Unknown};
  } catch (const cli::NotFound& failure) {
    return admin::Refusal{{failure.what(), failure.details()}, LinkFailure::NoSuchJob};
  } catch (const cli::NotReady& failure) {
    return admin::Refusal{{failure.what(), failure.details()}, LinkFailure::NotReady};
  } catch (const Failure& failure) {
    return admin::Refusal{{failure.what(), failure.details()}};
  } catch (...) {
    return admin::Refusal{{current_exception_text()}, LinkFailure::Fault};
  }
}

}  // namespace

ClusterLink::ClusterLink(const ClusterAccess& cluster, AdminPost post)
    : post_(std::move(post)), client_({cluster.node, cluster.token_file, cluster.ca}, cluster.patience) {
  thread_.run(block_broken_pipes);  // the client ignores SIGPIPE while it sends, but another thread's client may undo that
}

ClusterLink::~ClusterLink() { client_.give_up(); }

template <class T>
void ClusterLink::send(std::function<T()> request, LinkFailure if_unreachable, AdminReply<T> reply) {
  thread_.run([this, request = std::move(request), if_unreachable, reply = std::move(reply)] {
    post_([reply, result = answer_or_refusal(request, if_unreachable)]() mutable { reply(std::move(result)); });
  });
}

template <class T>
T ClusterLink::await(const std::function<T()>& request) {
  const auto ask = [&](AdminReply<T> reply) {
    thread_.run([&request, reply = std::move(reply)] { reply(answer_or_refusal(request, LinkFailure::Unavailable)); });
  };
  return await_reply<T>(ask).or_throw();
}

void ClusterLink::change(const admin::Change& change, AdminReply<api::ChangeInfo> reply) {
  send<api::ChangeInfo>([this, change] { return client_.change(change.job, change.request); }, LinkFailure::Unknown, std::move(reply));
}

void ClusterLink::withdraw(const admin::Withdraw& withdraw, AdminReply<api::ChangeInfo> reply) {
  send<api::ChangeInfo>([this, withdraw] { return client_.withdraw(withdraw.job, withdraw.change); }, LinkFailure::Unknown,
                        std::move(reply));
}

void ClusterLink::list(const admin::List& list, AdminReply<api::ChangeList> reply) {
  send<api::ChangeList>([this, list] { return client_.changes(list.job); }, LinkFailure::Unavailable, std::move(reply));
}

void ClusterLink::propose(const command::ChangeJob& /*change*/, AdminReply<api::ChangeInfo> reply) {
  reply(admin::Refusal{{"only the leader of a cluster can propose automatic changes"}});
}

JobId ClusterLink::find_job(const std::string& job) {
  return await<JobId>([&] { return client_.find_job(job); });
}

api::JobInfo ClusterLink::job_info(JobId job) {
  return await<api::JobInfo>([&] { return client_.job_info(job); });
}

void ClusterLink::stop_job(JobId job) {
  await<JobId>([&] {
    client_.stop_job(job);
    return job;
  });
}

std::string ClusterLink::upload(const std::filesystem::path& bundle) {
  return await<std::string>([&] { return client_.upload(bundle); });
}

}  // namespace weir
