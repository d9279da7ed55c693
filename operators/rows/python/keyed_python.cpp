// A call carries due timers, the rows of a batch, or both, with the state of those keys that Python has not cached (cached_state.hpp).
//
//   question := by the clock (0 or 1), until, watermark, clock, loaded keys, timers, rows, [the arguments' columns]
//   answer   := done, results, the added columns, changes, change[], the bytes by which the Python process has grown
//   timers, rows, results, changes := size, key[], time[]
//
// A key is its 4-byte number in the cache. Python fires the timers, including those set meanwhile for `until` or earlier, each
// before the first row with a later time. It may stop early: then only `done` rows are done, and the other timers are among the changes. A
// change is a byte: bit 0 sets the timer, else it is cancelled; bit 1 selects a processing-time timer.
#include <weir/rows/python_function.hpp>

#include <algorithm>
#include <deque>
#include <limits>
#include <memory>
#include <utility>

#include <weir/rows/cached_state.hpp>
#include <weir/rows/key_timers.hpp>

namespace weir::rows {
namespace {

class KeyedPython final : public ContextOperator {
 public:
  KeyedPython(FunctionLayout layout, const PythonCode& code, PythonState state, TimerFiring firing)
      : layout_(std::move(layout)),
        spec_(std::move(state)),
        firing_(firing),
        key_fields_(output_fields(0, layout_.partitioning.key.key.size())),
        time_fields_(output_fields(key_fields_.size(), layout_.kept.size())),
        arguments_(layout_.argument_fields()),
        added_(layout_.added_fields()),
        channel_(code, "process", {arguments_, added_, key_fields_, time_fields_, spec_.values}) {}

  bool opens_ahead() const override { return true; }
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    const Partitioning& names = layout_.partitioning;
    state_ = std::make_unique<CachedState>(context, channel_, names, key_fields_, spec_);
    event_timers_.open(context.state(), names.key_table_name("timers"));
    clock_timers_.open(context.state(), names.key_table_name("clock timers"));
    await_clock();
    channel_.prepare(context);
  }
  void catch_up() override { await_clock(); }

  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& in = rows_of(*batch);
    std::size_t done = process_some(in);
    while (done < in.size() && !context().output_full()) done += process_some(*in.slice(done, in.size() - done));
    if (done < in.size()) context().postpone(std::move(batch), done, input);
  }

  Progress on_watermark(EventTime time) override {
    watermark_ = time;
    return fire(event_timers_, time.ms);
  }
  Progress on_processing_time(ProcessingTime time) override {
    state_->expire(time);
    return fire(clock_timers_, time.ms);
  }

  void before_snapshot(CheckpointId) override {
    if (context().checkpointed()) state_->write_back();
    channel_.notify("checkpoint", context());
  }
  Progress finish() override {
    state_->write_back();
    channel_.notify("finish", context());
    return Progress::Done;
  }

 private:
  static constexpr std::uint8_t kSets = 1;
  static constexpr std::uint8_t kOfClock = 2;
  static constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::min();

  /// Borrows the bytes of the rows' keys.
  struct Call {
    std::deque<KeyTimers::Due> due;
    std::vector<RowKey> keys;         // of the due timers, and then of the rows
    std::vector<std::int64_t> times;  // likewise
    bool by_clock = false;
    std::int64_t until = kNever;

    void add(const RowKey& key, std::int64_t time) {
      keys.push_back(key);
      times.push_back(time);
    }
    std::size_t rows() const { return keys.size() - due.size(); }
  };

  Fields output_fields(std::size_t first, std::size_t end) const {
    const auto fields = std::span(layout_.partitioning.output->fields()).subspan(first, end - first);
    return {fields.begin(), fields.end()};
  }

  void await_clock() {
    if (const auto next = clock_timers_.earliest()) context().wake_at({*next});
  }

  /// If more timers are due than fit in a batch, the call ends at the time of the first one that is left out.
  void take_due(KeyTimers& timers, std::int64_t until, Call& call) {
    call.by_clock = &timers == &clock_timers_;
    while (call.due.size() < context().batch_records()) {
      auto timer = timers.take_due(until);
      if (!timer) break;
      const KeyTimers::Due& due = call.due.emplace_back(std::move(*timer));
      call.add(key_in(due.partitioning_hash, due.key), due.time);
    }
    call.until = std::min(until, timers.earliest().value_or(until));
  }

  /// Returns how many leading rows were processed.
  std::size_t process_some(const RowBatch& in) {
    const auto times = time_fields_.empty() ? std::span<const std::int64_t>() : in.column(layout_.kept.back()).values<std::int64_t>();
    Call call;
    std::size_t size = in.size();
    if (firing_ == TimerFiring::BetweenRows) {
      take_due(event_timers_, times.back() - 1, call);
      const auto is_later = [&](std::int64_t time) { return time > call.until; };
      if (call.until < times.back() - 1) size = static_cast<std::size_t>(std::ranges::find_if(times, is_later) - times.begin());
    }
    const RowBatchPtr part = size < in.size() ? in.slice(0, size) : nullptr;
    const RowBatch& taken = part ? *part : in;
    row_keys_.assign(taken, layout_.partitioning.key);
    for (std::size_t row = 0; row < size; ++row) call.add(row_keys_.all()[row], times.empty() ? 0 : times[row]);
    MessageWriter question = question_of(call);
    write_columns(question, taken.columns_at(layout_.arguments), arguments_);
    return ask(question, call);
  }

  Progress fire(KeyTimers& timers, std::int64_t until) {
    Call call;
    take_due(timers, until, call);
    if (has_ended() && !call.by_clock) call.until = kNever;
    if (!call.due.empty()) ask(question_of(call), call);
    await_clock();
    const auto next = timers.earliest();
    return next && *next <= until ? Progress::More : Progress::Done;
  }

  /// After the end, no event-time timer is set, since one that reschedules itself would keep the job from ending.
  bool has_ended() const { return watermark_ == EventTime::max(); }

  MessageWriter question_of(const Call& call) {
    state_->connect();  // before the clock is read, or timers would be early by the time that this takes
    MessageWriter question;
    question.add_number(call.by_clock ? 1 : 0).add_number(call.until).add_number(watermark_.ms).add_number(context().now().ms);
    const RowNumbers numbers = state_->begin_call(call.keys, question);
    const auto write = [&](std::size_t first, std::size_t count) {
      question.add_number(static_cast<std::int64_t>(count));
      question.add_entries(std::span(numbers).subspan(first, count)).add_entries(std::span(call.times).subspan(first, count));
    };
    write(0, call.due.size());
    write(call.due.size(), call.rows());
    return question;
  }

  std::span<const std::uint32_t> take_keys(MessageReader& answer) const {
    const auto keys = answer.take_entries<std::uint32_t>(answer.take_count());
    if (std::ranges::any_of(keys, [&](std::uint32_t key) { return key >= state_->size(); })) fail_python_message();
    return keys;
  }

  /// Returns how many rows are done.
  std::size_t ask(const MessageWriter& question, const Call& call) {
    MessageReader answer = channel_.ask(question, context());
    const std::size_t done = answer.take_count();
    if (done > call.rows()) fail_python_message();
    state_->read_values(answer);
    RowBatchPtr results = take_results(answer);
    const auto keys = take_keys(answer);
    const auto times = answer.take_entries<std::int64_t>(keys.size());
    const auto changes = answer.take_entries<std::uint8_t>(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      KeyTimers& timers = (changes[i] & kOfClock) != 0 ? clock_timers_ : event_timers_;
      if ((changes[i] & kSets) == 0) timers.cancel(state_->key(keys[i]), times[i]);
      else if (!has_ended() || &timers == &clock_timers_) timers.set(state_->key(keys[i]), times[i]);
    }
    state_->end_call(answer);
    await_clock();
    context().emit(0, std::move(results));
    return done;
  }

  RowBatchPtr take_results(MessageReader& answer) const {
    const auto keys = take_keys(answer);
    const auto times = answer.take_entries<std::int64_t>(keys.size());
    Vectors columns = state_->key_columns(keys);
    for (const Field& field : time_fields_) {
      Vector column(field.type, keys.size());
      std::ranges::copy(times, column.edit<std::int64_t>().begin());
      columns.push_back(share(std::move(column)));
    }
    for (VectorPtr& column : read_columns(answer, added_, keys.size())) columns.push_back(std::move(column));
    return make_batch(layout_.partitioning.output, std::move(columns), keys.size());
  }

  FunctionLayout layout_;
  PythonState spec_;
  TimerFiring firing_;
  Fields key_fields_;
  Fields time_fields_;  // one, or none without event time
  Fields arguments_;
  Fields added_;
  PythonChannel channel_;
  std::unique_ptr<CachedState> state_;
  KeyTimers event_timers_;
  KeyTimers clock_timers_;
  EventTime watermark_ = EventTime::min();
  RowKeys row_keys_;
};

}  // namespace

OperatorFactory keyed_python(FunctionLayout layout, PythonCode code, PythonState state, TimerFiring firing) {
  return [layout = std::move(layout), code = std::move(code), state = std::move(state), firing] {
    return std::make_unique<KeyedPython>(layout, code, state, firing);
  };
}

}  // namespace weir::rows
