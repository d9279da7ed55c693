#include <weir/parquet/snappy_decoder.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

#include <weir/encoding/varint.hpp>
#include <weir/parquet/bit_runs.hpp>

namespace weir {
namespace {

constexpr std::size_t kShortBytes = 16;      // an element of at most this length is copied in one move
constexpr std::size_t kStretchBytes = 1024;  // of input, whose short elements are decoded without a check of the output's size
constexpr std::size_t kOutputSlack = (kStretchBytes + 1) * kShortBytes;
constexpr std::size_t kMostExpansion = 22;  // a copy of 64 bytes takes 3

[[noreturn]] void refuse_snappy() { throw CorruptPage("a page is not valid Snappy"); }

/// How to decode a short element without a branch on its type. Its `gap` is the offset less the length, which is negative for a copy that
/// overlaps its own output, and for any element that is not short. That of a literal is 0.
struct ShortElement {
  std::int16_t gap_bias = -1;
  std::uint16_t offset_mask = 0;  // for the two bytes after the tag
  std::uint32_t length = 0;
};

constexpr auto kShortElements = [] {
  std::array<ShortElement, 256> elements{};
  for (unsigned tag = 0; tag < elements.size(); ++tag) {
    const unsigned type = tag % 4;
    const unsigned length = type == 1 ? tag / 4 % 8 + 4 : tag / 4 + 1;
    if (length > kShortBytes || type == 3) continue;
    const int high_offset = type == 1 ? static_cast<int>(tag / 32 * 256) : 0;
    elements[tag] = {static_cast<std::int16_t>(type == 0 ? 0 : high_offset - static_cast<int>(length)),
                     static_cast<std::uint16_t>((1U << 8 * type) - 1), length};
  }
  return elements;
}();

/// For each byte, the size of the short element of which it would be the tag. Then only one load lies between two tags.
void find_element_sizes(const std::uint8_t* in, std::size_t size, std::uint8_t* sizes) {
  using Bytes = std::uint8_t __attribute__((vector_size(kShortBytes)));
  for (std::size_t i = 0; i < size; i += kShortBytes) {
    Bytes tags;
    std::memcpy(&tags, in + i, kShortBytes);
    const Bytes types = tags & 3;
    const Bytes found = (types == 0 ? (tags >> 2) + 1 : types) + 1;
    std::memcpy(sizes + i, &found, kShortBytes);
  }
}

template <std::size_t Bytes>
void move_bytes(std::uint8_t* to, const std::uint8_t* from) {
  std::array<std::uint8_t, Bytes> held;
  std::memcpy(held.data(), from, Bytes);
  std::memcpy(to, held.data(), Bytes);
}

/// Writes up to kShortBytes more than `length`.
void copy_earlier_output(std::uint8_t* out, std::size_t offset, std::size_t length) {
  constexpr std::size_t kHalf = kShortBytes / 2;
  std::size_t done = 0;
  if (offset >= kShortBytes) {
    for (; done < length; done += kShortBytes) move_bytes<kShortBytes>(out + done, out + done - offset);
    return;
  }
  if (offset < kHalf) {  // the output repeats at every multiple of the offset
    constexpr std::array<std::uint8_t, kHalf> kMultiples{0, 8, 8, 9, 8, 10, 12, 14};
    for (; done < kHalf; ++done) out[done] = *(out + done - offset);
    offset = kMultiples[offset];
  }
  for (; done < length; done += kHalf) move_bytes<kHalf>(out + done, out + done - offset);
}

struct SnappyBlock {
  struct Place {
    const std::uint8_t* in;
    std::uint8_t* out;
  };

  /// Decodes an element of any kind, with all checks.
  Place decode_element(Place at) const {
    const std::size_t tag = *at.in++;
    const auto take_number = [&](std::size_t bytes) {
      if (static_cast<std::size_t>(in_end - at.in) < bytes) refuse_snappy();
      std::size_t number = 0;
      for (std::size_t i = 0; i < bytes; ++i) number |= std::size_t{*at.in++} << 8 * i;
      return number;
    };
    if (tag % 4 == 0) {
      constexpr std::size_t kMostInTag = 60;
      const auto length = static_cast<std::ptrdiff_t>((tag / 4 < kMostInTag ? tag / 4 : take_number(tag / 4 + 1 - kMostInTag)) + 1);
      if (length > in_end - at.in || length > out_end - at.out) refuse_snappy();
      std::memcpy(at.out, at.in, length);
      return {at.in + length, at.out + length};
    }
    const auto length = static_cast<std::ptrdiff_t>(tag % 4 == 1 ? tag / 4 % 8 + 4 : tag / 4 + 1);
    const std::size_t offset = tag % 4 == 1 ? tag / 32 * 256 + take_number(1) : tag % 4 == 2 ? take_number(2) : take_number(4);
    if (offset == 0 || offset > static_cast<std::size_t>(at.out - out_begin) || length > out_end - at.out) refuse_snappy();
    copy_earlier_output(at.out, offset, length);
    return {at.in, at.out + length};
  }

  /// Decodes the elements that begin in the next `size` bytes. More than kShortBytes of input must follow these, and as much output must
  /// precede them.
  Place decode_stretch(Place at, std::size_t size) const {
    std::array<std::uint8_t, kStretchBytes> sizes;
    const std::uint8_t* const in = at.in;
    const std::uint8_t* const earliest = out_begin + kShortBytes;
    std::uint8_t* out = at.out;
    find_element_sizes(in, size, sizes.data());
    std::size_t next = 0;
    while (next < size) {
      const std::size_t tag = in[next];
      const ShortElement& element = kShortElements[tag];
      std::uint16_t trailer = 0;
      std::memcpy(&trailer, in + next + 1, sizeof trailer);
      const auto gap = static_cast<std::size_t>(std::ptrdiff_t{trailer & element.offset_mask} + element.gap_bias);
      if (gap > static_cast<std::size_t>(out - earliest)) [[unlikely]] {
        const Place after = decode_element({in + next, out});
        next = after.in - in;
        out = after.out;
        continue;
      }
      const std::size_t length = element.length;
      const std::uint8_t* const literal = in + next + 1;
      const std::uint8_t* const earlier = out - length - gap;
      move_bytes<kShortBytes>(out, __builtin_expect_with_probability(tag % 4 == 0, 1, 0.5) != 0 ? literal : earlier);
      out += length;
      next += sizes[next];
    }
    return {in + next, out};
  }

  void decode(const std::uint8_t* in) const {
    Place at{in, out_begin};
    while (at.in < in_end && at.out <= out_end) {
      const auto left = static_cast<std::size_t>(in_end - at.in);
      const bool has_margins = left > 2 * kShortBytes && at.out >= out_begin + kShortBytes;
      at = has_margins ? decode_stretch(at, std::min(left - kShortBytes - 1, kStretchBytes)) : decode_element(at);
    }
    if (at.out != out_end) refuse_snappy();
  }

  const std::uint8_t* in_end;
  std::uint8_t* out_begin;
  std::uint8_t* out_end;  // kOutputSlack bytes follow
};

}  // namespace

std::string_view SnappyDecoder::decompress(std::string_view block) {
  constexpr std::size_t kMostSizeBytes = 5;
  std::string_view elements = block;
  // A page of NULLs may have no bytes at all. A malformed size is refused as too large.
  const std::size_t size = block.empty() ? 0 : read_varint(elements, kMostSizeBytes).value_or(SIZE_MAX);
  if (size > INT32_MAX || size > block.size() * kMostExpansion) refuse_snappy();
  if (capacity_ < size + kOutputSlack) {
    capacity_ = size + size / 8 + kOutputSlack;
    output_ = std::make_unique_for_overwrite<char[]>(capacity_);
  }
  auto* const out = reinterpret_cast<std::uint8_t*>(output_.get());
  const auto* const in = reinterpret_cast<const std::uint8_t*>(elements.data());
  SnappyBlock{in + elements.size(), out, out + size}.decode(in);
  return {output_.get(), size};
}

}  // namespace weir
