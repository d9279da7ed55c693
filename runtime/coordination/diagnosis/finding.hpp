// What one rule of the diagnosis sees wrong with a job at one moment. Rules keep no count of how long that has been so; the Verdict does.
// Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/coordination/health_records.hpp>

namespace weir::diagnosis {

/// The worst first.
enum class Level : std::uint8_t { Failed, Stuck, Slow, Warning };

/// Within a level, a cause comes before those that it could bring about.
enum class Cause : std::uint8_t {
  FullDisk,
  LostNode,
  MemoryLimit,
  Failed,
  NoSlots,
  SilentWorker,
  ServerAway,
  Restarts,
  FailingCheckpoints,
  SilentPartition,
  SlowEventTime,
  ExplodingJoin,  // from here to Backpressure: bottlenecks
  HotKey,
  Skew,
  SlowCalls,
  SlowSink,
  SlowDisk,
  BlockingCode,
  HeavyCode,
  NoFreeCores,
  SlowSource,
  Backpressure,
  SlowCheckpoint,
  BadRows,
  LateData,
};

/// As api::HealthInfo has them.
std::string_view word_of(Level level);
std::string_view word_of(Cause cause);
std::optional<Cause> cause_named(std::string_view word);
constexpr bool is_bottleneck(Cause cause) { return cause >= Cause::ExplodingJoin && cause <= Cause::Backpressure; }

/// Where a cause lies; what is empty is not known, or does not apply.
struct Place {
  std::optional<std::uint32_t> vertex = {};
  std::string operator_name = {};
  std::optional<std::uint32_t> task = {};
  std::string node = {};
  std::string mark = {};

  void put_into(api::HealthInfo& health) const;
};

struct Finding {
  Cause cause = Cause::Failed;
  Level level = Level::Slow;
  std::string sentence = {};
  std::string advice = {};
  std::vector<std::string> facts = {};
  Place place = {};
  std::optional<std::int64_t> began_ms = {};  // absent: when it was first seen
  Duration hold{3000};                        // for how long it must be seen before it is shown
  Duration linger{10'000};                    // for how long it is shown after it was last seen
  std::string against_scaling = {};           // why more tasks cannot help; empty: they may
  bool of_node = false;                       // it tells of a node's trouble, which the job gets by with

  api::HealthInfo shown() const;
};

using Findings = std::vector<Finding>;

/// Of a span of milliseconds, for phrase::time.
constexpr double seconds_of(std::int64_t milliseconds) { return static_cast<double>(milliseconds) / 1000; }

/// Is added to a failure that came when a worker's memory was at its limit.
constexpr std::string_view kAtMemoryLimit = " (memory was nearly used up)";

constexpr std::string_view kSlowCallsAdvice =
    "Check the server first. A larger capacity, or more threads or tasks, help only if it can take more calls.";

/// Whether the text of a failure says so. A checkpoint store at its limit, which is for one job, is a kind of full disk.
bool tells_of_full_disk(std::string_view failure);
bool tells_of_full_store(std::string_view failure);
bool tells_of_full_memory(std::string_view failure);
bool tells_of_hang(std::string_view failure);
/// Is added to the failure of a call that hung, which names only its task.
std::string blocked_text(const std::string& operator_name);
/// "the disk of node 'c'"; where the failure says that the store has reached its own limit, "the checkpoint store on" that.
std::string full_disk_text(const std::string& node, std::string_view failure);

}  // namespace weir::diagnosis
