// The operator of find_pattern. Each key has one state entry with the records that wait for the watermark, the partial matches (runs), and
// their records. The entry is erased when it is empty. Timers are derived from the entries and are kept only in memory.
//
// A key's records and time limits are handled one by one in order of time, so its results do not depend on how the watermark moves.
#pragma once

#include <algorithm>
#include <memory>

#include <weir/dataflow/frequent_keys.hpp>
#include <weir/operators/firing_progress.hpp>
#include <weir/operators/key_lookups.hpp>
#include <weir/operators/pattern.hpp>
#include <weir/operators/pattern_matcher.hpp>
#include <weir/operators/pattern_options.hpp>
#include <weir/operators/side_output.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/operators/wake_first.hpp>
#include <weir/record/keep_texts.hpp>

namespace weir::patterns {

template <class T>
struct Waiting {
  EventTime time;
  std::uint64_t arrival = 0;
  T record{};
};
template <class T>
constexpr auto weir_fields(const Waiting<T>*) {
  return std::make_tuple(make_field("time", &Waiting<T>::time), make_field("arrival", &Waiting<T>::arrival),
                         make_field("record", &Waiting<T>::record));
}
template <class T>
constexpr std::string_view weir_record_name(const Waiting<T>*) {
  return "Waiting";
}

template <class T>
struct KeyEntry {
  std::vector<Waiting<T>> waiting;  // a heap, the earliest first
  std::uint64_t arrivals = 0;
  Runs runs;
  std::vector<T> records;

  bool is_empty() const { return waiting.empty() && runs.size() == 0; }
  bool has_timer() const { return !waiting.empty() || runs.deadline != EventTime::max(); }
  EventTime due() const { return waiting.empty() ? runs.deadline : std::min(waiting.front().time, runs.deadline); }
};
template <class T>
constexpr auto weir_fields(const KeyEntry<T>*) {
  return std::make_tuple(make_field("waiting", &KeyEntry<T>::waiting), make_field("arrivals", &KeyEntry<T>::arrivals),
                         make_field("runs", &KeyEntry<T>::runs), make_field("records", &KeyEntry<T>::records));
}
template <class T>
constexpr std::string_view weir_record_name(const KeyEntry<T>*) {
  return "KeyEntry";
}

inline constexpr std::uint32_t kLatePort = 1;

/// The configuration from which every task of the operator is created.
template <class T>
struct Search {
  using Output = std::function<void(const Match<T>&)>;
  using OpenOutput = std::function<Output(SideEmitters&)>;

  Matcher matcher;
  std::vector<typename Pattern<T>::Condition> conditions;
  PatternOptions<T> options;
  OpenOutput matches;
  std::vector<OpenOutput> timeouts = {};
};

template <class T, class KeyOf>
class PatternOperator final : public ContextOperator, private MatcherClient {
 public:
  using K = KeyOfResult<T, KeyOf>;

  PatternOperator(Search<T> search, KeyOf key_of) : search_(std::move(search)), key_of_(std::move(key_of)) {}

  bool opens_ahead() const override { return true; }
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    declare_pattern(context, search_.matcher.outline(), search_.options.time);
    outputs_.open(context);
    matches_ = search_.matches(outputs_);
    for (const auto& open_output : search_.timeouts) timeouts_.push_back(open_output(outputs_));
    late_.open_late(context);
    entries_ = &context.state().large_table<K, KeyEntry<T>>("keys", [this](auto& table) {
      table.page_by(PageBy::Key, [](const K&, const KeyEntry<T>& entry) {
        return entry.has_timer() ? Dues::at(DueLane::First, entry.due().ms) : Dues();
      });
      table.paging.evicted = [this] { drop_stale_timers(); };
    });
    entries_->follow([this](const K& key, const KeyEntry<T>& entry) { set_timer(key, hash_of(key), entry); });
    progress_.open(context);
    wake();
  }
  void catch_up() override {
    progress_.read();
    wake();
  }

  void process(BatchPtr batch, std::uint32_t input) override {
    auto& in = batch_of<T>(*batch);
    std::size_t done = in.records.size();
    if (by_clock()) done = try_at_once(in);
    else
      for_each_key(*entries_, in.records, key_of_, lookups_, [&](std::size_t i, const K& key, const Lookup& at) { hold(in, i, key, at); });
    end_call();
    if (done < in.records.size()) context().postpone(std::move(batch), done, input);
  }

  std::optional<Duration> lateness_horizon() const override { return by_clock() ? std::nullopt : std::optional(Duration(0)); }
  Progress on_watermark(EventTime time) override { return by_clock() ? Progress::Done : fire(time); }
  Progress on_processing_time(ProcessingTime now) override { return by_clock() && !ended_ ? fire(EventTime{now.ms}) : Progress::Done; }
  Progress finish() override {
    ended_ = true;
    if (context().watermark() != EventTime::max() || search_.matcher.outline().skip().how == Skip::None) return Progress::Done;
    std::size_t held = 0;
    entries_->for_each([&](const K&, const KeyEntry<T>& entry) { held += entry.runs.complete.size(); });
    warn_of_held_matches(context().name(), held);
    return Progress::Done;
  }

  /// The end of input releases records that no watermark has reached, and the job may later be resumed, so the progress is stored.
  void before_snapshot(CheckpointId) override { progress_.save(last_tried_, 0, last_tried_ - Duration(1)); }

 private:
  static constexpr std::size_t kMovesPerStep = 256;  // so that a snapshot in progress gets its turn
  static constexpr std::size_t kStaleTimers = 1024;  // the timers are rebuilt when they exceed two per key by this many

  bool by_clock() const { return search_.options.time == TimeDomain::Processing; }

  auto comes_later() const {
    return [&before = search_.options.comes_before](const Waiting<T>& a, const Waiting<T>& b) {
      if (a.time != b.time) return a.time > b.time;
      if (before && before(a.record, b.record)) return false;
      return (before && before(b.record, a.record)) || a.arrival > b.arrival;
    };
  }

  void hold(Batch<T>& in, std::size_t i, const K& key, const Lookup& lookup) {
    const EventTime time = in.times[i];
    if (time == EventTime::min()) throw Failure("find_pattern: a record has no event time; call .event_time(...) first");
    if (time <= context().watermark() || progress_.has_forgotten(time, key)) return late_.emit(in.records.take(i), time);
    KeyEntry<T>& entry = entries_->edit(key, lookup);
    if (!entry.has_timer() || time < entry.due()) timers_.push({time.ms, lookup.hash, key});
    entry.waiting.push_back({time, entry.arrivals++, in.records.take(i)});
    keep_texts(entry.waiting.back().record);
    std::push_heap(entry.waiting.begin(), entry.waiting.end(), comes_later());
  }

  /// Processes records on arrival (processing time). Returns how many were processed before the output was full.
  std::size_t try_at_once(Batch<T>& in) {
    const EventTime now{context().now().ms};
    for (std::size_t i = 0; i < in.records.size(); ++i) {
      if (std::exchange(emitted_, false) && i > 0 && context().output_full()) return i;
      const K key = std::invoke(key_of_, in.records[i]);
      const std::uint64_t hash = hash_of(key);
      entry_ = &entries_->edit(key, hash);
      const EventTime due = entry_->due();
      while (entry_->runs.deadline <= now) lapse();
      T record = in.records.take(i);
      keep_texts(record);
      try_record(key, std::move(record), now);
      if (entry_->is_empty()) entries_->erase(key, hash);
      else if (entry_->due() != due) set_timer(key, hash, *entry_);
    }
    return in.records.size();
  }

  Progress fire(EventTime up_to) {
    std::size_t moves = 0;
    const auto has_room = [&] { return moves < kMovesPerStep && !(emitted_ && context().output_full()); };
    const auto is_due = [&] { return timers_.size() > 0 && timers_.next() <= up_to.ms; };
    if (!is_due()) entries_->wake(DueLane::First, up_to.ms);
    for (emitted_ = false; is_due() && has_room(); ++moves) {
      const auto timer = timers_.pop();
      const KeyEntry<T>* found = entries_->find(timer.key, timer.hash);
      if (found == nullptr || !found->has_timer() || found->due().ms != timer.ms) continue;
      entry_ = &entries_->edit(timer.key, timer.hash);
      do {
        move_on(timer.key);
        ++moves;
      } while (entry_->has_timer() && entry_->due() <= up_to && has_room());
      if (entry_->is_empty()) entries_->erase(timer.key, timer.hash);
      else set_timer(timer.key, timer.hash, *entry_);
    }
    end_call();
    return is_due() || entries_->is_due_on_disk(DueLane::First, up_to.ms) ? Progress::More : Progress::Done;
  }

  /// Advances a key to its next timeout or buffered record. A timeout comes before a record with the same time.
  void move_on(const K& key) {
    std::vector<Waiting<T>>& waiting = entry_->waiting;
    const EventTime deadline = entry_->runs.deadline;
    if (deadline != EventTime::max() && deadline == entry_->due()) return lapse();
    std::pop_heap(waiting.begin(), waiting.end(), comes_later());
    last_tried_ = std::max(last_tried_, waiting.back().time);
    try_record(key, std::move(waiting.back().record), waiting.back().time);
    waiting.pop_back();
  }

  void try_record(const K& key, T&& record, EventTime time) {
    Runs& runs = entry_->runs;
    std::vector<T>& records = entry_->records;
    records.push_back(std::move(record));
    if (!search_.matcher.feed(runs, static_cast<std::uint32_t>(records.size() - 1), time, *this)) records.pop_back();
    const std::size_t most = search_.options.most_partial_matches;
    if (runs.size() > most) fail_too_many(context().name(), key_text(key), most);
    tidy();
  }

  void lapse() {
    search_.matcher.lapse(entry_->runs, *this);
    tidy();
  }

  void tidy() {
    if (!entry_->runs.is_untidy()) return;
    std::vector<T>& records = entry_->records;
    const std::vector<std::uint32_t> kept = entry_->runs.compact();
    for (std::size_t i = 0; i < kept.size(); ++i) {
      if (kept[i] != i) records[i] = std::move(records[kept[i]]);
    }
    records.resize(kept.size());
  }

  void set_timer(const K& key, std::uint64_t hash, const KeyEntry<T>& entry) {
    if (entry.has_timer()) timers_.push({entry.due().ms, hash, key});
  }
  void wake() {
    if (const auto next = earliest_due(timers_.next(), *entries_); next && by_clock()) context().wake_at({*next});
  }
  void drop_stale_timers() {
    if (timers_.size() <= 2 * entries_->size() + kStaleTimers) return;
    timers_ = {};
    entries_->for_each([this](const K& key, const KeyEntry<T>& entry) { set_timer(key, hash_of(key), entry); });
  }

  void end_call() {
    drop_stale_timers();
    wake();
    outputs_.flush();
    late_.flush();
  }

  bool holds(std::uint32_t condition, const Trail& run) override {
    const auto& function = search_.conditions[condition].holds;
    return !function || function(entry_->records.back(), Match<T>(run, entry_->records));
  }
  void matched(const Trail& run) override {
    matches_(Match<T>(run, entry_->records));
    emitted_ = true;
  }
  void timed_out(const Trail& run) override {
    for (const auto& output : timeouts_) output(Match<T>(run, entry_->records));
    emitted_ = emitted_ || !timeouts_.empty();
  }

  Search<T> search_;
  KeyOf key_of_;
  SideEmitters outputs_;
  typename Search<T>::Output matches_;
  std::vector<typename Search<T>::Output> timeouts_;
  Emitter<T> late_{kLatePort};
  StateTable<K, KeyEntry<T>>* entries_ = nullptr;
  KeyEntry<T>* entry_ = nullptr;  // the entry of the current key
  TimerBuckets<K> timers_;        // a timer is stale unless it equals its entry's due()
  std::vector<Lookup> lookups_;
  FiringProgress progress_;
  EventTime last_tried_ = EventTime::min();
  bool emitted_ = false;  // if set, the output may be full
  bool ended_ = false;
};

}  // namespace weir::patterns
