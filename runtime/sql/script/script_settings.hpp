// The settings that SET has made so far and that affect planning or execution.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/syntax.hpp>
#include <weir/state/publish_after.hpp>

namespace weir {
struct CheckpointStorage;
}  // namespace weir

namespace weir::sql {

/// Which rules apply where Flink and PostgreSQL give different results for the same expression.
enum class Dialect : std::uint8_t {
  Script,    // Flink's
  Query,     // queries over views: SUM and AVG widen integers, `::` is PostgreSQL's cast, and ANY and ALL take arrays
  Postgres,  // the PostgreSQL port: CAST follows PostgreSQL too, and a string literal takes the type of its context
};

struct PostgresContext;

struct ScriptSettings {
  using Milliseconds = std::chrono::milliseconds;

  std::string time_zone = "UTC";  // table.local-time-zone; `weir sql` begins with the machine's
  Location time_zone_location = {};
  std::optional<Milliseconds> state_ttl = {};     // table.exec.state.ttl; empty if state never expires
  std::optional<Milliseconds> idle_timeout = {};  // table.exec.source.idle-timeout
  Milliseconds watermark_step{200};               // pipeline.auto-watermark-interval
  bool batch = false;                             // execution.runtime-mode: the input is bounded, and sinks get only the final rows
  bool batch_operators = true;                    // weir.batch.operators: in batch mode, operators rely on the end of their input
  bool overflow_fails = false;                    // overflow: 'wrap' or 'fail'
  bool drop_nulls = false;                        // table.exec.sink.not-null-enforcer: 'ERROR' or 'DROP'
  bool trim_and_pad = false;                      // table.exec.sink.type-length-enforcer: 'IGNORE' or 'TRIM_PAD'
  bool no_late_rows = false;                      // late-rows: 'possible' or 'none', a promise about all sources
  bool dml_sync = false;                          // table.dml-sync

  std::optional<bool> mini_batch = {};                  // table.exec.mini-batch.enabled
  std::optional<Milliseconds> mini_batch_latency = {};  // table.exec.mini-batch.allow-latency
  std::optional<std::size_t> mini_batch_rows = {};      // table.exec.mini-batch.size

  std::string job_name = {};                               // pipeline.name
  std::optional<std::uint32_t> parallelism = {};           // parallelism.default
  std::optional<Milliseconds> checkpoint_interval = {};    // execution.checkpointing.interval
  std::string checkpoint_directory = {};                   // execution.checkpointing.dir
  std::string savepoint = {};                              // execution.state-recovery.path
  std::string savepoint_directory = {};                    // execution.checkpointing.savepoint-dir
  std::optional<std::uint32_t> retained_checkpoints = {};  // execution.checkpointing.num-retained
  std::optional<PublishAfter> publish_after = {};          // weir.checkpointing.publish-after
  std::map<std::string, std::string> storage = {};         // s3.* and hdfs.*, as StorageSettings

  Dialect dialect = Dialect::Script;          // no SET changes it
  PostgresContext* postgres = nullptr;        // only while a query or a view of the PostgreSQL port is bound
  std::optional<bool> temporal_filters = {};  // weir.temporal-filters

  /// Every setting that was made, including those without a member above.
  std::map<std::string, std::string> given = {};

  /// Whether an aggregate without GROUP BY has a row for empty input. In Flink's streaming mode it has none.
  bool aggregates_empty_input() const { return batch || dialect != Dialect::Script; }
  /// Whether a condition on the current time is evaluated again as time passes.
  bool filters_follow_clock() const { return !batch && temporal_filters.value_or(dialect != Dialect::Script); }
};

/// Throws SqlError for a misspelt key of Weir's own, for an unsupported setting that would change results, and for an invalid value. A key
/// that is unknown or only tunes Flink gives a notice.
std::optional<Notice> apply_setting(ScriptSettings& settings, const syntax::Option& option);

/// Its location is empty unless the checkpoint directory is in an object store.
CheckpointStorage checkpoint_storage_of(const ScriptSettings& settings);

}  // namespace weir::sql
