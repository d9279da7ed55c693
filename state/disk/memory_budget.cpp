#include <weir/state/memory_budget.hpp>

#include <algorithm>

namespace weir {

void MemoryBudget::adapt(std::int64_t spare_bytes) {
  const auto affordable = static_cast<std::uint64_t>(std::max<std::int64_t>(0, static_cast<std::int64_t>(held_.load()) + spare_bytes));
  const std::uint64_t limit = std::clamp(affordable / 13 * 16, chosen_ / 8, chosen_);  // eviction starts at 13/16 of the limit
  if (limit != limit_) limit_ = limit;
  if (is_short_ != (spare_bytes < 0)) is_short_ = spare_bytes < 0;
}

MemoryBudget::Holder::~Holder() {
  hold(0);
  --budget_.holders_;
}

Pressure MemoryBudget::Holder::hold(std::uint64_t bytes) {
  const std::uint64_t limit = budget_.limit_;
  const std::uint64_t unnoticed = limit / 4096;  // smaller changes are not reported, to avoid contended writes
  if (bytes == 0 || bytes > bytes_ + unnoticed || bytes + unnoticed < bytes_) {
    if (bytes != bytes_) budget_.held_ += bytes - bytes_;
    if (budget_.is_large(bytes) != budget_.is_large(bytes_)) budget_.large_holders_ += budget_.is_large(bytes) ? 1U : ~0U;
    bytes_ = bytes;
  }
  const std::uint64_t held = budget_.held_;
  const std::uint64_t sixteenth = limit / 16;
  const bool has_its_share = bytes * std::max(1U, budget_.large_holders_.load()) >= 12 * sixteenth;
  if (held <= (has_its_share ? 13 : 15) * sixteenth || bytes * 4 * budget_.holders_ <= limit) return Pressure::None;
  return held > (has_its_share ? 15 * sixteenth : limit) ? Pressure::Urgent : Pressure::Some;
}

}  // namespace weir
