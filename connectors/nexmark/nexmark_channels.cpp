#include <weir/connectors/nexmark_channels.hpp>

#include <algorithm>
#include <string>

#include <weir/connectors/java_random.hpp>
#include <weir/connectors/nexmark_texts.hpp>

namespace weir::nexmark_events {
namespace {

constexpr std::array<std::string_view, known_channels> known_names = {"Google", "Facebook", "Baidu", "Apple"};

std::string draw_directories(JavaRandom& random) {
  TextBuffer directories;
  for (int depth = 0; depth < 3; ++depth) {
    directories.append("/");
    directories.append_words(random, 5, '_');
  }
  return std::string(directories.view());
}

std::int64_t reversed(std::int32_t number) {
  std::uint32_t bits = 0;
  for (int i = 0; i < 32; ++i) bits |= ((static_cast<std::uint32_t>(number) >> i) & 1U) << (31 - i);
  const std::int64_t value = static_cast<std::int32_t>(bits);
  return value < 0 ? -value : value;
}

std::vector<Channel> build() {
  std::vector<Channel> all;
  all.reserve(known_channels + numbered_channels);
  for (std::int32_t i = 0; i < known_channels; ++i) {
    JavaRandom random(numbered_channels + i);
    all.emplace_back(known_names[static_cast<std::size_t>(i)], draw_directories(random));
  }
  for (std::int32_t number = 0; number < numbered_channels; ++number) {
    JavaRandom random(number);
    const std::string directories = draw_directories(random);
    all.emplace_back(number, directories, random.next_int(10) > 0 ? std::to_string(reversed(number)) : "");
  }
  return all;
}

}  // namespace

Channel::Channel(std::string_view name, std::string_view directories)
    : name_size_(static_cast<std::uint8_t>(name.size())),
      directories_size_(static_cast<std::uint8_t>(directories.size())),
      rest_size_(page.size()) {
  std::copy(name.begin(), name.end(), id_.begin());
  std::copy(directories.begin(), directories.end(), directories_.begin());
}

Channel::Channel(std::int32_t number, std::string_view directories, std::string_view id) : Channel(id, directories) {
  const std::string digits = std::to_string(number);
  std::copy(digits.begin(), digits.end(), digits_.begin());
  name_size_ = static_cast<std::uint8_t>(prefix.size() + digits.size());
  if (!id.empty()) rest_size_ = static_cast<std::uint8_t>(page_and_id.size() + id.size());
}

const std::vector<Channel>& channels() {
  static const std::vector<Channel> all = build();
  return all;
}

}  // namespace weir::nexmark_events
