// Admin for a job on a cluster.
#include <weir/admin/admin.hpp>

#include <thread>

#include <weir/admin/admin_client.hpp>
#include <weir/admin/cluster_link.hpp>

namespace weir {
namespace {

class ClusterAdmin final : public AdminClient {
 public:
  ClusterAdmin(caf::actor_system* system, const std::string& job, const ClusterAccess& cluster)
      : link_(cluster, runtime_.post()), job_(link_.find_job(job)) {
    constexpr Duration kBetweenPolls{50};  // about as long as a change pauses a job
    runtime_.start(link_, {.system = system, .job = job_, .poll = kBetweenPolls});
  }
  ~ClusterAdmin() override { runtime_.stop(); }

  std::string upload(const Code& code) override {
    const auto* bundle = std::get_if<std::filesystem::path>(&code);
    if (bundle == nullptr) throw Failure("upgrading a job on a cluster requires a bundle; pass the path of one");
    return link_.upload(*bundle);
  }

  void stop() override {
    link_.stop_job(job_);
    wait();
  }

  void wait() override {
    constexpr std::chrono::milliseconds kLook(100);
    api::JobInfo job = link_.job_info(job_);
    for (; !job.ended_ms; job = link_.job_info(job_)) std::this_thread::sleep_for(kLook);
    if (job.status == "failed") throw Failure(job.message);
  }

  Status status() override {
    using enum Status::State;
    const api::JobInfo job = link_.job_info(job_);
    if (!job.ended_ms) return {Running, job.restarts};
    if (job.status == "failed") return {Failed, job.restarts, job.message};
    return {job.status == "finished" ? Finished : Stopped, job.restarts};
  }

  api::JobInfo info() override { return link_.job_info(job_); }

 private:
  AdminRuntime& runtime() const override { return runtime_; }

  mutable AdminRuntime runtime_;
  ClusterLink link_;
  JobId job_;
};

}  // namespace

std::unique_ptr<Admin> Admin::connect(const std::string& job, const ClusterAccess& cluster) {
  return std::make_unique<ClusterAdmin>(nullptr, job, cluster);
}

std::unique_ptr<AdministeredJob> AdministeredJob::connect(caf::actor_system& system, const std::string& job, const ClusterAccess& cluster) {
  return std::make_unique<ClusterAdmin>(&system, job, cluster);
}

}  // namespace weir
