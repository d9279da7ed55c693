#include <weir/rows/large_log_keys.hpp>

#include <algorithm>

#include <weir/state/big_endian.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kLogTimeSignBit = std::uint64_t{1} << 63U;
constexpr std::uint32_t kJustAdded = 0xfffffffe;  // the number of a match from add()

struct LogPosition {
  std::int64_t time = 0;
  std::uint64_t number = 0;

  static LogPosition of(std::string_view bytes) {
    if (bytes.size() < 2 * sizeof(std::uint64_t)) throw Failure("a row in the state of a join is corrupt");
    const auto time = static_cast<std::int64_t>(take_big_endian<std::uint64_t>(bytes) ^ kLogTimeSignBit);
    return {time, take_big_endian<std::uint64_t>(bytes)};
  }
  void write(std::string& bytes) const {
    bytes.clear();
    append_big_endian(bytes, static_cast<std::uint64_t>(time) ^ kLogTimeSignBit);
    append_big_endian(bytes, number);
  }
  std::string bytes() const {
    std::string written;
    write(written);
    return written;
  }
};

LargeLogKeys::Row log_row_of(std::string_view position, std::string_view value) {
  return {LogPosition::of(position).time, value.front() != 0, value.substr(1)};
}

LargeKeys::Options options_of_large_log(const JoinLog::Use& use) {
  const auto due = [in_order = use.is_read_in_order](std::string_view bytes) {
    const auto head = LargeKeys::struct_in<LargeLogKeys::Head>(bytes);
    const std::int64_t time = in_order ? head.first_time : head.erase_at;
    return is_endless(time) ? RowTable::Due() : time;
  };
  return {.due = due, .form = use.is_read_in_order ? "in order" : ""};
}

}  // namespace

LargeLogKeys::LargeLogKeys(OperatorState& state, const std::string& log, const JoinLog::Use& use)
    : keys_(state, log, options_of_large_log(use)), probed_(keys_, [](const ProbedRows::Row& row) { return row.bytes().substr(1); }) {}

Slot LargeLogKeys::add_key(const RowKey& key, std::int64_t erase_at) {
  const Slot large = keys_.add(key);
  keys_.set_head(large, Head{.erase_at = erase_at});
  return large;
}

JoinMatch LargeLogKeys::add(Slot large, const Row& row) {
  probed_.clear();
  auto head = keys_.head<Head>(large);
  const LogPosition position{row.time, head.next_number++};
  if (row.time < head.first_time) {
    head.first_time = row.time;
    head.first_number = position.number;
  }
  keys_.set_head(large, head);
  added_to_ = large;
  position.write(added_position_);
  added_value_.assign(1, static_cast<char>(row.is_marked)).append(row.packed);
  keys_.put_row({large, added_position_}, added_value_);
  return {.row = {}, .number = kJustAdded};
}

void LargeLogKeys::find(Slot large, TimeRange range, std::uint32_t probe, JoinMatches& found) {
  range.from = std::max(range.from, keys_.head<Head>(large).first_time);  // skips the tombstones of expired rows
  if (range.from > range.to) return;
  const std::string last = range.to == kLatestTime ? "" : LogPosition{range.to, ~std::uint64_t{0}}.bytes();
  probed_.find({large, LogPosition{range.from, 0}.bytes()}, last, probe, found);
}

LargeLogKeys::Row LargeLogKeys::row_of(const JoinMatch& match) const {
  return log_row_of(probed_.row_of(match).place.position, probed_.row_of(match).bytes());
}

bool LargeLogKeys::mark(const JoinMatch& match) {
  if (match.number == kJustAdded) {
    if (std::exchange(added_value_.front(), 1) != 0) return false;
    keys_.put_row({added_to_, added_position_}, added_value_);
    return true;
  }
  const ProbedRows::Row& row = probed_.row_of(match);
  if (std::exchange(row.value.front(), 1) != 0) return false;
  if (probed_.may_be_outdated(row) && keys_.find_row(row.place).front() != 0) return false;
  probed_.write_back(row);
  return true;
}

void LargeLogKeys::take_first(Slot large, const Visit& visit) {
  auto head = keys_.head<Head>(large);
  // A row that has arrived out of order is taken alone, or such rows would draw more and more later ones into the page.
  std::size_t left = head.first_time < head.taken_until ? 1 : kTakenRows;
  erase_first(large, head, [&](const Row& row) {
    if (left == 0) return Verdict::Stop;
    --left;
    head.taken_until = std::max(head.taken_until, row.time);
    visit(keys_.key(large), row);
    return Verdict::Erase;
  });
}

std::size_t LargeLogKeys::erase_until(Slot large, std::int64_t time, std::size_t most) {
  constexpr std::size_t kErasedTogether = 32;  // rows; erasing them costs about as much as starting a scan
  auto head = keys_.head<Head>(large);
  std::size_t erased = 0;
  std::size_t kept = 0;
  erase_first(large, head, [&](const Row& row) {
    head.erase_at = row.time;
    if (row.time > time) return ++kept < kErasedTogether ? Verdict::Keep : Verdict::Stop;
    if (erased == most) return Verdict::Stop;
    ++erased;
    return Verdict::Erase;
  });
  return erased;
}

void LargeLogKeys::erase_first(Slot large, Head& head, const std::function<Verdict(const Row&)>& judge) {
  std::optional<LogPosition> first_kept;
  keys_.scan({large, LogPosition{head.first_time, head.first_number}.bytes()}, [&](std::string_view position, std::string_view value) {
    const Verdict verdict = judge(log_row_of(position, value));
    if (verdict == Verdict::Erase) keys_.erase_row({large, position});
    else if (!first_kept) first_kept = LogPosition::of(position);
    return verdict != Verdict::Stop;
  });
  if (!first_kept) return keys_.remove(large);
  head.first_time = first_kept->time;
  head.first_number = first_kept->number;
  keys_.set_head(large, head);
}

void LargeLogKeys::for_each_restored(const Visit& visit) const {
  keys_.for_each_restored(
      [&](const RowKey& key, std::string_view position, std::string_view value) { visit(key, log_row_of(position, value)); });
}

std::string LargeLogKeys::with_moved_time(std::string_view stored_key, const TimeToLiveChange& change) {
  LogPosition position = LogPosition::of(stored_key.substr(LargeKeys::kPositionOffset));
  position.time = change.moved(position.time);
  const std::string moved = position.bytes();
  return std::string(stored_key).replace(LargeKeys::kPositionOffset, moved.size(), moved);
}

}  // namespace weir::rows
