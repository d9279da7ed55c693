#include <weir/parquet_tables/window_filter.hpp>

#include <algorithm>
#include <map>
#include <numeric>

#include <weir/rows/calls.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kWindowsPerRanking = 8;
constexpr double kLeastJudgedRows = 4096;
constexpr std::uint32_t kSuspendedWindows = 128;  // then a filter is tried again, since the file may be sorted

// The cost of testing a row, in units of the work that dropping a row saves. A row that passes is tested again after the scan.
constexpr double kCodeCost = 0.01;
constexpr double kValueCost = 0.1;
constexpr double kGuardedCost = 0.4;

}  // namespace

WindowFilter::WindowFilter(const ScanFilters& filters, FieldDecoders& fields)
    : fields_(fields), pending_(filters.runtime_filters), columns_(fields.size()) {
  std::map<ColumnList, Expressions> by_columns;
  for (const Expression& conjunct : filters.conjuncts) by_columns[columns_of(conjunct)].push_back(conjunct);
  for (const auto& [columns, conjuncts] : by_columns) {
    const Expression condition = all_of(conjuncts);
    filters_.push_back({.columns = columns, .condition = condition, .evaluator = Evaluator(condition, {})});
  }
}

void WindowFilter::poll() {
  std::erase_if(pending_, [this](const ColumnFilter& pending) {
    const std::optional<RuntimeFilter::Keys> keys = pending.filter->keys();
    if (keys && *keys) filters_.push_back({.columns = {pending.column}, .keys = *keys});
    return keys.has_value();
  });
}

bool WindowFilter::may_pass_group(const ParquetFile& file) const {
  const ColumnRanges ranges = [&](std::uint32_t field) {
    const ChunkStatistics statistics = file.statistics(file.group(), field);
    return ValueRange{fields_[field].bounds(statistics), statistics.nulls != 0, statistics.nulls != file.rows_of(file.group())};
  };
  return std::ranges::all_of(filters_, [&](const Filter& filter) {
    return filter.keys ? may_have_keys(ranges(filter.columns.front()), *filter.keys) : may_be_true(filter.condition, ranges);
  });
}

RowWindow WindowFilter::select(RowWindow window) {
  if (windows_++ % kWindowsPerRanking == 0) rank();
  if (!filters_.empty() && selected_.size() < window.size) selected_.resize(window.size);
  for (Filter& filter : filters_) {
    if (filter.suspended > 0) --filter.suspended;
    if (filter.suspended > 0 || filter.has_failed || window.selected.empty()) continue;
    const ChunkDecoder* const chunk = filter.columns.size() == 1 ? fields_[filter.columns.front()].coded(window) : nullptr;
    const std::size_t kept = chunk != nullptr ? select_codes(filter, *chunk, window.selected) : select_values(filter, window);
    filter.was_coded = chunk != nullptr;
    filter.tested += static_cast<double>(window.selected.size());
    filter.passed += static_cast<double>(kept);
    window.selected = std::span(selected_).first(kept);
  }
  return window;
}

double WindowFilter::cost_of(const Filter& filter) const {
  if (filter.was_coded) return kCodeCost;
  const bool has_texts =
      std::ranges::any_of(filter.columns, [this](std::uint32_t i) { return fields_[i].type().storage() == Storage::Text; });
  return has_texts || filter.condition.is_guarded() ? kGuardedCost : kValueCost;
}

/// Puts the filters first that drop the most rows for their cost, and suspends those that do not pay.
void WindowFilter::rank() {
  const auto gain = [this](const Filter& filter) { return (1 - (filter.passed + 1) / (filter.tested + 2)) / cost_of(filter); };
  for (Filter& filter : filters_) {
    if (filter.tested < kLeastJudgedRows || filter.suspended > 0) continue;
    const bool pays = gain(filter) >= 1;
    if (!pays) filter.suspended = kSuspendedWindows;
    const double weight = kLeastJudgedRows / 2 / filter.tested;
    filter.tested *= weight;
    filter.passed *= weight;
  }
  if (!std::ranges::is_sorted(filters_, std::greater(), gain)) std::ranges::sort(filters_, std::greater(), gain);
}

const RowNumbers& WindowFilter::test(Filter& filter, std::size_t size) {
  if (!filter.keys) {
    try {
      return filter.evaluator.filter(columns_, size);
    } catch (const PermanentFailure&) {
      filter.has_failed = true;
    }
  }
  passed_.resize(size);
  std::iota(passed_.begin(), passed_.end(), 0);
  if (filter.keys) filter.keys->select(columns_[filter.columns.front()], passed_);
  return passed_;
}

/// Writes the rows that pass to selected_, which `rows` may be part of, and returns their number.
std::size_t WindowFilter::select_codes(Filter& filter, const ChunkDecoder& chunk, std::span<const std::uint32_t> rows) {
  if (filter.dictionary != chunk.dictionary()) {
    columns_[filter.columns.front()] = filter.dictionary = chunk.dictionary();
    filter.passes.assign(filter.dictionary->size(), 0);
    for (const std::uint32_t entry : test(filter, filter.dictionary->size())) filter.passes[entry] = 1;
  }
  const std::uint8_t* const passes = filter.passes.data();
  const std::uint32_t* const codes = chunk.codes();
  const std::uint32_t* const from = rows.data();
  std::uint32_t* const to = selected_.data();
  const std::size_t size = rows.size();
  std::size_t kept = 0;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < size; ++i) {
    const std::uint32_t row = from[i];
    to[kept] = row;
    kept += passes[codes[row]];
  }
  return kept;
}

std::size_t WindowFilter::select_values(Filter& filter, const RowWindow& window) {
  for (const std::uint32_t column : filter.columns) columns_[column] = fields_[column].values(window);
  const RowNumbers& passed = test(filter, window.selected.size());
  std::ranges::transform(passed, selected_.data(), [rows = window.selected.data()](std::uint32_t i) { return rows[i]; });
  return passed.size();
}

}  // namespace weir::rows
