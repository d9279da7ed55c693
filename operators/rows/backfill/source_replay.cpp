#include <weir/rows/source_replay.hpp>

#include <algorithm>
#include <set>

#include <weir/dataflow/source_limit.hpp>
#include <weir/dataflow/split_control.hpp>
#include <weir/operators/source.hpp>
#include <weir/rows/checkpoint_mark.hpp>
#include <weir/rows/forwarding_operator.hpp>
#include <weir/rows/position_follower.hpp>

namespace weir::rows {

struct SourceReplays::Links {
  std::size_t replays = 0;
  std::mutex mutex;
  std::map<std::pair<std::size_t, std::uint32_t>, PositionLink> all;

  PositionLink& of(std::size_t replay, std::uint32_t task) {
    const std::lock_guard lock(mutex);
    return all[{replay, task}];
  }
};

namespace {

constexpr Duration kCloseBehind{100};          // a replay is close if it has read what the live source had this long ago
constexpr Duration kLongestBarrierDelay{500};  // also the longest pause of the job for a switch that then does not happen
constexpr Duration kReplayLookInterval{5};     // between two searches for a split that the live source already has

[[noreturn]] void fail_for_history(const ReplaySpec& spec, const std::string& what) {
  throw PermanentFailure("the history of " + spec.title + " is incomplete: " + what + "; " + backfill::kRetainedAdvice);
}

void require_beginnings(const TaskSplits& splits, const ReplaySpec& spec) {
  for (const auto& [id, split] : splits.all()) {
    if (spec.needs_all_input && split.record.position.record > 0)
      fail_for_history(spec, id + " begins at offset " + std::to_string(split.record.position.record));
  }
}

bool has_read_all(const ReadResult& result) {
  return result.state != ReadResult::State::More && result.reason == ReadResult::Reason::NothingNew;
}

class ControlledSource : public SourceOperator, public PauseListener, public SourceTransactions, public SplitControl {
 public:
  explicit ControlledSource(std::unique_ptr<Operator> source) : owned_(std::move(source)), source_(dynamic_cast<ReadSplits&>(*owned_)) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    source_.set_control(*this);
    source_.open(context);
  }
  void on_complete(CheckpointId checkpoint) override { source_.on_complete(checkpoint); }
  void on_paused() override { source_.on_paused(); }
  void show_figures() override { source_.show_figures(); }
  SourceConsistency consistency() const override { return source_.consistency(); }

 protected:
  ReadSplits& source() { return source_; }
  TaskSplits& splits() { return source_.task_splits(); }
  OperatorContext& context() { return *context_; }

 private:
  std::unique_ptr<Operator> owned_;
  ReadSplits& source_;
  OperatorContext* context_ = nullptr;
};

class FollowedSource final : public ControlledSource {
 public:
  FollowedSource(std::unique_ptr<Operator> source, std::shared_ptr<SourceReplays::Links> links)
      : ControlledSource(std::move(source)), all_links_(std::move(links)) {}

  void open(OperatorContext& context) override {
    ControlledSource::open(context);
    for (std::size_t replay = 0; replay < all_links_->replays; ++replay) links_.push_back(&all_links_->of(replay, context.task()));
    publish_cut(0);
  }

  Poll poll(std::size_t max_records) override {
    const Poll result = source().poll(max_records);
    if (result.state == Poll::State::End) std::ranges::for_each(links_, &PositionLink::end);
    return result;
  }

  void on_read(const std::string& split, const SplitPosition& reached, const ReadResult& result) override {
    const bool ended = result.state == ReadResult::State::End;
    if (has_read_all(result) && !ended) silent_.insert(split);
    else silent_.erase(split);
    for (PositionLink* link : links_) link->publish(split, {reached, ended ? result : waiting(split)});
  }

  void before_snapshot(CheckpointId checkpoint) override {
    source().before_snapshot(checkpoint);
    publish_cut(checkpoint);
  }

 private:
  /// A split of the replay becomes idle only if the live one does.
  ReadResult waiting(const std::string& split) const {
    return silent_.contains(split) ? ReadResult::nothing_new() : ReadResult::cannot_read();
  }

  void publish_cut(CheckpointId checkpoint) {
    PositionLink::Cut cut{.checkpoint = checkpoint, .lost = splits().lost_input()};
    for (const auto& [id, split] : splits().all()) {
      const SplitRecord& record = split.record;
      if (!split.gone) cut.all[record.split] = {record.position, record.ended ? ReadResult::end() : waiting(record.split)};
      else if (!is_blank(record)) cut.lost = record.split;
    }
    for (PositionLink* link : links_) link->publish(cut);
  }

  std::shared_ptr<SourceReplays::Links> all_links_;
  std::vector<PositionLink*> links_;
  std::set<std::string> silent_;  // the splits whose last read found nothing new
};

/// A source with a rate limit and a progress report.
class HiddenSource : public ControlledSource {
 public:
  HiddenSource(std::unique_ptr<Operator> source, ReplaySpec spec) : ControlledSource(std::move(source)), spec_(std::move(spec)) {}

  void open(OperatorContext& context) override {
    ControlledSource::open(context);
    mark_ = &CheckpointMark::declare(context.state(), backfill::kProgressMark);
    limit_.emplace(spec_.rows_per_second / context.parallelism(), context.now());
  }

 protected:
  const ReplaySpec& spec() const { return spec_; }
  void report(const BackfillProgress& progress) { mark_->set(progress, spec_.title); }
  /// Allows so many rows beyond the limit.
  void grant(std::int64_t rows) { credit_ += static_cast<std::size_t>(std::max<std::int64_t>(rows, 0)); }
  void charge(std::size_t rows) {
    const std::size_t free = std::min(rows, credit_);
    credit_ -= free;
    limit_->read(rows - free);
  }
  Poll limited_poll(std::size_t max_records) {
    const std::size_t allowed = std::min(max_records, limit_->allowed(max_records, context().now()) + credit_);
    return allowed == 0 ? Poll{Poll::State::Wait, limit_->next()} : source().poll(allowed);
  }

 private:
  const ReplaySpec spec_;
  CheckpointMark* mark_ = nullptr;
  std::optional<SourceLimit> limit_;
  std::size_t credit_ = 0;
};

class ReplayedSource final : public HiddenSource, public BarrierDelay {
 public:
  ReplayedSource(std::unique_ptr<Operator> source, ReplaySpec spec, std::shared_ptr<SourceReplays::Links> links, std::size_t number)
      : HiddenSource(std::move(source), std::move(spec)), all_links_(std::move(links)), number_(number) {}

  void open(OperatorContext& context) override {
    HiddenSource::open(context);
    link_ = &all_links_->of(number_, context.task());
    waker_ = context.waker();
    if (!context.state().restored()) require_beginnings(splits(), spec());
    if (!context.state().restored() && spec().ignores_start_option) {
      for (TaskSplits::Split* split : splits().waiting()) split->record.position = {};
    }
    follower_.reset(splits().positions());
  }

  Poll poll(std::size_t max_records) override {
    take_news();
    if (!cut_) return {Poll::State::Wait, {}};
    Poll result = is_close() ? source().poll(max_records) : limited_poll(max_records);
    if (result.state != Poll::State::Wait || !lacks_split()) return result;
    if (context().now() >= look_at_) {
      const ProcessingTime began = context().now();
      splits().look_soon();
      splits().look_if_due();
      look_at_ = context().now() + std::max(kReplayLookInterval, 4 * (context().now() - began));
      return {};
    }
    result.wake_at = std::min(result.wake_at.value_or(look_at_), look_at_);
    return result;
  }

  std::optional<ReadResult> withhold(const std::string& split, const SplitPosition& at) override {
    follower_.reach(split, at);
    const SplitTarget& target = follower_.target(split);
    return at < target.position ? std::nullopt : std::optional(target.at_position);
  }

  /// Positions also count what yields no row, such as blank lines, so the target is approached in halves.
  std::size_t limit(const std::string& split, const SplitPosition& at, std::size_t wanted) override {
    const std::int64_t half = (follower_.target(split).position.record - at.record) / 2;
    return std::min(wanted, static_cast<std::size_t>(std::max<std::int64_t>(half, 1)));
  }

  void on_read(const std::string& split, const SplitPosition& reached, const ReadResult&) override { follower_.reach(split, reached); }
  void on_rows(std::size_t rows) override { charge(rows); }
  bool commits() const override { return false; }

  bool delays(CheckpointId checkpoint) override {
    take_news();
    if (std::exchange(delayed_, checkpoint) != checkpoint) delay_until_ = context().now() + (is_close() ? kLongestBarrierDelay : 0ms);
    if (context().now() >= delay_until_ || (knows_cut(checkpoint) && follower_.behind().empty())) return false;
    context().wake_at(std::min(delay_until_, context().now() + 1ms));  // the news may have come since the last poll
    return true;
  }

  void before_snapshot(CheckpointId checkpoint) override {
    take_news();
    source().before_snapshot(checkpoint);
    require_unlost(splits().lost_input());
    follower_.reset(splits().positions());
    report({knows_cut(checkpoint) && follower_.is_exact(), follower_.reached_rows(), follower_.target_rows()});
    passed_ = checkpoint;
    context().wake_at(context().now());
  }

 private:
  bool knows_cut(CheckpointId checkpoint) const { return cut_ == checkpoint || live_ended_; }
  bool is_close() const { return cut_ && follower_.reached_rows() >= earlier_rows_; }

  void require_unlost(const std::string& lost) const {
    if (spec().needs_all_input && !lost.empty()) fail_for_history(spec(), lost + " was removed or replaced");
  }

  /// True if the live source has found a file, or more of one, that this source has not.
  bool lacks_split() {
    return splits().waiting().empty() && splits().next_look() && std::ranges::any_of(follower_.behind(), [&](const std::string& split) {
             const auto known = splits().all().find(split);
             return known == splits().all().end() || known->second.record.ended;
           });
  }

  void take_news() {
    const PositionLink::News news = link_->take(passed_, waker_);
    const std::int64_t before = follower_.target_rows();
    if (news.cut) require_unlost(news.cut->lost);
    if (news.cut) follower_.reset(news.cut->all);
    for (const auto& [split, target] : news.changed) follower_.aim(split, target);
    live_ended_ = live_ended_ || news.ended;
    if (cut_) grant(follower_.target_rows() - before);
    else earlier_rows_ = recent_rows_ = follower_.target_rows();
    if (news.cut) cut_ = news.cut->checkpoint;
    if (context().now() < sample_at_) return;
    earlier_rows_ = std::exchange(recent_rows_, follower_.target_rows());
    sample_at_ = context().now() + kCloseBehind;
  }

  std::shared_ptr<SourceReplays::Links> all_links_;
  std::size_t number_;
  PositionLink* link_ = nullptr;
  Waker waker_;
  PositionFollower follower_;
  std::optional<CheckpointId> cut_;  // the newest cut of the live source
  CheckpointId passed_ = 0;
  CheckpointId delayed_ = 0;
  bool live_ended_ = false;
  std::int64_t recent_rows_ = 0;  // the target rows at the last two samples
  std::int64_t earlier_rows_ = 0;
  ProcessingTime sample_at_ = {};
  ProcessingTime delay_until_ = {};
  ProcessingTime look_at_ = {};
};

class FirstReading final : public HiddenSource {
 public:
  using HiddenSource::HiddenSource;

  Poll poll(std::size_t max_records) override { return caught_up_ ? source().poll(max_records) : limited_poll(max_records); }

  void on_read(const std::string& split, const SplitPosition&, const ReadResult& result) override {
    if (!caught_up_ && has_read_all(result) && consistency() != SourceConsistency::Copying) read_.insert(split);
  }
  void on_rows(std::size_t rows) override {
    charge(rows);
    rows_ += static_cast<std::int64_t>(rows);
  }
  bool commits() const override { return spec().commits; }

  void before_snapshot(CheckpointId checkpoint) override {
    source().before_snapshot(checkpoint);
    const auto is_read = [&](const auto& known) { return known.second.record.ended || read_.contains(known.second.record.split); };
    caught_up_ = caught_up_ || std::ranges::all_of(splits().all(), is_read);
    report({caught_up_ && consistency() != SourceConsistency::Copying, rows_});
  }

 private:
  std::set<std::string> read_;
  std::int64_t rows_ = 0;
  bool caught_up_ = false;
};

/// The same for a source without splits, which begins with a snapshot: the view of another job.
class FirstSnapshot final : public SourceOperator, public SourceTransactions {
 public:
  FirstSnapshot(std::unique_ptr<Operator> source, ReplaySpec spec) : source_(std::move(source)), spec_(std::move(spec)) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    source_->open(context);
    mark_ = &CheckpointMark::declare(context.state(), backfill::kProgressMark);
    limit_.emplace(spec_.rows_per_second, context.now());
  }

  /// A poll that does not wait counts as a full one.
  Poll poll(std::size_t max_records) override {
    auto& source = dynamic_cast<SourceOperator&>(*source_);
    if (consistency() != SourceConsistency::Copying) return source.poll(max_records);
    const std::size_t allowed = limit_->allowed(max_records, context_->now());
    const Poll result = allowed == 0 ? Poll{Poll::State::Wait, limit_->next()} : source.poll(allowed);
    if (result.state != Poll::State::More) return result;
    limit_->read(allowed);
    rows_ += static_cast<std::int64_t>(allowed);
    return result;
  }

  void before_snapshot(CheckpointId checkpoint) override {
    source_->before_snapshot(checkpoint);
    mark_->set({consistency() != SourceConsistency::Copying, rows_}, spec_.title);
  }
  void on_complete(CheckpointId checkpoint) override { source_->on_complete(checkpoint); }
  SourceConsistency consistency() const override { return dynamic_cast<const SourceTransactions&>(*source_).consistency(); }

 private:
  std::unique_ptr<Operator> source_;
  const ReplaySpec spec_;
  OperatorContext* context_ = nullptr;
  CheckpointMark* mark_ = nullptr;
  std::optional<SourceLimit> limit_;
  std::int64_t rows_ = 0;
};

class ContextWithoutState final : public ForwardingContext {
 public:
  explicit ContextWithoutState(OperatorContext& outer) : ForwardingContext(outer), state_(outer.state().scope()) {}
  OperatorState& state() override { return state_; }

 private:
  OperatorState state_;
};

}  // namespace

SourceReplays::SourceReplays() : links_(std::make_shared<Links>()) {}

OperatorFactory SourceReplays::live(OperatorFactory source) const {
  return [source = std::move(source), links = links_] { return std::make_unique<FollowedSource>(source(), links); };
}

OperatorFactory SourceReplays::replay(OperatorFactory source, ReplaySpec spec) {
  return [source = std::move(source), spec = std::move(spec), links = links_, number = links_->replays++] {
    return std::make_unique<ReplayedSource>(source(), spec, links, number);
  };
}

OperatorFactory first_reading(OperatorFactory source, ReplaySpec spec) {
  return [source = std::move(source), spec = std::move(spec)]() -> std::unique_ptr<Operator> {
    std::unique_ptr<Operator> made = source();
    if (dynamic_cast<ReadSplits*>(made.get()) == nullptr) return std::make_unique<FirstSnapshot>(std::move(made), spec);
    return std::make_unique<FirstReading>(std::move(made), spec);
  };
}

void check_history(const OperatorFactory& source, const ReplaySpec& spec, OperatorContext& context) {
  ContextWithoutState own(context);
  const std::unique_ptr<Operator> opened = source();
  opened->open(own);
  require_beginnings(dynamic_cast<ReadSplits&>(*opened).task_splits(), spec);
}

}  // namespace weir::rows
