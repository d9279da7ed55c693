#include <weir/rows/key_index.hpp>

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

#include <weir/base/hash.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kNoCode = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t kCodesPerRow = 8;             // up to this, an array of rows is no larger than a hash table
constexpr std::uint64_t kAlwaysDenseCodes = 1 << 17;  // such an array stays in the second-level cache
constexpr std::size_t kSlotsAhead = 16;               // the prefetch distance, in rows

}  // namespace

IntegerRange range_of(const Vectors& columns) {
  IntegerRange range{std::numeric_limits<std::int64_t>::max(), std::numeric_limits<std::int64_t>::min()};
  for (const VectorPtr& column : columns) {
    with_small_integers(*column, [&](auto values) {
      for (std::size_t row = 0; row < values.size(); ++row) {
        if (!column->is_null(row)) range = {std::min<std::int64_t>(range.min, values[row]), std::max<std::int64_t>(range.max, values[row])};
      }
    });
  }
  return range.min <= range.max ? range : IntegerRange();
}

KeyIndex::KeyIndex(const Vectors& keys, std::size_t size, std::vector<bool> null_matches, const Fields& probe_keys)
    : null_matches_(std::move(null_matches)) {
  const std::uint64_t possible = choose_ranges(keys, probe_keys);
  is_packed_ = possible == 0;
  if (!is_packed_ && possible <= std::max(kAlwaysDenseCodes, size * kCodesPerRow)) {
    by_code_.assign(possible + 1, kNoRow);
  } else {
    slots_.resize(std::bit_ceil(size + size / 2 + 2));
    shift_ = static_cast<unsigned>(std::countl_zero(slots_.size() - 1));
  }
  encode(keys, size, stored_keys_);
  // Rows are inserted backwards, so that those of a key are found in their order of arrival.
  for (auto row = static_cast<std::uint32_t>(size); row-- > 0;) {
    if (by_code_.empty() && row >= kSlotsAhead) __builtin_prefetch(&slots_[home_of(codes_[row - kSlotsAhead])]);
    if (codes_[row] == kNoCode) continue;
    std::uint32_t later = kNoRow;
    if (by_code_.empty()) later = std::exchange(slot_of(row, stored_keys_), Slot{codes_[row], row}).row;
    else later = std::exchange(by_code_[codes_[row]], row);
    if (later == kNoRow) continue;
    if (next_.empty()) next_.assign(size, kNoRow);
    next_[row] = later;
  }
  codes_ = std::vector<std::uint64_t>();
}

std::uint64_t KeyIndex::choose_ranges(const Vectors& keys, const Fields& probe_keys) {
  std::uint64_t possible = 1;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (null_matches_[i] || !has_small_integers(*keys[i]) || !has_small_integers(Vector(probe_keys[i].type))) return 0;
    const std::uint64_t width = ranges_.emplace_back(range_of({keys[i]})).width();
    if (width == kNoCode || __builtin_mul_overflow(possible, width + 1, &possible)) return 0;
  }
  return possible;
}

void KeyIndex::encode(const Vectors& keys, std::size_t size, PackedRows& packed) {
  codes_.assign(size, 0);
  std::uint64_t* const codes = codes_.data();
  if (is_packed_) {
    packed.assign(keys, size);
    for (std::size_t row = 0; row < size; ++row) codes[row] = hash_bytes(packed[row]) >> 1;
  }
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!is_packed_) {
      with_small_integers(*keys[i], [codes, size, range = ranges_[i]](auto values) {
        for (std::size_t row = 0; row < size; ++row) {
          const std::uint64_t offset = range.offset_of(values[row]);
          const bool is_outside = (offset > range.width()) | (codes[row] == kNoCode);
          codes[row] = (codes[row] * (range.width() + 1) + offset) | -std::uint64_t{is_outside};
        }
      });
    }
    if (null_matches_[i]) continue;
    const std::span<const std::uint8_t> nulls = keys[i]->nulls();
    for (std::size_t row = 0; row < nulls.size(); ++row) codes[row] |= -std::uint64_t{nulls[row]};
  }
}

std::size_t KeyIndex::home_of(std::uint64_t code) const { return hash_integer(code) >> shift_; }

/// Returns the slot that has the row's key, or the empty one where it belongs.
KeyIndex::Slot& KeyIndex::slot_of(std::size_t row, const PackedRows& packed) {
  const std::uint64_t code = codes_[row];
  for (std::size_t index = home_of(code);; index = (index + 1) & (slots_.size() - 1)) {
    Slot& slot = slots_[index];
    if (slot.row == kNoRow || (slot.code == code && (!is_packed_ || stored_keys_[slot.row] == packed[row]))) return slot;
  }
}

void KeyIndex::find(const Vectors& keys, std::size_t size, RowNumbers& firsts) {
  encode(keys, size, probed_keys_);
  firsts.resize(size);
  if (!by_code_.empty()) {
    const std::uint64_t absent = by_code_.size() - 1;
    for (std::size_t row = 0; row < size; ++row) firsts[row] = by_code_[std::min(codes_[row], absent)];
    return;
  }
  for (std::size_t row = 0; row < size; ++row) {
    if (row + kSlotsAhead < size) __builtin_prefetch(&slots_[home_of(codes_[row + kSlotsAhead])]);
    firsts[row] = codes_[row] == kNoCode ? kNoRow : slot_of(row, probed_keys_).row;
  }
}

}  // namespace weir::rows
