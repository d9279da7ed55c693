#include <weir/connectors/fast_lines.hpp>

#include <utility>

#include <weir/connectors/byte_masks.hpp>

namespace weir {

std::span<const std::uint32_t> LineFeeds::find(std::string_view text, std::size_t most) {
  constexpr std::size_t kLongLineBytes = 512;  // from here on, a wrong guess for each line costs less than the work for each block
  std::uint32_t* const enough = feeds_.data() + std::min(most, kLockstepRows);
  std::uint32_t* const end = with_masks(set_, [this, text, enough]<class Masks>(Masks) {
    const char* const bytes = text.data();  // these five in registers
    const std::size_t size = std::min<std::size_t>(text.size(), UINT32_MAX);
    std::uint32_t* const last = enough;
    const bool are_long = are_long_;
    std::uint64_t beyond_ascii = 0;
    std::uint32_t* next = feeds_.data();
    for (std::size_t from = 0; from + kMaskBytes <= size && next < last; from += kMaskBytes) {
      if (are_long && beyond_ascii == 0) {
        while (Masks::below_or_equal(bytes + from, 0, 0, '\n') == 0 && from + 2 * kMaskBytes <= size) from += kMaskBytes;
      } else if (are_long) {
        while (Masks::equal(bytes + from, '\n') == 0 && from + 2 * kMaskBytes <= size) from += kMaskBytes;
      }
      std::uint64_t feeds = Masks::equal(bytes + from, '\n');
      beyond_ascii |= Masks::beyond_ascii(bytes + from);
      std::uint32_t* to = std::exchange(next, next + std::popcount(feeds));
      do {  // once, unless lines are short
        *to++ = static_cast<std::uint32_t>(from + Masks::lowest(feeds));
        feeds &= feeds - 1;
      } while (feeds != 0);
    }
    beyond_ascii_ = beyond_ascii;
    return next;
  });
  if (end != feeds_.data()) are_long_ = end[-1] > kLongLineBytes * static_cast<std::size_t>(end - feeds_.data());
  return {feeds_.data(), std::min(end, enough)};
}

}  // namespace weir
