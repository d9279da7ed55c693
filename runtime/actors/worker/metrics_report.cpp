#include <weir/actors/metrics_report.hpp>

#include <algorithm>
#include <utility>

namespace weir {

Duration ReportPace::after(const std::vector<wire::TaskFigures>& tasks) {
  constexpr Duration kLongest{1500};  // half of the time after which the leader considers a worker silent
  constexpr Duration kPerTask{15};
  constexpr std::uint64_t kReportsUntilIdle = 20;
  std::uint64_t records = 0;
  for (const wire::TaskFigures& task : tasks) records += task.records_in + task.records_read + task.records_written;
  idle_reports_ = std::exchange(records_, records) == records && !tasks.empty() ? idle_reports_ + 1 : 0;
  return idle_reports_ >= kReportsUntilIdle ? kLongest : std::clamp<Duration>(kPerTask * std::ssize(tasks), kShortest, kLongest);
}

void combine_key_loads(std::vector<wire::TaskFigures>& tasks) {
  std::map<std::uint32_t, wire::TaskFigures*> first_senders;  // by vertex
  for (wire::TaskFigures& task : tasks) {
    for (const auto& [vertex, bins] : std::exchange(task.key_loads, {})) {
      std::vector<std::uint64_t>& sums = first_senders.try_emplace(vertex, &task).first->second->key_loads[vertex];
      sums.resize(std::max(sums.size(), bins.size()));
      std::ranges::transform(bins, sums, sums.begin(), std::plus());
    }
  }
}

}  // namespace weir
