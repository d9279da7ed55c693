// Timers call a function back for a key, in event time (when the watermark reaches them) or in processing time. A
// timer is its key and its time: setting it twice is setting it once. Which timers there are is keyed state; the queue
// that knows the next one is in memory and made anew on restore.
//
// Order: by time; at one time by the key's hash. So it is the same in every run, at every parallelism. Behind sorted() a
// key's timers also fire before its later records, which may be ahead of the watermark.
//
// Firing is in steps. A timer is taken out of the state just before it fires, so that between two steps the state says
// exactly which timers are still to fire. A timer set for a time that has passed fires with the next watermark, or at once
// in processing time. When the input ends, the watermark reaches every event-time timer; processing-time
// timers that are still waiting then never fire. Neither do timers of event time that are set from then on, or one that sets
// itself anew would fire for ever.
#pragma once

#include <limits>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/operators/wake_first.hpp>
#include <weir/state/state_table.hpp>

namespace weir {

inline constexpr const char* kEventTimersTable = "timers:event";
inline constexpr const char* kProcessingTimersTable = "timers:processing";

enum class TimeDomain : std::uint8_t { Event, Processing };

/// What a function's on_timer() is told.
struct Timer {
  TimeDomain domain = TimeDomain::Event;
  std::int64_t ms = 0;

  EventTime event_time() const { return {ms}; }
  ProcessingTime processing_time() const { return {ms}; }
};

/// The timers of one domain. Belongs to one operator.
template <class K>
class TimerQueue {
 public:
  using Due = typename TimerBuckets<K>::Timer;

  void open(OperatorState& state, const std::string& name) {
    const auto prepare = [this](auto& table) {
      table.page_by(PageBy::Key,
                    [](const Scoped<K, std::int64_t>& at, Nothing) { return Dues::at(DueLane::First, at.scope, hash_of(at.key)); });
      table.paging.evicted = [this] { drop_cancelled(); };
    };
    using At = Scoped<K, std::int64_t>;
    timers_ = by_key_ ? &state.table<At, Nothing>(name) : &state.large_table<At, Nothing>(name, prepare);
    timers_->follow([this](const Scoped<K, std::int64_t>& at, Nothing) { enqueue(at); });
  }

  /// Whether it was not set before.
  bool set(const K& key, std::uint64_t hash, std::int64_t ms) {
    if (!timers_->add({key, ms})) return false;
    queue_.push({ms, hash, key});
    if (by_key_) by_key_->emplace(hash, ms);
    return true;
  }

  void cancel(const K& key, std::int64_t ms) {
    if (!timers_->erase({key, ms})) return;
    if (by_key_) by_key_->erase({hash_of(key), ms});
    drop_cancelled();
  }

  /// Starts to load the state of those that are next, and gives the look-ups of their keys: none while some are prepared.
  std::vector<Lookup>& prepare() {
    keys_.clear();
    if (prepared_ > 0) return keys_;
    places_.clear();
    for (const Due& due : queue_.soon(kTogether)) {
      keys_.push_back({due.hash});
      places_.push_back({hash_join(hash_join(0, due.hash), hash_of(due.ms))});  // hash_of(Scoped{due.key, due.ms})
    }
    timers_->locate(places_);
    prepared_ = keys_.size();
    return keys_;
  }
  static constexpr std::size_t kTogether = 32;  // timers that are prepared at once

  /// Takes the first timer at or before `up_to`.
  std::optional<Due> take(std::int64_t up_to) {
    for (auto next = next_to_take(up_to); next && *next <= up_to; next = next_to_take(up_to)) {
      Due due = queue_.pop();
      if (prepared_ > 0) --prepared_;
      if (by_key_) by_key_->erase({due.hash, due.ms});
      if (timers_->erase({due.key, due.ms})) return due;
    }
    return std::nullopt;
  }

  /// Makes take_before() work, at the cost of a second index, and of the timers staying in memory. Call before open().
  void index_by_key() { by_key_.emplace(); }
  /// Takes the first timer of a key before `ms`, and returns its time.
  std::optional<std::int64_t> take_before(const K& key, std::uint64_t hash, std::int64_t ms) {
    auto at = by_key_->lower_bound({hash, std::numeric_limits<std::int64_t>::min()});
    for (; at != by_key_->end() && at->first == hash && at->second < ms; ++at) {
      const std::int64_t due = at->second;
      if (timers_->find({key, due}) == nullptr) continue;
      cancel(key, due);
      return due;
    }
    return std::nullopt;
  }

  /// When the first timer is due, or before it one that was cancelled.
  std::optional<std::int64_t> next() const { return earliest_due(timers_->size() == 0 ? std::nullopt : queue_.next(), *timers_); }

  void clear() {
    while (take(std::numeric_limits<std::int64_t>::max())) {
    }
  }

 private:
  static constexpr std::size_t kSlack = 1024;  // cancelled timers in the queue before it is made anew

  /// Few timers on disk were cancelled, so waking finds the first soon.
  std::optional<std::int64_t> next_to_take(std::int64_t up_to) {
    while (timers_->is_on_disk() && !wake_first(*timers_, queue_, up_to)) {}
    return queue_.next();
  }

  /// And those that have left memory.
  void drop_cancelled() {
    if (queue_.size() > 2 * timers_->size() + kSlack) rebuild();
  }

  void rebuild() {
    queue_ = {};
    if (by_key_) by_key_->clear();
    timers_->for_each([&](const Scoped<K, std::int64_t>& at, Nothing) { enqueue(at); });
  }
  void enqueue(const Scoped<K, std::int64_t>& at) {
    const std::uint64_t hash = hash_of(at.key);
    queue_.push({at.scope, hash, at.key});
    if (by_key_) by_key_->emplace(hash, at.scope);
  }

  StateTable<Scoped<K, std::int64_t>, Nothing>* timers_ = nullptr;
  std::vector<Lookup> keys_;
  std::vector<Lookup> places_;
  std::size_t prepared_ = 0;  // timers that are next
  TimerBuckets<K> queue_;     // may hold cancelled timers, and one twice that was cancelled and set again
  std::optional<std::set<std::pair<std::uint64_t, std::int64_t>>> by_key_;  // the key's hash, then the time
};

/// Both domains of one operator.
template <class K>
class TimerService {
 public:
  void open(OperatorContext& context) {
    context_ = &context;
    event_.open(context.state(), kEventTimersTable);
    processing_.open(context.state(), kProcessingTimersTable);
    wake();
  }

  /// For records that come in order of time: see TimerQueue.
  void index_by_key() { event_.index_by_key(); }
  std::optional<std::int64_t> take_before(const K& key, std::uint64_t hash, EventTime time) {
    return event_.take_before(key, hash, time.ms);
  }

  /// More timers were restored.
  void catch_up() { wake(); }

  void set(const K& key, std::uint64_t hash, EventTime time) {
    if (context_->watermark() != EventTime::max()) event_.set(key, hash, time.ms);
  }
  void set(const K& key, std::uint64_t hash, ProcessingTime time) {
    if (processing_.set(key, hash, time.ms)) context_->wake_at(time);
  }
  void cancel(const K& key, EventTime time) { event_.cancel(key, time.ms); }
  void cancel(const K& key, ProcessingTime time) { processing_.cancel(key, time.ms); }

  ProcessingTime now() const { return context_->now(); }
  bool has_event_timers() const { return event_.next().has_value(); }

  /// Calls call(timer, key, hash) for timers of the domain up to `ms`, as many as there is room for, and now and then before
  /// prepare(lookups) for the keys of those that are next.
  template <class Prepare, class Call>
  Progress fire(TimeDomain domain, std::int64_t ms, Prepare&& prepare, Call&& call) {
    TimerQueue<K>& queue = domain == TimeDomain::Event ? event_ : processing_;
    for (std::size_t fired = 0; fired < kTimersPerStep; ++fired) {
      if (fired % TimerQueue<K>::kTogether == 0) prepare(queue.prepare());
      const auto due = queue.take(ms);
      if (!due) {
        if (domain == TimeDomain::Processing) wake();
        return Progress::Done;
      }
      call(Timer{domain, due->ms}, due->key, due->hash);
      if (context_->output_full()) break;
    }
    return Progress::More;
  }

  /// The input has ended for good: nothing fires in processing time any more.
  void drop_processing_timers() { processing_.clear(); }
  /// The same in steps.
  Progress drop_some_processing_timers() {
    for (std::size_t dropped = 0; dropped < kTimersPerStep; ++dropped) {
      if (!processing_.take(std::numeric_limits<std::int64_t>::max())) return Progress::Done;
    }
    return Progress::More;
  }

 private:
  static constexpr std::size_t kTimersPerStep = 256;  // so that a snapshot in progress and new input get their turn

  void wake() {
    if (const auto next = processing_.next()) context_->wake_at({*next});
  }

  OperatorContext* context_ = nullptr;
  TimerQueue<K> event_;
  TimerQueue<K> processing_;
};

}  // namespace weir
