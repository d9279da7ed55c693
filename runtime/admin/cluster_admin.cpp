// Admin for a job on a cluster: requests to a node's HTTP port.
#include <weir/admin/admin.hpp>

#include <thread>

#include <weir/cli/answer.hpp>

namespace weir {
namespace {

class ClusterAdmin final : public Admin {
 public:
  ClusterAdmin(const std::string& job, const ClusterAccess& cluster)
      : client_({cluster.node, cluster.token_file, cluster.ca}), path_(cli::job_path(client_, job)) {
    client_.get(path_);  // a number that no job has is refused here
  }

  api::ChangeInfo change(const api::ChangeRequest& request) override { return ask(client(), request); }

  api::ChangeInfo upgrade(const Code& code, api::ChangeRequest request) override {
    const auto* bundle = std::get_if<std::filesystem::path>(&code);
    if (bundle == nullptr) throw Failure("a job on a cluster takes its new code as a bundle; give the path of one");
    cli::ApiClient node = client();
    request.bundle = cli::answer<api::BundleInfo>(node.post_file("/bundles", *bundle)).bundle;
    return ask(node, request);
  }

  std::vector<api::ChangeInfo> changes() override { return cli::answer<api::ChangeList>(client().get(path_ + "/changes")).changes; }

  void stop() override {
    if (!info().ended_ms) client().post(path_ + "/stop");
    wait();
  }

  void wait() override {
    constexpr std::chrono::milliseconds kLook(100);
    api::JobInfo job = info();
    for (; !job.ended_ms; job = info()) std::this_thread::sleep_for(kLook);
    if (job.status == "failed") throw Failure(job.message);
  }

 private:
  /// A copy for each call, since a client belongs to one thread.
  cli::ApiClient client() const { return client_; }
  api::JobInfo info() const { return cli::answer<api::JobInfo>(client().get(path_)); }

  api::ChangeInfo ask(cli::ApiClient node, const api::ChangeRequest& request) const {
    auto change = cli::answer<api::ChangeInfo>(node.post(path_ + "/changes", api::to_json(request)));
    return request.dry_run ? change : cli::wait_for(node, path_ + "/changes", std::move(change));
  }

  cli::ApiClient client_;
  std::string path_;  // of the job
};

}  // namespace

std::unique_ptr<Admin> Admin::connect(const std::string& job, const ClusterAccess& cluster) {
  return std::make_unique<ClusterAdmin>(job, cluster);
}

}  // namespace weir
