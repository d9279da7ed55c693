// Makes watermarks from the event times of records: "no record at or before this time follows, late ones aside". The least
// time that there is stands for none, so a record that has it fails the task.
//
// A watermark is the greatest time seen less the bound on out-of-orderness, less one millisecond. In a source's task times are tracked
// per split, each from its first record on, and the least of them counts; elsewhere per task.
//
// A split, or without splits the task, that was asked for more and gives nothing for `idle_after` no longer holds the watermark back. Nor
// does a task whose source has no split left. When none holds it, the watermark is that of the split that got furthest, in whatever
// order they fell silent or ended. A split that cannot be read, in an outage or a pause, is not silent: its source tells it as opened again,
// and it holds the watermark like a new one.
//
// The source reads the split that is furthest behind. Where that has nothing for now others get ahead of it: with `max_drift` by no more
// than that, so that what waits downstream for the slow one (an interval join's buffers) stays bounded. Idle splits hold nobody up; a
// quiet one does until `idle_after`, so give both. Tasks, and sources, are not aligned with one another. Only in a source's task;
// elsewhere there are no splits, and it has no effect.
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
  /// In the place of out_of_orderness, to be set while the job runs. When it grows the watermark waits; it never goes back.
  std::optional<Live<Duration>> live_out_of_orderness = {};
  Lateness lateness = Lateness::Automatic;
  /// A record that is further ahead of the clock than this does not move the watermark. It is passed on. Empty: no limit.
  std::optional<Duration> max_future = {};
};

struct SplitProgress {
  std::string split;  // empty: the whole task
  EventTime greatest;
  EventTime pending = EventTime::min();  // as SplitTimes has it
  std::int64_t task = -1;                // that stored it; releases before 0.12 did not say
};
WEIR_LAZY_RECORD(SplitProgress, split, greatest, pending, task);

/// What assigning event times is for records of any type; AssignEventTime does the rest.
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

  /// The split that a batch is from; it has given records now.
  SplitTimes::Entry& split_of(const AnyBatch& batch);
  /// The greatest time of the split's records is `greatest`. True when the watermark rose; tell() then says so.
  bool advance(SplitTimes::Entry& split, EventTime greatest);
  void tell();
  /// The watermark that a record of this time allows.
  EventTime bound(EventTime greatest) const {
    return greatest == EventTime::min() ? greatest : greatest - options_.out_of_orderness - Duration(1);
  }
  /// The first time from `from` on that the greatest before it makes late, or their number. Raises `greatest` by those before it.
  std::size_t find_late(const std::vector<EventTime>& times, std::size_t from, EventTime& greatest) const {
    const std::int64_t allowed = options_.out_of_orderness.count();
    std::int64_t most = greatest.ms;
    for (; from < times.size(); ++from) {
      const std::int64_t time = times[from].ms;
      if (time == EventTime::min().ms) fail_no_time();
      if (Int128{most} - time > allowed) break;  // as bound() has it, without its tests for overflow
      most = std::max(most, time);
    }
    greatest = {most};
    return from;
  }
  /// The least time stands for none.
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
  /// A source has shown that it shares the task. Its splits take the place of the one without a name.
  void know_splits();
  void tell_idle();
  /// Has downstream wait for this task again, if it was told that it is idle.
  void end_idleness();
  /// Raises the watermark to what the active splits allow. True when it rose.
  bool advance();
  /// Raises the watermark to what a record of this time allows, if that is more. True when it rose.
  bool raise(EventTime greatest);

  EventTimeOptions options_;
  bool by_split_ = false;  // it shares the task of a source
  SplitTimes splits_;
  EventTime greatest_ = EventTime::min();  // of all records: how far the watermark may go when no split is active
  /// The progress of splits that are not open, and may be opened here: restored ones, and files that may grow.
  std::map<std::string, SplitProgress> dormant_;
  std::size_t prune_at_ = 0;  // entries of dormant_
  SplitEvent::Input input_ = SplitEvent::Input::SeveralSplits;
  std::string future_record_;  // that moved the watermark far into the future
  bool warned_of_future_ = false;
  bool warned_of_untrusted_ = false;
  std::optional<EventTime> watermark_;
  bool untold_ = false;  // the watermark is that of the run restored from, and nobody was told in this one
  bool ended_ = false;   // the end of time was told
  bool idle_ = false;    // downstream was told so, and has got nothing since
  std::vector<SplitProgress>* stored_ = nullptr;
  std::vector<EventTime>* emitted_ = nullptr;
};

}  // namespace weir
