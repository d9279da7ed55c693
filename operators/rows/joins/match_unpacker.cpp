#include <weir/rows/match_unpacker.hpp>

#include <array>
#include <utility>

#include <weir/rows/packed_rows.hpp>

namespace weir::rows {

Vectors MatchUnpacker::unpack(std::span<const Field> fields, std::span<std::string_view> rows) {
  if (fields.empty()) return {};
  find_repeated(rows);
  const bool repeat = different_.size() * 3 < rows.size() * 2;
  return repeat ? gather(columns_of_packed(fields, different_), among_different_) : columns_of_packed(fields, rows);
}

/// Detects repeated rows by their addresses. It may miss some repetitions.
void MatchUnpacker::find_repeated(std::span<const std::string_view> rows) {
  constexpr unsigned kBits = 9;
  constexpr std::uint64_t kSpread = 0x9e3779b97f4a7c15;  // 2^64 divided by the golden ratio
  std::array<std::uint32_t, 1U << kBits> recent;
  recent.fill(kNoRow);
  different_.clear();
  among_different_.resize(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::uint32_t& number = recent[(reinterpret_cast<std::uintptr_t>(rows[i].data()) * kSpread) >> (64 - kBits)];
    if (number == kNoRow || different_[number].data() != rows[i].data() || different_[number].size() != rows[i].size()) {
      number = static_cast<std::uint32_t>(different_.size());
      different_.push_back(rows[i]);
    }
    among_different_[i] = number;
  }
}

VectorPtr gather_probes(const VectorPtr& column, std::span<const std::uint32_t> rows) {
  if (rows.size() == column->size()) {
    std::uint32_t moved = 0;
    for (std::uint32_t i = 0; i < rows.size(); ++i) moved |= rows[i] ^ i;
    if (moved == 0) return column;
  }
  return gather(*column, rows);
}

}  // namespace weir::rows
