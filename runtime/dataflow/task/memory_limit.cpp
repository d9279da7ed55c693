#include <weir/dataflow/memory_limit.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/process_memory.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kBatchesPercent = 12;
constexpr std::uint64_t kBuffersPercent = 25;
constexpr std::uint64_t kSpillingPercent = 80;
constexpr std::uint64_t kWaitingPercent = 88;
constexpr std::int64_t kBetweenLooksNs = 2'000'000;      // in which a core fills a few megabytes
constexpr std::int64_t kFutileWaitNs = 3'000'000'000;    // many times as long as batches are under way
constexpr std::uint64_t kLeastBatchesBytes = 512 << 10;  // of a task: with less, usual records would come in small batches

std::uint64_t holders_of(const MemoryLimit::Claim& claim) { return static_cast<std::uint64_t>(std::max(1L, claim.use_count() - 1)); }

}  // namespace

MemoryLimit::MemoryLimit(std::uint64_t limit_bytes, std::function<std::uint64_t()> used_bytes)
    : limit_bytes_(limit_bytes),
      used_bytes_(std::move(used_bytes)),
      spare_bytes_(static_cast<std::int64_t>(percent(kSpillingPercent))),
      mark_bytes_(percent(kWaitingPercent)) {}

std::shared_ptr<MemoryLimit> MemoryLimit::of_process() {
  const std::uint64_t limit = memory_limit_bytes();
  return limit == 0 ? nullptr : std::make_shared<MemoryLimit>(limit, used_memory_bytes);
}

std::uint64_t MemoryLimit::buffer_share_bytes() const { return percent(kBuffersPercent) / holders_of(buffers_); }

std::uint64_t MemoryLimit::batches_share_bytes() const {
  return std::max(kLeastBatchesBytes, percent(kBatchesPercent) / holders_of(tasks_));
}

void MemoryLimit::measure(std::int64_t now_ns) {
  const std::unique_lock lock(mutex_, std::try_to_lock);
  if (!lock) return;
  next_look_ns_ = now_ns + kBetweenLooksNs;
  const std::uint64_t used = used_bytes_();
  spare_bytes_ = static_cast<std::int64_t>(percent(kSpillingPercent)) - static_cast<std::int64_t>(used);
  if (used + percent(2) < percent(kWaitingPercent)) mark_bytes_ = percent(kWaitingPercent);
  if (used < mark_bytes_) {
    holds_sources_ = false;
  } else if (!holds_sources_.exchange(true) || used + percent(1) < least_bytes_) {
    least_bytes_ = used;
    fell_ns_ = now_ns;
  } else if (now_ns - fell_ns_ >= kFutileWaitNs) {
    mark_bytes_ = used + std::max(percent(1), (limit_bytes_ - std::min(used, limit_bytes_)) / 2);
    holds_sources_ = false;
  }
}

}  // namespace weir
