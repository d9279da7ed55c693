#include <weir/base/process_memory.hpp>

#include <algorithm>
#include <fstream>
#include <thread>

#include <dlfcn.h>
#include <pthread.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir {
namespace {

std::uint64_t reusable_bytes() {
  using Property = int (*)(const char*, std::size_t*);
  static const auto property = reinterpret_cast<Property>(::dlsym(RTLD_DEFAULT, "MallocExtension_GetNumericProperty"));
  std::size_t bytes = 0;
  return property != nullptr && property("tcmalloc.slack_bytes", &bytes) != 0 ? bytes : 0;
}

std::uint64_t data_bytes() {
  constexpr int kDataField = 6;
  std::ifstream file("/proc/self/statm");
  std::uint64_t pages = 0;
  for (int field = 0; field < kDataField; ++field) file >> pages;
  return file ? pages * static_cast<std::uint64_t>(::getpagesize()) : 0;
}

/// Counts all threads but the first, whose stack the limit ignores. The directory has one link per thread, plus two.
std::uint64_t later_threads() {
  struct stat tasks{};
  return ::stat("/proc/self/task", &tasks) == 0 && tasks.st_nlink > 3 ? tasks.st_nlink - 3 : 0;
}

std::uint64_t stack_bytes() {
  pthread_attr_t attributes;
  std::size_t bytes = 0;
  if (::pthread_getattr_default_np(&attributes) != 0) return 0;
  ::pthread_attr_getstacksize(&attributes, &bytes);
  ::pthread_attr_destroy(&attributes);
  return bytes;
}

}  // namespace

MemoryInUse memory_in_use() {
  const std::uint64_t data = data_bytes();
  const std::uint64_t stacks = std::min(data, later_threads() * stack_bytes());
  const std::uint64_t limit = memory_limit_bytes();
  return {data - std::min(data, stacks + reusable_bytes()), limit - std::min(limit, stacks)};
}

std::uint64_t memory_limit_bytes() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY ? 0 : limit.rlim_cur;
}

std::uint64_t within_memory_limit(std::uint64_t bytes) {
  const std::uint64_t limit = memory_in_use().limit_bytes;
  return limit == 0 ? bytes : std::min(bytes, limit / 32);
}

std::uint64_t limit_with_stacks(std::uint64_t bytes, std::uint64_t task_threads) {
  constexpr std::uint64_t kOtherThreads = 9;  // threads that do not run tasks
  if (task_threads == 0) task_threads = std::max(1U, std::thread::hardware_concurrency());
  return bytes + (task_threads + kOtherThreads) * stack_bytes();
}

void limit_memory(std::uint64_t bytes) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_DATA, &limit) != 0) return;
  limit.rlim_cur = std::min<rlim_t>(limit.rlim_cur, bytes);
  ::setrlimit(RLIMIT_DATA, &limit);
}

void make_room_for_stacks(std::uint64_t threads) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return;
  limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, limit.rlim_cur + threads * stack_bytes());
  ::setrlimit(RLIMIT_DATA, &limit);
}

}  // namespace weir
