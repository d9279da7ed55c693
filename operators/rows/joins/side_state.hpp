// The stored rows of one side of a regular join: a JoinLog if neither they nor their matches are ever retracted, and CountedRows otherwise.
// Not thread-safe.
#pragma once

#include <weir/rows/counted_rows.hpp>
#include <weir/rows/join_log.hpp>
#include <weir/rows/regular_join.hpp>
#include <weir/rows/stored_deadlines.hpp>

namespace weir::rows {

class SideState {
 public:
  void open(OperatorContext& context, const JoinSpec& spec, std::uint32_t side, const Retention& retention) {
    const bool loses_matches = counts_matches(spec.type, side) && spec.sides[1 - side].type->has_signs();
    const bool each_once = !makes_pairs(spec.type) && side == kRightSide;
    const std::string name = spec.state_of(side);
    context_ = &context;
    time_to_live_ = retention.time_to_live;
    if (time_to_live_) context.wake_at(context.now());  // restored rows must expire even without input
    if (spec.sides[side].type->has_signs() || loses_matches || each_once) {
      declare_counted_deadlines(context, name + ", counted", retention.time_to_live);
      counted_.emplace(context.state(), name + ", counted");
    } else if (retention.until && !retention.time_to_live) {
      log_ = &JoinLog::declare(context.state(), name + ", until the watermark", {});
    } else {
      declare_log_deadlines(context, name, retention.time_to_live);
      log_ = &JoinLog::declare(context.state(), name, {});
    }
    probed_ = log_ != nullptr ? log_->probed() : counted_->probed();
  }
  JoinLog* log() const { return log_; }
  CountedRows& counted() { return *counted_; }
  /// Null with state in memory.
  ProbedRows* probed() const { return probed_; }
  bool has_more_matches() const { return probed_ != nullptr && probed_->has_more(); }
  bool ends_step() const { return probed_ != nullptr && probed_->ends_step(); }
  void take_restored() {
    if (counted_) counted_->take_restored();
  }
  /// Erases up to `most` rows whose TTL has passed, and asks the task for the next call.
  void expire(ProcessingTime now, std::size_t most = SIZE_MAX);
  /// The same in a timer's call, which also loads expired rows from disk.
  void expire_some(ProcessingTime now);
  /// The expiry time of a row that arrives now.
  std::int64_t expiry_time() const { return expiry_time_; }

  /// As in CurrentRows.
  std::size_t places();
  CurrentRow row_at(const JoinSpec& spec, std::uint32_t side, std::size_t place);

  bool has_spilled() const { return log_ != nullptr ? log_->has_spilled() : counted_->has_spilled(); }
  /// Returns the row of this key that is now in the place of an earlier match. The rows must not have spilled.
  std::optional<JoinMatch> find_again(const RowKey& key, const JoinMatch& place) const {
    return log_ != nullptr ? log_->find_again(place) : counted_->find_again(key, place.number);
  }
  // Once rows have spilled, only those of large keys have lasting positions.
  /// Returns false if the key has too few rows. No match may be in use.
  bool make_large(const RowKey& key);
  /// Empty if the row has been retracted or has expired.
  std::optional<JoinMatch> find_at(const LargeKeys::Place& place) const;
  std::string_view added_position() const;

  void fetch(std::span<const RowKey> keys) { log_ != nullptr ? log_->fetch(keys) : counted_->fetch(keys); }

  void prepare(std::span<const RowKey> keys) { log_ != nullptr ? log_->prepare(keys) : counted_->prepare(keys); }
  void find(const RowKey& key, std::uint32_t probe, JoinMatches& found) {
    log_ != nullptr ? log_->find(key, {}, probe, found) : counted_->find(key, probe, found);
  }
  std::int64_t count_of(const JoinMatch& match) const { return log_ != nullptr ? 1 : counted_->count_of(match); }
  /// Returns how many matches the row had before. A log only tells whether it had any.
  std::int64_t count_match(const JoinMatch& match, Sign sign) {
    return log_ != nullptr ? (log_->mark(match) ? 0 : 1) : counted_->count_match(match, sign);
  }

 private:
  OperatorContext* context_ = nullptr;
  std::optional<Duration> time_to_live_;
  std::int64_t expiry_time_ = kEarliestTime;
  JoinLog* log_ = nullptr;
  std::optional<CountedRows> counted_;
  ProbedRows* probed_ = nullptr;
};

}  // namespace weir::rows
