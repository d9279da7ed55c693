// Entries store their deadline, which is the time of their last write plus the time to live. When a job is restored with another time to
// live, the deadlines must move by the difference. So each task stores its time to live beside the table, and the chunks of the table are
// converted as they are restored.
//
//   annotation "time to live of TABLE" := (time to live in ms, number of tasks)     one row per task; none without a time to live
//
// Releases up to 0.11 store no such annotation. Single-threaded.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <tuple>

#include <weir/state/operator_state.hpp>

namespace weir {

/// The time to live of entries that have none but record when they were written: 146 million years.
inline constexpr Duration kEndlessLife{std::int64_t{1} << 62};
/// Whether a deadline stands for an entry without a time to live.
constexpr bool is_endless(std::int64_t deadline_ms) { return deadline_ms >= kEndlessLife.count(); }

/// A time to live that differs from that of the checkpoint. A value.
struct TimeToLiveChange {
  std::optional<Duration> stored;  // empty if there was none, or if an earlier release did not store it
  std::optional<Duration> wanted;
  ProcessingTime now;

  /// Returns an entry's new deadline. An entry with an unknown write time counts as written now, unless it expires earlier.
  std::int64_t moved(std::int64_t deadline_ms) const;
};

class StoredTimeToLive final : public Table {
 public:
  struct Options {
    std::optional<Duration> time_to_live;
    std::function<ProcessingTime()> clock;
    /// Sends the chunks that replace a restored chunk of the table. They may also belong to tables that were declared before it.
    std::function<void(const StateChunk&, const TimeToLiveChange&, const ChunkSink&)> convert;
  };

  /// Call it before `table` is declared. The state owns the result.
  static StoredTimeToLive& declare(OperatorState& state, const std::string& table, Options options);
  static std::string name_for(const std::string& table);

  StoredTimeToLive(const std::string& table, const StateScope& scope, Options options);

  bool has_changed() const { return stored_ != options_.time_to_live; }
  /// For HotTable::Paging::form, so that a local copy of the table is used only with the same time to live.
  std::string form() const;
  /// Returns false if the chunk needs no conversion. The chunks that it sends to the sink are not converted again.
  bool convert(const StateChunk& chunk, const ChunkSink& sink);

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override { list_.discard(); }
  void restore(const StateChunk& chunk) override { list_.restore(chunk); }
  void forget_items() override { list_.forget_items(); }
  std::size_t memory_bytes() const override { return 0; }

 private:
  Options options_;
  std::uint32_t tasks_;
  ListState<std::tuple<std::int64_t, std::uint32_t>> list_;
  std::optional<Duration> stored_;
  bool is_converting_ = false;
};

}  // namespace weir
