// Generates watermarks from the event times of records. A watermark means that only late records at or before its time can follow.
// EventTime::min() means "no time", so a record with that time fails the task.
//
// The watermark is the greatest time seen, minus the out-of-orderness bound, minus one millisecond. In a source task it is tracked per
// split, starting at the split's first record, and the minimum is emitted. Elsewhere it is tracked per task.
//
// A split (or a task without splits) that is polled and yields nothing for `idle_after` becomes idle and no longer holds back the
// watermark, like a task whose source has no splits left. When all are idle, the watermark is that of the most advanced split, regardless
// of the order in which they became idle or ended. A split that is blocked by an outage or a pause is not idle: its source reports it as
// reopened, and it holds back the watermark like a new split.
//
// Watermark alignment: the source reads the split that is furthest behind. While that split has no data, others may get ahead by at most
// `max_drift`, which bounds the state that waits downstream (such as an interval join's buffers). A quiet split blocks the others until
// `idle_after` makes it idle, so set both options. Alignment applies only to the splits of one source task, not across tasks or sources.
//
// With per-split lateness, a batch that has a record behind its own split's watermark carries that watermark: dataflow/late_records.hpp.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/graph/live.hpp>
#include <weir/operators/split_times.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/record/decimal_units.hpp>

namespace weir {

/// Which watermark decides whether a record is late.
enum class Lateness : std::uint8_t {
  Automatic,  // PerSplit if the source is bounded or has one split; otherwise Combined
  PerSplit,   // that of the record's own split just before it: the result does not depend on how fast splits are read
  Combined,   // the minimum over all splits when the record arrives, as in Flink: fewer records are late, but not the same in every run
};

struct EventTimeOptions {
  Duration out_of_orderness{0};             // how far records may lag behind the greatest time seen
  std::optional<Duration> idle_after = {};  // processing time without a record; empty: never idle
  std::optional<Duration> max_drift = {};   // event time by which a split may be ahead of others; empty: any
  /// Replaces out_of_orderness with a value that can change while the job runs. If it grows, the watermark pauses but never decreases.
  std::optional<Live<Duration>> live_out_of_orderness = {};
  Lateness lateness = Lateness::Automatic;
  /// A record that is further ahead of the clock than this does not move the watermark. It is passed on. Empty: no limit.
  std::optional<Duration> max_future = {};
};

struct SplitProgress {
  std::string split;  // empty: the whole task
  EventTime greatest;
  EventTime pending = EventTime::min();  // see SplitTimes
  std::int64_t task = -1;                // the task that stored it; -1 for releases before 0.12
};
WEIR_LAZY_RECORD(SplitProgress, split, greatest, pending, task);

/// The part of event-time assignment that does not depend on the record type. AssignEventTime adds the rest.
class WatermarkMaker : public ContextOperator {
 public:
  explicit WatermarkMaker(const EventTimeOptions& options);
  ~WatermarkMaker() override;

  void open(OperatorContext& context) override;
  bool makes_watermarks() const override { return true; }
  Progress on_watermark(EventTime time) override;
  void on_split(const SplitEvent& event) override;
  std::optional<EventTime> split_time(const std::string& name) override;
  bool wants_split(const std::string& name) override;
  /// No split is open, or nothing comes from upstream.
  void on_idle() override;
  std::string watermark_holder() const override;
  void show_figures() override;
  Progress on_processing_time(ProcessingTime now) override;
  void before_snapshot(CheckpointId checkpoint) override;

 protected:
  virtual EventTime time_of_first(const AnyBatch& batch) const = 0;

  /// Returns the split that a batch came from, and marks it as active.
  SplitTimes::Entry& split_of(const AnyBatch& batch);
  /// Records the greatest time of a split. Returns true if the watermark rose, in which case the caller emits it with tell().
  bool advance(SplitTimes::Entry& split, EventTime greatest);
  void tell();
  /// The watermark that a record of this time allows.
  EventTime bound(EventTime greatest) const {
    return greatest == EventTime::min() ? greatest : greatest - options_.out_of_orderness - Duration(1);
  }
  /// Returns the index of the first late time at or after `from`, or times.size(). Raises `greatest` to the maximum of the times before it.
  std::size_t find_late(const std::vector<EventTime>& times, std::size_t from, EventTime& greatest) const {
    const std::int64_t allowed = options_.out_of_orderness.count();
    std::int64_t most = greatest.ms;
    for (; from < times.size(); ++from) {
      const std::int64_t time = times[from].ms;
      if (time == EventTime::min().ms) fail_no_time();
      if (Int128{most} - time > allowed) break;  // equivalent to bound(), without its overflow checks
      most = std::max(most, time);
    }
    greatest = {most};
    return from;
  }
  /// Throws for a record whose time is EventTime::min(), which means "no time".
  [[noreturn]] static void fail_no_time();

  SplitTimes::Entry* find_split(const std::string& name) { return splits_.find(name); }
  /// Whether a record's own split decides that it is late.
  bool is_late_per_split() const;
  /// Origin::watermark for a late record, when the greatest time before it in its split is this.
  EventTime split_watermark(EventTime greatest) const { return is_late_per_split() ? bound(greatest) : EventTime::min(); }

  /// The latest time that may move the watermark now.
  EventTime latest_trusted() const;
  /// Whether a record of the batch is later than that. Warns of the first such record.
  bool has_untrusted(const AnyBatch& batch);
  /// The batch's times, with those that may not move the watermark replaced by the greatest time before them.
  std::vector<EventTime> trusted_times(const AnyBatch& batch, EventTime greatest) const;
  /// Warns once when a split's greatest time lies far in the future. Bounded input is worth a warning only once it has late records.
  enum class Found : std::uint8_t { NoLateRecord, LateRecord };
  void watch_future(const AnyBatch& batch, EventTime greatest, Found found);
  /// For these warnings: the record's time, and how to find it.
  virtual std::string describe(const AnyBatch& batch, std::size_t record) const;
  /// The name of the option that sets max_future.
  virtual std::string max_future_option() const { return "event_time's .max_future"; }
  /// The name for --drop-state that resets the watermark.
  virtual std::string watermark_state() const { return context().name() + "/watermark"; }

 private:
  void restore_progress();
  void close_split(const std::string& name);
  void prune_dormant();
  SplitTimes::Entry& open_split(const std::string& name);
  /// Switches to per-split tracking once a source is known to run in this task. Its splits replace the unnamed one.
  void know_splits();
  void tell_idle();
  /// Marks the task as active again if it was reported as idle.
  void end_idleness();
  /// Raises the watermark to what the active splits allow. True when it rose.
  bool advance();
  /// Raises the watermark to what a record of this time allows, if that is more. True when it rose.
  bool raise(EventTime greatest);

  EventTimeOptions options_;
  bool by_split_ = false;  // whether a source runs in the same task
  SplitTimes splits_;
  EventTime greatest_ = EventTime::min();  // over all records; it determines the watermark when no split is active
  /// The progress of splits that are not open, and may be opened here: restored ones, and files that may grow.
  std::map<std::string, SplitProgress> dormant_;
  std::size_t prune_at_ = 0;  // entries of dormant_
  SplitEvent::Input input_ = SplitEvent::Input::SeveralSplits;
  std::string future_record_;  // the record that moved the watermark far into the future
  bool warned_of_future_ = false;
  bool warned_of_untrusted_ = false;
  std::optional<EventTime> watermark_;
  bool unemitted_ = false;  // the watermark was restored, and has not been emitted in this run
  bool ended_ = false;      // the final watermark was emitted
  bool idle_ = false;       // idleness was reported downstream, and nothing was emitted since
  std::vector<SplitProgress>* stored_ = nullptr;
  std::vector<EventTime>* emitted_ = nullptr;
};

}  // namespace weir
