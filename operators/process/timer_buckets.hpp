// Which timer is the next, of very many that are mostly set long before they are due. Timers lie unsorted in buckets: each has
// those whose time first differs in one certain bit from the time that was last reached, so near times have small buckets and
// far ones large. When the first bucket is due its timers move on to smaller ones, and those of its first time are sorted.
// Source: radix heaps (Ahuja, Mehlhorn, Orlin and Tarjan, 1990).
//
// Order: by time, then by the key's hash. A value; one thread.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace weir {

template <class K>
class TimerBuckets {
 public:
  struct Timer {
    std::int64_t ms = 0;
    std::uint64_t hash = 0;
    K key{};
  };

  std::size_t size() const { return size_; }

  void push(Timer timer) {
    ++size_;
    if (timer.ms > ms_) return put(std::move(timer));
    late_.push_back(std::move(timer));
    std::push_heap(late_.begin(), late_.end(), later);
  }

  /// When the first timer is due; empty when there is none.
  std::optional<std::int64_t> next() const {
    if (!late_.empty()) return late_.front().ms;
    if (!reached_.empty()) return ms_;
    if (filled_ == 0) return std::nullopt;
    return first_bucket().first_ms;
  }

  /// Those that come next, as far as that is known: at most `count`, the first one last.
  std::span<const Timer> soon(std::size_t count) const { return std::span(reached_).last(std::min(count, reached_.size())); }

  /// There must be one.
  const Timer& first() {
    if (late_.empty() && reached_.empty()) reach_next();
    return reached_.empty() || (!late_.empty() && later(reached_.back(), late_.front())) ? late_.front() : reached_.back();
  }

  /// Takes the first timer. There must be one.
  Timer pop() {
    if (late_.empty() && reached_.empty()) reach_next();
    --size_;
    const bool late = reached_.empty() || (!late_.empty() && later(reached_.back(), late_.front()));
    if (late) std::pop_heap(late_.begin(), late_.end(), later);
    std::vector<Timer>& from = late ? late_ : reached_;
    Timer first = std::move(from.back());
    from.pop_back();
    return first;
  }

 private:
  struct Bucket {
    std::vector<Timer> timers;
    std::int64_t first_ms = std::numeric_limits<std::int64_t>::max();
  };

  static bool later(const Timer& a, const Timer& b) { return a.ms != b.ms ? a.ms > b.ms : a.hash > b.hash; }

  const Bucket& first_bucket() const { return buckets_[static_cast<std::size_t>(std::countr_zero(filled_))]; }

  void put(Timer timer) {
    const auto differing = static_cast<std::uint64_t>(timer.ms) ^ static_cast<std::uint64_t>(ms_);
    const auto number = static_cast<std::size_t>(std::bit_width(differing)) - 1;
    Bucket& bucket = buckets_[number];
    bucket.first_ms = std::min(bucket.first_ms, timer.ms);
    bucket.timers.push_back(std::move(timer));
    filled_ |= std::uint64_t{1} << number;
  }

  void reach_next() {
    Bucket due = std::exchange(buckets_[static_cast<std::size_t>(std::countr_zero(filled_))], {});
    filled_ &= filled_ - 1;
    ms_ = due.first_ms;
    for (Timer& timer : due.timers) {
      if (timer.ms == ms_) reached_.push_back(std::move(timer));
      else put(std::move(timer));
    }
    std::sort(reached_.begin(), reached_.end(), later);
  }

  std::int64_t ms_ = std::numeric_limits<std::int64_t>::min();  // the time last reached
  std::vector<Timer> reached_;                                  // due then, the first one last
  std::vector<Timer> late_;                                     // set later for then or before: a heap
  std::array<Bucket, 64> buckets_;                              // number b: bit b is the first in which they differ from ms_
  std::uint64_t filled_ = 0;                                    // a bit for each bucket that has timers
  std::size_t size_ = 0;
};

}  // namespace weir
