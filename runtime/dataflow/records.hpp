// The records of a batch. They belong to it, and then they can be changed and moved away; or they lie in a vector that others have
// too, other batches or a collection in memory, and can only be read, until own() makes them the batch's own. So a stream with several
// consumers, of which most only read, is not copied for each of them; and where a stream is split, filtered or dealt out to several tasks
// the batches share one vector, each with the numbers of its own records, and no record moves.
//
//   records := own | a stretch of a shared vector | picks out of one
//
// Reading goes through the container itself, changing through own(). Whoever can use records one after the other calls consume(), which
// moves them where it may; data(), begin() and own() need them side by side and collect picks first. A value.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace weir {

namespace detail {
/// Fills numbers[p] with those i for which targets[i] is p, in order. Each has as many places.
void deal_numbers(const std::vector<std::uint32_t>& targets, std::span<const std::span<std::uint32_t>> numbers);
}  // namespace detail

template <class T>
class Records {
 public:
  using value_type = T;

  /// Whether numbers are cheaper to hand on than the records themselves.
  static constexpr bool kPicked = !std::is_trivially_copyable_v<T> || sizeof(T) > 64;

  Records() = default;
  Records(std::vector<T> records) : own_(std::move(records)) {}  // NOLINT(google-explicit-constructor): that is what they are
  Records(Records&&) noexcept = default;
  Records& operator=(Records&&) noexcept = default;

  /// `count` records from `first` on, of a vector that nobody changes any more.
  static Records part_of(std::shared_ptr<const std::vector<T>> owner, std::size_t first, std::size_t count) {
    Records records;
    records.shared_ = owner->data() + first;
    records.size_ = count;
    records.owner_ = std::move(owner);
    return records;
  }

  /// Another batch's records that are the same ones. From now on both share them.
  Records share() {
    if (!picks_.empty()) collect();
    if (!owner_) release();
    movable_ = nullptr;
    Records other;
    other.join(*this);
    return other;
  }

  /// A share in the vector that only keeps it alive: the records can still be moved from. Null for records that others own.
  std::shared_ptr<const void> hold() {
    if (!owner_) release();
    return released_ != nullptr && movable_ != nullptr ? owner_ : nullptr;
  }

  /// Deals the records out: part p gets those i for which targets[i] is p, counts[p] in all. Leaves none behind.
  std::vector<Records> deal(const std::vector<std::uint32_t>& targets, const std::vector<std::uint32_t>& counts) {
    std::vector<Records> dealt(counts.size());
    std::vector<std::span<std::uint32_t>> numbers(counts.size());
    for (std::size_t part = 0; part < counts.size(); ++part) {
      if (counts[part] == targets.size()) {  // all of them
        dealt[part] = std::exchange(*this, {});
        return dealt;
      }
      dealt[part].picks_.resize(counts[part]);
      numbers[part] = dealt[part].picks_;
    }
    detail::deal_numbers(targets, numbers);
    for (Records& part : dealt) {
      if (few(part.picks_.size())) {
        part.own_.reserve(part.picks_.size());
        for (const std::uint32_t i : std::exchange(part.picks_, {})) part.own_.push_back(take(i));
      } else if (!picks_.empty()) {
        for (std::uint32_t& pick : part.picks_) pick = picks_[pick];
      }
    }
    if (!owner_) release();
    for (Records& part : dealt) {
      if (!part.picks_.empty()) part.join(*this);
    }
    *this = {};
    return dealt;
  }

  /// Keeps the records with these numbers, which ascend.
  void keep(std::vector<std::uint32_t> numbers) {
    if (numbers.size() == size()) return;
    if (few(numbers.size())) {
      std::vector<T> kept;
      kept.reserve(numbers.size());
      for (const std::uint32_t i : numbers) kept.push_back(take(i));
      *this = std::move(kept);
      return;
    }
    if (!picks_.empty()) {
      for (std::uint32_t& number : numbers) number = picks_[number];
    }
    if (!owner_) release();
    picks_ = std::move(numbers);
  }

  /// Whether they lie in a vector that others may have too.
  bool is_shared() const { return owner_ != nullptr; }

  std::size_t size() const { return !owner_ ? own_.size() : picks_.empty() ? size_ : picks_.size(); }
  bool empty() const { return size() == 0; }
  const T& operator[](std::size_t i) const { return !owner_ ? own_[i] : picks_.empty() ? shared_[i] : shared_[picks_[i]]; }
  const T& front() const { return (*this)[0]; }
  const T& back() const { return (*this)[size() - 1]; }
  const T* data() const {
    if (!picks_.empty()) [[unlikely]]
      const_cast<Records*>(this)->collect();
    return owner_ ? shared_ : own_.data();
  }
  const T* begin() const { return data(); }
  const T* end() const { return data() + size(); }

  /// The records to change. Copies those that others read too.
  std::vector<T>& own() {
    if (owner_) [[unlikely]] take();
    return own_;
  }

  /// Record i: moved out, unless others read it too.
  T take(std::size_t i) {
    if (!owner_) return std::move(own_[i]);
    return movable_ ? std::move(movable_[place(i)]) : (*this)[i];
  }

  /// Whether no other batch reads the same records. Then to_move() gives record i to take apart.
  bool is_movable() const { return !owner_ || movable_ != nullptr; }
  T& to_move(std::size_t i) { return owner_ ? movable_[place(i)] : own_[i]; }

  /// Calls use(record) for each: with a T&& that may be moved from, or with a const T& where others read it too.
  template <class Use>
  void consume(Use&& use) {
    T* const mine = movable();
    if (picks_.empty()) {
      const std::size_t count = size();
      if (mine)
        for (std::size_t i = 0; i < count; ++i) use(std::move(mine[i]));
      else
        for (std::size_t i = 0; i < count; ++i) use(shared_[i]);
    } else if (mine) {
      for (const std::uint32_t pick : picks_) use(std::move(mine[pick]));
    } else {
      for (const std::uint32_t pick : picks_) use(shared_[pick]);
    }
  }

  /// Moves the records behind those of `to`, or copies them where others read them too.
  [[gnu::noinline]] void append_to(std::vector<T>& to) {
    const std::size_t needed = to.size() + size();
    if (needed > to.capacity()) to.reserve(std::max(needed, 2 * to.capacity()));
    consume([&to](auto&& record) { to.push_back(std::forward<decltype(record)>(record)); });
  }

  void reserve(std::size_t count) { own().reserve(count); }
  void push_back(const T& record) { own().push_back(record); }
  [[gnu::always_inline]] void push_back(T&& record) { own().push_back(std::move(record)); }

 private:
  /// For few records the others are not kept in memory: a batch holds four times what it needs at the most. A collection stays anyway.
  bool few(std::size_t count) const { return count == 0 || count * 4 < (!owner_ ? own_.size() : released_ != nullptr ? size_ : 0); }
  std::uint32_t place(std::size_t i) const { return picks_.empty() ? static_cast<std::uint32_t>(i) : picks_[i]; }

  /// Where records may be moved from; nullptr when others read them too.
  T* movable() {
    if (!owner_) return own_.data();
    if (!movable_ && alone()) return released_->data();
    return movable_;
  }
  /// Whether all other batches that had the vector have let go of it.
  bool alone() const {
    if (!released_ || owner_.use_count() != 1) return false;
#ifdef __SANITIZE_THREAD__
    [[maybe_unused]] const auto copy = owner_;  // ThreadSanitizer does not see a fence; a change of the count orders as much
#else
    std::atomic_thread_fence(std::memory_order_acquire);  // what others have read, they read before they let go
#endif
    return true;
  }

  /// Hands its own vector to all that will have some of its records.
  void release() {
    auto owner = std::make_shared<std::vector<T>>(std::move(own_));
    own_.clear();
    movable_ = owner->data();
    shared_ = movable_;
    size_ = owner->size();
    released_ = owner.get();
    owner_ = std::move(owner);
  }

  /// Its records are picks out of those of `other`, of which no two batches have the same.
  void join(const Records& other) {
    owner_ = other.owner_;
    shared_ = other.shared_;
    size_ = other.size_;
    movable_ = other.movable_;
    released_ = other.released_;
  }

  [[gnu::noinline]] void take() {
    if (!picks_.empty() || !alone()) return collect();
    own_ = std::move(*released_);
    let_go();
  }

  void collect() {
    std::vector<T> collected;
    append_to(collected);
    own_ = std::move(collected);
    let_go();
  }

  void let_go() {
    owner_.reset();
    picks_.clear();
    shared_ = nullptr;
    movable_ = nullptr;
    size_ = 0;
    released_ = nullptr;
  }

  std::vector<T> own_;                           // unless owner_
  std::shared_ptr<const std::vector<T>> owner_;  // with batches that have some of its records too
  const T* shared_ = nullptr;                    // the records, or what picks_ counts from
  std::size_t size_ = 0;                         // records there
  std::vector<std::uint32_t> picks_;             // empty: all of them
  T* movable_ = nullptr;                         // shared_, when no other batch has the same records
  std::vector<T>* released_ = nullptr;           // *owner_, when batches alone own it
};

template <class T>
bool operator==(const Records<T>& records, const std::vector<T>& expected) {
  return std::vector<T>(records.begin(), records.end()) == expected;
}

}  // namespace weir
