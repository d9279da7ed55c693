// Windows of every kind: sessions, global and count windows, processing time, triggers of one's own, functions that see
// all records. (Tumbling and sliding aggregates in event time with the default trigger have operators of their own, which
// are faster.) A record is put into the panes of its windows; a trigger says when a pane shows its result; timers call
// panes up when the watermark or the clock has come as far.
//
//   pane := (record | trigger timer)* end (late record | trigger timer)* dropped
//
// A pane is dropped when the watermark reaches the window's last instant plus the allowed lateness (processing time: when
// the clock reaches its end). One timer is one step: between steps the state says exactly what is to be done, so firing may
// be interrupted, snapshot and continued anywhere. Port 0: results; other ports: records too late for all their windows.
#pragma once

#include <algorithm>
#include <concepts>
#include <optional>

#include <weir/operators/firing_progress.hpp>
#include <weir/operators/keyed_stream.hpp>
#include <weir/operators/pane_timers.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/operators/wake_first.hpp>
#include <weir/operators/window_assigner.hpp>
#include <weir/operators/window_body.hpp>

namespace weir {

/// How many timers a firing takes before it lets the task look at other things.
constexpr std::size_t kTimerStep = 1024;
/// How many it takes between two looks at whether it may go on: few, since each calls the user's function, which may be slow.
constexpr std::size_t kTimersTogether = 4;

/// All but the reading of batches, which differs between one input and two.
template <class K, class Assigner, class Trigger, class Body, class Out>
class WindowCore : public ContextOperator {
 public:
  WindowCore(Assigner assigner, Trigger trigger, Body body, Duration lateness)
      : body_(std::move(body)), assigner_(std::move(assigner)), trigger_(std::move(trigger)), lateness_(lateness) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    if constexpr (requires { assigner_.grid.to_text(); }) {
      context.state().setting("window", assigner_.grid.to_text(),
                              "open windows keep their bounds, and new windows do not include earlier records");
    }
    if (kEventAligned) declare_lateness(context, lateness_);
    panes_.open(context, {.evicted = [this] { drop_stale_timers(); }, .form = std::to_string(lateness_.count())},
                [this](const Window& window, const PaneState& pane) { return dues_of(window, pane); });
    body_.open(context);
    progress_.open(context);
    out_.open(context);
    panes_.follow([this](const K& key, const Window& window, const Window& id, const PaneState& pane) { enqueue(key, window, id, pane); });
    catch_up();
  }

  bool opens_ahead() const override { return true; }
  void catch_up() override {
    progress_.read();
    if (const auto resumed = progress_.resumed()) watermark_ = reached_ = *resumed;
    wake();
  }

  std::optional<Duration> lateness_horizon() const override {
    if constexpr (!kEventAligned) return std::nullopt;
    else if constexpr (requires { assigner_.grid.size(); })
      return Duration(detail::saturating_add(assigner_.grid.size().count(), lateness_.count()));
    else return Duration::max();
  }

  Progress on_watermark(EventTime watermark) override {
    watermark_ = std::max(watermark_, watermark);
    if (watermark == EventTime::max()) reach_end_of_time();
    else reached_ = std::max(reached_, watermark);
    Progress progress = fire_due(kByWatermark, watermark_.ms, [this](const Item& item) { return on_event_timer(item); });
    if (progress == Progress::Done && kProcessing && watermark == EventTime::max()) {
      // A bounded input is over: what waits for the clock would be lost.
      progress = fire_due(kByClock, kEndOfClock, [this](const Item& item) { return on_processing_timer(item); });
    }
    flush_outputs();
    return progress;
  }

  Progress on_processing_time(ProcessingTime now) override {
    const Progress progress = fire_due(kByClock, now.ms, [&](const Item& item) { return on_processing_timer(item); });
    flush_outputs();
    if (progress == Progress::Done) wake();
    return progress;
  }

  void before_snapshot(CheckpointId) override {
    progress_.save(reached_, 0, kEventAligned ? std::max(dropped_end_, reached_ + Duration(1) - lateness_) : EventTime::min());
  }

 protected:
  /// Adds a record to its windows by put(contents, id). False when it is too late for all of them.
  template <class R, class Put>
  bool offer(const K& key, const R& record, EventTime time, Put&& put) {
    if (kEventAligned && !WindowGrid::placeable(time)) fail_unplaceable(time);
    watermark_ = std::max(watermark_, context().watermark());
    bool late = false;
    bool placed = false;
    const EventTime at = kProcessing ? EventTime{context().now().ms} : time;
    assigner_.each_window(record, at, [&](const Window& window) {
      if (is_over(key, panes_.whole(key, window))) {
        late = true;
        return;
      }
      placed = true;
      const auto pane = panes_.edit(key, window, [&](auto& into, auto& from) { merge(key, into, from); });
      pane.pane->ended = ended(pane.window);
      put(pane.pane->contents, pane.id);
      auto call = call_for(*pane.pane, pane.window, pane.pane->ended);
      react(key, pane, trigger_.on_element(record, time, call), time);
    });
    return placed || !late;
  }

  bool is_on_disk() const { return panes_.table().is_on_disk(); }

  /// On disk: notes the panes that a record is about to be offered to, which fetch_wanted() reads together.
  template <class R>
  void want(const K& key, const R& record, EventTime time) {
    if constexpr (Assigner::kMerging) {
      wanted_.push_back({hash_of(key)});
    } else if (!kEventAligned || WindowGrid::placeable(time)) {
      const EventTime at = kProcessing ? EventTime{context().now().ms} : time;
      assigner_.each_window(record, at, [&](const Window& window) { wanted_.push_back({hash_of(Scoped<K, Window>{key, window})}); });
    }
  }
  void fetch_wanted() {
    panes_.table().fetch_all(wanted_);
    wanted_.clear();
  }

  void flush() {
    flush_outputs();
    wake();
  }

  Body body_;

 private:
  void flush_outputs() {
    out_.flush();
    if constexpr (requires { body_.flush(); }) body_.flush();
  }

  using Contents = typename Body::Contents;
  using TriggerState = typename Trigger::State;
  using PaneState = Pane<Contents, TriggerState>;
  using Panes = std::conditional_t<Assigner::kMerging, SessionPanes<K, PaneState>, FixedPanes<K, PaneState>>;
  using At = PaneAt<PaneState>;
  using Item = typename PaneTimers<K>::Item;

  static constexpr bool kProcessing = Assigner::kTime == WindowTime::Processing;
  static constexpr bool kGlobal = requires(const Assigner& a) { a.default_trigger; };
  static constexpr bool kEventAligned = !kProcessing && !kGlobal;
  static constexpr std::int64_t kEndOfClock = ProcessingTime::max().ms - 1;

  EventTime cleanup_time(const Window& window) const {
    return kEventAligned ? window.last() + lateness_ : EventTime::max();
  }
  bool is_over(const K& key, const Window& window) const {
    return kEventAligned && (cleanup_time(window) <= watermark_ || progress_.has_forgotten(window.end, key));
  }
  bool ended(const Window& window) const {
    return kProcessing ? context().now().ms >= window.end.ms : window.last() <= watermark_;
  }

  TriggerCall<TriggerState> call_for(PaneState& pane, const Window& window, bool has_ended) {
    return {pane.trigger, pane.timers, window, has_ended, watermark_, context().now()};
  }
  Firing<K> firing(const K& key, const At& pane, EventTime time) const {
    return {key, pane.window, pane.id, kGlobal ? time : pane.window.last(), watermark_, context().now()};
  }

  template <class SessionType>
  void merge(const K& key, SessionType& into, SessionType& from) {
    body_.merge(key, into, from);
    into.pane.timers.absorb(from.pane.timers);
    auto call = call_for(into.pane, into.window, ended(into.window));
    trigger_.on_merge(from.pane.trigger, call);
  }

  /// Does what the trigger wants and sets the pane's timers.
  void react(const K& key, const At& pane, TriggerResult result, EventTime time) {
    if (fires(result)) {
      while (body_.fire(firing(key, pane, time), pane.pane->contents, out_) == Progress::More) {
      }
    }
    settle(key, pane, result, time);
  }

  void settle(const K& key, const At& pane, TriggerResult result, EventTime time) {
    if (purges(result)) body_.clear(firing(key, pane, time), pane.pane->contents);
    if (forgettable(*pane.pane)) return panes_.erase(key, pane.id);
    arm(key, pane);
  }

  /// A global window with nothing in it need not be kept for ever.
  bool forgettable(const PaneState& pane) const {
    if constexpr (kGlobal && std::equality_comparable<TriggerState>) {
      return body_.vacant(pane.contents) && pane.timers == WindowTimers() && pane.trigger == TriggerState();
    } else {
      return false;
    }
  }

  void arm(const K& key, const At& at) {
    PaneState& pane = *at.pane;
    if (const EventTime due = event_due(at.window, pane); due.ms < pane.armed_event_ms) {
      pane.armed_event_ms = due.ms;
      event_timers_.add(due.ms, key, at.id);
    }
    if (const ProcessingTime due = processing_due(at.window, pane); due.ms < pane.armed_processing_ms) {
      pane.armed_processing_ms = due.ms;
      processing_timers_.add(due.ms, key, at.id);
    }
  }

  EventTime event_due(const Window& window, const PaneState& pane) const {
    const EventTime due = pane.timers.next_event();
    return kEventAligned ? std::min(due, pane.ended ? cleanup_time(window) : window.last()) : due;
  }
  ProcessingTime processing_due(const Window& window, const PaneState& pane) const {
    const ProcessingTime due = pane.timers.next_processing();
    return kProcessing ? std::min(due, ProcessingTime{window.end.ms}) : due;
  }

  Dues dues_of(const Window& window, const PaneState& pane) const {
    Dues dues;
    const EventTime by_watermark = event_due(window, pane);
    if (by_watermark != EventTime::max() || (kGlobal && !pane.ended)) dues.add(Dues::at(kByWatermark, by_watermark.ms));
    if (const ProcessingTime due = processing_due(window, pane); due != ProcessingTime::max()) dues.add(Dues::at(kByClock, due.ms));
    return dues;
  }

  /// Of a pane that has no entries in the queues.
  void enqueue(const K& key, const Window& window, const Window& id, const PaneState& pane) {
    const std::int64_t event_ms = std::min(event_due(window, pane).ms, pane.armed_event_ms);
    const std::int64_t processing_ms = std::min(processing_due(window, pane).ms, pane.armed_processing_ms);
    if (event_ms != EventTime::max().ms) event_timers_.add(event_ms, key, id);
    if (processing_ms != ProcessingTime::max().ms) processing_timers_.add(processing_ms, key, id);
    if (at_end_of_time_ && !pane.ended) event_timers_.add(EventTime::max().ms, key, id);
  }

  /// Those of panes that have left memory.
  void drop_stale_timers() {
    if (event_timers_.size() + processing_timers_.size() <= 2 * std::max(live_timers_, panes_.table().size()) + kTimerStep) return;
    event_timers_ = {};
    processing_timers_ = {};
    panes_.for_each(
        [this](const K& key, const Window& window, const Window& id, const PaneState& pane) { enqueue(key, window, id, pane); });
    live_timers_ = event_timers_.size() + processing_timers_.size();
  }

  /// Takes the timers up to `limit_ms`, each as one step.
  template <class Take>
  Progress fire_due(DueLane lane, std::int64_t limit_ms, Take&& take) {
    PaneTimers<K>& timers = lane == kByWatermark ? event_timers_ : processing_timers_;
    if (!is_on_disk()) return fire_in_memory(timers, limit_ms, kTimerStep, take);
    // Panes on disk go before later ones in memory. What was woken gets a step whether or not there is room, or it might leave again.
    const HotTable& table = panes_.table();
    const std::optional<DueAt> first = table.next_on_disk(lane);
    if (first && !timers.any_until(std::min(first->time, limit_ms))) table.wake(lane, limit_ms);
    const std::int64_t until = earliest_due(limit_ms, table, lane).value_or(limit_ms);
    const Progress progress = fire_in_memory(timers, until, kTimerStep - 1, take);
    return table.is_due_on_disk(lane, limit_ms) || timers.any_until(limit_ms) ? Progress::More : progress;
  }

  template <class Take>
  Progress fire_in_memory(PaneTimers<K>& timers, std::int64_t limit_ms, std::size_t budget, Take& take) {
    for (; timers.any_until(limit_ms); --budget) {
      if (budget == 0 || (budget % kTimersTogether == 0 && context().output_full())) return Progress::More;
      if (take(timers.front()) == Progress::More) return Progress::More;
    }
    return Progress::Done;
  }

  Progress on_event_timer(const Item& item) {
    const std::int64_t time_ms = event_timers_.next_ms();
    const At at = panes_.find(item.key, item.id);
    const bool stale = !at.pane || (at.pane->armed_event_ms != time_ms && at.pane->armed_event_ms != EventTime::max().ms);
    if (stale || event_due(at.window, *at.pane).ms > time_ms) {  // a session that has grown since: its turn comes later
      event_timers_.pop();
      if (!stale) rearm_event(item.key, at);
      return Progress::Done;
    }
    const EventTime due = event_due(at.window, *at.pane);
    const bool at_end = !at.pane->ended && !kProcessing && due == at.window.last();
    TriggerResult result = TriggerResult::Continue;
    if (at_end || due == at.pane->timers.next_event()) {
      const auto told = tell(item.key, at, at_end, due, [&](auto& call) {
        call.timers.cancel_event_time(due);
        return trigger_.on_event_time(due, call);
      });
      if (!told) return Progress::More;
      result = *told;
    }
    at.pane->ended |= at_end;
    event_timers_.pop();
    if (kEventAligned && due >= cleanup_time(at.window)) {
      drop(item.key, at);
    } else {
      at.pane->armed_event_ms = EventTime::max().ms;
      settle(item.key, at, result, due);
    }
    return Progress::Done;
  }

  Progress on_processing_timer(const Item& item) {
    const std::int64_t time_ms = processing_timers_.next_ms();
    const At at = panes_.find(item.key, item.id);
    const bool stale =
        !at.pane || (at.pane->armed_processing_ms != time_ms && at.pane->armed_processing_ms != ProcessingTime::max().ms);
    if (stale || processing_due(at.window, *at.pane).ms > time_ms) {
      processing_timers_.pop();
      if (!stale) rearm_processing(item.key, at);
      return Progress::Done;
    }
    const ProcessingTime due = processing_due(at.window, *at.pane);
    const bool at_end = kProcessing && due.ms == at.window.end.ms;
    const auto result = tell(item.key, at, at_end, watermark_, [&](auto& call) {
      call.timers.cancel_processing_time(due);
      return trigger_.on_processing_time(due, call);
    });
    if (!result) return Progress::More;
    processing_timers_.pop();
    if (at_end) {
      drop(item.key, at);
    } else {
      at.pane->armed_processing_ms = ProcessingTime::max().ms;
      settle(item.key, at, *result, watermark_);
    }
    return Progress::Done;
  }

  /// Tells the trigger of a time and fires if it wants that. Empty when output has no room for all of it: the pane then waits
  /// for the same time again, and the body goes on where it stopped.
  template <class Call>
  std::optional<TriggerResult> tell(const K& key, const At& at, bool at_end, EventTime time, Call&& trigger) {
    PaneState& pane = *at.pane;
    const TriggerState state = pane.trigger;
    const WindowTimers timers = pane.timers;
    auto call = call_for(pane, at.window, pane.ended || at_end);
    const TriggerResult result = trigger(call);
    if (fires(result) && body_.fire(firing(key, at, time), pane.contents, out_) == Progress::More) {
      pane.trigger = state;
      pane.timers = timers;
      return std::nullopt;
    }
    if (watermark_ == EventTime::max()) keep_known(pane.timers.event, timers.event, time);
    return result;
  }

  /// At the end of time only timers that were set before count: one that sets itself anew would fire for ever.
  static void keep_known(std::vector<EventTime>& timers, const std::vector<EventTime>& known, EventTime fired) {
    std::erase_if(timers, [&](EventTime time) {
      return time == fired || std::find(known.begin(), known.end(), time) == known.end();
    });
  }

  void rearm_event(const K& key, const At& at) {
    at.pane->armed_event_ms = EventTime::max().ms;
    arm(key, at);
  }
  void rearm_processing(const K& key, const At& at) {
    at.pane->armed_processing_ms = ProcessingTime::max().ms;
    arm(key, at);
  }

  void drop(const K& key, const At& at) {
    body_.drop(firing(key, at, watermark_), at.pane->contents);
    dropped_end_ = std::max(dropped_end_, at.window.end);
    panes_.erase(key, at.id);
  }

  /// The end of a global window is the end of time.
  void reach_end_of_time() {
    if (!kGlobal || std::exchange(at_end_of_time_, true)) return;
    panes_.for_each([&](const K& key, const Window&, const Window& id, const PaneState& pane) {
      if (!pane.ended) event_timers_.add(EventTime::max().ms, key, id);
    });
  }

  void wake() {
    const auto in_memory = processing_timers_.empty() ? std::nullopt : std::optional(processing_timers_.next_ms());
    if (const auto next = earliest_due(in_memory, panes_.table(), kByClock)) context().wake_at({*next});
  }

  Assigner assigner_;
  Trigger trigger_;
  Duration lateness_;
  Panes panes_;
  PaneTimers<K> event_timers_;
  PaneTimers<K> processing_timers_;
  std::size_t live_timers_ = 0;  // in both, when they were last made anew
  std::vector<Lookup> wanted_;
  FiringProgress progress_;
  Emitter<Out> out_;
  EventTime watermark_ = EventTime::min();
  EventTime reached_ = EventTime::min();      // the last watermark before the end of time
  EventTime dropped_end_ = EventTime::min();  // the latest end of a pane that was dropped
  bool at_end_of_time_ = false;
};

/// Windows over one stream. Port 1: late records.
template <class T, class KeyOf, class Assigner, class Trigger, class Body, class Out>
class WindowOperator final : public WindowCore<KeyOfResult<T, KeyOf>, Assigner, Trigger, Body, Out> {
 public:
  using K = KeyOfResult<T, KeyOf>;
  using Core = WindowCore<K, Assigner, Trigger, Body, Out>;

  WindowOperator(KeyOf key_of, Assigner assigner, Trigger trigger, Body body, Duration lateness)
      : Core(std::move(assigner), std::move(trigger), std::move(body), lateness), key_of_(std::move(key_of)) {}

  void open(OperatorContext& context) override {
    Core::open(context);
    late_.open_late(context);
  }

  void process(BatchPtr batch, std::uint32_t) override {
    auto& in = batch_of<T>(*batch);
    if (this->is_on_disk()) {
      for (std::size_t i = 0; i < in.records.size(); ++i) this->want(std::invoke(key_of_, in.records[i]), in.records[i], in.times[i]);
      this->fetch_wanted();
    }
    for (std::size_t i = 0; i < in.records.size(); ++i) {
      const T& record = in.records[i];
      const EventTime time = in.times[i];
      const K key = std::invoke(key_of_, record);
      const bool taken = this->offer(key, record, time, [&](auto& contents, const Window& id) {
        this->body_.add(key, id, contents, record, time);
      });
      if (!taken) late_.emit(in.records.take(i), time);
    }
    this->flush();
    late_.flush();
  }

 private:
  KeyOf key_of_;
  Emitter<T> late_{1};
};

}  // namespace weir
