#include <weir/operators/watermark_maker.hpp>

#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/operator_profile.hpp>

namespace weir {
namespace {

constexpr Duration kFarFuture = 24h;                       // more than any time zone is ahead of UTC
constexpr ProcessingTime kEarliestClock{946'684'800'000};  // the year 2000; the clocks of tests begin in 1970
constexpr std::size_t kFewDormant = 64;                    // splits, which are not worth pruning

std::size_t first_after(const AnyBatch& batch, EventTime limit) {
  return static_cast<std::size_t>(std::ranges::find_if(batch.times, [&](EventTime time) { return time > limit; }) - batch.times.begin());
}

void read_live(EventTimeOptions& options) {
  if (options.live_out_of_orderness) options.out_of_orderness = std::max(Duration(0), (*options.live_out_of_orderness)());
}

}  // namespace

WatermarkMaker::WatermarkMaker(const EventTimeOptions& options) : options_(options), splits_(options.idle_after) {}
WatermarkMaker::~WatermarkMaker() = default;

void WatermarkMaker::open(OperatorContext& context) {
  use_monotonic_clock(context);
  read_live(options_);
  ContextOperator::open(context);
  stored_ = &context.state().list<SplitProgress>("progress", ChunkKind::Union);
  emitted_ = &context.state().list<EventTime>("watermark", ChunkKind::Union);
  restore_progress();
  for (const EventTime time : *emitted_) watermark_ = watermark_ ? std::min(*watermark_, time) : time;
  unemitted_ = watermark_ && *watermark_ != EventTime::min();
  if (unemitted_ || options_.idle_after) context.wake_at(context.now());
}

/// The greatest time of each earlier task goes to one task, so that the watermark reaches it when all tasks are idle. A task that tracks no
/// splits begins at the least of these times, since it may now get the records of any earlier task.
void WatermarkMaker::restore_progress() {
  for (const SplitProgress& progress : *stored_) {
    const bool is_of_task = progress.split.empty();
    const auto heir = static_cast<std::uint32_t>(std::max<std::int64_t>(progress.task, 0) % context().parallelism());
    if (is_of_task && heir == context().task()) greatest_ = std::max(greatest_, progress.greatest);
    SplitProgress& known = dormant_.try_emplace(progress.split, progress).first->second;
    known.greatest = is_of_task ? std::min(known.greatest, progress.greatest) : std::max(known.greatest, progress.greatest);
    known.pending = std::max(known.pending, progress.pending);
  }
  if (const auto least = dormant_.find(std::string()); least != dormant_.end()) greatest_ = std::max(greatest_, least->second.greatest);
}

Progress WatermarkMaker::on_watermark(EventTime time) {
  // Upstream watermarks are ignored, except for the final one and for the signal that a source without splits is blocked.
  if (time == EventTime::min() && by_split_ && splits_.all().empty()) end_idleness();
  if (time == EventTime::max()) {
    if (raise(greatest_) || unemitted_) tell();
    ended_ = true;
    context().emit_watermark(time);
  }
  return Progress::Done;
}

void WatermarkMaker::on_split(const SplitEvent& event) {
  switch (event.kind) {
    case SplitEvent::Kind::Opened: {
      // The watermark is not raised yet, because after a restore some splits that hold it back may not be open.
      know_splits();
      input_ = event.input;
      const bool continues = dormant_.contains(*event.split);
      SplitTimes::Entry& split = open_split(*event.split);
      splits_.answer(split, context().now());
      const EventTime first = event.first ? time_of_first(*event.first) : EventTime::min();
      if (first <= latest_trusted()) splits_.advance(split, first);
      if (continues) context().wake_at(context().now());
      return end_idleness();
    }
    case SplitEvent::Kind::Closed: close_split(*event.split); break;
  }
  if (advance()) tell();
}

void WatermarkMaker::close_split(const std::string& name) {
  const SplitTimes::Entry* split = splits_.find(name);
  if (split != nullptr && input_ != SplitEvent::Input::Bounded) dormant_[name] = {name, split->second.greatest};
  splits_.close(name);
  if (dormant_.size() > std::max(prune_at_, kFewDormant)) prune_dormant();
}

/// Drops the progress of closed splits that the task's watermark has passed, since it no longer has any effect.
void WatermarkMaker::prune_dormant() {
  const EventTime watermark = watermark_.value_or(EventTime::min());
  std::erase_if(dormant_, [&](const auto& split) {
    const EventTime reached = std::max(split.second.greatest, split.second.pending);
    return !split.first.empty() && (reached == EventTime::min() || bound(reached) < watermark);
  });
  prune_at_ = 2 * dormant_.size();
}

std::optional<EventTime> WatermarkMaker::split_time(const std::string& name) {
  know_splits();
  const auto* split = splits_.find(name);
  return split ? split->second.greatest : EventTime::min();
}

bool WatermarkMaker::wants_split(const std::string& name) {
  auto* split = splits_.find(name);
  if (!split) return true;
  const auto* slowest = options_.max_drift ? splits_.slowest() : nullptr;
  const bool wanted = !slowest || bound(split->second.greatest) <= bound(slowest->second.greatest) + *options_.max_drift;
  if (wanted) splits_.ask(*split, context().now());
  else SplitTimes::stop_asking(*split);
  if (splits_.overdue(*split)) context().wake_at(context().now());  // by then this read has shown whether there is more
  return wanted;
}

void WatermarkMaker::on_idle() {
  splits_.make_all_idle();
  if (raise(greatest_) || unemitted_) tell();  // emit it now, since a watermark ends idleness
  tell_idle();
}

void WatermarkMaker::know_splits() {
  if (!std::exchange(by_split_, true)) splits_.close({});
}

void WatermarkMaker::tell_idle() {
  idle_ = true;
  context().emit_idle();
}

void WatermarkMaker::end_idleness() {
  if (std::exchange(idle_, false) && !ended_) context().emit_watermark(watermark_.value_or(EventTime::min()));
}

std::string WatermarkMaker::watermark_holder() const {
  const auto* holder = splits_.slowest();
  if (!holder) return {};
  return holder->first.empty() ? "the records of '" + context().name() + "'" : "split " + holder->first;
}

void WatermarkMaker::show_figures() {
  const auto known = [](EventTime time) { return time == EventTime::min() ? std::nullopt : std::optional(time.ms); };
  EventTimeFigures figures{.newest_ms = known(greatest_), .out_of_orderness_ms = options_.out_of_orderness.count()};
  if (options_.idle_after) figures.idle_after_ms = options_.idle_after->count();
  if (const auto* holder = ended_ ? nullptr : splits_.slowest()) {
    figures.split = holder->first;
    figures.silent_ms = std::max(Duration(0), context().now() - holder->second.heard).count();
    figures.greatest_ms = known(holder->second.greatest);
  }
  for (const auto& [name, split] : splits_.all()) {
    figures.splits += name.empty() ? 0 : 1;
    figures.idle_splits += !name.empty() && split.idle ? 1 : 0;
  }
  if (OperatorMetrics* metrics = context().metrics()) metrics->show([&](OperatorProfile& profile) { profile.event_time = figures; });
}

Progress WatermarkMaker::on_processing_time(ProcessingTime now) {
  // The idle timeout starts here, because no record could arrive while other tasks were still opening.
  if (options_.idle_after && !by_split_ && !idle_) splits_.open({}, EventTime::min(), now);
  // A source that has no split open knows better than a timer whether it is idle.
  const bool all_idle = options_.idle_after && splits_.find_idle(now) && !splits_.all().empty();
  if ((all_idle ? raise(greatest_) : advance()) || unemitted_) tell();
  if (all_idle && !idle_) tell_idle();
  if (options_.idle_after) context().wake_at(now + splits_.ask_every());  // the task polls its source after every timer
  return Progress::Done;
}

void WatermarkMaker::before_snapshot(CheckpointId) {
  stored_->clear();
  const std::int64_t task = context().task();
  if (greatest_ != EventTime::min()) stored_->push_back({std::string(), greatest_, EventTime::min(), task});
  for (const auto& [name, split] : splits_.all()) {
    if (!name.empty()) stored_->push_back({name, split.greatest, split.pending, task});
  }
  prune_dormant();
  for (const auto& [name, split] : dormant_) {
    if (!name.empty()) stored_->push_back({name, split.greatest, split.pending, task});
  }
  emitted_->clear();
  emitted_->push_back(watermark_.value_or(EventTime::min()));
}

SplitTimes::Entry& WatermarkMaker::split_of(const AnyBatch& batch) {
  read_live(options_);
  SplitTimes::Entry& split = open_split(by_split_ && batch.origin.split ? *batch.origin.split : std::string());
  split.second.heard = context().now();
  splits_.answer(split, split.second.heard);
  idle_ = false;
  return split;
}

bool WatermarkMaker::advance(SplitTimes::Entry& split, EventTime greatest) {
  splits_.advance(split, greatest);
  greatest_ = std::max(greatest_, greatest);
  return advance();
}

void WatermarkMaker::tell() {
  unemitted_ = false;
  idle_ = false;
  context().emit_watermark(*watermark_);
}

void WatermarkMaker::fail_no_time() {
  throw Failure("a record's event time is out of range: the least is " + std::to_string(EventTime::min().ms + 1) + " ms, found " +
                std::to_string(EventTime::min().ms));
}

SplitTimes::Entry& WatermarkMaker::open_split(const std::string& name) {
  const auto dormant = dormant_.extract(name);
  SplitTimes::Entry& split = splits_.open(name, EventTime::min(), context().now());
  if (!dormant) return split;
  splits_.advance(split, dormant.mapped().greatest);
  split.second.pending = dormant.mapped().pending;
  return split;
}

bool WatermarkMaker::is_late_per_split() const {
  if (options_.lateness != Lateness::Automatic) return options_.lateness == Lateness::PerSplit;
  return input_ != SplitEvent::Input::SeveralSplits;
}

EventTime WatermarkMaker::latest_trusted() const {
  return options_.max_future ? EventTime{wall_time(context()).ms} + *options_.max_future : EventTime::max();
}

bool WatermarkMaker::has_untrusted(const AnyBatch& batch) {
  if (!options_.max_future) return false;
  const std::size_t record = first_after(batch, latest_trusted());
  if (record == batch.size()) return false;
  if (!std::exchange(warned_of_untrusted_, true)) {
    warn(context().name(), "the watermark ignores timestamps that are further in the future than " + max_future_option() +
                               " allows. The first is " + describe(batch, record));
  }
  return true;
}

std::vector<EventTime> WatermarkMaker::trusted_times(const AnyBatch& batch, EventTime greatest) const {
  const EventTime limit = latest_trusted();
  greatest = std::max(greatest, EventTime::min() + Duration(1));
  std::vector<EventTime> times = batch.times;
  for (EventTime& time : times) {
    if (time > limit) time = greatest;
    else greatest = std::max(greatest, time);
  }
  return times;
}

void WatermarkMaker::watch_future(const AnyBatch& batch, EventTime greatest, Found found) {
  const ProcessingTime now = wall_time(context());
  const EventTime far = EventTime{now.ms} + kFarFuture;
  if (greatest <= far || warned_of_future_ || now < kEarliestClock) return;
  if (const std::size_t record = first_after(batch, far); future_record_.empty() && record < batch.size())
    future_record_ = describe(batch, record);
  if (found == Found::NoLateRecord && input_ == SplitEvent::Input::Bounded) return;
  warned_of_future_ = true;
  warn(context().name(), "the watermark is far in the future, at " + to_text(bound(greatest)) +
                             ", so records with ordinary timestamps are late. Set " + max_future_option() +
                             " to ignore such timestamps, and resume with --drop-state '" + watermark_state() +
                             "' to reset the watermark and keep all other state. " +
                             (future_record_.empty() ? "It was restored from a checkpoint" : "It was moved by " + future_record_));
}

std::string WatermarkMaker::describe(const AnyBatch& batch, std::size_t record) const {
  return to_text(batch.times[record]) + (record == 0 ? ", at " : ", at or after ") + to_text(batch.origin);
}

bool WatermarkMaker::advance() {
  const auto* holder = splits_.slowest();
  return holder && raise(holder->second.greatest);
}

bool WatermarkMaker::raise(EventTime greatest) {
  const EventTime allowed = bound(greatest);
  if (ended_ || allowed == EventTime::min() || (watermark_ && allowed <= *watermark_)) return false;
  watermark_ = allowed;
  return true;
}

}  // namespace weir
