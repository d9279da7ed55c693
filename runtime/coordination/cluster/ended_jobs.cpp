#include <weir/coordination/catalog_rules.hpp>
#include <weir/coordination/ended_jobs.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace weir {
namespace {

constexpr Duration kMoment{60'000};  // within which whoever waits for a job's end has looked, also while the cluster changes its leader

}  // namespace

OutdatedJobs outdated_jobs(const ClusterState& state, const KeptJobs& kept, std::int64_t now_ms) {
  using Ended = std::pair<std::int64_t, JobId>;
  std::array<std::vector<Ended>, 2> ended;  // others, and those that finished
  const std::set<JobId> needed = jobs_in_catalog(state);
  for (const auto& [id, job] : state.jobs()) {
    if (job.ended() && !needed.contains(id)) ended[job.outcome->state == JobOutcome::State::Finished].emplace_back(job.ended_ms, id);
  }
  std::vector<Ended> due;
  OutdatedJobs outdated;
  for (std::vector<Ended>& jobs : ended) {
    std::sort(jobs.begin(), jobs.end());
    const std::size_t surplus = jobs.size() - std::min<std::size_t>(jobs.size(), kept.most);
    for (std::size_t i = 0; i < jobs.size(); ++i) {
      if (i >= surplus && kept.longest <= Duration(0)) break;
      const Duration stays = i < surplus ? kMoment : std::max(kMoment, kept.longest);
      const std::int64_t goes_ms = jobs[i].first + stays.count();
      if (goes_ms <= now_ms) due.push_back(jobs[i]);
      else outdated.next_ms = std::min(outdated.next_ms.value_or(goes_ms), goes_ms);
    }
  }
  std::sort(due.begin(), due.end());
  for (const auto& [ended_ms, id] : due) outdated.jobs.push_back(id);
  return outdated;
}

}  // namespace weir
