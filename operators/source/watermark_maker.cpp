#include <weir/operators/watermark_maker.hpp>

#include <weir/dataflow/operator_profile.hpp>

namespace weir {
namespace {

void read_live(EventTimeOptions& options) {
  if (options.live_out_of_orderness) options.out_of_orderness = std::max(Duration(0), (*options.live_out_of_orderness)());
}

}  // namespace

WatermarkMaker::WatermarkMaker(const EventTimeOptions& options) : options_(options), splits_(options.idle_after) {}
WatermarkMaker::~WatermarkMaker() = default;

void WatermarkMaker::open(OperatorContext& context) {
  read_live(options_);
  ContextOperator::open(context);
  stored_ = &context.state().list<SplitProgress>("progress", ChunkKind::Union);
  emitted_ = &context.state().list<EventTime>("watermark", ChunkKind::Union);
  for (const SplitProgress& progress : *stored_) {
    // Tasks that tracked no splits all stored the empty name: the least of them is safe for each.
    const auto [entry, added] = restored_.emplace(progress.split, progress.greatest);
    if (!added) entry->second = std::min(entry->second, progress.greatest);
  }
  for (const EventTime time : *emitted_) watermark_ = watermark_ ? std::min(*watermark_, time) : time;
  if (const auto all = restored_.find(std::string()); all != restored_.end()) greatest_ = all->second;
  untold_ = watermark_ && *watermark_ != EventTime::min();
  if (untold_ || options_.idle_after) context.wake_at(context.now());
}

Progress WatermarkMaker::on_watermark(EventTime time) {
  // Watermarks from upstream mean nothing here, but the end of time does, and so does the word of a source without splits that it cannot read.
  if (time == EventTime::min() && by_split_ && splits_.all().empty()) end_idleness();
  if (time == EventTime::max()) {
    if (raise(greatest_) || untold_) tell();
    ended_ = true;
    context().emit_watermark(time);
  }
  return Progress::Done;
}

void WatermarkMaker::on_split(const SplitEvent& event) {
  switch (event.kind) {
    case SplitEvent::Kind::Opened: {
      // Raises nothing yet: after a restore the splits that hold the watermark may not all be open.
      know_splits();
      const bool news = event.first != nullptr || splits_.find(*event.split) == nullptr;
      SplitTimes::Entry& split = open_split(*event.split);
      splits_.answer(split, context().now());
      if (event.first) splits_.advance(split, time_of_first(*event.first));
      if (news && restored_.contains(*event.split)) context().wake_at(context().now());
      return end_idleness();
    }
    case SplitEvent::Kind::Closed: splits_.close(*event.split); break;
  }
  if (advance()) tell();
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
  if (raise(greatest_) || untold_) tell();  // now, since a watermark ends idleness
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
  // Silence counts from here: nothing could come before, however long other tasks took to open.
  if (options_.idle_after && !by_split_ && !idle_) splits_.open({}, EventTime::min(), now);
  // A source that has no split open knows better than a timer whether it is idle.
  const bool all_idle = options_.idle_after && splits_.find_idle(now) && !splits_.all().empty();
  if ((all_idle ? raise(greatest_) : advance()) || untold_) tell();
  if (all_idle && !idle_) tell_idle();
  if (options_.idle_after) context().wake_at(now + splits_.ask_every());  // the task polls its source after every timer
  return Progress::Done;
}

void WatermarkMaker::before_snapshot(CheckpointId) {
  stored_->clear();
  if (greatest_ != EventTime::min()) stored_->push_back({std::string(), greatest_});
  for (const auto& [name, split] : splits_.all()) {
    if (!name.empty()) stored_->push_back({name, split.greatest});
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
  untold_ = false;
  idle_ = false;
  context().emit_watermark(*watermark_);
}

void WatermarkMaker::fail_no_time() {
  throw Failure("a record's event time is out of range: the least is " + std::to_string(EventTime::min().ms + 1) + " ms, found " +
                std::to_string(EventTime::min().ms));
}

SplitTimes::Entry& WatermarkMaker::open_split(const std::string& name) {
  const auto stored = restored_.find(name);
  return splits_.open(name, stored == restored_.end() ? EventTime::min() : stored->second, context().now());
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
