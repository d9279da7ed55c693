#include "sim/sql/scenario.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

namespace weir::sim {
namespace {

constexpr std::int64_t kGridMs = 100;         // most times are multiples of it, so that many fall on a watermark or the end of a window
constexpr std::int64_t kFirstMs = 100'000;    // so that late rows have positive times
constexpr std::int64_t kNoTimeMs = -100'000;  // the greatest time of a file without rows

/// Draws the waves of a scenario whose options are chosen.
class WaveMaker {
 public:
  WaveMaker(const Scenario& scenario, std::mt19937_64& random) : scenario_(scenario), random_(random), keys_(1 + pick(6)) {}

  std::vector<Wave> make() {
    const std::int64_t count = scenario_.is_bounded() ? 1 : 1 + pick(scenario_.layout == Scenario::Layout::Stream ? 8 : 3);
    std::vector<Wave> waves;
    waves.reserve(static_cast<std::size_t>(count));
    for (std::int64_t number = 0; number < count; ++number) waves.push_back(wave());
    return waves;
  }

 private:
  struct Table {
    std::map<std::string, std::int64_t> greatest_ms;  // by file
    std::vector<std::string> newest;                  // the files of its last wave
  };

  std::int64_t pick(std::int64_t choices) { return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(choices)); }

  Wave wave() {
    Wave wave{.delay = Duration(pick(3) == 0 ? 0 : pick(1 + 3 * scenario_.monitor_interval.count()))};
    begin_ms_ = (greatest_ms_ / kGridMs + 1 + pick(10)) * kGridMs;
    // An idle table does not hold the watermark, so it would depend on timing which of two tables is listed first.
    const bool one_table = !scenario_.is_bounded() && (scenario_.idle_timeout || pick(4) == 0);
    const std::string& chosen = scenario_.tables[random_() % scenario_.tables.size()];
    for (const std::string& table : scenario_.tables) {
      if (!one_table || table == chosen) add_writes(table, wave);
    }
    return wave;
  }

  void add_writes(const std::string& name, Wave& wave) {
    Table& table = tables_[name];
    if (scenario_.layout == Scenario::Layout::Stream && !table.newest.empty() && pick(3) == 0) {
      wave.writes.push_back(write(name, table.newest.front()));
      return;
    }
    table.newest.clear();
    for (const auto& [file, greatest] : table.greatest_ms) {
      if (scenario_.layout != Scenario::Layout::Stream && pick(2) == 0) table.newest.push_back(file);
    }
    const std::int64_t new_files = pick(2) == 0 ? 1 : 1 + pick(scenario_.is_bounded() ? 5 : 3);
    // A name decides which task reads the file, and says nothing of its times.
    for (std::int64_t i = table.newest.empty() ? 0 : 1; i < new_files; ++i) {
      table.newest.push_back(std::to_string(pick(1000)) + "-" + std::to_string(++files_) + ".csv");
    }
    for (const std::string& file : table.newest) wave.writes.push_back(write(name, file));
  }

  FileWrite write(const std::string& table, const std::string& file) {
    FileWrite write{table, file, {}};
    std::int64_t& greatest = tables_[table].greatest_ms.try_emplace(file, kNoTimeMs).first->second;
    const std::int64_t longest_step = 1 + pick(12);
    std::int64_t front = begin_ms_ + kGridMs * pick(scenario_.is_bounded() ? 100 : 20);
    for (std::int64_t left = pick(scenario_.is_bounded() ? 50 : 20); left > 0; --left) {
      // Only a file that is ahead of all earlier waves may go back in time.
      const bool may_go_back = greatest >= begin_ms_ || greatest == greatest_ms_;
      front += kGridMs * (1 + pick(longest_step));
      const std::int64_t ms = may_go_back && pick(3) == 0 ? earlier_time(greatest).value_or(front) : front - (pick(8) == 0 ? 1 : 0);
      const std::int64_t key = pick(keys_);
      if (!used_.emplace(table, key, ms).second) continue;
      write.rows.push_back({++ids_, key, pick(10), ms});
      greatest = std::max(greatest, ms);
      greatest_ms_ = std::max(greatest_ms_, ms);
    }
    return write;
  }

  /// The time of a row that is out of order, and perhaps late. Empty if there can be none.
  std::optional<std::int64_t> earlier_time(std::int64_t greatest) {
    const std::int64_t delay = scenario_.watermark_delay.count();
    if (scenario_.has_late_rows && pick(2) == 0) return greatest - delay - kGridMs * pick(pick(2) == 0 ? 4 : 60);
    if (delay == 0) return std::nullopt;
    return greatest - kGridMs * pick(delay / kGridMs);
  }

  const Scenario& scenario_;
  std::mt19937_64& random_;
  std::int64_t keys_;
  std::int64_t ids_ = 0;
  std::int64_t files_ = 0;
  std::int64_t begin_ms_ = 0;  // of the wave
  std::int64_t greatest_ms_ = kFirstMs;
  std::map<std::string, Table> tables_;
  std::set<std::tuple<std::string, std::int64_t, std::int64_t>> used_;  // table, key and time
};

std::string duration_option(const std::string& name, Duration value) {
  return ", '" + name + "' = '" + std::to_string(value.count()) + " ms'";
}

std::string table_options(const Scenario& scenario) {
  std::string options = "'connector' = 'filesystem', 'format' = 'csv'";
  if (!scenario.is_bounded()) options += duration_option("source.monitor-interval", scenario.monitor_interval);
  if (!scenario.is_bounded() && scenario.has_late_rows) options += ", 'scan.watermark.lateness' = 'per-split'";
  if (scenario.idle_timeout) options += duration_option("scan.watermark.idle-timeout", *scenario.idle_timeout);
  if (scenario.max_drift) options += duration_option("scan.watermark.alignment.max-drift", *scenario.max_drift);
  return options;
}

}  // namespace

Scenario Scenario::random(const Query& query, std::mt19937_64& random) {
  using enum Layout;
  Scenario scenario;
  for (const char* table : {"clicks", "views"}) {
    if (query.reads(table)) scenario.tables.emplace_back(table);
  }
  scenario.layout = std::array{Bounded, Bounded, Bounded, Stream, Stream, Stream, Paced, Pausing}[random() % 8];
  if (query.reads("ttl") && random() % 2 == 0) scenario.layout = Pausing;
  scenario.watermark_delay = Duration(1000 * (random() % 3));
  scenario.has_late_rows = random() % 3 != 0;
  // Otherwise the watermark of a monitored file without a delay reaches the last row's time only when the reader finds no further row.
  const bool needs_exact_watermark = !scenario.is_bounded() && scenario.has_late_rows && scenario.watermark_delay == Duration(0);
  if (random() % 4 == 0 || needs_exact_watermark) scenario.watermark_step = Duration(0);
  scenario.has_old_folders = random() % 2 == 0;
  scenario.monitor_interval = Duration(std::array{500, 1000, 4000}[random() % 3]);
  const bool may_idle = scenario.layout != Stream || scenario.tables.size() == 1;
  if (may_idle && random() % 3 == 0) scenario.idle_timeout = Duration(std::array{100, 1000, 3000}[random() % 3]);
  if (random() % 8 == 0) scenario.max_drift = Duration(1000);
  scenario.waves = WaveMaker(scenario, random).make();
  return scenario;
}

std::string Scenario::definitions(const std::string& folder) const {
  std::string text = "SET 'pipeline.auto-watermark-interval' = '" + std::to_string(watermark_step.count()) + " ms';\n";
  for (const std::string& table : tables) {
    text.append("CREATE TABLE ").append(table).append(" (id BIGINT, k INT, v INT, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3),\n");
    text.append("  WATERMARK FOR ts AS ts - INTERVAL '").append(std::to_string(watermark_delay.count() / 1000)).append("' SECOND)\n");
    text.append("  WITH ('path' = '").append(folder).append("/").append(table).append("', ").append(table_options(*this)).append(");\n");
  }
  return text;
}

std::string Scenario::summary() const {
  std::string text = std::array{"bounded", "stream", "paced", "pausing"}[static_cast<std::size_t>(layout)];
  text += has_late_rows ? ", late rows" : ", no late rows";
  if (idle_timeout) text += ", idle timeout";
  if (max_drift) text += ", alignment";
  return text;
}

std::string csv_of(const std::vector<InputRow>& rows) {
  std::string text;
  for (const InputRow& row : rows) {
    for (const std::int64_t number : {row.id, row.key, row.value}) text += std::to_string(number) + ",";
    text += std::to_string(row.ms) + "\n";
  }
  return text;
}

}  // namespace weir::sim
