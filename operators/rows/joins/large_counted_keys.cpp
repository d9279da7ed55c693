#include <weir/rows/large_counted_keys.hpp>

#include <algorithm>
#include <cstring>
#include <numeric>

#include <weir/base/hash.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {
namespace {

std::string_view counted_row_in(std::string_view position) { return position.substr(sizeof(std::uint32_t)); }

}  // namespace

LargeCountedKeys::LargeCountedKeys(OperatorState& state, const std::string& table, const LargeKeys::Options& options)
    : keys_(state, table,
            {.due =
                 [](std::string_view head) {
                   const std::int64_t time = LargeKeys::struct_in<Head>(head).sweep_at;
                   return is_endless(time) ? RowTable::Due() : time;
                 },
             .is_unused = options.is_unused}),
      probed_(keys_, [this](const ProbedRows::Row& row) -> std::optional<std::string_view> {
        if (LargeKeys::struct_in<Counts>(row.bytes()).until <= expired_until_) return std::nullopt;
        return counted_row_in(row.place.position);
      }) {}

LargeKeys::Place LargeCountedKeys::place_of(Slot large, std::string_view row) {
  position_.clear();
  append_big_endian(position_, static_cast<std::uint32_t>(hash_bytes(row)));
  position_ += row;
  return {large, position_};
}

void LargeCountedKeys::put(const LargeKeys::Place& place, const Counts& counts) {
  keys_.put_row(place, {reinterpret_cast<const char*>(&counts), sizeof counts});
}

void LargeCountedKeys::set_or_remove(Slot large, const Head& head) {
  if (head.rows > 0) keys_.set_head(large, head);
  else keys_.remove(large);
}

void LargeCountedKeys::move_in(const RowKey& key, std::string_view row, const Counts& counts) {
  Slot large = keys_.find(key);
  const Head head = large == kNoSlot ? Head() : keys_.head<Head>(large);
  if (large == kNoSlot) large = keys_.add(key);
  keys_.set_head(large, Head{std::min(head.sweep_at, counts.until), head.rows + 1});
  put(place_of(large, row), counts);
}

bool LargeCountedKeys::change(Slot large, std::string_view row, const Counts& change) {
  const LargeKeys::Place place = place_of(large, row);
  const std::string_view stored = keys_.find_row(place);
  Counts old = stored.empty() ? Counts() : LargeKeys::struct_in<Counts>(stored);
  if (old.until <= expired_until_) old.count = 0;
  auto head = keys_.head<Head>(large);
  if (change.count > 0) {
    put(place, {old.count + 1, change.matches, change.until});
    if (stored.empty()) keys_.set_head(large, Head{head.sweep_at, head.rows + 1});
    return old.count == 0;
  }
  if (old.count > 1) put(place, {old.count - 1, old.matches, old.until});
  if (old.count > 1 || stored.empty()) return false;
  keys_.erase_row(place);  // even an expired row, which a longer time to live would make visible again
  --head.rows;
  set_or_remove(large, head);
  return old.count == 1;
}

bool LargeCountedKeys::has_rows(Slot large) {
  if (expired_until_ == kEarliestTime) return true;
  bool found = false;
  keys_.scan({large, {}}, [&](std::string_view, std::string_view value) {
    found = LargeKeys::struct_in<Counts>(value).until > expired_until_;
    return !found;
  });
  return found;
}

void LargeCountedKeys::set_counts(const JoinMatch& match, const Counts& counts) {
  const ProbedRows::Row& row = probed_.row_of(match);
  std::memcpy(row.value.data(), &counts, sizeof counts);
  probed_.write_back(row);
}

std::optional<std::int64_t> LargeCountedKeys::expire(std::int64_t now) {
  constexpr std::size_t kSweptPerCall = 16'384;  // rows: a few milliseconds
  expired_until_ = std::max(expired_until_, now);
  for (std::size_t swept = 0; swept < kSweptPerCall;) {
    const Slot large = keys_.take_due(now);
    if (large == kNoSlot) break;
    swept += sweep(large);
  }
  return keys_.earliest();
}

/// Returns the number of rows that the key had.
std::size_t LargeCountedKeys::sweep(Slot large) {
  const auto before = keys_.head<Head>(large);
  std::int64_t rows = 0;
  TimeRange expiry{kLatestTime, kEarliestTime};
  keys_.scan({large, {}}, [&](std::string_view position, std::string_view value) {
    const std::int64_t until = LargeKeys::struct_in<Counts>(value).until;
    if (until <= expired_until_) {
      keys_.erase_row({large, position});
    } else {
      ++rows;
      expiry = {std::min(expiry.from, until), std::max(expiry.to, until)};
    }
    return true;
  });
  set_or_remove(large, {std::midpoint(expiry.from, expiry.to), rows});
  return static_cast<std::size_t>(before.rows);
}

void LargeCountedKeys::take_restored(const std::function<void(const RowKey&, std::string_view row, const Counts&)>& visit) {
  keys_.take_restored([&](const RowKey& key, std::string_view position, std::string_view value) {
    visit(key, counted_row_in(position), LargeKeys::struct_in<Counts>(value));
  });
}

}  // namespace weir::rows
