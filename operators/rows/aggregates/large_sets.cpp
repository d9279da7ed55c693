#include <weir/rows/large_sets.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/state_disk.hpp>

namespace weir::rows {
namespace {

void append_set_position(std::uint32_t lane, std::string_view value, std::string& out) {
  append_big_endian(out, static_cast<std::uint32_t>(hash_bytes(value)));
  append_big_endian(out, lane);
  out += value;
}

}  // namespace

LargeSets::LargeSets(OperatorState& state, const std::string& table, std::span<const Lane> lanes, RowType::Signs signs)
    : lanes_(lanes),
      appends_(signs == RowType::Signs::None),
      keys_(state, table, {.is_unused = lanes.empty()}),
      budget_(state.scope().disk != nullptr ? &state.scope().disk->memory : nullptr) {}

void LargeSets::fetch(std::span<const RowKey> keys) {
  if (!attached_.empty()) attached_.clear();
  keys_.fetch(keys);
  if (cached_values_ == 0) return;
  constexpr std::size_t kBytesPerValue = 64;  // an entry and its index
  if (!cache_memory_) cache_memory_.emplace(*budget_);
  const std::size_t bytes = 2 * cache_.bytes() + kBytesPerValue * cached_values_;  // a growing buffer is up to half empty
  // The fixed limit leaves room for other tables while this operator gets no input.
  if (cache_memory_->hold(bytes) != Pressure::None || bytes > budget_->limit_bytes() / 2) clear_cache();
}

bool LargeSets::is_cached(Slot large, const Lane& lane, std::string_view value) {
  cached_ = keys_.key(large).bytes;
  append_big_endian(cached_, lane.id);
  const bool is_new = cache_.mark(HashedValue(cached_.append(value)), 1) != 0;
  cached_values_ += is_new ? 1 : 0;
  return !is_new;
}

void LargeSets::clear_cache() {
  const MarkedValues freed = std::exchange(cache_, {});  // an assignment alone would keep the capacity of its string
  cached_values_ = 0;
  if (cache_memory_) cache_memory_->hold(0);
}

bool LargeSets::attach(const RowKey& key, const Bags& bags) {
  const Slot large = keys_.find(key);
  if (large != kNoSlot) attached_[&bags] = large;
  else attached_.erase(&bags);  // an evicted group may have had this address
  return large != kNoSlot;
}

bool LargeSets::are_too_large(const Bags& bags) const {
  constexpr std::size_t kMostBytes = 512;  // loading and rewriting them costs about as much as a few lookups
  std::size_t bytes = 0;
  for (const Lane& lane : lanes_) bytes += lane.bit == 0 ? bags.at(lane).bytes() : 0;
  return bytes > kMostBytes;
}

void LargeSets::move_in(const RowKey& key, const Bags& bags) {
  const Slot large = keys_.add(key);
  for (const Lane& first : lanes_) {
    if (first.bit != 0) continue;  // the lanes of a bag are adjacent, ordered by bit
    bags.at(first).for_each([&](std::string_view value, std::int64_t count, std::uint32_t bit) {
      positions_.clear();
      append_set_position((&first)[bit].id, value, positions_);
      put({large, positions_}, count);
    });
  }
}

void LargeSets::erase(const RowKey& key) {
  const Slot large = keys_.find(key);
  if (large == kNoSlot) return;
  keys_.remove_with_rows(large);
  clear_cache();
}

void LargeSets::put(const LargeKeys::Place& place, std::int64_t count) {
  if (count == 0) keys_.erase_row(place);
  else keys_.put_row(place, {reinterpret_cast<const char*>(&count), sizeof count});
}

void LargeSets::list_wanted(const Lane& lane, const Group* groups, std::span<const HashedValue> values, std::span<Sign> weights) {
  wanted_.clear();
  wanted_index_.clear();
  wanted_by_row_.assign(weights.size(), SlotIndex::kNone);
  positions_.clear();
  for (std::size_t row = 0; row < weights.size(); ++row) {
    const auto group = weights[row] == 0 ? attached_.end() : attached_.find(groups[row].bags);
    if (group == attached_.end()) continue;
    const Slot large = group->second;
    if (appends_ && is_cached(large, lane, values[row].bytes)) {
      weights[row] = 0;
      continue;
    }
    const auto is_same = [&](std::uint32_t at) {
      return wanted_[at].large == large && values[wanted_[at].first_row].bytes == values[row].bytes;
    };
    const auto append = [&] {
      append_set_position(lane.id, values[row].bytes, positions_);
      wanted_.push_back({large, row, positions_.size()});
      return static_cast<std::uint32_t>(wanted_.size() - 1);
    };
    wanted_by_row_[row] = wanted_index_.find_or_add(hash_join(values[row].hash, large), is_same, append).first;
  }
  places_.clear();
  std::size_t begin = 0;
  for (const Wanted& wanted : wanted_) {
    places_.push_back({wanted.large, std::string_view(positions_).substr(begin, wanted.position_end - begin)});
    begin = wanted.position_end;
  }
}

void LargeSets::add(const Lane& lane, const Group* groups, std::span<const HashedValue> values, std::span<Sign> weights) {
  list_wanted(lane, groups, values, weights);
  const std::span<const std::string> stored = keys_.find_rows(places_);
  for (std::size_t i = 0; i < wanted_.size(); ++i) {
    if (!stored[i].empty()) wanted_[i].stored = wanted_[i].count = LargeKeys::struct_in<std::int64_t>(stored[i]);
  }
  for (std::size_t row = 0; row < weights.size(); ++row) {
    if (wanted_by_row_[row] == SlotIndex::kNone) continue;
    std::int64_t& count = wanted_[wanted_by_row_[row]].count;
    const bool was_there = count != 0;
    count = appends_ ? 1 : std::max<std::int64_t>(count + weights[row], 0);
    weights[row] = static_cast<Sign>(static_cast<int>(count != 0) - static_cast<int>(was_there));
  }
  for (std::size_t i = 0; i < wanted_.size(); ++i) {
    if (wanted_[i].count != wanted_[i].stored) put(places_[i], wanted_[i].count);
  }
}

void LargeSets::take_restored(const std::function<void(const RowKey&, const Lane&, std::string_view value, std::int64_t count)>& visit) {
  keys_.take_restored([&](const RowKey& key, std::string_view position, std::string_view count) {
    if (position.size() < 2 * sizeof(std::uint32_t)) throw Failure("the stored values of an aggregate are truncated");
    position.remove_prefix(sizeof(std::uint32_t));
    const auto lane = std::ranges::find(lanes_, take_big_endian<std::uint32_t>(position), &Lane::id);
    if (lane != lanes_.end()) visit(key, *lane, position, LargeKeys::struct_in<std::int64_t>(count));
  });
}

}  // namespace weir::rows
