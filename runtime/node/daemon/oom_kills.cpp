#include <weir/node/oom_kills.hpp>

#include <fstream>
#include <string>
#include <string_view>

#include <fcntl.h>

#include <weir/base/descriptor.hpp>

namespace weir {
namespace {

std::ifstream open_oom_counters() {
  constexpr std::string_view kUnified = "0::";
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    if (!line.starts_with(kUnified)) continue;
    if (std::ifstream events("/sys/fs/cgroup" + line.substr(kUnified.size()) + "/memory.events"); events) return events;
  }
  return std::ifstream("/proc/vmstat");
}

std::uint64_t count_oom_kills() {
  std::ifstream counters = open_oom_counters();
  std::uint64_t count = 0;
  for (std::string name; counters >> name >> count;) {
    if (name == "oom_kill") return count;
  }
  return 0;
}

}  // namespace

/// The highest value is used because Kubernetes gives the daemon up to 999.
void prefer_for_oom_kill() {
  constexpr std::string_view kHighest = "1000";
  const Descriptor file(::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC));
  (void)!::write(file.get(), kHighest.data(), kHighest.size());
}

OomKills::OomKills() : older_(count_oom_kills()), newer_(older_) {}

void OomKills::sample(ProcessingTime now) {
  if (now - sampled_ < kSampleInterval) return;
  older_ = std::exchange(newer_, count_oom_kills());
  sampled_ = now;
}

bool OomKills::happened_recently() const { return count_oom_kills() > older_; }

}  // namespace weir
