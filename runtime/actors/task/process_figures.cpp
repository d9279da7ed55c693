#include <weir/actors/process_figures.hpp>

#include <ctime>
#include <fstream>

#include <sched.h>
#include <unistd.h>

#include <weir/base/process_memory.hpp>

namespace weir {

std::optional<wire::ProcessFigures> process_figures() {
  std::uint64_t mapped_pages = 0;
  std::uint64_t resident_pages = 0;
  if (std::ifstream pages("/proc/self/statm"); !(pages >> mapped_pages >> resident_pages)) return std::nullopt;
  timespec cpu{};
  if (::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &cpu) != 0) return std::nullopt;
  wire::ProcessFigures figures;
  figures.resident_bytes = resident_pages * static_cast<std::uint64_t>(::getpagesize());
  figures.cpu_ns = static_cast<std::uint64_t>(cpu.tv_sec) * 1'000'000'000 + static_cast<std::uint64_t>(cpu.tv_nsec);
  const MemoryInUse memory = memory_in_use();
  figures.memory_bytes = memory.used_bytes;
  figures.memory_limit_bytes = memory.limit_bytes;
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0) figures.cores = static_cast<std::uint32_t>(CPU_COUNT(&allowed));
  return figures;
}

}  // namespace weir
