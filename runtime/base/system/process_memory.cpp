#include <weir/base/process_memory.hpp>

#include <algorithm>
#include <fstream>
#include <thread>

#include <dlfcn.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

namespace weir {

std::uint64_t memory_limit_bytes() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_DATA, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY ? 0 : limit.rlim_cur;
}

std::uint64_t within_memory_limit(std::uint64_t bytes) {
  const std::uint64_t limit = memory_limit_bytes();
  return limit == 0 ? bytes : std::min(bytes, limit / 32);
}

void limit_memory(std::uint64_t bytes) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_DATA, &limit) != 0) return;
  limit.rlim_cur = std::min<rlim_t>(limit.rlim_cur, bytes);
  ::setrlimit(RLIMIT_DATA, &limit);
}

std::uint64_t reusable_memory_bytes() {
  using Property = int (*)(const char*, std::size_t*);
  static const auto property = reinterpret_cast<Property>(::dlsym(RTLD_DEFAULT, "MallocExtension_GetNumericProperty"));
  std::size_t bytes = 0;
  return property != nullptr && property("tcmalloc.slack_bytes", &bytes) != 0 ? bytes : 0;
}

std::uint64_t used_memory_bytes() {
  constexpr int kDataField = 6;
  std::ifstream file("/proc/self/statm");
  std::uint64_t pages = 0;
  for (int field = 0; field < kDataField; ++field) file >> pages;
  const std::uint64_t data = file ? pages * static_cast<std::uint64_t>(::getpagesize()) : 0;
  return data - std::min(data, reusable_memory_bytes());
}

std::uint64_t thread_stack_bytes() {
  pthread_attr_t attributes;
  std::size_t bytes = 0;
  if (::pthread_getattr_default_np(&attributes) != 0) return 0;
  ::pthread_attr_getstacksize(&attributes, &bytes);
  ::pthread_attr_destroy(&attributes);
  return bytes;
}

std::uint64_t limit_with_stacks(std::uint64_t bytes, std::uint64_t task_threads) {
  constexpr std::uint64_t kOtherThreads = 9;  // than those that run tasks
  if (task_threads == 0) task_threads = std::max(1U, std::thread::hardware_concurrency());
  return bytes + (task_threads + kOtherThreads) * thread_stack_bytes();
}

}  // namespace weir
