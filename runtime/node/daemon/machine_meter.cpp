#include <weir/node/machine_meter.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <weir/base/clock.hpp>
#include <weir/base/descriptor.hpp>

namespace weir {
namespace {

using Folder = std::filesystem::path;
using Reading = std::optional<double>;

constexpr Duration kBetweenMeasurements{1000};
constexpr Duration kMeasurementLasts{10'000};
constexpr std::size_t kRateMeasurements = 5;

/// Empty when it cannot be read.
std::vector<std::string> lines_of_file(const std::filesystem::path& file) {
  const Descriptor opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC));  // a worker may be forked meanwhile
  std::stringstream in;
  std::array<char, 4096> piece{};
  for (ssize_t count = 0; opened.valid() && (count = ::read(opened.get(), piece.data(), piece.size())) > 0;) in.write(piece.data(), count);
  std::vector<std::string> lines;
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

/// Parses numbers up to the first word that is not one.
std::vector<double> numbers_in(const std::string& text) {
  std::vector<double> numbers;
  std::istringstream words(text);
  for (double number = 0; words >> number;) numbers.push_back(number);
  return numbers;
}

/// Returns the number at index `place` after `key`, in the first line that starts with `key`.
Reading number_in_file(const std::filesystem::path& file, const std::string& key = "", std::size_t place = 0) {
  for (const std::string& line : lines_of_file(file)) {
    if (!line.starts_with(key)) continue;
    const std::vector<double> numbers = numbers_in(line.substr(key.size()));
    return place < numbers.size() ? Reading(numbers[place]) : std::nullopt;
  }
  return {};
}

Reading times(Reading reading, double factor) { return reading ? Reading(*reading * factor) : std::nullopt; }

std::optional<std::uint64_t> whole_bytes(Reading reading) {
  return reading ? std::optional(static_cast<std::uint64_t>(std::max(0.0, *reading))) : std::nullopt;
}

/// The folders of this process's cgroup and of those above it. A container sees only the top ones, and the others have no files.
std::vector<Folder> cgroup_folders(const Folder& root, const std::string& controller) {
  std::vector<Folder> folders;
  for (const std::string& line : lines_of_file(root / "proc/self/cgroup")) {  // "0::/path", or in v1 "4:cpu,cpuacct:/path"
    const std::size_t first = line.find(':');
    const std::size_t second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = line.substr(first + 1, second - first - 1);
    if (!controllers.empty() && ("," + controllers + ",").find("," + controller + ",") == std::string::npos) continue;
    Folder folder = root / "sys/fs/cgroup" / controllers;
    folders.push_back(folder);
    for (const Folder& name : Folder(line.substr(second + 1)).relative_path()) folders.push_back(folder /= name);
  }
  return folders;
}

/// A resource limit and its usage: bytes of memory, or cores and the CPU seconds that they have used.
struct Allowed {
  Reading limit;
  Reading used;

  bool is_loosened_by(Reading other) const { return !other || *other <= 0 || (limit && *other >= *limit); }
};

Allowed allowed_memory(const Folder& root) {
  constexpr double kKibibyte = 1024;
  Allowed memory{times(number_in_file(root / "proc/meminfo", "MemTotal:"), kKibibyte), {}};
  const Reading available = times(number_in_file(root / "proc/meminfo", "MemAvailable:"), kKibibyte);
  if (memory.limit && available) memory.used = *memory.limit - *available;
  for (const Folder& folder : cgroup_folders(root, "memory")) {
    const Reading old_limit = number_in_file(folder / "memory.limit_in_bytes");
    const Reading limit = old_limit ? old_limit : number_in_file(folder / "memory.max");
    if (memory.is_loosened_by(limit)) continue;
    memory = {limit, number_in_file(folder / (old_limit ? "memory.usage_in_bytes" : "memory.current"))};
    for (const std::string cache : {"active_file ", "inactive_file "}) {
      if (memory.used) *memory.used -= number_in_file(folder / "memory.stat", old_limit ? "total_" + cache : cache).value_or(0);
    }
  }
  return memory;
}

/// "cpu0", "cpu1" and so on, from a list such as "0-3,8".
std::set<std::string> allowed_cores(const Folder& root) {
  const std::string key = "Cpus_allowed_list:";
  std::set<std::string> names;
  for (const std::string& line : lines_of_file(root / "proc/self/status")) {
    if (!line.starts_with(key)) continue;
    std::istringstream ranges(line.substr(key.size()));
    for (std::string range; std::getline(ranges, range, ',');) {
      std::ranges::replace(range, '-', ' ');
      const std::vector<double> ends = numbers_in(range);
      if (ends.empty()) continue;
      for (auto core = static_cast<int>(ends.front()); core <= ends.back(); ++core) names.insert("cpu" + std::to_string(core));
    }
  }
  return names;
}

Allowed allowed_processor(const Folder& root) {
  const std::set<std::string> names = allowed_cores(root);
  const auto ticks_per_s = static_cast<double>(::sysconf(_SC_CLK_TCK));
  Allowed processor;
  for (const std::string& line : lines_of_file(root / "proc/stat")) {
    const std::string name = line.substr(0, line.find(' '));
    if (!name.starts_with("cpu") || name == "cpu" || !(names.empty() || names.contains(name))) continue;
    std::vector<double> ticks = numbers_in(line.substr(name.size()));  // user, nice, system, idle, iowait, irq, softirq, steal
    ticks.resize(8);
    processor.limit = processor.limit.value_or(0) + 1;
    processor.used = processor.used.value_or(0) + (ticks[0] + ticks[1] + ticks[2] + ticks[5] + ticks[6] + ticks[7]) / ticks_per_s;
  }
  for (const Folder& folder : cgroup_folders(root, "cpu")) {
    const Reading old_quota = number_in_file(folder / "cpu.cfs_quota_us");
    const Reading period = old_quota ? number_in_file(folder / "cpu.cfs_period_us") : number_in_file(folder / "cpu.max", "", 1);
    if (period.value_or(0) <= 0) continue;
    const Reading cores = times(old_quota ? old_quota : number_in_file(folder / "cpu.max"), 1 / *period);
    if (processor.is_loosened_by(cores)) continue;
    processor = {cores, old_quota ? times(number_in_file(folder / "cpuacct.usage"), 1e-9)
                                  : times(number_in_file(folder / "cpu.stat", "usage_usec "), 1e-6)};
  }
  return processor;
}

/// Absent for a file system without a block device.
Reading bytes_written_to_device(const MachineMeterOptions& options) {
  constexpr double kSectorBytes = 512;
  constexpr std::size_t kSectorsWritten = 6;
  struct stat file{};
  if (::stat(options.data.c_str(), &file) != 0) return {};
  const std::string device = std::to_string(major(file.st_dev)) + ":" + std::to_string(minor(file.st_dev));
  return times(number_in_file(options.root / "sys/dev/block" / device / "stat", "", kSectorsWritten), kSectorBytes);
}

/// Received and sent.
std::pair<Reading, Reading> network_bytes(const Folder& root) {
  constexpr std::size_t kSent = 8;
  std::pair<Reading, Reading> sum;
  for (const std::string& line : lines_of_file(root / "proc/net/dev")) {
    const std::size_t colon = line.find(':');
    const std::vector<double> numbers = numbers_in(line.substr(colon + 1));
    if (colon == std::string::npos || numbers.size() <= kSent || (" " + line.substr(0, colon)).ends_with(" lo")) continue;
    sum = {sum.first.value_or(0) + numbers[0], sum.second.value_or(0) + numbers[kSent]};
  }
  return sum;
}

}  // namespace

MachineMeter::MachineMeter(MachineMeterOptions options) : options_(std::move(options)), up_since_ms_(SystemClock().now().ms) {}

api::MachineInfo MachineMeter::measure(ProcessingTime now) {
  const Allowed memory = allowed_memory(options_.root);
  const Allowed processor = allowed_processor(options_.root);
  api::MachineInfo machine{.up_since_ms = up_since_ms_, .cores = processor.limit};
  machine.memory_used_bytes = whole_bytes(memory.used);
  machine.memory_bytes = whole_bytes(memory.limit);
  if (struct statvfs disk{}; ::statvfs(options_.data.c_str(), &disk) == 0 && disk.f_blocks != 0) {
    machine.disk_free_bytes = std::uint64_t{disk.f_bavail} * disk.f_frsize;
    machine.disk_bytes = std::uint64_t{disk.f_blocks} * disk.f_frsize;
  }
  const auto [received, sent] = network_bytes(options_.root);
  earlier_.push_back({now, processor.used, bytes_written_to_device(options_), received, sent});
  if (earlier_.size() > kRateMeasurements + 1) earlier_.pop_front();
  const auto per_s = [&](Reading Counters::* counter) -> Reading {
    const Reading& before = earlier_.front().*counter;
    const Reading& after = earlier_.back().*counter;
    const double seconds = std::chrono::duration<double>(now - earlier_.front().at).count();
    return before && after && *after >= *before && seconds > 0 ? Reading((*after - *before) / seconds) : std::nullopt;
  };
  if (const Reading busy = per_s(&Counters::cpu_s); busy && processor.limit) machine.cpu = std::min(1.0, *busy / *processor.limit);
  machine.disk_write_bytes_per_s = per_s(&Counters::written_bytes);
  machine.network_in_bytes_per_s = per_s(&Counters::received_bytes);
  machine.network_out_bytes_per_s = per_s(&Counters::sent_bytes);
  return machine;
}

MachineWatch::MachineWatch(MachineMeterOptions options)
    : meter_(std::move(options)), thread_(kBetweenMeasurements, [this] { measure(); }) {}

void MachineWatch::measure() {
  const api::MachineInfo machine = meter_.measure(steady_now());
  const std::lock_guard lock(mutex_);
  latest_ = machine;
  measured_ = steady_now();
}

std::optional<api::MachineInfo> MachineWatch::latest() const {
  const std::lock_guard lock(mutex_);
  return measured_ + kMeasurementLasts < steady_now() ? std::nullopt : latest_;
}

}  // namespace weir
