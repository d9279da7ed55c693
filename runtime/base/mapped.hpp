// Builds one list from another. C++20 has no std::ranges::to.
#pragma once

#include <cstdint>
#include <functional>
#include <iterator>
#include <type_traits>
#include <vector>

namespace weir {

/// Returns convert(item) for each item, in order. `convert` may be a pointer to a member.
template <class Items, class Convert>
auto mapped(const Items& items, const Convert& convert) {
  std::vector<std::remove_cvref_t<decltype(std::invoke(convert, *std::begin(items)))>> results;
  results.reserve(std::size(items));
  for (const auto& item : items) results.push_back(std::invoke(convert, item));
  return results;
}

/// Returns the keys of a map, in its order.
template <class Map>
std::vector<typename Map::key_type> map_keys(const Map& map) {
  return mapped(map, &Map::value_type::first);
}

/// Returns the values of a map, in its order.
template <class Map>
std::vector<typename Map::mapped_type> map_values(const Map& map) {
  return mapped(map, &Map::value_type::second);
}

/// Returns items[index] for each index.
template <class Item>
std::vector<Item> items_at(const std::vector<Item>& items, const std::vector<std::uint32_t>& indexes) {
  return mapped(indexes, [&](std::uint32_t index) { return items[index]; });
}

}  // namespace weir
