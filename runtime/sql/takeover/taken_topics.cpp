#include <weir/sql/taken_topics.hpp>

#include <algorithm>

#include <weir/sql/script_version.hpp>

namespace weir::sql {
namespace {

constexpr std::int64_t kSampledMessages = 20;     // so that a few late rows do not pass for the time of their neighbors
constexpr std::int64_t kCheapMessages = 100'000;  // of a partition, which are read about as fast as one sample is taken
constexpr const char* kStartupMode = "scan.startup.mode";
constexpr const char* kRetainedRemedy = "to use the messages that are left";

std::string at_offset(const std::string& partition, std::int64_t offset) { return "offset " + std::to_string(offset) + " of " + partition; }

/// Several of Flink's sources may have read a partition. Which of them corresponds to which scan is not known.
std::optional<std::int64_t> saved_offset(const FlinkSavepoint& savepoint, const std::string& partition) {
  std::set<std::int64_t> offsets;
  for (const LogOffsets& source : savepoint.kafka_sources) {
    if (source.contains(partition)) offsets.insert(source.at(partition));
  }
  if (offsets.size() > 1) {
    throw Failure("several sources of the Flink job have stopped at different offsets of " + partition +
                  "; resume it, pause the producers until it has read all messages, and stop it again");
  }
  return offsets.empty() ? std::nullopt : std::optional(*offsets.begin());
}

}  // namespace

rows::LogPositions positions_in_log(const rows::TableSpec& table, const rows::TableConnectors& connectors) {
  return dynamic_cast<const rows::LogConnector&>(*connectors.load(table)).positions(table);
}

TakenTopics::TakenTopics(const Scan& scan, const FlinkSavepoint& savepoint, const rows::TableConnectors& connectors,
                         TakeoverConsents& consents)
    : scan_(scan),
      connectors_(connectors),
      consents_(consents),
      title_(title_of(scan)),
      log_(positions_in_log(scan.table().table.connected.spec(), connectors)) {
  if (std::ranges::none_of(log_.end, [&](const auto& end) { return saved_offset(savepoint, end.first).has_value(); }))
    throw Failure("the savepoint has no offsets for " + title_ + "; it must be that of a Flink job with this script");
  for (const auto& [partition, first] : log_.first) {
    const std::int64_t end = end_of(partition, saved_offset(savepoint, partition).value_or(FlinkSavepoint::kEarliest));
    if (end > log_.end.at(partition)) {
      throw Failure("Flink has stopped at " + at_offset(partition, end) + ", whose committed messages end before that; repeat this " +
                    "command when its producers have committed their transactions. If none is open, the topic may have been recreated");
    }
    if (end < first)
      consents.require(TakeoverConsents::Risk::History, "the unread messages from " + at_offset(partition, end) + " have expired",
                       kRetainedRemedy);
    ends_[partition] = std::max(end, first);
    if (const auto committed = log_.committed.find(partition); committed != log_.committed.end() && committed->second > ends_[partition]) {
      consents.require(TakeoverConsents::Risk::Duplicates,
                       "the consumer group of " + title_ + " is at " + at_offset(partition, committed->second) +
                           ", beyond the savepoint's " + std::to_string(end) + ", so a job has continued since, and may still run",
                       "if that is an unrelated job with the same group");
    }
  }
}

std::int64_t TakenTopics::end_of(const std::string& partition, std::int64_t saved) const {
  const std::int64_t first = log_.first.at(partition);
  if (saved >= 0) return saved;
  if (saved == FlinkSavepoint::kCommitted && log_.committed.contains(partition)) return log_.committed.at(partition);
  if (saved == FlinkSavepoint::kEarliest || first == log_.end.at(partition)) return first;
  const rows::TableOptions& options = scan_.table().table.connected.spec().options;
  if (saved == FlinkSavepoint::kCommitted && options.is("properties.auto.offset.reset", "earliest")) return first;
  throw Failure("Flink has read nothing from " + partition +
                ", and has not saved where it began; resume it until it has read a message there");
}

std::optional<std::int64_t> TakenTopics::uncommitted_messages() const {
  if (log_.committed.empty()) return std::nullopt;
  std::int64_t count = 0;
  for (const auto& [partition, end] : ends_)
    count += std::max<std::int64_t>(0, end - (log_.committed.contains(partition) ? log_.committed : log_.first).at(partition));
  return count;
}

LogOffsets TakenTopics::where_flink_began() const {
  const rows::ConnectedTable& table = scan_.table().table.connected;
  const auto starts_at = [&](const char* mode) { return table.connector() == "kafka" && table.spec().options.is(kStartupMode, mode); };
  if (starts_at("group-offsets") || starts_at("latest-offset")) return {};
  if (starts_at("specific-offsets")) return start_offsets_of(scan_, connectors_);
  LogOffsets starts = starts_at("timestamp") ? start_offsets_of(scan_, connectors_) : log_.first;
  for (auto& [partition, start] : starts) start = log_.first.contains(partition) && start > log_.first.at(partition) ? start : 0;
  return starts;
}

std::ranges::minmax_result<EventTime> TakenTopics::watermarks_at_ends() const {
  if (watermarks_) return *watermarks_;
  rows::TakenLog ranges{.ends = ends_};
  for (const auto& [partition, end] : ends_) ranges.starts[partition] = std::max(log_.first.at(partition), end - kSampledMessages);
  std::vector<EventTime> times = mapped(map_values(sample_times(scan_, std::move(ranges), connectors_)), &TimeSample::watermark);
  if (times.empty()) times.push_back(EventTime::min());
  return watermarks_.emplace(std::ranges::minmax(times));
}

std::set<std::string> TakenTopics::has_only_older_rows(const LogOffsets& offsets, EventTime since) const {
  rows::TakenLog ranges{ends_, ends_};
  for (const auto& [partition, offset] : offsets) {
    ranges.starts[partition] = offset;
    ranges.ends[partition] = std::min(offset + kSampledMessages, log_.end.at(partition));
  }
  std::set<std::string> found;
  for (const auto& [partition, sample] : sample_times(scan_, std::move(ranges), connectors_)) {
    if (sample.latest_earlier < since) found.insert(partition);
  }
  return found;
}

/// A binary search in all partitions at once.
void TakenTopics::skip_older_rows(LogOffsets& starts, EventTime since) const {
  for (LogOffsets limits = ends_;;) {
    LogOffsets middles;
    for (const auto& [partition, start] : starts) {
      if (limits[partition] - start > kCheapMessages) middles[partition] = start + ((limits[partition] - start) / 2);
    }
    if (middles.empty()) return;
    const std::set<std::string> older = has_only_older_rows(middles, since);
    for (const auto& [partition, middle] : middles) (older.contains(partition) ? starts : limits)[partition] = middle;
  }
}

TakenTopics::Replay TakenTopics::replay_for(EventTime since) const {
  const bool needs_all = since == EventTime::min();
  const LogOffsets began = where_flink_began();
  LogOffsets starts;
  LogOffsets truncated;
  bool knows_origin = true;
  for (const auto& [partition, end] : ends_) {
    const std::int64_t first = log_.first.at(partition);
    const std::int64_t origin = began.contains(partition) ? began.at(partition) : 0;
    starts[partition] = std::clamp(origin, first, end);
    if (origin < first) truncated[partition] = first;
    knows_origin &= began.contains(partition) || end == 0;
  }
  const std::string unknown_origin = "the startup mode of " + title_ + " does not tell at which offsets Flink began";
  if (needs_all && !knows_origin) {
    consents_.require(TakeoverConsents::Risk::History, unknown_origin + ", and so which messages its state has",
                      "to replay all that are left");
  }
  const std::set<std::string> complete = needs_all || truncated.empty() ? std::set<std::string>() : has_only_older_rows(truncated, since);
  for (const auto& [partition, first] : truncated) {
    if (complete.contains(partition)) continue;
    consents_.require(TakeoverConsents::Risk::History,
                      "the history of " + title_ + " is incomplete: " + partition + " begins at offset " + std::to_string(first) +
                          (needs_all ? "" : ", and all rows since " + to_text(since) + " are needed"),
                      kRetainedRemedy);
  }
  Replay replay{starts};
  if (needs_all) return replay;
  if (!knows_origin)
    replay.warnings.push_back(unknown_origin + "; if it has skipped rows since " + to_text(since) + ", Weir's results include them");
  skip_older_rows(replay.starts, since);
  if (replay.starts != starts) {
    replay.warnings.push_back("the start of the replay of " + title_ + " was found by sampling event times; it misses an earlier message " +
                              "whose time is after " + to_text(since) + ", and ahead of its successors by more than the watermark delay");
  }
  return replay;
}

}  // namespace weir::sql
