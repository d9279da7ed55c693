// Finds how far Flink has read a Kafka table, and where a replay must start. It asks the brokers. All functions throw Failure.
#pragma once

#include <weir/sql/flink_savepoint.hpp>
#include <weir/sql/table_probes.hpp>
#include <weir/sql/takeover_consents.hpp>
#include <weir/tables/log_connector.hpp>

namespace weir::sql {

/// Throws unless the connector is that of a log.
rows::LogPositions positions_in_log(const rows::TableSpec& table, const rows::TableConnectors& connectors);

class TakenTopics {
 public:
  /// Borrows all but the savepoint.
  TakenTopics(const Scan& scan, const FlinkSavepoint& savepoint, const rows::TableConnectors& connectors, TakeoverConsents& consents);

  /// The first offsets that Flink has not read.
  const LogOffsets& ends() const { return ends_; }
  /// Returns the number of messages by which the consumer group is behind these offsets, or nothing if it has committed no offset.
  std::optional<std::int64_t> uncommitted_messages() const;
  /// Returns the watermarks of the slowest and the fastest partition at these offsets, or EventTime::min() if they are not known.
  std::ranges::minmax_result<EventTime> watermarks_at_ends() const;
  struct Replay {
    LogOffsets starts;
    std::vector<std::string> warnings = {};  // the assumptions about these offsets that cannot be checked
  };
  /// Returns offsets that precede all rows which Flink has read, and whose event time is `since` or later. For EventTime::min(), these are
  /// the offsets at which Flink began.
  Replay replay_for(EventTime since) const;

 private:
  std::int64_t end_of(const std::string& partition, std::int64_t saved) const;
  /// Leaves out the partitions for which that is not known.
  LogOffsets where_flink_began() const;
  /// Returns the partitions that have no row of `since` or later before their offset.
  std::set<std::string> has_only_older_rows(const LogOffsets& offsets, EventTime since) const;
  void skip_older_rows(LogOffsets& starts, EventTime since) const;

  const Scan& scan_;
  const rows::TableConnectors& connectors_;
  TakeoverConsents& consents_;
  const std::string title_;
  const rows::LogPositions log_;
  LogOffsets ends_;
  mutable std::optional<std::ranges::minmax_result<EventTime>> watermarks_;  // sampled at the first use
};

}  // namespace weir::sql
