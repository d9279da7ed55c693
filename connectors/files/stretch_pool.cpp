#include <weir/connectors/stretch_pool.hpp>

#include <algorithm>
#include <system_error>

namespace weir {
namespace {

constexpr std::size_t kStretchesPerReader = 4;  // ranges in flight, so that a descheduled thread does not stall the others

}  // namespace

StretchPool::StretchPool(std::vector<std::unique_ptr<StretchReader>> readers, Stretch whole, std::uint64_t stretch_bytes)
    : readers_(std::move(readers)), stretch_bytes_(stretch_bytes), most_slots_(kStretchesPerReader * readers_.size()), rest_(whole) {
  threads_.reserve(readers_.size());
  try {
    for (std::size_t i = 1; i < readers_.size(); ++i) threads_.emplace_back([this, i] { work(*readers_[i]); });
  } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): fewer threads read the same rows
  }
}

StretchPool::~StretchPool() {
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
  }
  has_room_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

std::optional<StretchPool::Pieces> StretchPool::next(std::size_t batch_records) {
  std::unique_lock lock(mutex_);
  rest_.batch_records = batch_records;
  while (!is_over_ && (slots_.empty() || !slots_.front().is_ready)) {
    if (may_begin()) read_one(*readers_.front(), lock);
    else if (slots_.empty()) return std::nullopt;
    else is_ready_.wait(lock);
  }
  if (is_over_) return std::nullopt;
  Pieces read = std::move(slots_.front().read);
  slots_.pop_front();
  if (2 * slots_.size() <= most_slots_) has_room_.notify_all();  // seldom, since waking a thread takes some microseconds
  return read;
}

void StretchPool::read_one(StretchReader& reader, std::unique_lock<std::mutex>& lock) {
  const Stretch stretch{rest_.begin, std::min(rest_.begin + stretch_bytes_, rest_.end), rest_.batch_records};
  rest_.begin = stretch.end;
  Slot& slot = slots_.emplace_back();
  lock.unlock();
  bool has_failed = false;
  try {
    slot.read = {reader.read(stretch), stretch.end};
  } catch (...) {  // the main reader will reach the same position and report the error
    has_failed = true;
  }
  lock.lock();
  slot.is_ready = true;
  is_over_ = is_over_ || has_failed;
  is_ready_.notify_one();
}

void StretchPool::work(StretchReader& reader) {
  std::unique_lock lock(mutex_);
  while (true) {
    has_room_.wait(lock, [this] { return is_over_ || may_begin(); });
    if (is_over_) return;
    read_one(reader, lock);
  }
}

}  // namespace weir
