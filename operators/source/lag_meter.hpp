// Measures the backlog of a source task, and how long its oldest unread record has waited. Most sources report only an amount, so the meter
// samples the end of the input over time: a record arrived when the end first passed it. If a source reports only bytes, the number of
// records is estimated from the average size of those already read.
//
// Pure: one thread, no clock.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>

#include <weir/dataflow/operator_profile.hpp>
#include <weir/operators/task_splits.hpp>

namespace weir {

/// The combined lag of several splits. A quantity that is unknown for one split is unknown for the sum.
class LagSum {
 public:
  void add(const std::string& split, const SplitLag& lag);
  void add(const LagSum& other);

  /// All quantities are unknown if there are no splits.
  const SplitLag& total() const { return total_; }
  bool empty() const { return empty_; }
  /// Returns the split with the largest lag.
  const std::string& split() const { return split_; }

 private:
  void add_total(const SplitLag& lag);

  SplitLag total_;
  bool empty_ = true;
  std::string split_;
  std::uint64_t most_ = 0;
};

class LagMeter {
 public:
  /// Records that a split advanced and yielded `records` records.
  void advance(const SplitPosition& from, const SplitPosition& to, std::size_t records);
  /// Records that every split was polled and had no more data.
  void catch_up(ProcessingTime now) { caught_up_ = now; }

  /// Asks the source for the lag of some splits that are not started or may grow, and adds it to `begun`, the lag of the other splits. With
  /// very many splits, a complete measurement takes several calls.
  std::optional<SourceLag> measure(LagSum begun, const TaskSplits& splits, const AnySource& source, ProcessingTime now);
  std::optional<SourceLag> measure(const LagSum& all, ProcessingTime now);

  /// Mark the period during which the task reads a split.
  void begin(const TaskSplits::Split& split) { begun_.insert(&split); }
  void end(const TaskSplits::Split& split) { begun_.erase(&split); }

 private:
  struct Arrival {
    ProcessingTime at;
    std::uint64_t end = 0;  // in the unit of progress_
  };

  std::optional<std::uint64_t> records_in(std::uint64_t bytes) const;
  Duration waited(std::uint64_t unread, ProcessingTime now);

  std::uint64_t progress_ = 0;  // the sum over all splits, in the unit of their offsets
  std::uint64_t records_ = 0;   // the records read during that progress
  std::deque<Arrival> arrivals_;
  std::optional<ProcessingTime> caught_up_;
  std::set<const TaskSplits::Split*> begun_;
  std::optional<std::string> asked_up_to_;  // in the round that is under way
  LagSum round_;
  std::optional<LagSum> last_round_;
  std::optional<SourceLag> last_;  // the latest measurement
};

}  // namespace weir
