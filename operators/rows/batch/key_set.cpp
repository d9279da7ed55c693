#include <weir/rows/key_set.hpp>

#include <algorithm>
#include <bit>

#include <weir/rows/row_keys.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kWordBits = 64;
constexpr std::uint64_t kAlwaysBitmapBits = 1 << 23;  // 1 MiB, of which a sparse set touches few cache lines
constexpr std::uint64_t kBitmapBitsPerKey = 256;
constexpr std::size_t kKeysPerBloomWord = 4;

/// All bits of a key are in one word of the Bloom filter, so a test reads one cache line.
std::uint64_t bloom_bits(std::uint64_t hash) {
  const auto bit = [hash](unsigned shift) { return std::uint64_t{1} << (hash >> shift) % kWordBits; };
  return bit(40) | bit(46) | bit(52) | bit(58);
}

/// Has no branch that depends on the rows.
template <class Passes>
void keep_passing(RowNumbers& rows, const Passes& passes) {
  std::size_t kept = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint32_t row = rows[i];
    rows[kept] = row;
    kept += passes(row) ? 1 : 0;
  }
  rows.resize(kept);
}

}  // namespace

KeySet::KeySet(const Vectors& columns) {
  std::size_t count = 0;
  for (const VectorPtr& column : columns) count += column->size();
  if (has_small_integers(*columns.front())) range_ = range_of(columns);
  is_bitmap_ = range_ && range_->width() < std::max(kAlwaysBitmapBits, count * kBitmapBitsPerKey);
  // A bitmap has one more bit, which stands for all values outside of the range.
  words_.resize(is_bitmap_ ? (range_->width() + 1) / kWordBits + 1 : std::bit_ceil(count / kKeysPerBloomWord + 1));
  std::vector<std::uint64_t> hashes;
  for (const VectorPtr& column : columns) {
    if (is_bitmap_) {
      with_small_integers(*column, [&](auto values) {
        for (std::size_t row = 0; row < values.size(); ++row) {
          const std::uint64_t offset = range_->offset_of(values[row]);
          if (!column->is_null(row)) words_[offset / kWordBits] |= std::uint64_t{1} << offset % kWordBits;
        }
      });
      continue;
    }
    hash_rows({column}, column->size(), hashes);
    for (const std::uint64_t hash : hashes) words_[word_of(hash)] |= bloom_bits(hash);
  }
}

void KeySet::select(const VectorPtr& values, RowNumbers& rows) const {
  if (!is_bitmap_) {
    std::vector<std::uint64_t> hashes;
    hash_rows({values}, values->size(), hashes);
    keep_passing(rows, [&](std::uint32_t row) { return (~words_[word_of(hashes[row])] & bloom_bits(hashes[row])) == 0; });
  } else if (has_small_integers(*values)) {
    with_small_integers(*values, [&rows, range = *range_, words = words_.data()](auto entries) {
      keep_passing(rows, [=](std::uint32_t row) {
        const std::uint64_t offset = std::min(range.offset_of(entries[row]), range.width() + 1);
        return (words[offset / kWordBits] >> offset % kWordBits & 1) != 0;
      });
    });
  }
  if (values->has_nulls()) keep_passing(rows, [nulls = values->nulls()](std::uint32_t row) { return nulls[row] == 0; });
}

}  // namespace weir::rows
