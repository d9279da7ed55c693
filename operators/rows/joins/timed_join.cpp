#include <weir/rows/timed_join.hpp>

#include <algorithm>
#include <memory>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/join_input.hpp>
#include <weir/rows/join_log.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/probed_rows.hpp>

namespace weir::rows {
namespace {

std::int64_t moved_by(std::int64_t time, std::int64_t distance) { return (EventTime{time} + Duration(distance)).ms; }

/// A window join is an interval join of length 0, in which a row's time is the last millisecond of its window.
class TimedJoin final : public ContextOperator {
 public:
  /// With a zone, the times are window ends.
  TimedJoin(IntervalJoinSpec spec, std::optional<TimeZone> window_zone)
      : spec_(std::move(spec)),
        window_zone_(std::move(window_zone)),
        inputs_{JoinInput(spec_.join, kLeftSide), JoinInput(spec_.join, kRightSide)},
        output_(spec_.join) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    output_.open(context);
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      const JoinLog::Use use{.is_searched_by_time = !window_zone_, .is_read_in_order = emits_unmatched_rows(side)};
      logs_[side] = &JoinLog::declare(context.state(), spec_.join.state_of(side), use);
    }
    if (window_zone_ && context.metrics() != nullptr) context.metrics()->mark_late(kLatePort);
    if (spec_.times && context.metrics() != nullptr) context.metrics()->show_need_of_watermark();
    if (!spec_.times) wake_for_next();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    for (JoinLog* log : logs_) log->catch_up();
    if (!spec_.times) wake_for_next();
  }

  void process(BatchPtr batch, std::uint32_t side) override {
    const RowBatch& in = rows_of(*batch);
    if (!spec_.times) clock_ = std::max(clock_, context().now().ms);
    inputs_[side].assign(in);
    output_.begin(side, in.columns, in.size());
    ProbedRows* const probed = logs_[1 - side]->probed();
    std::size_t row = 0;
    for (std::size_t seen = 0; row < in.size() && seen < kMatchesPerCall && (row == 0 || !context().output_full());) {
      row = find_matches(in, side, row);
      seen += matches_.size();
      output_.test(matches_);
      std::span<const JoinMatch> rest = matches_;
      for (const Probe& probe : probes_) {
        bool has_match = join(side, probe.row, take_matches(rest, probe.row));
        while (probed != nullptr && &probe == &probes_.back() && probed->has_more() && !is_settled(side, has_match)) {
          output_.flush();
          probed->find_more(matches_);
          seen += matches_.size();
          output_.test(matches_);
          has_match |= join(side, probe.row, matches_);
        }
        conclude(side, probe, has_match);
      }
      if (probed != nullptr && probed->ends_step()) {
        output_.flush();
        probed->clear();
      }
    }
    output_.flush();
    if (probed != nullptr) probed->clear();
    if (!spec_.times) wake_for_next();
    if (row < in.size()) context().postpone(std::move(batch), row, side);
  }

  bool makes_watermarks() const override { return delay_ms() > 0; }
  void on_idle() override { context().emit_idle(); }
  /// A window join needs no horizon: whether it drops a row depends only on the watermark of the row's split.
  std::optional<Duration> lateness_horizon() const override {
    if (!spec_.times || window_zone_) return std::nullopt;
    if (emits_unmatched_rows(kLeftSide) || emits_unmatched_rows(kRightSide)) return Duration::max();
    const std::int64_t reach = moved_by(std::max<std::int64_t>(delay_ms(), 0), 1);
    return Duration(moved_by(reach, reach));  // a row this late has no match left, and is not stored
  }

  Progress on_watermark(EventTime time) override {
    if (spec_.times && time != EventTime::min() && expire(time.ms) == Progress::More) return Progress::More;
    if (makes_watermarks()) context().emit_watermark(time == EventTime::max() ? time : time - Duration(delay_ms()));
    return Progress::Done;
  }

  Progress on_processing_time(ProcessingTime now) override {
    clock_ = std::max(clock_, now.ms);
    if (expire(clock_) == Progress::More) return Progress::More;
    wake_for_next();
    return Progress::Done;
  }

 private:
  struct Probe {
    std::uint32_t row;
    std::int64_t time;
  };

  static constexpr std::uint32_t kLatePort = 1;  // only for the metric

  JoinType type() const { return spec_.join.type; }
  std::int64_t delay_ms() const { return spec_.times ? std::max(spec_.wait_ms(kLeftSide), spec_.wait_ms(kRightSide)) : 0; }
  /// Returns true if unmatched rows of a side produce a result when they expire.
  bool emits_unmatched_rows(std::uint32_t side) const { return counts_matches(type(), side) && type() != JoinType::Semi; }

  /// Fills probes_ and matches_ for the rows from `first` on. Returns the index after the last of them.
  std::size_t find_matches(const RowBatch& in, std::uint32_t side, std::size_t first) {
    const JoinInput& input = inputs_[side];
    JoinLog& other = *logs_[1 - side];
    const ProbedRows* const probed = other.probed();
    const auto keys = input.keys_ahead(first);
    logs_[side]->fetch(keys);
    other.prepare(keys);
    probes_.clear();
    matches_.clear();
    const EventTime watermark = std::max(context().watermark(), in.origin.watermark);
    std::size_t late = 0;
    std::int64_t latest = EventTime::max().ms;
    auto row = static_cast<std::uint32_t>(first);
    for (; row < first + keys.size() && matches_.size() < kMatchesPerStep && (probed == nullptr || !probed->ends_step()); ++row) {
      const std::int64_t time = time_of(in, side, row);
      if (window_zone_ && time <= watermark.ms) {
        ++late;
        latest = std::min(latest, time);
        continue;
      }
      if (!input.matches_nothing(row)) {
        if (side == kRightSide && !makes_pairs(type()) && !keep_unless_known(row, time)) continue;
        other.find(input.key(row), {moved_by(time, -spec_.wait_ms(1 - side)), moved_by(time, spec_.wait_ms(side))}, row, matches_);
      }
      probes_.push_back({row, time});
    }
    if (late > 0 && context().metrics() != nullptr) {
      context().metrics()->drop_late(kLatePort, late);
      context().metrics()->count_lateness({latest}, watermark);
    }
    return row;
  }

  std::int64_t time_of(const RowBatch& in, std::uint32_t side, std::uint32_t row) {
    if (!spec_.times) return clock_;
    const std::int64_t time = event_time_at(in.column((*spec_.times)[side]), row);
    if (!window_zone_) return time;
    if (time != last_window_.first) last_window_ = {time, window_zone_->to_later_instant(time - 1)};
    return last_window_.second;
  }

  /// For a semi, anti or mark join: if the key alone decides a match, a second right row with that key is redundant.
  bool keep_unless_known(std::uint32_t row, std::int64_t time) {
    JoinInput& input = inputs_[kRightSide];
    JoinLog& log = *logs_[kRightSide];
    if (spec_.join.condition.is_true()) {
      known_.clear();
      log.prepare({});
      log.find(input.key(row), {}, row, known_);
      if (ProbedRows* const probed = log.probed()) probed->clear();
      if (!known_.empty()) return false;
    }
    log.add(input.key(row), time, input.packed(row));
    return true;
  }

  /// Emits the results for some of a probe's matches. Returns false if there are none.
  bool join(std::uint32_t side, std::uint32_t row, std::span<const JoinMatch> matches) {
    JoinLog& other = *logs_[1 - side];
    if (makes_pairs(type())) {
      for (const JoinMatch& match : matches) {
        if (preserves(type(), 1 - side)) other.mark(match);
        output_.add(row, match.row, 1);
      }
    } else if (side == kRightSide) {
      for (const JoinMatch& match : matches) {
        if (other.mark(match)) output_.add_left(kNoRow, match.row, 1, JoinOutput::Matched::Yes);
      }
    }
    return !matches.empty();
  }

  /// True if the probe is a left row of a semi, anti or mark join whose result can no longer change.
  bool is_settled(std::uint32_t side, bool has_match) const { return !makes_pairs(type()) && side == kLeftSide && has_match; }

  /// Emits the result that depends on whether the probe has any match, and stores the probe.
  void conclude(std::uint32_t side, const Probe& probe, bool has_match) {
    if (!makes_pairs(type()) && side == kRightSide) return;
    if (is_settled(side, has_match)) return output_.add_left(probe.row, {}, 1, JoinOutput::Matched::Yes);
    JoinInput& input = inputs_[side];
    JoinLog& log = *logs_[side];
    if (!input.matches_nothing(probe.row) && probe.time > log.gone_until()) {
      const JoinMatch kept = log.add(input.key(probe.row), probe.time, input.packed(probe.row));
      if (has_match && preserves(type(), side)) log.mark(kept);
    } else if (!has_match && emits_unmatched_rows(side)) {
      output_.add_unmatched(probe.row, {});
    }
  }

  /// Returns the latest time of rows that can no longer match at `now`. Like Flink's, an interval join waits one more millisecond.
  std::int64_t last_passed(std::uint32_t side, std::int64_t now) const {
    return now == kLatestTime || window_zone_ ? now : moved_by(now, -spec_.wait_ms(side) - 1);
  }

  Progress expire(std::int64_t now) {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      const std::int64_t until = last_passed(side, now);
      if (emits_unmatched_rows(side) && emit_unmatched_rows(side, until) == Progress::More) return Progress::More;
      if (logs_[side]->forget(until) == Progress::More) return Progress::More;
    }
    return Progress::Done;
  }

  Progress emit_unmatched_rows(std::uint32_t side, std::int64_t until) {
    output_.begin_with_stored(side);
    std::size_t room = context().batch_records();
    for (; room > 0; --room) {
      const std::optional<JoinMatch> lone = logs_[side]->first_unmarked(until);
      if (!lone) break;
      logs_[side]->mark(*lone);
      output_.add_unmatched(kNoRow, lone->row);
    }
    output_.flush();
    return room == 0 || logs_[side]->has_paused() ? Progress::More : Progress::Done;
  }

  /// For processing time: requests a wake-up when an unmatched row may be due, and periodically while rows are stored.
  void wake_for_next() {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      if (logs_[side]->empty()) continue;
      context().wake_at(context().now() + 1s);
      const std::int64_t first = std::max(logs_[side]->unmarked_from(), logs_[side]->gone_until() + 1);
      if (emits_unmatched_rows(side) && first != kLatestTime) context().wake_at({moved_by(first, spec_.wait_ms(side) + 1)});
    }
  }

  IntervalJoinSpec spec_;
  std::optional<TimeZone> window_zone_;
  std::array<JoinInput, 2> inputs_;
  std::array<JoinLog*, 2> logs_ = {};
  JoinOutput output_;
  std::int64_t clock_ = kEarliestTime;                                      // never decreases
  std::pair<std::int64_t, std::int64_t> last_window_ = {kEarliestTime, 0};  // a cache: the end of the last window, and its last instant

  std::vector<Probe> probes_;
  JoinMatches matches_;
  JoinMatches known_;
};

}  // namespace

OperatorFactory interval_join(IntervalJoinSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<TimedJoin>(spec, std::nullopt); };
}

OperatorFactory window_join(WindowJoinSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<TimedJoin>(IntervalJoinSpec{spec.join, spec.ends}, spec.zone); };
}

}  // namespace weir::rows
