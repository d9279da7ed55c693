#include <weir/dataflow/memory_limit.hpp>

#include <algorithm>
#include <utility>

#include <dlfcn.h>

namespace weir {
namespace {

constexpr std::uint64_t kBatchesPercent = 12;
constexpr std::uint64_t kBuffersPercent = 25;
constexpr std::uint64_t kSpillingPercent = 80;
constexpr std::uint64_t kWaitingPercent = 88;
constexpr std::int64_t kBetweenLooksNs = 2'000'000;      // in which a core fills a few megabytes
constexpr std::int64_t kFutileWaitNs = 3'000'000'000;    // many times as long as batches are under way
constexpr std::uint64_t kLeastBatchesBytes = 512 << 10;  // per task; with less, typical records would come in small batches

std::uint64_t holders_of(const MemoryLimit::Claim& claim) { return static_cast<std::uint64_t>(std::max(1L, claim.use_count() - 1)); }

/// tcmalloc keeps freed memory for its threads, which the limit counts.
void bound_thread_caches() {
  constexpr std::uint64_t kUsualBytes = 32 << 20;
  using Setter = int (*)(const char*, std::size_t);
  const auto set = reinterpret_cast<Setter>(::dlsym(RTLD_DEFAULT, "MallocExtension_SetNumericProperty"));
  if (set != nullptr) set("tcmalloc.max_total_thread_cache_bytes", within_memory_limit(kUsualBytes));
}

}  // namespace

MemoryLimit::MemoryLimit(std::function<MemoryInUse()> gauge)
    : gauge_(std::move(gauge)), limit_bytes_(gauge_().limit_bytes), spare_bytes_(static_cast<std::int64_t>(percent(kSpillingPercent))) {}

std::shared_ptr<MemoryLimit> MemoryLimit::of_process() {
  if (memory_limit_bytes() == 0) return nullptr;
  bound_thread_caches();
  return std::make_shared<MemoryLimit>(memory_in_use);
}

std::uint64_t MemoryLimit::buffer_share_bytes() const { return percent(kBuffersPercent) / holders_of(buffers_); }

std::uint64_t MemoryLimit::batches_share_bytes() const {
  return std::max(kLeastBatchesBytes, percent(kBatchesPercent) / holders_of(tasks_));
}

void MemoryLimit::measure(std::int64_t now_ns) {
  const std::unique_lock lock(mutex_, std::try_to_lock);
  if (!lock) return;
  next_look_ns_ = now_ns + kBetweenLooksNs;
  const auto [used, limit] = gauge_();
  limit_bytes_ = limit;
  spare_bytes_ = static_cast<std::int64_t>(percent(kSpillingPercent)) - static_cast<std::int64_t>(used);
  if (used + percent(2) < percent(kWaitingPercent)) mark_bytes_ = 0;
  if (used < std::max(mark_bytes_, percent(kWaitingPercent))) {
    holds_sources_ = false;
  } else if (!holds_sources_.exchange(true) || used + percent(1) < least_bytes_) {
    least_bytes_ = used;
    fell_ns_ = now_ns;
  } else if (now_ns - fell_ns_ >= kFutileWaitNs) {
    mark_bytes_ = used + percent((100 - kWaitingPercent) / 2);
    holds_sources_ = false;
  }
}

}  // namespace weir
