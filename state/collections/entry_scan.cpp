#include <weir/state/entry_scan.hpp>

#include <algorithm>
#include <utility>

namespace weir {
namespace {

constexpr std::size_t kFirstBlockEntries = 16;  // they take about as long as the seek

/// Returns bytes about halfway between two positions, which are at least `low` and less than `high`. Requires low < high.
std::string position_between(const std::string& low, const std::string& high) {
  const auto digit = [](const std::string& bytes, std::size_t at) {
    return at < bytes.size() ? static_cast<unsigned char>(bytes[at]) : 0U;
  };
  std::string middle(std::max(low.size(), high.size()), '\0');
  unsigned carry = 0;
  for (std::size_t at = middle.size(); at-- > 0; carry >>= 8U) {
    carry += digit(low, at) + digit(high, at);
    middle[at] = static_cast<char>(carry & 0xffU);
  }
  for (char& byte : middle) {
    const unsigned sum = carry << 8U | static_cast<unsigned char>(byte);
    byte = static_cast<char>(sum >> 1U);
    carry = sum & 1U;
  }
  while (middle.size() > low.size() && middle.back() == '\0') middle.pop_back();
  return middle;
}

}  // namespace

/// A backward scan starts with the parts that bisection would make of evenly spread positions, and with the last entry by itself.
EntryScan::EntryScan(OverflowEntries& entries, const StateKey& key, const Bounds& bounds, Order order)
    : entries_(entries), key_(key), order_(order), end_(std::string(bounds.greatest) + '\0') {
  if (bounds.least > bounds.greatest) return;
  parts_.push_back({std::string(bounds.least)});
  if (order != Order::Backward) return;
  for (std::uint64_t left = bounds.entries; left >= kFirstBlockEntries; left /= 2)
    parts_.push_back({position_between(parts_.back().first, end_)});
  parts_.push_back({std::string(bounds.greatest)});
}

EntryScan::Entry EntryScan::entry_of(const Copied& copied) const {
  const std::string_view bytes = std::string_view(bytes_).substr(copied.at);
  return {bytes.substr(0, copied.position_bytes), bytes.substr(copied.position_bytes, copied.value_bytes)};
}

std::optional<EntryScan::Entry> EntryScan::next() {
  while (block_.empty()) {
    if (parts_.empty()) return std::nullopt;
    if (order_ == Order::Backward) read_backward();
    else read_forward();
  }
  const Entry entry = entry_of(block_.back());
  block_.pop_back();
  ++returned_;
  return entry;
}

/// Returns true if the block reaches end_. Otherwise it has at least two entries.
bool EntryScan::read_block(std::string_view first) {
  constexpr std::size_t kMostEntries = 1024;
  constexpr std::size_t kMostBytes = 256 << 10;
  const std::size_t most = order_ == Order::Whole ? kMostEntries : std::clamp(4 * returned_, kFirstBlockEntries, kMostEntries);
  bytes_.clear();
  bool is_full = false;
  entries_.scan(key_, {first, end_}, [&](std::string_view position, std::string_view value) {
    block_.push_back({bytes_.size(), position.size(), value.size()});
    bytes_.append(position).append(value);
    is_full = block_.size() >= most || (block_.size() >= 2 && bytes_.size() >= kMostBytes);
    return !is_full;
  });
  was_empty_ = block_.empty();
  return !is_full;
}

void EntryScan::read_forward() {
  std::string& first = parts_.back().first;
  if (read_block(first)) parts_.clear();
  else first.assign(entry_of(block_.back()).position).push_back('\0');
  std::ranges::reverse(block_);
}

/// Bisection takes eight seeks per byte to close in on positions with a long common prefix, so it alternates with steps of one block.
void EntryScan::read_backward() {
  Part& part = parts_.back();
  if (part.block_end && *part.block_end < end_)
    return parts_.push_back({was_empty_ ? *part.block_end : position_between(*part.block_end, end_)});
  if (part.first >= end_ || read_block(part.first)) {
    end_ = std::move(part.first);
    return parts_.pop_back();
  }
  part.block_end = entry_of(block_.back()).position;
  block_.clear();
}

}  // namespace weir
