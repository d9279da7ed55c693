#include <weir/dataflow/frequent_keys.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>

namespace weir {
namespace {

constexpr std::uint32_t kRecurs = 4;                // samples; evenly spread keys rarely reach it, so few keys are formatted
constexpr std::uint32_t kMostSamples = 64;          // of one key, so that it is forgotten when it has cooled down
constexpr std::uint32_t kSamplesForShare = 32;      // with fewer, a key that was lucky looks hot
constexpr std::uint32_t kSamplesRemembered = 1024;  // enough to estimate a share within about two points

}  // namespace

std::size_t FrequentKeys::pick(std::size_t records) { return hash_join(0, ++picked_) % records; }

std::string* FrequentKeys::count(std::uint64_t hash) {
  for (Counter& one : counters_) {
    if (++one.samples < kSamplesRemembered) continue;
    one.samples /= 2;
    one.hits /= 2;
  }
  auto counter = std::ranges::find_if(counters_, [&](const Counter& one) { return one.count > 0 && one.key.hash == hash; });
  if (counter == counters_.end()) {
    counter = std::ranges::find(counters_, 0U, &Counter::count);
    if (counter == counters_.end()) {
      for (Counter& one : counters_) --one.count;
      return nullptr;
    }
    *counter = {.key = {hash, {}}, .samples = 1};
  }
  ++counter->hits;
  if (++counter->count > kMostSamples) {
    for (Counter& one : counters_) one.count /= 2;
  }
  return counter->count >= kRecurs && counter->key.text.empty() ? &counter->key.text : nullptr;
}

std::optional<FrequentKey> FrequentKeys::most_frequent() const {
  const Counter& most = *std::ranges::max_element(counters_, {}, &Counter::count);
  if (most.count < kRecurs) return std::nullopt;
  FrequentKey key = most.key;
  if (most.samples >= kSamplesForShare) key.share = std::min(1.0, static_cast<double>(most.hits) / most.samples);
  return key;
}

}  // namespace weir
