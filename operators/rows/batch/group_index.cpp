#include <weir/rows/group_index.hpp>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <functional>
#include <limits>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/rows/key_index.hpp>
#include <weir/rows/text_words.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostGroups = std::size_t{1} << 31;  // the index of a slot then fits in the stored half of the hash
constexpr std::uint64_t kHashHalf = 0xffffffff00000000;
constexpr std::uint64_t kValuesPerGroup = 8;  // up to this, an array is about as large as a hash table
constexpr std::size_t kHashesAhead = 16;      // the prefetch distance, in rows
constexpr std::uint64_t kKeySeed = 0x243f6a8885a308d3;
constexpr std::uint64_t kNullKeyWord = 0x13198a2e03707344;

/// Folds the two halves of a product, so that the result depends on all bits.
std::uint64_t hash_fold(std::uint64_t hash, std::uint64_t word) {
  __extension__ const auto product = static_cast<unsigned __int128>(hash ^ word) * 0x9e3779b97f4a7c15ULL;
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64U);
}

std::uint64_t key_bits_of(double value) {
  return std::bit_cast<std::uint64_t>(std::isnan(value) ? std::numeric_limits<double>::quiet_NaN() : value);
}

std::uint64_t with_long_text(std::uint64_t hash, std::string_view text) {
  constexpr std::size_t kLongestInline = 32;  // bytes
  if (text.size() > kLongestInline) return hash_fold(hash, hash_bytes(text));
  const auto word_at = [text](std::size_t at) {
    std::uint64_t word = 0;
    std::memcpy(&word, text.data() + at, sizeof word);
    return word;
  };
  // The four words overlap, which saves a loop whose length varies.
  const std::size_t last = text.size() - sizeof(std::uint64_t);
  const std::size_t second = std::min(last, sizeof(std::uint64_t));
  hash = hash_fold(hash_fold(hash + text.size(), word_at(0)), word_at(second));
  return hash_fold(hash_fold(hash, word_at(last - second)), word_at(last));
}

template <class T>
[[gnu::always_inline]] inline std::uint64_t with_key_entry(std::uint64_t hash, const T& entry) {
  if constexpr (std::is_same_v<T, Text>) {
    if (entry.size() > Text::kInside) return with_long_text(hash, entry);
    const TextWords words = words_of(entry);
    return hash_fold(hash_fold(hash, words.head), words.tail);
  } else if constexpr (std::is_floating_point_v<T>) {
    return hash_fold(hash, key_bits_of(entry));
  } else if constexpr (std::is_same_v<T, Int128>) {
    return hash_fold(hash_fold(hash, static_cast<std::uint64_t>(entry >> 64U)), static_cast<std::uint64_t>(entry));
  } else {
    return hash_fold(hash, static_cast<std::uint64_t>(entry));
  }
}

template <class T>
bool same_key_entries(const T& a, const T& b) {
  if constexpr (std::is_floating_point_v<T>) return key_bits_of(a) == key_bits_of(b);
  else return a == b;
}

/// Flags each row from `first` on whose value differs from the one that is stored for its group.
void flag_other_keys(const Vector& column, std::size_t first, const Vector& stored, std::span<const std::uint32_t> numbers,
                     std::uint8_t* __restrict differs) {
  with_entries(column.storage(), [&]<class T>(std::type_identity<T>) {
    const T* const values = column.values<T>().data() + first;
    const T* const known = stored.values<T>().data();
    const std::span<const std::uint32_t> groups = numbers;  // a local copy stays in registers
    if (!column.has_nulls() && !stored.has_nulls()) {
      for (std::size_t i = 0; i < groups.size(); ++i) {
        if (!same_key_entries(values[i], known[groups[i]])) differs[i] = 1;
      }
      return;
    }
    const std::uint8_t* const nulls = column.has_nulls() ? column.nulls().data() + first : nullptr;
    const std::uint8_t* const known_nulls = stored.has_nulls() ? stored.nulls().data() : nullptr;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const bool is_null = nulls != nullptr && nulls[i] != 0;
      if (is_null != (known_nulls != nullptr && known_nulls[groups[i]] != 0) ||
          (!is_null && !same_key_entries(values[i], known[groups[i]])))
        differs[i] = 1;
    }
  });
}

}  // namespace

GroupIndex::GroupIndex(const Fields& key) : keys_(mapped(key, [](const Field& field) { return std::make_shared<Vector>(field.type); })) {}

std::size_t GroupIndex::memory_bytes() const {
  return key_bytes_ + array_.size() * sizeof(std::uint32_t) + slots_.size() * sizeof(std::uint64_t);
}

Vectors GroupIndex::keys(std::size_t first, std::size_t count) const {
  return mapped(keys_, [&](const std::shared_ptr<Vector>& column) {
    Vector part = column->empty_copy();
    part.append(*column, first, count);
    return share(std::move(part));
  });
}

void GroupIndex::find_or_add(const Vectors& keys, std::span<std::uint32_t> numbers) {
  if (keys.empty()) {
    std::ranges::fill(numbers, 0);
    size_ = 1;
    return;
  }
  if (!coded_.find_or_add(keys, numbers, std::bind_front(&GroupIndex::find_by_value, this))) find_by_value(keys, numbers);
}

void GroupIndex::find_by_value(const Vectors& keys, std::span<std::uint32_t> numbers) {
  if (size_ + numbers.size() >= kMostGroups)
    throw PermanentFailure("a task has too many groups in memory; raise the parallelism, or set --worker-memory");
  if (!array_.empty() && find_in_array(keys, numbers)) return;
  if (2 * (size_ + numbers.size()) >= slots_.size()) make_room(keys, numbers.size());
  if (array_.empty()) find_in_slots(keys, numbers);
  else find_in_array(keys, numbers);
}

/// Chooses the kind of table anew whenever it must grow.
void GroupIndex::make_room(const Vectors& keys, std::size_t rows) {
  if (keys.size() == 1 && has_small_integers(*keys.front()) && make_array(keys.front(), size_ + rows))
    slots_ = std::vector<std::uint64_t>();
  else make_slots(size_ + rows);
}

bool GroupIndex::make_array(const VectorPtr& key, std::size_t groups) {
  const IntegerRange range = range_of({keys_.front(), key});
  if (range.width() >= groups * kValuesPerGroup) return false;
  // The array is twice as large as the range. Keys that ascend need no room below it.
  const std::size_t values = range.width() + 1;
  const bool descends = !array_.empty() && static_cast<std::uint64_t>(range.min) - array_base_ >= array_.size() - 1;
  array_base_ = static_cast<std::uint64_t>(range.min) - (descends ? values / 2 : 0);
  array_ = RowNumbers();  // frees the old array first
  array_.resize(2 * values + 1);
  const Vector& stored = *keys_.front();
  with_small_integers(stored, [&](auto known) {
    for (std::uint32_t group = 0; group < known.size(); ++group)
      (stored.is_null(group) ? array_.back() : array_[static_cast<std::uint64_t>(known[group]) - array_base_]) = group + 1;
  });
  return true;
}

void GroupIndex::make_slots(std::size_t groups) {
  std::vector<std::uint64_t> old = std::move(slots_);
  if (!std::exchange(array_, RowNumbers()).empty()) {
    hash_keys({keys_.front()}, size_);
    old = std::exchange(hashes_, {});
    old.resize(size_);
    for (std::size_t group = 0; group < size_; ++group) old[group] = (old[group] & kHashHalf) | (group + 1);
  }
  slots_.assign(std::bit_ceil(2 * groups + 2), 0);
  shift_ = static_cast<unsigned>(std::countl_zero(slots_.size() - 1));
  const std::size_t mask = slots_.size() - 1;
  for (const std::uint64_t slot : old) {
    if (slot == 0) continue;
    std::size_t at = slot >> shift_;
    while (slots_[at] != 0) at = (at + 1) & mask;
    slots_[at] = slot;
  }
}

bool GroupIndex::find_in_array(const Vectors& keys, std::span<std::uint32_t> numbers) {
  const Vector& key = *keys.front();
  added_.resize(numbers.size());
  std::size_t found = 0;
  std::size_t added = 0;
  with_small_integers(key, [&, numbers](auto values) {
    const std::uint8_t* const nulls = key.has_nulls() ? key.nulls().data() : nullptr;
    std::uint32_t* const array = array_.data();
    std::uint32_t* const new_rows = added_.data();
    const std::uint64_t base = array_base_;
    const std::uint64_t of_null = array_.size() - 1;
    const auto known = static_cast<std::uint32_t>(size_);
    std::uint32_t count = 0;
    std::uint32_t row = 0;
    for (; row < numbers.size(); ++row) {
      std::uint64_t at = static_cast<std::uint64_t>(values[row]) - base;
      if (nulls != nullptr && nulls[row] != 0) at = of_null;
      else if (at >= of_null) break;
      if (array[at] == 0) {
        new_rows[count++] = row;
        array[at] = known + count;
      }
      numbers[row] = array[at] - 1;
    }
    found = row;
    added = count;
  });
  append_keys(keys, std::span(added_).first(added));
  return found == numbers.size();
}

void GroupIndex::hash_keys(const Vectors& keys, std::size_t rows) {
  hashes_.assign(rows + kHashesAhead, kKeySeed);
  for (const VectorPtr& column : keys) {
    with_entries(column->storage(), [&column, rows, hashes = hashes_.data()]<class T>(std::type_identity<T>) {
      const T* const values = column->values<T>().data();
      const std::uint8_t* const nulls = column->has_nulls() ? column->nulls().data() : nullptr;
      for (std::size_t row = 0, size = rows; row < size; ++row)
        hashes[row] = nulls != nullptr && nulls[row] != 0 ? hash_fold(hashes[row], kNullKeyWord) : with_key_entry(hashes[row], values[row]);
    });
  }
}

void GroupIndex::find_in_slots(const Vectors& keys, std::span<std::uint32_t> numbers) {
  hash_keys(keys, numbers.size());
  added_.resize(numbers.size());
  const std::uint64_t* const hashes = hashes_.data();
  std::uint64_t* const slots = slots_.data();
  const std::size_t mask = slots_.size() - 1;
  const unsigned shift = shift_;
  std::size_t added = 0;
  for (std::uint32_t row = 0; row < numbers.size(); ++row) {
    __builtin_prefetch(slots + (hashes[row + kHashesAhead] >> shift));
    const std::uint64_t half = hashes[row] & kHashHalf;
    std::size_t at = half >> shift;
    while (slots[at] != 0 && (slots[at] & kHashHalf) != half) at = (at + 1) & mask;
    if (slots[at] == 0) {
      added_[added++] = row;
      slots[at] = half | (size_ + added);
    }
    numbers[row] = static_cast<std::uint32_t>(slots[at]) - 1;
  }
  append_keys(keys, std::span(added_).first(added));
  if (added == numbers.size()) return;

  differs_.assign(numbers.size(), 0);
  for (std::size_t i = 0; i < keys.size(); ++i) flag_other_keys(*keys[i], 0, *keys_[i], numbers, differs_.data());
  if (std::memchr(differs_.data(), 1, differs_.size()) == nullptr) return;
  for (std::uint32_t row = 0; row < numbers.size(); ++row) {
    if (differs_[row] != 0) numbers[row] = find_after_collision(keys, row);
  }
}

std::uint32_t GroupIndex::find_after_collision(const Vectors& keys, std::uint32_t row) {
  const std::uint64_t half = hashes_[row] & kHashHalf;
  std::size_t at = half >> shift_;
  for (; slots_[at] != 0; at = (at + 1) & (slots_.size() - 1)) {
    if ((slots_[at] & kHashHalf) != half) continue;
    const std::uint32_t group = static_cast<std::uint32_t>(slots_[at]) - 1;
    std::uint8_t differs = 0;
    for (std::size_t i = 0; i < keys.size(); ++i) flag_other_keys(*keys[i], row, *keys_[i], {&group, 1}, &differs);
    if (differs == 0) return group;
  }
  append_keys(keys, {&row, 1});
  slots_[at] = half | size_;
  return static_cast<std::uint32_t>(size_ - 1);
}

void GroupIndex::append_keys(const Vectors& keys, std::span<const std::uint32_t> rows) {
  if (rows.empty()) return;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    Vector& stored = *keys_[i];
    stored.append(*keys[i], rows);
    key_bytes_ += rows.size() * with_entries(stored.storage(), []<class T>(std::type_identity<T>) { return sizeof(T) + 1; });
    if (stored.storage() != Storage::Text) continue;
    for (Text& text : stored.edit<Text>().subspan(size_)) {
      text.keep();
      key_bytes_ += text.size() > Text::kInside ? text.size() + sizeof(Text) : 0;
    }
  }
  size_ += rows.size();
}

}  // namespace weir::rows
