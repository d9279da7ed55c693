#include <weir/connectors/joined_values.hpp>

#include <algorithm>

#include <weir/connectors/row_set.hpp>

namespace weir::messaging {

std::size_t JoinedValues::join(Messages messages) {
  constexpr std::size_t kMostBytes = 128 << 10;  // a part of a core's L2 cache
  constexpr std::size_t kPaddingBytes = 256;     // the fast path leaves the lines at the very end of a text
  if (backoff_left_ > 0) {
    --backoff_left_;
    return 0;
  }
  lines_.clear();
  begins_.clear();
  for (const Message& message : messages.first(std::min(messages.size(), kLockstepRows))) {
    if (!message.value || lines_.size() + message.value->size() >= kMostBytes || message.value->find('\n') != std::string_view::npos) break;
    begins_.push_back(lines_.size());
    lines_.append(*message.value).push_back('\n');
  }
  lines_.append(kPaddingBytes, ' ');
  return begins_.size();
}

void JoinedValues::back_off_unless(bool was_worthwhile) {
  constexpr std::size_t kLongestBackoff = 4096;  // messages
  backoff_left_ = backoff_ = was_worthwhile ? 0 : std::min(2 * backoff_ + 1, kLongestBackoff);
}

}  // namespace weir::messaging
