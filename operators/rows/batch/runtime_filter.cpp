#include <weir/rows/runtime_filter.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

constexpr std::uint64_t kRowsPerVerdict = 8192;  // a filter is judged after this many rows
constexpr double kUselessShare = 0.9;            // of the rows pass
constexpr std::uint32_t kSuspendedBatches = 64;  // then it is tried again, since the input may be sorted

double passing_share(const RuntimeFilters::Active& filter) {
  return static_cast<double>(filter.passed + 1) / static_cast<double>(filter.tested + 2);
}

}  // namespace

void RuntimeFilter::publish(const std::shared_ptr<const Part>& part) {
  std::vector<Waker> waiting;
  {
    const std::scoped_lock lock(mutex_);
    std::erase_if(parts_, [](const std::weak_ptr<const Part>& other) { return other.expired(); });
    parts_.push_back(part);
    keys_.reset();
    waiting.swap(waiting_);
  }
  for (const Waker& wake : waiting) wake();
}

std::optional<RuntimeFilter::Keys> RuntimeFilter::keys(const Waker& wake) {
  const std::scoped_lock lock(mutex_);
  std::vector<bool> covered;
  Vectors columns;
  for (const std::weak_ptr<const Part>& weak : parts_) {
    const std::shared_ptr<const Part> part = weak.lock();
    if (!part) continue;
    if (!part->keys) return Keys();
    covered.resize(part->ownership.groups);
    std::fill(covered.begin() + part->ownership.range.first, covered.begin() + part->ownership.range.end, true);
    columns.push_back(part->keys);
  }
  if (covered.empty() || std::count(covered.begin(), covered.end(), false) > 0) {
    if (wake) waiting_.push_back(wake);
    return std::nullopt;
  }
  Keys keys = keys_.lock();
  if (!keys) keys_ = keys = std::make_shared<const KeySet>(columns);
  return keys;
}

std::span<RuntimeFilters::Active> RuntimeFilters::next_batch() {
  std::erase_if(pending_, [this](const ColumnFilter& pending) {
    const std::optional<RuntimeFilter::Keys> keys = pending.filter->keys();
    if (keys && *keys) active_.push_back({pending.column, *keys});
    return keys.has_value();
  });
  for (Active& filter : active_) {
    if (filter.suspended > 0) --filter.suspended;
    if (filter.tested < kRowsPerVerdict) continue;
    if (passing_share(filter) > kUselessShare) filter.suspended = kSuspendedBatches;
    filter.tested /= 2;
    filter.passed /= 2;
  }
  std::ranges::sort(active_, {}, passing_share);
  return active_;
}

void RuntimeFilters::select(Active& filter, const VectorPtr& values, RowNumbers& rows) {
  filter.tested += rows.size();
  filter.keys->select(values, rows);
  filter.passed += rows.size();
}

}  // namespace weir::rows
