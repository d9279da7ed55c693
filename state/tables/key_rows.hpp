// What a function remembers of a key lies in one row: a record finds it with one look-up, however many handles the function
// has, and a batch of records has its rows on the way to the cache before the first is used.
//
//   row := key marks part*       a part: the value of one handle, or the head of its list or map
//   key := group bytes           as stored: see state_key.hpp
//
// There is a row as long as it has a part. It never moves meanwhile, unless another part is declared. Tables make and destroy
// the parts and keep their marks (snapshot_marks.hpp).
//
// Knows the current key too, that of the record being processed, which is the one that state handles refer to. Owned by the
// tables that have parts in it and by the function's KeyedState. One thread.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <weir/state/entry_slots.hpp>
#include <weir/state/slab_sizes.hpp>
#include <weir/state/snapshot_marks.hpp>
#include <weir/state/state_key.hpp>

namespace weir {

/// The bytes of a key, or none. Short ones, of a number or of a text of 15 characters, lie inside. A resource that can be moved.
class KeyBytes {
 public:
  KeyBytes() { put_outside({}); }
  explicit KeyBytes(std::string_view bytes);
  KeyBytes(KeyBytes&& other) noexcept;
  KeyBytes& operator=(KeyBytes&&) = delete;
  ~KeyBytes() {
    if (size_ == kOutside) delete[] outside().data();
  }

  std::size_t outside_bytes() const { return size_ == kOutside ? outside().size() : 0; }
  std::string_view view() const { return size_ == kOutside ? outside() : std::string_view(inside_, size_); }

 private:
  static constexpr std::uint8_t kInside = 23;
  static constexpr std::uint8_t kOutside = 255;

  std::string_view outside() const {
    std::string_view bytes;
    std::memcpy(&bytes, inside_, sizeof bytes);
    return bytes;
  }
  void put_outside(std::string_view bytes) {
    std::memcpy(inside_, &bytes, sizeof bytes);
    size_ = kOutside;
  }

  alignas(std::string_view) char inside_[kInside];  // or where the bytes are
  std::uint8_t size_;
};

class KeyRows {
 public:
  static constexpr std::uint32_t kNone = SlotIndex::kNone;

  /// Where each row has a part and its mark.
  struct Place {
    std::uint32_t mark = 0;
    std::uint32_t part = 0;
  };
  template <class T>
  struct Part : Place {};

  /// A row, or none. Borrowed.
  class Row {
   public:
    Row() = default;
    explicit operator bool() const { return at_ != nullptr; }
    Mark& mark(Place place) const { return reinterpret_cast<Mark&>(at_[place.mark]); }
    bool has(Place place) const { return SnapshotMarks::live(mark(place)); }
    /// The part, or the memory for it where the row has none.
    template <class T>
    T& get(Part<T> part) const {
      return *reinterpret_cast<T*>(at_ + part.part);
    }

   private:
    friend KeyRows;
    explicit Row(std::byte* at) : at_(at) {}
    std::byte* at_ = nullptr;
  };

  KeyRows() = default;
  ~KeyRows();
  KeyRows(const KeyRows&) = delete;
  KeyRows& operator=(const KeyRows&) = delete;

  /// Gives every row room for a T.
  template <class T>
  Part<T> declare() {
    static_assert(alignof(T) <= kAlignment, "state cannot be aligned to more than a cache line");
    return {declare({sizeof(T), alignof(T),
                     [](std::byte* from, std::byte* to) {
                       T* const old = reinterpret_cast<T*>(from);
                       std::construct_at(reinterpret_cast<T*>(to), std::move(*old));
                       std::destroy_at(old);
                     },
                     [](std::byte* at) { std::destroy_at(reinterpret_cast<T*>(at)); }})};
  }

  // The current key.

  /// Whether there are so few rows that a cache holds them.
  bool cached() const { return index_.size() < kCached; }
  /// Prepares the look-ups of a batch: see EntrySlots.
  template <class Lookups>
  void locate(Lookups&& lookups) const {
    const std::size_t count = lookups.size();
    if (cached()) {
      for (std::size_t i = 0; i < count; ++i) lookups[i].slot = index_.guess(lookups[i].hash);
      return;
    }
    for (std::size_t i = 0; i < std::min(count, kAhead); ++i) index_.prefetch(lookups[i].hash);
    for (std::size_t i = 0; i < count; ++i) {
      if (i + kAhead < count) index_.prefetch(lookups[i + kAhead].hash);
      const std::uint32_t slot = lookups[i].slot = index_.guess(lookups[i].hash);
      if (slot >= slots_) continue;
      __builtin_prefetch(at(slot), 1);
      __builtin_prefetch(at(slot) + row_bytes_ - 1, 1);
    }
  }

  /// `lookup` has the hash of the key, and may have been prepared.
  template <class K>
  void enter(const K& key, const Lookup& lookup) {
    entered_ = true;
    group_ = lookup.hash;
    if constexpr (!kIsNumber<K> && !TextType<K>) assign(key);
    const auto same = [&](std::uint32_t slot) { return is(head(slot), key); };
    slot_ = lookup.slot < slots_ && same(lookup.slot) ? lookup.slot : index_.find(group_, same);
    current_ = slot_ == kNone ? Row() : Row(at(slot_));
    if constexpr (kIsNumber<K> || TextType<K>) {
      if (!current_) assign(key);
    }
  }
  void leave() {
    entered_ = false;
    slot_ = kNone;
    current_ = {};
  }

  /// The row of the current key, if it has one. Throws Failure when there is no current key.
  Row current() const {
    if (!current_ && !entered_) [[unlikely]]
      fail_without_key();
    return current_;
  }
  /// The same, made when there is none. One of its parts must be made at once.
  Row make_current() {
    if (!current()) [[unlikely]] {
      slot_ = add(group_, bytes_);
      current_ = Row(at(slot_));
    }
    return current_;
  }
  /// The slot of that row.
  std::uint32_t current_slot() const { return slot_; }

  // All keys. Rows have slots, numbered from 0; a slot without a row has no part.

  std::uint32_t slots() const { return slots_; }
  Row row(std::uint32_t slot) const { return Row(at(slot)); }

  /// Of a stored key; kNone when it has no row.
  std::uint32_t find(const StateKey& key) const {
    return index_.find(key.group, [&](std::uint32_t slot) { return head(slot).key.view() == key.bytes; });
  }
  /// Of all keys with this hash. Valid until the next call.
  const std::vector<std::uint32_t>& slots_of(std::uint64_t group);
  /// As find(). When there is no row, makes one, and one of its parts must be made at once.
  std::uint32_t find_or_add(const StateKey& key) {
    const std::uint32_t slot = find(key);
    return slot == kNone ? add(key.group, key.bytes) : slot;
  }
  /// Of a row, as it is stored. Valid until the next call.
  const StateKey& key(std::uint32_t slot) {
    key_.group = head(slot).group;
    key_.bytes = head(slot).key.view();
    return key_;
  }

  /// To be called when a part has gone and its mark is 0: the row goes with its last part.
  void part_gone(std::uint32_t slot);

  /// What a row takes for each of its parts, if it has all, with a key as that of this slot.
  std::size_t bytes_per_part(std::uint32_t slot) const;
  /// The memory of a part in all rows, and with the first that of all they share.
  std::size_t memory_bytes(Place place) const;

 private:
  struct Head {
    std::uint64_t group;
    KeyBytes key;
  };
  struct PartType {
    std::size_t bytes;
    std::size_t alignment;
    void (*move)(std::byte* from, std::byte* to);
    void (*destroy)(std::byte* at);
  };
  struct Declared {
    Place place;
    PartType type;
  };

  /// Keys whose hash tells them apart: see hash_integer().
  template <class K>
  static constexpr bool kIsNumber =
      std::is_arithmetic_v<K> || std::is_enum_v<K> || std::is_same_v<K, EventTime> || std::is_same_v<K, Duration>;

  static constexpr std::size_t kAlignment = 64;
  static constexpr std::size_t kLength = sizeof(std::uint64_t);  // of a text, before its characters
  static constexpr std::size_t kCached = 1 << 14;                // rows; this and the next as in EntrySlots
  static constexpr std::size_t kAhead = 16;

  template <class K>
  void assign(const K& key) {
    bytes_.clear();
    append_key(bytes_, key);
  }
  /// Whether a row is that of `key`, the current one.
  template <class K>
  bool is(const Head& head, const K& key) const {
    if (head.group != group_) return false;
    const std::string_view bytes = head.key.view();
    if constexpr (kIsNumber<K>) return !bytes.empty();
    else if constexpr (TextType<K>)
      return bytes.size() == kLength + key.size() && std::memcmp(bytes.data() + kLength, key.data(), key.size()) == 0;
    else return bytes.data() != nullptr && bytes == bytes_;
  }

  Place declare(const PartType& type);
  void widen(std::size_t row_bytes);
  std::uint32_t add(std::uint64_t group, std::string_view bytes);
  [[noreturn]] static void fail_without_key();

  std::byte* at(std::uint32_t slot) const {
    return reinterpret_cast<std::byte*>(slabs_[SlabSizes::slab_of(slot)] + std::uintptr_t{slot} * row_bytes_);
  }
  Head& head(std::uint32_t slot) const { return *reinterpret_cast<Head*>(at(slot)); }

  std::vector<Declared> parts_;
  std::size_t end_ = sizeof(Head);  // of the last part in a row
  std::size_t alignment_ = alignof(Head);
  std::size_t row_bytes_ = sizeof(Head);

  SlotIndex index_;
  std::uint32_t slots_ = 0;
  std::vector<std::uint32_t> free_;
  std::array<std::uintptr_t, SlabSizes::kMost> slabs_{};  // addressed as if slot 0 were in them
  std::size_t slab_count_ = 0;

  bool entered_ = false;
  Row current_;
  std::uint32_t slot_ = kNone;
  std::uint64_t group_ = 0;
  std::string bytes_;  // of the current key; if it has a row, perhaps another's
  StateKey key_;       // that key() gives
  std::vector<std::uint32_t> found_;
};

}  // namespace weir
