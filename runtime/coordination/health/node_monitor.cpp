#include <weir/coordination/node_monitor.hpp>

#include <algorithm>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/finding.hpp>
#include <weir/coordination/phrases.hpp>

namespace weir {
namespace {

constexpr double kBusyCores = 0.95;
constexpr std::int64_t kBusyForMs = 60'000;  // a build or a restore takes all cores for a while
constexpr double kScarceMemory = 0.95;
constexpr std::int64_t kStoreFailsForMs = 90'000;  // checkpoints avoid such a store for a minute, and then try it again

/// True if less than 1 % and less than 256 MiB is free.
bool has_full_disk(const MachineLoad& load) {
  return load.disk_free_bytes && load.disk_bytes && *load.disk_free_bytes < std::min<std::uint64_t>(*load.disk_bytes / 100, 256U << 20U);
}

/// Returns the time until the disk is full, if that is within half an hour. It must be 90 % used, because other programs write in bursts.
std::optional<double> disk_lasts_s(const MachineLoad& load, const Trend& free) {
  const double shrinks_per_s = -free.per_s(20s).value_or(0);
  if (shrinks_per_s <= 0 || !load.disk_free_bytes || *load.disk_free_bytes >= load.disk_bytes.value_or(0) / 10) return std::nullopt;
  const double seconds = static_cast<double>(*load.disk_free_bytes) / shrinks_per_s;
  return seconds <= 1800 ? std::optional(seconds) : std::nullopt;
}

double memory_share(const MachineLoad& load) {
  if (!load.memory_used_bytes || load.memory_bytes.value_or(0) == 0) return 0;
  return static_cast<double>(*load.memory_used_bytes) / static_cast<double>(*load.memory_bytes);
}

api::HealthInfo node_problem(diagnosis::Finding finding, const std::string& node, std::optional<std::int64_t> since_ms) {
  finding.place.node = node;
  finding.began_ms = since_ms;
  return finding.shown();
}

}  // namespace

void NodeMonitor::observe(std::int64_t now_ms, const std::string& node, const MachineLoad& load) {
  Node& kept = nodes_[node];
  const bool was_freed = has_full_disk(kept.load) && load.disk_free_bytes >= load.disk_bytes.value_or(0) / 10;
  kept.load = load;
  kept.heard_ms = now_ms;
  kept.missed_ms.reset();
  kept.store_failed_ms = std::min(kept.store_failed_ms, now_ms);  // the clock may have been set back
  if (was_freed || now_ms - kept.store_failed_ms > kStoreFailsForMs) kept.store_failure = {};
  if (load.disk_free_bytes) kept.disk_free.add(now_ms, static_cast<double>(*load.disk_free_bytes));
  const auto since = [&](bool holds, std::optional<std::int64_t> before) {
    return holds ? std::optional(std::min(before.value_or(now_ms), now_ms)) : std::nullopt;
  };
  kept.disk_since_ms =
      since(has_full_disk(load) || !kept.store_failure.message.empty() || disk_lasts_s(load, kept.disk_free), kept.disk_since_ms);
  // Hysteresis: a resource counts as scarce until clearly more of it is free.
  kept.memory_since_ms = since(memory_share(load) >= (kept.memory_since_ms ? 0.9 : kScarceMemory), kept.memory_since_ms);
  kept.cpu_since_ms = since(load.cpu.value_or(0) >= (kept.cpu_since_ms ? 0.8 : kBusyCores), kept.cpu_since_ms);
}

void NodeMonitor::miss(std::int64_t now_ms, const std::string& node) {
  Node& kept = nodes_[node];
  kept.missed_ms = std::min(kept.missed_ms.value_or(kept.heard_ms.value_or(now_ms)), now_ms);
}

void NodeMonitor::store_failed(std::int64_t now_ms, const std::string& node, const std::string& why, const SharedErrorDetails& details) {
  Node& kept = nodes_[node];
  kept.store_failure = {why, details};
  kept.store_failed_ms = now_ms;
  if (!kept.disk_since_ms) kept.disk_since_ms = now_ms;
}

std::optional<api::HealthInfo> NodeMonitor::problem(std::int64_t now_ms, const std::string& node) const {
  using diagnosis::Cause;
  using diagnosis::Level;
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return std::nullopt;
  const Node& kept = found->second;
  const std::string name = phrase::node(node);
  const auto time_since = [&](std::int64_t at_ms) { return phrase::rough_time(diagnosis::seconds_of(now_ms - at_ms)); };
  if (kept.missed_ms) {
    return node_problem({Cause::LostNode, Level::Stuck, name + " has not answered for " + time_since(*kept.missed_ms),
                         "Check its machine, its network and its log."},
                        node, kept.missed_ms);
  }
  if (std::optional<api::HealthInfo> disk = disk_problem(node)) return disk;
  if (!kept.store_failure.message.empty()) {
    return node_problem(
        {Cause::FailingCheckpoints, Level::Stuck, "the disk of " + name + " fails: " + phrase::line(kept.store_failure.message),
         "Check that disk and the node's log."},
        node, kept.disk_since_ms);
  }
  if (kept.memory_since_ms) {
    return node_problem(
        {Cause::MemoryLimit, Level::Warning, phrase::percent(memory_share(kept.load)) + " of the memory of " + name + " is in use",
         "Move jobs or other programs off this machine before the operating system kills a worker."},
        node, kept.memory_since_ms);
  }
  if (!kept.cpu_since_ms || now_ms - *kept.cpu_since_ms < kBusyForMs) return std::nullopt;
  return node_problem({Cause::NoFreeCores, Level::Warning, "all cores of " + name + " have been busy for " + time_since(*kept.cpu_since_ms),
                       "If jobs on it fall behind, add a node or move other programs off this machine."},
                      node, kept.cpu_since_ms);
}

std::optional<api::HealthInfo> NodeMonitor::disk_problem(const std::string& node) const {
  using diagnosis::Level;
  if (load(node) == nullptr) return std::nullopt;
  const Node& kept = nodes_.at(node);
  const bool full = has_full_disk(kept.load) || diagnosis::is_full_disk(kept.store_failure.details);
  const std::optional<double> lasts_s = disk_lasts_s(kept.load, kept.disk_free);
  if (!full && !lasts_s) return std::nullopt;
  std::string sentence = diagnosis::full_disk_text(node, kept.store_failure.details) +
                         (full ? " is full" : " will be full in about " + phrase::rough_time(*lasts_s));
  // A quota or a limit on files' size fills a disk that has room.
  if (kept.load.disk_free_bytes && *kept.load.disk_free_bytes < kept.load.disk_bytes.value_or(0) / 10) {
    sentence += ": " + phrase::bytes(static_cast<double>(*kept.load.disk_free_bytes)) + " of " +
                phrase::bytes(static_cast<double>(*kept.load.disk_bytes)) + " are free";
  }
  return node_problem(
      {diagnosis::Cause::FullDisk, full ? Level::Stuck : Level::Warning, sentence, "Free space on that disk, or raise the store's limit."},
      node, kept.disk_since_ms);
}

bool NodeMonitor::has_only_full_store(const std::string& node) const {
  const auto found = nodes_.find(node);
  return found != nodes_.end() && found->second.store_failure.is(error_codes::kStoreFull) && !has_full_disk(found->second.load);
}

const MachineLoad* NodeMonitor::load(const std::string& node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() || found->second.missed_ms ? nullptr : &found->second.load;
}

std::uint32_t NodeMonitor::cores() const {
  std::uint32_t all = 0;
  for (const auto& [name, node] : nodes_) {
    if (node.missed_ms) continue;
    if (node.load.cores == 0) return 0;
    all += node.load.cores;
  }
  return all;
}

}  // namespace weir
