#include "sim/sql/model.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <sstream>
#include <tuple>
#include <vector>

namespace weir::sim {
namespace {

struct ModelRow : InputRow {
  std::string table;
  std::int64_t period = 0;        // how many pauses came before it
  std::int64_t watermark_ms = 0;  // of its file, just before the row
};

struct Totals {
  std::int64_t count = 0;
  std::int64_t sum = 0;

  void add(const InputRow& row) {
    ++count;
    sum += row.value;
  }
};

std::string line_of(std::initializer_list<std::int64_t> values) {
  std::string line;
  for (const std::int64_t value : values) line += (line.empty() ? "" : ",") + std::to_string(value);
  return line;
}

/// The least multiple of `step` that is greater than `ms`.
std::int64_t next_multiple(std::int64_t ms, std::int64_t step) { return (ms / step + 1) * step; }

bool is_closed(std::int64_t window_end, std::int64_t watermark) { return watermark >= window_end - 1; }

class Model {
 public:
  explicit Model(const Scenario& scenario) : scenario_(scenario) {
    std::int64_t period = 0;
    std::map<std::string, std::int64_t> watermarks;  // by file
    for (const Wave& wave : scenario.waves) {
      for (const FileWrite& write : wave.writes) {
        std::int64_t& watermark = watermarks[write.file];
        for (const InputRow& row : write.rows) {
          rows_.push_back({row, write.table, period, watermark});
          watermark = watermark_after(row, watermark);
        }
      }
      if (scenario.layout == Scenario::Layout::Pausing) ++period;
    }
  }

  /// A row is in the windows that end at multiples of `step` after it, up to `last_end` of its time.
  RowCounts windows(std::int64_t step, const std::function<std::int64_t(std::int64_t)>& last_end) const {
    const std::int64_t watermark = final_watermark();
    std::map<std::pair<std::int64_t, std::int64_t>, Totals> windows;
    for (const ModelRow& row : rows_) {
      for (std::int64_t end = next_multiple(row.ms, step); end <= last_end(row.ms); end += step) {
        if (!is_closed(end, row.watermark_ms) && is_closed(end, watermark)) windows[{row.key, end}].add(row);
      }
    }
    RowCounts result;
    for (const auto& [window, totals] : windows) ++result[line_of({window.first, window.second, totals.count, totals.sum})];
    return result;
  }

  RowCounts groups(const std::function<std::int64_t(const ModelRow&)>& life_of) const {
    std::map<std::pair<std::int64_t, std::int64_t>, Totals> groups;
    for (const ModelRow& row : rows_) groups[{row.key, life_of(row)}].add(row);
    RowCounts result;
    for (const auto& [group, totals] : groups) ++result[line_of({group.first, totals.count, totals.sum})];
    return result;
  }

  RowCounts pairs(const std::function<bool(const ModelRow&, const ModelRow&)>& matches) const {
    RowCounts result;
    for (const ModelRow& left : rows_) {
      if (left.table != scenario_.tables.front()) continue;
      for (const ModelRow& right : rows_) {
        if (left.key == right.key && right.table == scenario_.tables.back() && matches(left, right)) ++result[line_of({left.id, right.id})];
      }
    }
    return result;
  }

 private:
  /// The watermark of a bounded file moves in steps, as in Flink. That of a monitored file follows each row.
  std::int64_t watermark_after(const InputRow& row, std::int64_t watermark) const {
    const std::int64_t allowed = row.ms - scenario_.watermark_delay.count();
    const std::int64_t step = scenario_.is_bounded() ? scenario_.watermark_step.count() : 0;
    return allowed > watermark + step ? allowed : watermark;
  }

  /// That of the slowest table, or of the fastest if tables fall idle.
  std::int64_t final_watermark() const {
    if (scenario_.is_bounded()) return std::numeric_limits<std::int64_t>::max();
    std::vector<std::int64_t> greatest;
    for (const std::string& table : scenario_.tables) {
      std::int64_t& ms = greatest.emplace_back(0);
      for (const ModelRow& row : rows_) ms = row.table == table ? std::max(ms, row.ms) : ms;
    }
    return (scenario_.idle_timeout ? std::ranges::max(greatest) : std::ranges::min(greatest)) - scenario_.watermark_delay.count();
  }

  const Scenario& scenario_;
  std::vector<ModelRow> rows_;
};

}  // namespace

std::optional<RowCounts> modelled_rows(const std::string& model, const Scenario& scenario) {
  if (model.empty()) return std::nullopt;
  std::string name;
  std::int64_t first = 0;
  std::int64_t second = 0;
  std::istringstream(model) >> name >> first >> second;
  const Model input(scenario);
  if (name == "hop") return input.windows(first, [&](std::int64_t ms) { return ms + second; });
  if (name == "cumulate") return input.windows(first, [&](std::int64_t ms) { return next_multiple(ms, second); });
  if (name == "groups") return input.groups([](const ModelRow&) { return 0; });
  if (name == "expiring_groups") return input.groups([](const ModelRow& row) { return row.period; });
  if (name == "join") return input.pairs([](const ModelRow& a, const ModelRow& b) { return a.value == b.value; });
  if (name == "expiring_join") {
    return input.pairs([](const ModelRow& a, const ModelRow& b) { return a.value == b.value && a.period == b.period; });
  }
  if (name == "window_join") {
    return input.pairs([&](const ModelRow& a, const ModelRow& b) {
      const std::int64_t end = next_multiple(a.ms, first);
      return end == next_multiple(b.ms, first) && !is_closed(end, a.watermark_ms) && !is_closed(end, b.watermark_ms);
    });
  }
  if (name == "interval_join") {
    if (scenario.has_late_rows) return std::nullopt;
    return input.pairs([&](const ModelRow& a, const ModelRow& b) { return b.ms >= a.ms + first && b.ms <= a.ms + second; });
  }
  throw Failure("there is no reference model named '" + name + "'");
}

}  // namespace weir::sim
