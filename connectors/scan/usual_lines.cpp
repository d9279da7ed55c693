#include <weir/connectors/usual_lines.hpp>

#include <weir/connectors/byte_masks.hpp>

namespace weir {

std::span<const std::uint32_t> LineFeeds::find(std::string_view text) {
  std::uint32_t* const end = with_masks(set_, [this, text]<class Masks>(Masks) {
    std::uint32_t* next = feeds_.data();
    for (std::uint32_t from = 0; from + kMaskBytes <= text.size() && next < feeds_.data() + kEnough; from += kMaskBytes) {
      std::uint64_t feeds = Masks::equal(text.data() + from, '\n');
      do {  // once, unless lines are short
        *next = from + static_cast<std::uint32_t>(Masks::lowest(feeds));
        next += feeds != 0 ? 1 : 0;
        feeds &= feeds - 1;
      } while (feeds != 0);
    }
    return next;
  });
  return {feeds_.data(), end};
}

}  // namespace weir
