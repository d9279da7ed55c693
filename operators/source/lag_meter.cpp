#include <weir/operators/lag_meter.hpp>

#include <algorithm>
#include <utility>

namespace weir {
namespace {

constexpr std::size_t kSplitsAskedForLag = 256;  // per call; takes about a millisecond for files
constexpr std::size_t kMostArrivals = 512;       // at this size, every second sample is dropped

std::uint64_t amount_of(const SplitLag& lag) { return lag.records.value_or(lag.bytes.value_or(0)); }

}  // namespace

void LagSum::add(const std::string& split, const SplitLag& lag) {
  add_total(lag);
  if (amount_of(lag) <= most_) return;
  most_ = amount_of(lag);
  split_ = split;
}

void LagSum::add(const LagSum& other) {
  if (other.empty_) return;
  add_total(other.total_);
  if (other.most_ <= most_) return;
  most_ = other.most_;
  split_ = other.split_;
}

void LagSum::add_total(const SplitLag& lag) {
  if (std::exchange(empty_, false)) {
    total_ = lag;
    return;
  }
  const auto sum = [](std::optional<std::uint64_t> a, std::optional<std::uint64_t> b) {
    return a && b ? std::optional(*a + *b) : std::nullopt;
  };
  total_.records = sum(total_.records, lag.records);
  total_.bytes = sum(total_.bytes, lag.bytes);
  total_.overdue = total_.overdue && lag.overdue ? std::optional(std::max(*total_.overdue, *lag.overdue)) : std::nullopt;
  total_.bounded = total_.bounded && lag.bounded;
}

void LagMeter::advance(const SplitPosition& from, const SplitPosition& to, std::size_t records) {
  records_ += records;
  if (to.offset > from.offset) progress_ += static_cast<std::uint64_t>(to.offset) - static_cast<std::uint64_t>(from.offset);
}

std::optional<SourceLag> LagMeter::measure(LagSum begun, const TaskSplits& splits, const AnySource& source, ProcessingTime now) {
  auto next = asked_up_to_ ? splits.all().upper_bound(*asked_up_to_) : splits.all().begin();
  for (std::size_t asked = 0; next != splits.all().end() && asked < kSplitsAskedForLag; ++next, ++asked) {
    const SplitRecord& record = next->second.record;
    asked_up_to_ = next->first;
    if (begun_.contains(&next->second) || (record.ended && !splits.may_grow())) continue;
    const SplitLag lag = source.split_lag_at(record.split, record.position);
    if (lag.known() || !record.ended) round_.add(record.split, lag);
  }
  if (next == splits.all().end()) {
    last_round_ = std::exchange(round_, {});
    asked_up_to_.reset();
  }
  if (!last_round_) return std::nullopt;
  begun.add(*last_round_);
  return measure(begun, now);
}

std::optional<SourceLag> LagMeter::measure(const LagSum& all, ProcessingTime now) {
  if (all.empty()) {  // all input has been read
    arrivals_.clear();
    if (last_ && last_->records) last_->records = 0;
    if (last_ && last_->bytes) last_->bytes = 0;
    if (last_ && last_->seconds) last_->seconds = 0;
    if (last_) last_->split.clear();
    return last_;
  }
  const SplitLag& total = all.total();
  if (!total.known()) return std::nullopt;
  last_ = SourceLag{total.records, total.bytes, {}, total.bounded, all.split()};
  if (!total.records) last_->records = records_in(*total.bytes);
  if (total.overdue || !total.bounded) {
    const Duration time = total.overdue ? *total.overdue : waited(amount_of(total), now);
    last_->seconds = static_cast<double>(std::max(time, Duration(0)).count()) / 1000;
  }
  return last_;
}

std::optional<std::uint64_t> LagMeter::records_in(std::uint64_t bytes) const {
  if (bytes == 0) return 0;
  if (progress_ == 0 || records_ == 0) return std::nullopt;
  return static_cast<std::uint64_t>(static_cast<double>(bytes) * static_cast<double>(records_) / static_cast<double>(progress_));
}

Duration LagMeter::waited(std::uint64_t unread, ProcessingTime now) {
  if (unread == 0) arrivals_.clear();
  while (!arrivals_.empty() && arrivals_.front().end <= progress_) arrivals_.pop_front();
  if (unread == 0) return Duration(0);
  if (arrivals_.empty() || arrivals_.back().end < progress_ + unread) arrivals_.push_back({now, progress_ + unread});
  if (arrivals_.size() > kMostArrivals) {
    for (std::size_t kept = 1; 2 * kept < arrivals_.size(); ++kept) arrivals_[kept] = arrivals_[2 * kept];
    arrivals_.resize((arrivals_.size() + 1) / 2);
  }
  // A remainder that the source could not read yet, such as half a line, does not count as a waiting record.
  return now - std::max(arrivals_.front().at, caught_up_.value_or(arrivals_.front().at));
}

}  // namespace weir
