#include <weir/node/process_timeout.hpp>

#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include <unistd.h>

namespace weir {
namespace {

/// Reads the file `stat` of a process or a thread; see proc(5). One that has ended has no activity.
ProcessActivity activity_in(const std::filesystem::path& directory) {
  std::string line;
  std::getline(std::ifstream(directory / "stat"), line, '\0');
  std::istringstream fields(line.substr(line.rfind(')') + 1));  // the name before it may contain any character
  char state = 0;
  fields >> state;
  std::array<std::int64_t, 14> numbers{};  // the last four are user and system time, its own and that of its reaped children
  for (std::int64_t& number : numbers) fields >> number;
  const std::int64_t ticks = numbers[10] + numbers[11] + numbers[12] + numbers[13];
  return {std::chrono::milliseconds(ticks * 1000 / ::sysconf(_SC_CLK_TCK)), state == 'R'};
}

}  // namespace

ProcessActivity activity_of_process(pid_t process) {
  ProcessActivity total;
  for (std::vector<pid_t> pending{process}; !pending.empty();) {
    const std::filesystem::path directory = "/proc/" + std::to_string(pending.back());
    pending.pop_back();
    total.processor_time += activity_in(directory).processor_time;
    std::error_code error;
    for (std::filesystem::directory_iterator thread(directory / "task", error), end; !error && thread != end; thread.increment(error)) {
      total.is_runnable = total.is_runnable || activity_in(thread->path()).is_runnable;
      std::ifstream children(thread->path() / "children");
      for (pid_t child = 0; children >> child;) pending.push_back(child);
    }
  }
  return total;
}

bool ProcessTimeout::has_expired(pid_t process) {
  const TimePoint now = std::chrono::steady_clock::now();
  return now - sampled_ >= kSampleInterval && has_expired(activity_of_process(process), now);
}

bool ProcessTimeout::has_expired(const ProcessActivity& activity, TimePoint now) {
  if (!activity.is_runnable) blocked_ += now - sampled_;
  sampled_ = now;
  const auto elapsed = now - start_;
  return elapsed >= kWallClockFactor * limit_ || (elapsed >= limit_ && blocked_ + activity.processor_time >= limit_);
}

}  // namespace weir
