#include <weir/actors/task_sampler.hpp>

#include <array>
#include <chrono>
#include <sstream>
#include <string>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include <weir/base/confinement.hpp>
#include <weir/base/hash.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kBetweenSamplesUs = 20'000;  // on average; jittered, to avoid aliasing with periodic work
constexpr std::uint64_t kQuietRounds = 25;           // idle rounds, after which sampling is five times slower
constexpr std::uint64_t kIdleRounds = 50;            // the same without any record, after which it is 25 times slower
constexpr std::uint64_t kRoundsPerContention = 10;
constexpr std::size_t kMostThreadsKnown = 1024;  // stand-ins come and go

/// Returns the start of a thread's file in /proc, or an empty string if it cannot be read.
std::string about_thread(int thread, const char* file) {
  const std::string path = "/proc/self/task/" + std::to_string(thread) + "/" + file;
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return {};
  std::array<char, 96> bytes{};
  const ssize_t size = ::read(descriptor, bytes.data(), bytes.size());
  ::close(descriptor);
  return {bytes.data(), size < 0 ? 0 : static_cast<std::size_t>(size)};
}

/// 'R': awake, 'S': asleep, 'D': waits for a device; see proc(5).
char state_of_thread(int thread) {
  const std::string status = about_thread(thread, "stat");
  const std::size_t name_end = status.rfind(')');
  return name_end != std::string::npos && name_end + 2 < status.size() ? status[name_end + 2] : 'R';
}

}  // namespace

TaskSampler::TaskSampler(std::shared_ptr<JobBoard> board, const std::vector<bool>& here) : board_(std::move(board)) {
  for (std::uint32_t task = 0; task < here.size(); ++task) {
    if (here[task]) tasks_.push_back(task);
  }
  thread_ = outside_confinement([this] { return std::thread([this] { loop(); }); });  // it reads /proc
}

TaskSampler::~TaskSampler() {
  stop_.set_value();
  thread_.join();
}

void TaskSampler::loop() {
  std::uint64_t last_busy = 0;  // round
  std::uint64_t last_records = 0;
  for (;; ++round_) {
    const std::uint64_t pause_us = kBetweenSamplesUs / 2 + hash_join(0, round_) % kBetweenSamplesUs;
    const std::uint64_t quiet = round_ - last_busy;
    const std::chrono::microseconds pause(pause_us * (quiet > kIdleRounds ? 25 : quiet > kQuietRounds ? 5 : 1));
    if (stopped_.wait_for(pause) == std::future_status::ready) return;
    try {
      std::uint64_t records = 0;
      for (const std::uint32_t task : tasks_) {
        records += board_->tasks[task].records_in + board_->tasks[task].records_read;
        if (sample(board_->tasks[task])) last_busy = round_;
      }
      if (std::exchange(last_records, records) != records && round_ - last_busy > kQuietRounds) last_busy = round_ - kQuietRounds;
    } catch (const std::bad_alloc&) {  // at the memory limit a task should fail instead, and name its operator
      threads_.clear();
    }
  }
}

bool TaskSampler::sample(TaskCell& cell) {
  const std::uint64_t run = cell.run.current();
  if (run == 0) return false;
  const int thread = RunCell::thread_of(run);
  TaskActivity& activity = cell.meter.activity();
  TimeSample found{activity.node.load(std::memory_order_relaxed)};
  const SleepCause cause = activity.cause.load(std::memory_order_relaxed);
  const char state = state_of_thread(thread);
  // If the thread has moved on meanwhile, it may be sleeping for another reason.
  const bool is_same = cell.run.current() == run && activity.node.load(std::memory_order_relaxed) == found.node &&
                       activity.cause.load(std::memory_order_relaxed) == cause;
  if (is_same && state == 'S') found.asleep = cause;
  else if (is_same && state == 'D') found.asleep = SleepCause::Disk;
  else found.without_core = share_without_core(thread);
  cell.meter.add(found);
  return true;
}

double TaskSampler::share_without_core(int thread) {
  if (threads_.size() > kMostThreadsKnown) threads_.clear();
  const auto [entry, is_new] = threads_.try_emplace(thread);
  Contention& known = entry->second;
  if (!is_new && round_ - known.round < kRoundsPerContention) return known.share;
  Contention now{.round = round_};
  std::istringstream(about_thread(thread, "schedstat")) >> now.ran_ns >> now.waited_ns;
  if (!is_new && now.ran_ns > known.ran_ns && now.waited_ns >= known.waited_ns) {
    const auto waited = static_cast<double>(now.waited_ns - known.waited_ns);
    now.share = waited / (waited + static_cast<double>(now.ran_ns - known.ran_ns));
  }
  known = now;
  return known.share;
}

}  // namespace weir
