#include <weir/actors/cluster_control.hpp>

namespace weir {
namespace {

std::string text_of(JobOutcome::State state, JobWish wish) {
  switch (state) {
    case JobOutcome::State::Finished: return "finished";
    case JobOutcome::State::Stopped: return wish == JobWish::Cancel ? "cancelled" : "stopped";
    case JobOutcome::State::Failed: return "failed";
  }
  return "failed";
}

}  // namespace

std::string status_of(const JobRecord& record, const LiveJob* live) {
  if (record.outcome) return text_of(record.outcome->state, record.wish);
  if (live == nullptr || live->phase.empty()) return "waiting";  // the leader has just taken over
  if (live->phase == "waiting for slots" || live->phase == "waiting for state") return "waiting";
  if (live->phase == "taking over") return "restarting";
  if (live->phase == "ending" || live->phase == "writing the savepoint") return "stopping";
  return live->phase;
}

/// The first report is the baseline, because a worker's clock starts before its tasks do.
void LiveJob::note(std::uint32_t task, const wire::TaskFigures& now) {
  figures[task] = now;
  const TaskWork work = work_of(now);
  auto& [older, newer] = earlier.try_emplace(task, work, work).first->second;
  if (std::chrono::nanoseconds(work.ran_ns - newer.ran_ns) >= Autoscaler::kWindow) older = std::exchange(newer, work);
}

void LiveJob::add_tapped(const std::vector<SeenRow>& rows) {
  for (const SeenRow& row : rows) {
    if (const auto tap = taps.find(row.name); tap != taps.end()) tap->second.add(row.json);
  }
}

TaskLoad LiveJob::load(std::uint32_t task) const {
  const auto marks = earlier.find(task);
  return load_between(marks == earlier.end() ? TaskWork() : marks->second.first, work_of(figures.at(task)));
}

}  // namespace weir
