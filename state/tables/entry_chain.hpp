// The entries of one key's list or map: in blocks, each with as many places as all before it together up to a limit. An entry
// never moves, and those of a short chain lie side by side.
//
//   block := next numbers marks entries        mark 0: there is no entry in this place
//
// Places are numbered in order. What marks say is up to the chain's table: chain_table.hpp. A resource that can be moved.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <utility>

#include <weir/state/snapshot_marks.hpp>

namespace weir {

template <class E>
class EntryChain {
 public:
  class Block {
   public:
    Block* next() const { return next_; }
    std::uint32_t end() const { return end_; }
    std::uint64_t number(std::uint32_t index) const { return first_ + index; }
    Mark& mark(std::uint32_t index) { return reinterpret_cast<Mark*>(this + 1)[index]; }
    bool live(std::uint32_t index) { return mark(index) != 0; }
    E& entry(std::uint32_t index) { return reinterpret_cast<E*>(reinterpret_cast<std::byte*>(this) + entries_at(capacity_))[index]; }

   private:
    friend EntryChain;
    Block* next_ = nullptr;
    std::uint64_t first_ = 0;  // number of its first place
    std::uint32_t capacity_ = 0;
    std::uint32_t end_ = 0;    // places used so far
    std::uint32_t begin_ = 0;  // before it no place has an entry
  };

  struct Place {
    Block* block = nullptr;
    std::uint32_t index = 0;
    E& entry() const { return block->entry(index); }
    Mark& mark() const { return block->mark(index); }
    explicit operator bool() const { return block != nullptr; }
  };

  EntryChain() = default;
  EntryChain(EntryChain&& other) noexcept
      : front_(std::exchange(other.front_, nullptr)), back_(std::exchange(other.back_, nullptr)), size_(std::exchange(other.size_, 0)) {}
  EntryChain& operator=(EntryChain&&) = delete;
  ~EntryChain() {
    while (front_ != nullptr) drop_front();
  }

  std::size_t size() const { return size_; }
  /// The first entry's place. There must be one, and trim() must have been called since entries were removed.
  Place first() const { return {front_, front_->begin_}; }

  /// Starts to load its first and its last block: where they begin, or once that is there the entries that are likely to be used.
  [[gnu::always_inline]] void prefetch_blocks() const {
    __builtin_prefetch(front_, 1);
    __builtin_prefetch(back_, 1);
  }
  [[gnu::always_inline]] void prefetch_entries() const {
    for (Block* const block : {front_, back_}) {
      const auto* const first = reinterpret_cast<const char*>(&block->entry(block->begin_));
      __builtin_prefetch(first, 1);
      __builtin_prefetch(first + kLine, 1);
      __builtin_prefetch(&block->entry(block->end_), 1);
    }
  }

  /// Calls visit(place) for every entry in order. Entries may be removed meanwhile.
  template <class Visitor>
  void for_each(Visitor&& visit) const {
    for (Block* block = front_; block != nullptr; block = block->next_) {
      for (std::uint32_t i = block->begin_; i < block->end_; ++i) {
        if (block->live(i)) visit(Place{block, i});
      }
    }
  }

  /// The number that add() gives next.
  std::uint64_t next_number() const { return back_ == nullptr ? 0 : back_->number(back_->end_); }

  /// Makes an entry behind all others, with this number or the next one. Its mark is the caller's to set.
  Place add(E entry) { return add(next_number(), std::move(entry)); }
  Place add(std::uint64_t number, E entry) {
    if (back_ == nullptr || number - back_->first_ >= back_->capacity_) add_block(number);
    while (back_->number(back_->end_) < number) back_->mark(back_->end_++) = 0;
    const Place place{back_, back_->end_++};
    place.mark() = 0;
    put(place, std::move(entry));
    return place;
  }
  /// Makes an entry in a place without one.
  void put(Place place, E entry) {
    std::construct_at(&place.entry(), std::move(entry));
    ++size_;
  }
  /// Leaves the place without an entry.
  void remove(Place place) {
    std::destroy_at(&place.entry());
    place.mark() = 0;
    --size_;
  }

  /// Drops the blocks before the first entry, of which there must be one. Calls gone(block) for each.
  template <class Gone>
  void trim(Gone&& gone) {
    for (;;) {
      std::uint32_t& begin = front_->begin_;
      while (begin < front_->end_ && !front_->live(begin)) ++begin;
      if (begin < front_->end_) return;
      gone(*front_);
      drop_front();
    }
  }

  /// The first entry for which is(entry) holds; none when there is none.
  template <class Is>
  Place find_if(Is&& is) const {
    for (Block* block = front_; block != nullptr; block = block->next_) {
      for (std::uint32_t i = block->begin_; i < block->end_; ++i) {
        if (block->live(i) && is(std::as_const(block->entry(i)))) return {block, i};
      }
    }
    return {};
  }
  /// A place that an entry has left, of a chain that is never trimmed.
  Place hole() const {
    for (Block* block = front_; block != nullptr; block = block->next_) {
      for (std::uint32_t i = 0; i < block->end_; ++i) {
        if (!block->live(i)) return {block, i};
      }
    }
    return {};
  }

  /// The place of this number, or the next; none at the end.
  Place from(std::uint64_t number) const {
    for (Block* block = front_; block != nullptr; block = block->next_) {
      if (number < block->number(block->end_)) {
        return {block, number <= block->first_ ? 0 : static_cast<std::uint32_t>(number - block->first_)};
      }
    }
    return {};
  }

 private:
  static constexpr std::size_t kLine = 64;         // bytes that a cache loads together
  static constexpr std::size_t kFirstBytes = 64;   // of a chain's first entries,
  static constexpr std::size_t kLeastBytes = 160;  // and of those of further blocks
  static constexpr std::size_t kMostBytes = 16 * 1024;

  static constexpr std::size_t entries_at(std::size_t capacity) {
    return (sizeof(Block) + capacity + alignof(E) - 1) / alignof(E) * alignof(E);
  }
  struct alignas(Block) alignas(E) Unit {
    std::byte bytes[std::max(alignof(Block), alignof(E))];
  };
  static constexpr std::size_t units_of(std::size_t capacity) {
    return (entries_at(capacity) + capacity * sizeof(E) + sizeof(Unit) - 1) / sizeof(Unit);
  }

  void add_block(std::uint64_t first) {
    constexpr std::size_t kMost = std::max<std::size_t>(1, kMostBytes / sizeof(E));
    const std::size_t least = std::max<std::size_t>(1, (back_ == nullptr ? kFirstBytes : kLeastBytes) / sizeof(E));
    const std::size_t capacity = std::clamp(size_, least, std::max(least, kMost));
    Block* const made = new (std::allocator<Unit>().allocate(units_of(capacity))) Block;
    made->first_ = first;
    made->capacity_ = static_cast<std::uint32_t>(capacity);
    (back_ == nullptr ? front_ : back_->next_) = made;
    back_ = made;
  }

  void drop_front() {
    Block* const block = front_;
    front_ = block->next_;
    if (front_ == nullptr) back_ = nullptr;
    for (std::uint32_t i = block->begin_; i < block->end_; ++i) {
      if (block->live(i)) std::destroy_at(&block->entry(i));
    }
    std::allocator<Unit>().deallocate(reinterpret_cast<Unit*>(block), units_of(block->capacity_));
  }

  Block* front_ = nullptr;
  Block* back_ = nullptr;
  std::size_t size_ = 0;
};

}  // namespace weir
