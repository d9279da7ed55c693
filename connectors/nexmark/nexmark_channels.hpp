// Bids come through channels: four that everybody knows and ten thousand others. Each has one url,
// the same in every event, every part and every run, drawn from the channel's number.
//
// Nobody can guess which channel is next, so whoever looks it up waits for the memory. That is why a channel takes 32 bytes, and its texts
// are composed for each bid: all texts together would be a megabyte, which is more than a processor keeps near.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

#include <weir/record/text.hpp>

namespace weir::nexmark_events {

class Channel {
 public:
  /// One that everybody knows; its name has at most 8 characters. Directories are those of its url: "/ab_/cdef/ghi".
  Channel(std::string_view name, std::string_view directories);
  /// One of the others. An empty id is left out of the url.
  Channel(std::int32_t number, std::string_view directories, std::string_view id);

  Text name() const {
    const bool is_known = name_size_ <= prefix.size();
    std::array<char, 16> text{};
    std::memcpy(text.data(), is_known ? id_.data() : prefix.data(), prefix.size());
    std::memcpy(text.data() + prefix.size(), digits_.data(), digits_.size());
    return Text::inside(text.data(), name_size_);
  }

  Text url() const {
    char* const text = Text::room(host.size() + directories_.size() + page_and_id.size() + id_.size());
    std::memcpy(text, host.data(), host.size());
    std::memcpy(text + host.size(), directories_.data(), directories_.size());
    char* const rest = text + host.size() + directories_size_;
    std::memcpy(rest, page_and_id.data(), page_and_id.size());
    std::memcpy(rest + page_and_id.size(), id_.data(), id_.size());
    return Text::written(text, host.size() + directories_size_ + rest_size_);
  }

 private:
  static constexpr std::string_view prefix = "channel-";
  static constexpr std::string_view host = "https://www.nexmark.com";
  static constexpr std::string_view page = "/item.htm?query=1";
  static constexpr std::string_view page_and_id = "/item.htm?query=1&channel_id=";

  std::array<char, 15> directories_{};
  std::array<char, 10> id_{};     // of a channel that everybody knows: its name
  std::array<char, 4> digits_{};  // of its number, behind the prefix
  std::uint8_t name_size_ = 0;
  std::uint8_t directories_size_ = 0;
  std::uint8_t rest_size_ = 0;  // of the url, behind the directories
};
static_assert(sizeof(Channel) == 32);

constexpr std::int32_t known_channels = 4;
constexpr std::int32_t numbered_channels = 10'000;

/// The known ones, then the numbered ones. Built by the first caller; a constant from then on, for every thread.
const std::vector<Channel>& channels();

}  // namespace weir::nexmark_events
