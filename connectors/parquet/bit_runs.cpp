#include <weir/parquet/bit_runs.hpp>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include <weir/encoding/varint.hpp>

namespace weir {
namespace {

constexpr std::size_t kGroupValues = 8;  // a group of packed values takes `width` bytes
constexpr std::size_t kWordBytes = sizeof(std::uint64_t);
constexpr std::uint64_t kEachByte = 0x0101010101010101;

/// Reads up to kWordBytes beyond the groups.
template <unsigned Width>
void unpack_groups(const char* __restrict bits, std::size_t groups, std::uint32_t* __restrict out) {
  for (; groups > 0; --groups, bits += Width, out += kGroupValues) {
#pragma GCC unroll 8
    for (unsigned i = 0; i < kGroupValues; ++i) {
      std::uint64_t word = 0;
      std::memcpy(&word, bits + i * Width / 8, sizeof word);
      out[i] = static_cast<std::uint32_t>(word >> i * Width % 8 & ((std::uint64_t{1} << Width) - 1));
    }
  }
}

constexpr auto kUnpackers = []<unsigned... Widths>(std::integer_sequence<unsigned, Widths...>) {
  return std::array{&unpack_groups<Widths>...};
}(std::make_integer_sequence<unsigned, BitRuns::kMostWidth + 1>());

/// Returns a byte of 0 or 1 for each of the low eight bits.
std::uint64_t bits_as_bytes(std::uint64_t bits) {
  return (((bits & 0xff) * kEachByte & 0x8040201008040201) + 0x7f * kEachByte) >> 7 & kEachByte;
}

}  // namespace

BitRuns::BitRuns(std::string_view runs, unsigned width) : rest_(runs), width_(width) {
  if (width > kMostWidth) throw CorruptPage("a page has values of more than 32 bits");
}

BitRuns BitRuns::of_bits(std::string_view bits) {
  BitRuns runs({}, 1);
  runs.packed_ = bits;
  runs.left_ = bits.size() * kGroupValues;
  return runs;
}

void BitRuns::next_run() {
  constexpr std::size_t kMostHeaderBytes = 5;
  constexpr const char* kTruncated = "a page has fewer values than its header says";
  const bool may_be_truncated = rest_.size() < kMostHeaderBytes;
  const std::optional<std::uint64_t> header = read_varint(rest_, kMostHeaderBytes);
  if (!header) throw CorruptPage(may_be_truncated ? kTruncated : "a page has a run of an impossible length");
  const bool is_packed = *header % 2 == 1;
  left_ = *header / 2 * (is_packed ? kGroupValues : 1);
  packed_ = {};
  index_ = 0;
  repeated_ = 0;
  if (!is_packed) {
    for (unsigned shift = 0; shift < width_; shift += 8, rest_.remove_prefix(1)) {
      if (rest_.empty()) throw CorruptPage(kTruncated);
      repeated_ |= std::uint32_t{static_cast<unsigned char>(rest_.front())} << shift;
    }
    if (std::uint64_t{repeated_} >> width_ != 0) throw CorruptPage("a page has a value of too many bits");
  } else if (width_ > 0) {
    const std::size_t bytes = *header / 2 * width_;
    if (bytes > rest_.size()) left_ = rest_.size() * 8 / width_;  // some writers do not pad the last group
    packed_ = rest_;
    rest_.remove_prefix(std::min(bytes, rest_.size()));
  }
}

std::size_t BitRuns::available(std::size_t wanted) {
  while (left_ == 0) next_run();
  return std::min(wanted, left_);
}

void BitRuns::consume(std::size_t count) {
  left_ -= count;
  index_ += count;
}

inline std::uint64_t BitRuns::word_at(std::size_t byte) const {
  std::uint64_t word = 0;
  if (byte + kWordBytes <= packed_.size()) [[likely]] {
    std::memcpy(&word, packed_.data() + byte, kWordBytes);
    return word;
  }
  for (std::size_t i = byte; i < packed_.size(); ++i) word |= std::uint64_t{static_cast<unsigned char>(packed_[i])} << 8 * (i - byte);
  return word;
}

inline std::uint32_t BitRuns::packed_value(std::size_t index) const {
  const std::size_t bit = index * width_;
  return static_cast<std::uint32_t>(word_at(bit / 8) >> bit % 8 & ((std::uint64_t{1} << width_) - 1));
}

void BitRuns::unpack(std::size_t count, std::uint32_t* out) const {
  std::size_t done = 0;
  for (; done < count && (index_ + done) % kGroupValues != 0; ++done) out[done] = packed_value(index_ + done);
  const std::size_t byte = (index_ + done) / kGroupValues * width_;
  std::size_t groups = (count - done) / kGroupValues;
  while (groups > 0 && byte + groups * width_ + kWordBytes > packed_.size()) --groups;
  kUnpackers[width_](packed_.data() + byte, groups, out + done);
  for (done += groups * kGroupValues; done < count; ++done) out[done] = packed_value(index_ + done);
}

void BitRuns::skip(std::size_t count) { read_at(count, {}, nullptr); }

void BitRuns::read(std::size_t count, std::uint32_t* out) {
  for (std::size_t done = 0; done < count;) {
    const std::size_t taken = available(count - done);
    if (packed_.empty()) std::fill_n(out + done, taken, repeated_);
    else unpack(taken, out + done);
    consume(taken);
    done += taken;
  }
}

void BitRuns::read_at(std::size_t count, std::span<const std::uint32_t> positions, std::uint32_t* out) {
  std::size_t next = 0;
  for (std::size_t done = 0; done < count;) {
    const std::size_t taken = available(count - done);
    for (; next < positions.size() && positions[next] < done + taken; ++next)
      out[next] = packed_.empty() ? repeated_ : packed_value(index_ + (positions[next] - done));
    consume(taken);
    done += taken;
  }
}

std::size_t BitRuns::read_zeros(std::size_t count, std::uint8_t* zeros) {
  if (count == 0 || (available(count) == count && packed_.empty() && repeated_ == 1)) {
    consume(count);
    return count;
  }
  std::size_t ones = count;
  for (std::size_t done = 0; done < count;) {
    const std::size_t taken = available(count - done);
    if (packed_.empty()) {
      std::memset(zeros + done, repeated_ == 0 ? 1 : 0, taken);
      ones -= repeated_ == 0 ? taken : 0;
    } else {
      std::size_t i = 0;
      for (; i + kWordBytes <= taken; i += kWordBytes) {
        const std::uint64_t bytes = bits_as_bytes(~word_at((index_ + i) / 8) >> index_ % 8);
        std::memcpy(zeros + done + i, &bytes, kWordBytes);
        ones -= bytes * kEachByte >> 56;
      }
      for (; i < taken; ++i) ones -= zeros[done + i] = packed_value(index_ + i) == 0 ? 1 : 0;
    }
    consume(taken);
    done += taken;
  }
  return ones;
}

}  // namespace weir
