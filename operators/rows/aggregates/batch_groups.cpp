#include <weir/rows/batch_groups.hpp>

#include <algorithm>
#include <bit>

#include <weir/base/hash.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kGolden = 0x9e3779b97f4a7c15ULL;  // 2^64 over the golden ratio: a product's upper bits depend on all bits

std::uint64_t stirred(std::uint64_t hash, std::uint64_t word) { return (std::rotl(hash, 29) ^ word) * kGolden; }

std::uint64_t word_of(std::int64_t value) { return static_cast<std::uint64_t>(value); }

std::uint64_t word_of(const Text& text) {
  const char* const bytes = text.data();
  const std::size_t size = text.size();
  if (size > 16) return hash_bytes(text);
  if (size >= 8) return stirred(stirred(size, load_cell<std::uint64_t>(bytes)), load_cell<std::uint64_t>(bytes + size - 8));
  if (size >= 4)
    return stirred(size << 58U, std::uint64_t{load_cell<std::uint32_t>(bytes)} << 32U | load_cell<std::uint32_t>(bytes + size - 4));
  std::uint64_t word = size;
  for (std::size_t i = 0; i < size; ++i) word = word << 8U | static_cast<std::uint8_t>(bytes[i]);
  return word;
}

/// Calls visit(values) and returns true if the column holds booleans, integers of up to 64 bits, or strings.
template <class Visit>
bool with_plain_values(const Vector& column, Visit&& visit) {
  switch (column.storage()) {
    case Storage::Bool: visit(column.values<std::uint8_t>()); return true;
    case Storage::Int32: visit(column.values<std::int32_t>()); return true;
    case Storage::Int64: visit(column.values<std::int64_t>()); return true;
    case Storage::Text: visit(column.values<Text>()); return true;
    default: return false;
  }
}

}  // namespace

void BatchGroups::assign(const Vectors& key, std::size_t rows) {
  numbers_.assign(rows, 0);
  if (key.empty()) firsts_.assign(std::min<std::size_t>(rows, 1), 0);
  else if (!number_by_hashes(key)) number_by_bytes(key);
}

/// Two rows belong to the same group if their hashes are equal and same(row, row) confirms it.
template <class Same>
void BatchGroups::number(Same same) {
  const std::size_t rows = numbers_.size();
  const auto bits = static_cast<unsigned>(std::bit_width(2 * rows));
  const std::size_t mask = (std::size_t{1} << bits) - 1;
  index_.assign(mask + 1, kNoRow);
  firsts_.clear();
  for (std::uint32_t row = 0; row < rows; ++row) {
    const std::uint64_t hash = hashes_[row];
    std::size_t at = hash >> (64 - bits);
    while (index_[at] != kNoRow && !(hashes_[index_[at]] == hash && same(index_[at], row))) at = (at + 1) & mask;
    if (index_[at] != kNoRow) {
      numbers_[row] = numbers_[index_[at]];
      continue;
    }
    index_[at] = row;
    numbers_[row] = static_cast<std::uint32_t>(firsts_.size());
    firsts_.push_back(row);
  }
}

/// The fast path: groups by cheap hashes, and then verifies the result column by column. Returns false if a key column has another type, or
/// if two keys collide.
bool BatchGroups::number_by_hashes(const Vectors& key) {
  const std::size_t rows = numbers_.size();
  hashes_.assign(rows, 0);
  std::uint64_t* const hashes = hashes_.data();
  for (const VectorPtr& column : key) {
    const std::span<const std::uint8_t> nulls = column->nulls();
    const auto stir = [&](auto values) {
      for (std::size_t i = 0; i < rows; ++i) hashes[i] = stirred(hashes[i], !nulls.empty() && nulls[i] != 0 ? kGolden : word_of(values[i]));
    };
    if (!with_plain_values(*column, stir)) return false;
  }
  number([](std::uint32_t, std::uint32_t) { return true; });
  if (size() == rows) return true;

  bool equal = true;
  for (const VectorPtr& column : key) {
    const std::span<const std::uint8_t> nulls = column->nulls();
    with_plain_values(*column, [&](auto values) {
      for (std::size_t i = 0; i < rows; ++i) {
        const std::uint32_t first = firsts_[numbers_[i]];
        equal &= !nulls.empty() && (nulls[i] | nulls[first]) != 0 ? nulls[i] == nulls[first] : values[i] == values[first];
      }
    });
  }
  return equal;
}

void BatchGroups::number_by_bytes(const Vectors& key) {
  packed_.assign(key, numbers_.size());
  for (std::size_t i = 0; i < numbers_.size(); ++i) hashes_[i] = hash_bytes(packed_[i]);
  number([this](std::uint32_t a, std::uint32_t b) { return packed_[a] == packed_[b]; });
}

Vectors BatchGroups::of_firsts(const Vectors& columns) const { return size() == numbers_.size() ? columns : gather(columns, firsts_); }

RowAdder::RowAdder(Aggregates& aggregates, std::optional<std::uint32_t> merged)
    : aggregates_(aggregates), merged_(merged), spare_(aggregates), nowhere_(spare_.make(1).front()) {}

std::size_t RowAdder::add(const RowBatch& batch, std::size_t first, std::span<const std::uint32_t> numbers, std::span<const Group> groups) {
  const std::size_t count = numbers.size();
  if (count == 0) return 0;
  if (batch.signs.empty()) weights_.assign(count, 1);
  else weights_.assign(batch.signs.data() + first, batch.signs.data() + first + count);
  const bool of_one_group = groups.size() == 1 && groups.front().cells != nullptr && batch.signs.empty();
  std::size_t dropped = 0;
  if (of_one_group) {
    groups_.assign(count, groups.front());
    head_of(groups.front()).rows += static_cast<std::int64_t>(count);
  } else {
    dropped = count_rows(numbers, groups);
  }
  if (merged_ && batch.column(*merged_).child().size() > 0) dropped += add_merged(batch.column(*merged_), first);
  aggregates_.add({batch.columns, first, weights_, groups_.data(), of_one_group});
  return dropped;
}

std::size_t RowAdder::count_rows(std::span<const std::uint32_t> numbers, std::span<const Group> groups) {
  groups_.resize(numbers.size());
  std::size_t dropped = 0;
  Group* const of_rows = groups_.data();
  Sign* const weights = weights_.data();
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const Group group = of_rows[i] = groups[numbers[i]];
    if (group.cells == nullptr) [[unlikely]] {
      of_rows[i] = nowhere_;
      weights[i] = 0;
      ++dropped;
      continue;
    }
    const std::int64_t rows = head_of(group).rows + weights[i];
    if (rows < 0) weights[i] = 0;
    else head_of(group).rows = rows;
  }
  return dropped;
}

/// Merges the pre-aggregated rows, each of which has been counted as one row so far. Returns how many more rows are dropped.
std::size_t RowAdder::add_merged(const Vector& merged, std::size_t first) {
  const std::size_t width = spare_.words().size();
  const std::int64_t* const words = merged.child().values<std::int64_t>().data();
  std::size_t dropped = 0;
  for (std::size_t i = 0; i < weights_.size(); ++i) {
    const std::uint32_t begin = merged.begin_of(first + i);
    if (merged.end_of(first + i) == begin) continue;
    WEIR_CHECK(merged.end_of(first + i) - begin == width, "pre-aggregated rows do not match the aggregates of the operator");
    const Group from{reinterpret_cast<char*>(const_cast<std::int64_t*>(words + begin)) + sizeof(GroupHead)};
    const std::int64_t others = head_of(from).rows - 1;
    if (std::exchange(weights_[i], 0) == 0) {
      dropped += static_cast<std::size_t>(others);
      continue;
    }
    head_of(groups_[i]).rows += others;
    aggregates_.merge(groups_[i], from);
  }
  return dropped;
}

}  // namespace weir::rows
