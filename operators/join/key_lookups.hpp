// Keyed operators look up the keys of a batch together, so that what they keep of them is on its way to the cache before the
// first record is processed.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <type_traits>
#include <utility>
#include <vector>

#include <weir/dataflow/records.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/record/hash_each.hpp>
#include <weir/state/entry_slots.hpp>

namespace weir {

/// Calls `use(i, key, lookup)` for every record of a batch, with the table's look-ups prepared.
template <class Table, class T, class KeyOf, class Use>
void for_each_key(const Table& table, const Records<T>& records, const KeyOf& key_of, std::vector<Lookup>& lookups, Use&& use) {
  using K = KeyOfResult<T, KeyOf>;
  constexpr std::size_t kTogether = 256;  // records whose state fits into the core's own cache
  constexpr bool dear = !std::is_reference_v<std::invoke_result_t<const KeyOf&, const T&>> && !std::is_trivially_copyable_v<K>;
  std::vector<K> keys;  // if to make one takes long
  for (std::size_t first = 0; first < records.size(); first += kTogether) {
    const std::size_t count = std::min(records.size() - first, kTogether);
    const auto key = [&](std::size_t i) -> decltype(auto) {
      if constexpr (dear) return std::as_const(keys[i]);
      else return std::invoke(key_of, records[first + i]);
    };
    if constexpr (dear) {
      keys.clear();
      for (std::size_t i = 0; i < count; ++i) keys.push_back(std::invoke(key_of, records[first + i]));
    }
    lookups.resize(count);
    hash_each<K>(count, key, [next = lookups.data()](std::size_t i, std::uint64_t hash) { next[i].hash = hash; });
    table.locate(lookups);
    for (std::size_t i = 0; i < count; ++i) use(first + i, key(i), lookups[i]);
  }
}

}  // namespace weir
