#include <weir/dataflow/frequent_keys.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>

namespace weir {
namespace {

constexpr std::uint32_t kRecurs = 4;        // samples: keys that are evenly spread seldom get there, so few texts are made
constexpr std::uint32_t kMostSamples = 64;  // of one key, so that it is forgotten when it has cooled down

}  // namespace

std::size_t FrequentKeys::pick(std::size_t records) { return hash_join(0, ++picked_) % records; }

std::string* FrequentKeys::count(std::uint64_t hash) {
  auto counter = std::ranges::find_if(counters_, [&](const Counter& one) { return one.count > 0 && one.key.hash == hash; });
  if (counter == counters_.end()) {
    counter = std::ranges::find(counters_, 0U, &Counter::count);
    if (counter == counters_.end()) {
      for (Counter& one : counters_) --one.count;
      return nullptr;
    }
    counter->key = {hash, {}};
  }
  if (++counter->count > kMostSamples) {
    for (Counter& one : counters_) one.count /= 2;
  }
  return counter->count >= kRecurs && counter->key.text.empty() ? &counter->key.text : nullptr;
}

std::optional<FrequentKey> FrequentKeys::most_frequent() const {
  const Counter& most = *std::ranges::max_element(counters_, {}, &Counter::count);
  return most.count >= kRecurs ? std::optional(most.key) : std::nullopt;
}

}  // namespace weir
