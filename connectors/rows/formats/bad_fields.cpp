#include <weir/tables/bad_fields.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <string>

namespace weir::rows {
namespace {

void add_to_counter(OperatorMetrics& metrics, const std::string& name, std::uint64_t count) {
  // Several threads may decode one file.
  metrics.metric({name, MetricKind::Counter, 0, 0, {}, {}, {}})->count.fetch_add(count, std::memory_order_relaxed);
}

/// A metric's name has only letters, digits and underscores.
std::string bad_fields_metric_of(std::string_view column) {
  constexpr std::size_t kLongestColumnBytes = 80;
  std::string name = "bad_fields_in_";
  for (const char c : column.substr(0, kLongestColumnBytes)) name += std::isalnum(static_cast<unsigned char>(c)) != 0 ? c : '_';
  return name;
}

}  // namespace

void BadFields::drop_from(std::size_t row) {
  const auto unchecked = found_.begin() + static_cast<std::ptrdiff_t>(checked_);
  found_.erase(std::remove_if(unchecked, found_.end(), [row](const auto& field) { return field.first >= row; }), found_.end());
  checked_ = found_.size();
}

void BadFields::publish(std::size_t rows, std::size_t envelope_levels) {
  if (found_.empty()) return;
  std::ranges::sort(found_);
  found_.erase(std::ranges::unique(found_).begin(), found_.end());
  std::map<std::string_view, std::uint64_t> by_column;
  for (auto [row, column] : found_) {
    for (std::size_t level = 0; level < envelope_levels; ++level) column.remove_prefix(column.find('.') + 1);
    if (row < rows) ++by_column[column];
  }
  found_.clear();
  checked_ = 0;
  if (metrics_ == nullptr) return;
  for (const auto& [column, count] : by_column) {
    add_to_counter(*metrics_, "bad_fields", count);
    // An operator with too many metrics fails, so the columns of a wide table get no more than half of them.
    const std::string name = bad_fields_metric_of(column);
    const std::vector<MetricFigures> known = metrics_->figures().metrics;
    if (known.size() < OperatorMetrics::kMostMetrics / 2 || std::ranges::count(known, name, &MetricFigures::name) > 0)
      add_to_counter(*metrics_, name, count);
  }
}

}  // namespace weir::rows
