#include <weir/actors/process_figures.hpp>

#include <ctime>
#include <fstream>
#include <map>
#include <sstream>
#include <string>

#include <sched.h>

#include <weir/base/process_memory.hpp>

namespace weir {
namespace {

/// The lines of /proc/self/status that begin with a number, by their names.
std::map<std::string, std::uint64_t> own_status() {
  std::map<std::string, std::uint64_t> numbers;
  std::ifstream file("/proc/self/status");
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with("Vm")) continue;
    std::istringstream words(line);
    std::string name;
    std::uint64_t number = 0;
    if (words >> name >> number) numbers[name] = number;
  }
  return numbers;
}

}  // namespace

std::optional<wire::ProcessFigures> process_figures() {
  constexpr std::uint64_t kKibibyte = 1024;
  std::map<std::string, std::uint64_t> status = own_status();
  timespec cpu{};
  if (!status.contains("VmRSS:") || ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &cpu) != 0) return std::nullopt;
  wire::ProcessFigures figures;
  figures.resident_bytes = status["VmRSS:"] * kKibibyte;
  figures.cpu_ns = static_cast<std::uint64_t>(cpu.tv_sec) * 1'000'000'000 + static_cast<std::uint64_t>(cpu.tv_nsec);
  const MemoryInUse memory = memory_in_use();
  figures.memory_bytes = memory.used_bytes;
  figures.memory_limit_bytes = memory.limit_bytes;
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0) figures.cores = static_cast<std::uint32_t>(CPU_COUNT(&allowed));
  return figures;
}

}  // namespace weir
