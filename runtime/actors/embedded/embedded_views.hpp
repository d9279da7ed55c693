// Reads the materialized views of a standalone job. The job's actor takes the role of a cluster's relays and workers: it forwards each
// request to the tasks that maintain views, and collects their answers.
#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <vector>

#include <weir/actors/attempt.hpp>
#include <weir/actors/task_views.hpp>

namespace weir {

namespace message {

/// Sent to the job's actor.
struct AskViews {
  wire::ViewQuestion wanted;
  /// Owned by the caller for as long as it waits.
  std::weak_ptr<std::promise<std::vector<wire::TaskViews>>> answer;
};

}  // namespace message

/// Part of the job's actor, whose thread it uses.
class EmbeddedViews {
 public:
  explicit EmbeddedViews(caf::event_based_actor* job) : job_(job) {}

  /// `attempt` is null while no tasks run.
  void ask(const message::AskViews& ask, const Attempt* attempt);
  void on_read(const wire::ViewAnswers& read);

 private:
  struct Gathering {
    std::weak_ptr<std::promise<std::vector<wire::TaskViews>>> answer;
    std::uint64_t attempt = 0;
    std::map<std::uint32_t, std::uint32_t> parallelism = {};  // of each task that was asked
    std::size_t answers = 0;
    std::vector<wire::TaskViews> found = {};
  };

  void answer_if_whole(std::uint64_t request);

  caf::event_based_actor* job_;
  std::uint64_t requests_ = 0;
  std::map<std::uint64_t, Gathering> under_way_;
};

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::AskViews)
