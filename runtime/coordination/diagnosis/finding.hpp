// A problem that one diagnosis rule detects in a job at one point in time. The Verdict, not the rule, tracks how long it lasts. Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/coordination/health_records.hpp>

namespace weir::diagnosis {

/// In order of decreasing severity.
enum class Level : std::uint8_t { Failed, Stuck, Slow, Warning };

/// Within a level, a cause is listed before the causes that it can produce.
enum class Cause : std::uint8_t {
  FullDisk,
  LostNode,
  Quarantine,
  MemoryLimit,
  Failed,
  NoSlots,
  SilentWorker,
  ServerAway,
  Restarts,
  FailingCheckpoints,
  FailingUploads,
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
  SuspendedView,
  HeldTables,
  DifferingRows,
  BadRows,
  LateData,
};

/// Convert to and from the identifiers in api::HealthInfo.
std::string_view word_of(Level level);
std::string_view word_of(Cause cause);
std::optional<Cause> cause_named(std::string_view word);
constexpr bool is_bottleneck(Cause cause) { return cause >= Cause::ExplodingJoin && cause <= Cause::Backpressure; }

/// The location of a cause. Empty fields are unknown or do not apply.
struct Place {
  std::optional<std::uint32_t> vertex = {};
  std::string operator_name = {};
  std::optional<std::uint32_t> task = {};
  std::string node = {};
  std::string mark = {};

  void put_into(api::HealthInfo& health) const;
};

/// The messages that a diagnosis repeats, so that clients need not show them twice.
struct QuotedMessages {
  std::string in_sentence = {};
  std::vector<std::string> in_facts = {};

  /// Returns the value of api::HealthInfo::message_in.
  std::string place_of(const std::string& message) const;
};

struct Finding {
  Cause cause = Cause::Failed;
  Level level = Level::Slow;
  std::string sentence = {};
  std::string advice = {};
  std::vector<std::string> facts = {};
  Place place = {};
  std::optional<std::int64_t> began_ms = {};  // absent: when it was first seen
  Duration hold{3000};                        // how long it must persist before it is shown
  Duration linger{10'000};                    // how long it is still shown after it was last seen
  std::string against_scaling = {};           // why more tasks cannot help; empty if they may
  bool of_node = false;                       // true for a node problem that the job survives
  QuotedMessages quoted = {};

  api::HealthInfo shown() const;
};

using Findings = std::vector<Finding>;

/// Converts milliseconds to the seconds that phrase::time takes.
constexpr double seconds_of(std::int64_t milliseconds) { return static_cast<double>(milliseconds) / 1000; }

constexpr std::string_view kSlowCallsAdvice =
    "Check the server first. A larger capacity, or more threads or tasks, help only if it can take more calls.";

/// A checkpoint store that has reached its per-job limit counts as a full disk.
bool is_full_disk(const SharedErrorDetails& failure);
/// Returns "the disk of node 'c'", prefixed with "the checkpoint store on" if the store has reached its limit.
std::string full_disk_text(const std::string& node, const SharedErrorDetails& failure);

}  // namespace weir::diagnosis
