#include <weir/mqtt/topic_filter.hpp>

#include <vector>

#include <weir/base/hash.hpp>

namespace weir::mqtt {
namespace {

constexpr std::uint32_t kMaxSubscriptionId = (1 << 28) - 1;
constexpr std::size_t kMaxTriedPrefixes = 4096;  // twelve levels; each doubles their number

/// Removes the first level. After the last one, which may be empty, `levels` has no value.
std::string_view take_level(std::optional<std::string_view>& levels) {
  const std::string_view all = levels.value_or("");
  const std::size_t slash = all.find('/');
  levels = slash == std::string_view::npos ? std::nullopt : std::optional(all.substr(slash + 1));
  return all.substr(0, slash);
}

}  // namespace

std::string_view without_sharing(std::string_view filter) {
  std::optional rest(filter);
  const std::string_view first = take_level(rest);
  if (first == "$share") take_level(rest);
  else if (first != "$queue" && first != "$exclusive") return filter;
  return rest.value_or(filter);
}

bool filter_matches(std::string_view filter, std::string_view topic) {
  std::optional levels(topic);
  for (std::optional patterns(without_sharing(filter)); patterns;) {
    const std::string_view pattern = take_level(patterns);
    if (pattern == "#") return true;
    if (!levels || (take_level(levels) != pattern && pattern != "+")) return false;
  }
  return !levels;
}

std::uint32_t subscription_id_of(std::string_view filter) {
  return static_cast<std::uint32_t>(hash_bytes(filter) % kMaxSubscriptionId) + 1;
}

std::optional<std::string> find_filter(std::uint32_t subscription_id, std::string_view topic) {
  if (subscription_id_of("#") == subscription_id) return "#";
  std::vector<std::string> prefixes{""};
  for (std::optional levels(topic); levels && prefixes.size() < kMaxTriedPrefixes;) {
    const std::string level(take_level(levels));
    std::vector<std::string> longer;
    for (const std::string& prefix : prefixes) {
      for (const std::string& filter : {prefix + level, prefix + "+"}) {
        if (!levels && subscription_id_of(filter) == subscription_id) return filter;
        if (subscription_id_of(filter + "/#") == subscription_id) return filter + "/#";
        longer.push_back(filter + "/");
      }
    }
    prefixes = std::move(longer);
  }
  return std::nullopt;
}

}  // namespace weir::mqtt
