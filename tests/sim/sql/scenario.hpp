// The input of a simulated query: two tables of CSV files, `clicks` and `views`, their options, and when their rows arrive.
//
// A scenario stays within what Weir promises to be deterministic. Rows come in waves, and a wave begins later in event time than all rows
// before it. So a row may be late within its own file, but is never behind a watermark that only other files have established.
#pragma once

#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include <weir/base/time.hpp>

#include "sim/sql/query.hpp"

namespace weir::sim {

struct InputRow {
  std::int64_t id = 0;  // unique
  std::int64_t key = 0;
  std::int64_t value = 0;
  std::int64_t ms = 0;  // unique among the rows of a key in a table
};

/// Rows that are appended to a file, which may be new.
struct FileWrite {
  std::string table;
  std::string file;
  std::vector<InputRow> rows;
};

/// Writes that happen at the same virtual time.
struct Wave {
  Duration delay{0};  // after the previous wave
  std::vector<FileWrite> writes = {};
};

struct Scenario {
  enum class Layout : std::uint8_t {
    Bounded,  // one wave of files that overlap in event time
    Stream,   // monitored folders; waves come at any time, with new files or more rows for one of the newest
    Paced,    // monitored folders; a wave comes when the job has caught up, and may extend any files
    Pausing,  // the same, and every time to live ends between two waves
  };
  static constexpr Duration kPause = std::chrono::hours(48);  // queries have a time to live of one day

  static Scenario random(const Query& query, std::mt19937_64& random);

  Layout layout = Layout::Bounded;
  std::vector<std::string> tables;  // that the query reads
  Duration watermark_delay{0};
  Duration watermark_step{200};  // 'pipeline.auto-watermark-interval'
  bool has_late_rows = false;
  Duration monitor_interval{0};
  bool has_old_folders = false;  // by their modification time, so that the connector lists them only when that changes
  std::optional<Duration> idle_timeout;
  std::optional<Duration> max_drift;
  std::vector<Wave> waves;

  bool is_bounded() const { return layout == Layout::Bounded; }
  /// The settings and the CREATE TABLE statements. Each table is a folder of its name within `folder`.
  std::string definitions(const std::string& folder) const;
  /// One line, without the rows.
  std::string summary() const;
};

/// The lines of a CSV file.
std::string csv_of(const std::vector<InputRow>& rows);

}  // namespace weir::sim
