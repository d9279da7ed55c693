#include <weir/lake/deletion_bitmap.hpp>

#include <bit>
#include <cstring>

#include <zlib.h>

#include <weir/base/result.hpp>

namespace weir::lake {
namespace {

void require_intact_vector(bool holds, const char* otherwise) {
  if (!holds) throw PermanentFailure(std::string("its deletion vector is corrupt: ") + otherwise);
}

struct VectorBytes {
  std::string_view take(std::size_t count) {
    require_intact_vector(count <= rest.size(), "it is truncated");
    const std::string_view taken = rest.substr(0, count);
    rest.remove_prefix(count);
    return taken;
  }

  template <class T>
  std::uint64_t number() {
    T value = 0;
    std::memcpy(&value, &take(sizeof value).front(), sizeof value);
    return value;
  }

  std::string_view rest;
};

class RoaringDecoder {
 public:
  RoaringDecoder(std::string_view vector, std::vector<bool>& deleted) : in_{vector}, deleted_(deleted) {}

  std::int64_t decode() {
    constexpr std::uint64_t kMagic = 1681511377;
    require_intact_vector(in_.number<std::uint32_t>() == kMagic, "it has an unknown format");
    for (std::uint64_t left = in_.number<std::uint64_t>(); left > 0; --left) decode_bitmap(in_.number<std::uint32_t>() << 32);
    return cardinality_;
  }

 private:
  void decode_bitmap(std::uint64_t high) {
    constexpr std::uint64_t kWithoutRuns = 12346;
    constexpr std::uint64_t kWithRuns = 12347;
    constexpr std::uint64_t kLeastWithOffsets = 4;  // containers
    const std::uint64_t cookie = in_.number<std::uint32_t>();
    const bool has_runs = (cookie & 0xffff) == kWithRuns;
    require_intact_vector(has_runs || cookie == kWithoutRuns, "it has an unknown format");
    const std::uint64_t count = has_runs ? (cookie >> 16) + 1 : in_.number<std::uint32_t>();
    const std::string_view run_flags = in_.take(has_runs ? (count + 7) / 8 : 0);
    VectorBytes headers{in_.take(4 * count)};
    if (!has_runs || count >= kLeastWithOffsets) in_.take(4 * count);
    for (std::uint64_t i = 0; i < count; ++i) {
      const std::uint64_t base = high | headers.number<std::uint16_t>() << 16;
      const std::uint64_t cardinality = headers.number<std::uint16_t>() + 1;
      if (has_runs && (run_flags[i / 8] >> i % 8 & 1) != 0) decode_runs(base);
      else decode_values(base, cardinality);
    }
  }

  void decode_runs(std::uint64_t base) {
    for (std::uint64_t runs = in_.number<std::uint16_t>(); runs > 0; --runs) {
      std::uint64_t row = base + in_.number<std::uint16_t>();
      for (std::uint64_t left = in_.number<std::uint16_t>() + 1; left > 0; --left) mark(row++);
    }
  }

  void decode_values(std::uint64_t base, std::uint64_t cardinality) {
    constexpr std::uint64_t kMostInArray = 4096;
    constexpr std::uint64_t kWords = 1024;
    if (cardinality <= kMostInArray) {
      for (; cardinality > 0; --cardinality) mark(base + in_.number<std::uint16_t>());
      return;
    }
    for (std::uint64_t word = 0; word < kWords; ++word) {
      for (std::uint64_t bits = in_.number<std::uint64_t>(); bits != 0; bits &= bits - 1) mark(base + 64 * word + std::countr_zero(bits));
    }
  }

  void mark(std::uint64_t row) {
    require_intact_vector(row >= next_ && row < deleted_.size(), "a position is out of order, or beyond the end of the file");
    deleted_[row] = true;
    next_ = row + 1;
    ++cardinality_;
  }

  VectorBytes in_;
  std::vector<bool>& deleted_;
  std::uint64_t next_ = 0;
  std::int64_t cardinality_ = 0;
};

}  // namespace

std::string_view unframed_vector(std::string_view stored) {
  VectorBytes in{stored};
  const std::string_view vector = in.take(__builtin_bswap32(in.number<std::uint32_t>()));
  const std::uint32_t checksum = __builtin_bswap32(in.number<std::uint32_t>());
  require_intact_vector(crc32_z(0, reinterpret_cast<const Bytef*>(vector.data()), vector.size()) == checksum, "its checksum differs");
  return vector;
}

std::int64_t mark_deleted_rows(std::string_view vector, std::vector<bool>& deleted) { return RoaringDecoder(vector, deleted).decode(); }

}  // namespace weir::lake
