// Steers a job from an actor of the program's own: the actor asks the admin actor to rescale the job, and is told each state on the way.
//
//   steering TASKS                                   a job that this program runs
//   steering TASKS JOB NODE,NODE,… [TOKEN_FILE CA]   a job on a cluster; the answer comes even if the leader dies meanwhile
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include <caf/all.hpp>

#include <weir/admin/administered_job.hpp>
#include <weir/weir.hpp>

namespace {

void count_ticks(weir::Pipeline& pipeline, const weir::Options& /*options*/) {
  pipeline
      .source("ticks", weir::Generate<std::int64_t>{.record = [](std::int64_t n) { return n; }, .records_per_second = 1000, .splits = 4})
      .key_by([](std::int64_t n) { return n % 100; })
      .count("count")
      .sink("nowhere", weir::Blackhole{});
}

/// The actor works the same for a job in this process and for one on a cluster.
caf::behavior rescaler(caf::event_based_actor* self, const weir::AdminActor& admin, std::uint32_t tasks, bool* done) {
  const auto refused = [self](const caf::error& error) {
    std::cerr << "error: " << weir::admin::refusal_of(error).message << '\n';
    self->quit();
  };
  const auto over = [self, done](const weir::api::ChangeInfo& outcome) {
    std::cout << "outcome of change " << outcome.id << ": " << outcome.status << (outcome.message.empty() ? "" : ": ") << outcome.message
              << '\n';
    *done = outcome.status == "done";
    self->quit();
  };
  const auto subscribed = [self, admin, tasks, over, refused](const weir::api::ChangeList& /*so_far*/) {
    self->request(admin, caf::infinite, weir::admin::Change{{.parallelism = tasks}}).then(over, refused);
  };
  self->request(admin, caf::infinite, weir::admin::Subscribe{}).then(subscribed, refused);
  return {
      [](const weir::admin::StateEntered& news) {
        std::cout << "change " << news.change.id << " (" << news.change.what << "): " << news.change.status << '\n' << std::flush;
      },
      [](const weir::admin::SubscriptionEnded& ended) { std::cerr << "subscription ended: " << ended.why << '\n'; },
  };
}

std::unique_ptr<weir::AdministeredJob> job_of(caf::actor_system& system, const std::vector<std::string>& words) {
  if (words.size() == 1) return weir::AdministeredJob::start(system, "ticks", count_ticks, {.parallelism = 2});
  if (words.size() == 3) return weir::AdministeredJob::connect(system, words[1], {.node = words[2]});
  return weir::AdministeredJob::connect(system, words[1], {.node = words[2], .token_file = words[3], .ca = words[4]});
}

}  // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> words(argv + 1, argv + argc);
  const bool has_tasks =
      !words.empty() && !words[0].empty() && words[0].size() <= 5 && words[0].find_first_not_of("0123456789") == std::string::npos;
  if (!has_tasks || (words.size() != 1 && words.size() != 3 && words.size() != 5)) {
    std::cerr << "usage: steering TASKS [JOB NODE,NODE,... [TOKEN_FILE CA]]\n";
    return 2;
  }
  caf::actor_system_config config;
  caf::actor_system system(config);
  const auto job = job_of(system, words);
  bool done = false;
  const caf::scoped_actor self(system);
  self->wait_for(system.spawn(rescaler, job->admin_actor(), static_cast<std::uint32_t>(std::stoul(words[0])), &done));
  return done ? 0 : 1;
} catch (const weir::Failure& failure) {
  std::cerr << "error: " << failure.what() << '\n';
  return 1;
}
