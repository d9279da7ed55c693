// What SET has said so far, as far as a plan or its run depends on it.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// Whose rules apply where Flink and PostgreSQL give different results for the same expression.
enum class Dialect : std::uint8_t {
  Script,    // Flink's
  Query,     // over views: SUM and AVG widen integers, `::` is PostgreSQL's cast, and ANY and ALL take arrays
  Postgres,  // on PostgreSQL's port: CAST is PostgreSQL's too, and a text constant takes the type of its context
};

struct ScriptSettings {
  using Milliseconds = std::chrono::milliseconds;

  std::string time_zone = "UTC";  // table.local-time-zone; `weir sql` begins with the machine's
  Place time_zone_place = {};
  std::optional<Milliseconds> state_ttl = {};     // table.exec.state.ttl; empty: for ever
  std::optional<Milliseconds> idle_timeout = {};  // table.exec.source.idle-timeout
  Milliseconds watermark_step{200};               // pipeline.auto-watermark-interval
  bool batch = false;                             // execution.runtime-mode: the input is bounded, and sinks get the last rows only
  bool overflow_fails = false;                    // overflow: 'wrap' or 'fail'
  bool drop_nulls = false;                        // table.exec.sink.not-null-enforcer: 'ERROR' or 'DROP'
  bool trim_and_pad = false;                      // table.exec.sink.type-length-enforcer: 'IGNORE' or 'TRIM_PAD'
  bool no_late_rows = false;                      // late-rows: 'possible' or 'none', a promise about all sources
  bool dml_sync = false;                          // table.dml-sync

  std::string job_name = {};                             // pipeline.name
  std::optional<std::uint32_t> parallelism = {};         // parallelism.default
  std::optional<Milliseconds> checkpoint_interval = {};  // execution.checkpointing.interval
  std::string checkpoint_directory = {};                 // execution.checkpointing.dir
  std::string savepoint = {};                            // execution.state-recovery.path

  Dialect dialect = Dialect::Script;  // no SET changes it

  /// All that was set, also what has no member above.
  std::map<std::string, std::string> given = {};
};

/// Throws SqlError for a key that is misspelt or would change rows, and for a bad value. A key that only tunes Flink gives a notice.
std::optional<Notice> apply_setting(ScriptSettings& settings, const syntax::Option& option);

}  // namespace weir::sql
