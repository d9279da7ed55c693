#include <weir/coordination/disk_watch.hpp>

#include <algorithm>
#include <utility>

namespace weir {

bool DiskWatch::tick(ProcessingTime now) {
  constexpr Duration kLongestTick{1000};
  const Duration passed = std::min(now - std::exchange(ticked_, now).value_or(now), kLongestTick);
  if (pending_) *pending_ += passed;
  if (pending_ || (started_ && now - *started_ < kDiskProbeInterval)) return false;
  started_ = now;
  pending_ = Duration(0);
  return true;
}

void DiskWatch::on_probed(const Result<void>& result) {
  durations_ = {std::exchange(pending_, std::nullopt).value_or(Duration(0)), durations_[0], durations_[1]};
  error_ = result ? Error() : result.error();
}

void DiskWatch::on_stored(std::uint64_t total_bytes) {
  constexpr std::uint64_t kBulkBytes = 4 << 20;  // half of a worker's largest request
  if (total_bytes - std::exchange(stored_bytes_, total_bytes) < kBulkBytes) return;
  if (pending_) pending_ = Duration(0);
  durations_[1] = Duration(0);
}

DiskReport DiskWatch::report() const {
  return {pending_.value_or(Duration(0)).count(), std::ranges::max(durations_).count(), std::ranges::min(durations_).count(),
          error_.message, *error_.details};
}

}  // namespace weir
