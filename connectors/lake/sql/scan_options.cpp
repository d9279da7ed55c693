#include <weir/lake_tables/scan_options.hpp>

#include <algorithm>

#include <weir/base/iso_time.hpp>

namespace weir::rows {
namespace {

using ChoiceKind = lake::VersionChoice::Kind;
using ReadStart = lake::ReadOptions::Start;
using OptionKeys = std::initializer_list<const char*>;

void refuse_given(const TableOptions& options, OptionKeys keys, const std::string& complaint, const std::vector<std::string>& needed = {}) {
  for (const char* key : keys) {
    if (options.has(key)) options.refuse_without(key, needed, complaint);
  }
}

/// Returns the key that is given, or an empty string.
std::string at_most_one_of(const TableOptions& options, OptionKeys keys) {
  std::string given;
  for (const char* key : keys) {
    if (!options.has(key)) continue;
    if (!given.empty()) options.refuse(key, "cannot be combined with '" + given + "'");
    given = key;
  }
  return given;
}

std::int64_t instant_option(const TableOptions& options, const std::string& key) {
  const auto time = civil::parse_date_time(options.required(key), {.separators = " T", .offset = civil::TimeDialect::Offset::AfterClock});
  if (!time) options.refuse(key, "must be a date or a timestamp, such as '2026-01-31' or '2026-01-31T12:00:00.000Z'");
  return time->ms();
}

lake::ReadOptions delta_read_options(const TableOptions& options) {
  lake::ReadOptions read;
  if (options.is("mode", "streaming")) {
    refuse_given(options, {"versionAsOf", "timestampAsOf"},
                 "needs 'mode' = 'batch'; a stream takes 'startingVersion' or 'startingTimestamp'", {"mode"});
    read.monitor_interval = Duration(*options.integer("updateCheckIntervalMillis"));
  } else {
    refuse_given(options, {"startingVersion", "startingTimestamp"}, "needs 'mode' = 'streaming'", {"mode"});
  }
  const std::string key = at_most_one_of(options, {"versionAsOf", "timestampAsOf", "startingVersion", "startingTimestamp"});
  if (key.starts_with("starting")) read.start = ReadStart::AfterCommit;
  if (key == "versionAsOf") read.version = {ChoiceKind::Id, *options.integer(key)};
  else if (key == "timestampAsOf") read.version = {ChoiceKind::AsOf, instant_option(options, key)};
  else if (key == "startingTimestamp") read.version = {ChoiceKind::BeforeTime, instant_option(options, key)};
  else if (options.text("startingVersion") == "latest") read.start = ReadStart::WithCommit;
  else if (!key.empty()) read.version = {ChoiceKind::BeforeId, *options.integer(key, 0, INT64_MAX)};

  if (options.enabled("skipChangeCommits")) read.on_update = lake::ReadOptions::OnUpdate::Skip;
  else if (options.enabled("ignoreChanges")) read.on_update = lake::ReadOptions::OnUpdate::ReadAddedFiles;
  read.skips_deletes = options.enabled("ignoreDeletes") || read.on_update != lake::ReadOptions::OnUpdate::Fail;
  return read;
}

/// The version that an option selects, or the latest one if the key is empty.
lake::VersionChoice iceberg_choice(const TableOptions& options, const std::string& key) {
  const std::string branch = options.text("branch").value_or("");
  if (key.empty()) return {.reference = branch};
  if (key.ends_with("tag")) return {.reference = options.required(key)};
  return {key.ends_with("-id")       ? ChoiceKind::Id
          : key == "as-of-timestamp" ? ChoiceKind::AsOf
                                     : ChoiceKind::BeforeTime,
          *options.integer(key), branch};
}

/// `key` is the option that has selected the version, if any.
lake::ReadOptions with_starting_strategy(lake::ReadOptions read, const TableOptions& options, const std::string& key) {
  const auto is = [&](std::string_view strategy) { return options.is("starting-strategy", strategy); };
  if (is("INCREMENTAL_FROM_SNAPSHOT_ID")) {
    if (key != "start-snapshot-id" && key != "start-tag")
      options.refuse_without("starting-strategy", {"start-snapshot-id", "start-tag"}, "needs 'start-snapshot-id' or 'start-tag'");
    read.start = ReadStart::WithCommit;
  } else if (is("INCREMENTAL_FROM_SNAPSHOT_TIMESTAMP")) {
    if (key != "start-snapshot-timestamp")
      options.refuse_without("starting-strategy", {"start-snapshot-timestamp"}, "needs 'start-snapshot-timestamp'");
  } else if (!key.empty()) {
    options.refuse_without(key, {"starting-strategy"}, "does not apply to this 'starting-strategy'");
  } else if (!is("TABLE_SCAN_THEN_INCREMENTAL")) {
    read.start = is("INCREMENTAL_FROM_LATEST_SNAPSHOT") ? ReadStart::WithCommit : ReadStart::AfterCommit;
    if (is("INCREMENTAL_FROM_EARLIEST_SNAPSHOT")) read.version.kind = ChoiceKind::Earliest;
  }
  return read;
}

lake::ReadOptions iceberg_read_options(const TableOptions& options) {
  at_most_one_of(options, {"branch", "tag", "snapshot-id"});
  const std::string key =
      at_most_one_of(options, {"snapshot-id", "as-of-timestamp", "tag", "start-snapshot-id", "start-tag", "start-snapshot-timestamp"});
  const std::string end_key = at_most_one_of(options, {"end-snapshot-id", "end-tag"});
  lake::ReadOptions read{.version = iceberg_choice(options, key),
                         .is_tag = key == "tag",
                         .start = key.starts_with("start-") || !end_key.empty() ? ReadStart::AfterCommit : ReadStart::Snapshot,
                         .end = iceberg_choice(options, end_key),
                         .skips_deletes = options.enabled("streaming-skip-delete-snapshots")};
  if (options.enabled("streaming-skip-overwrite-snapshots")) read.on_update = lake::ReadOptions::OnUpdate::Skip;
  if (!end_key.empty()) refuse_given(options, {"snapshot-id", "as-of-timestamp", "tag"}, "cannot be combined with '" + end_key + "'");
  if (!end_key.empty() && key.empty()) read.version.kind = ChoiceKind::Earliest;
  if (!options.enabled("streaming")) return read;

  refuse_given(options, {"snapshot-id", "as-of-timestamp", "tag", "end-snapshot-id", "end-tag"},
               "cannot be combined with 'streaming' = 'true'");
  read.monitor_interval = options.duration("monitor-interval");
  if (read.monitor_interval <= Duration(0)) options.refuse("monitor-interval", "must be longer than 0");
  return options.has("starting-strategy") ? with_starting_strategy(read, options, key) : read;
}

void check_changelog_options(LakeFormat format, const TableOptions& options, const lake::ReadOptions& read) {
  constexpr std::uint64_t kMostBufferBytes = std::uint64_t{64} << 30;  // its rows are numbered in 32 bits
  if (!read.reads_commits())
    options.refuse_without(
        "scan.changelog", {"mode", "streaming"},
        format == LakeFormat::Delta ? "needs 'mode' = 'streaming'" : "needs 'streaming' = 'true' or a range of snapshots");
  if (read.skips_deletes || read.on_update != lake::ReadOptions::OnUpdate::Fail)
    options.refuse_without("scan.changelog", {"mode", "streaming"}, "cannot be combined with an option that skips or ignores changes");
  if (options.integer("scan.parallelism") > 1) options.refuse("scan.parallelism", "must be 1 for a changelog, whose rows have an order");
  if (options.bytes("scan.changelog.buffer-size") > kMostBufferBytes) options.refuse("scan.changelog.buffer-size", "must be at most 64 GB");
}

}  // namespace

lake::ReadOptions lake_read_options(LakeFormat format, const TableOptions& options) {
  lake::ReadOptions read = format == LakeFormat::Delta ? delta_read_options(options) : iceberg_read_options(options);
  read.split_bytes = static_cast<std::int64_t>(std::min<std::uint64_t>(*options.bytes("split-size"), INT64_MAX));
  if (read.split_bytes == 0) options.refuse("split-size", "must be larger than 0");
  if (options.enabled("scan.changelog")) check_changelog_options(format, options, read);
  return read;
}

}  // namespace weir::rows
