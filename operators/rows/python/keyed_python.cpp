// A call carries due timers, the rows of a batch, or both. Python receives the state of their keys, and returns the new state.
//
//   question := by the clock (0 or 1), until, watermark, clock, keys, the key's columns, value*, timers, rows, [the arguments' columns]
//   answer   := done, value*, results, the added columns, changes, change[]
//   timers, rows, results, changes := size, key[], time[]
//   value    := for each key a byte that says whether it has one, and a column
//
// A key is given by its 4-byte index in the call. Python fires the timers, including those set meanwhile for `until` or earlier, each
// before the first row with a later time. It may stop early: then only `done` rows are done, and the other timers are among the changes. A
// change is a byte: bit 0 sets the timer, else it is cancelled; bit 1 selects a processing-time timer.
#include <weir/rows/python_function.hpp>

#include <algorithm>
#include <deque>
#include <limits>
#include <unordered_map>
#include <utility>

#include <weir/rows/key_timers.hpp>

namespace weir::rows {
namespace {

class KeyedPython final : public ContextOperator {
 public:
  KeyedPython(FunctionLayout layout, const PythonCode& code, Fields values, TimerFiring firing)
      : layout_(std::move(layout)),
        values_(std::move(values)),
        firing_(firing),
        key_fields_(output_fields(0, layout_.partitioning.key.key.size())),
        time_fields_(output_fields(key_fields_.size(), layout_.kept.size())),
        arguments_(layout_.argument_fields()),
        added_(layout_.added_fields()),
        channel_(code, "process", {arguments_, added_, key_fields_, time_fields_, values_}) {}

  bool opens_ahead() const override { return true; }
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    Partitioning names = layout_.partitioning;
    for (const Field& value : values_) {
      names.stored_values = to_text(value.type);
      tables_.push_back(&RowTable::declare(context.state(), names.table_name("value " + value.name), {.on_disk = RowTable::OnDisk()}));
    }
    event_timers_.open(context.state(), names.key_table_name("timers"));
    clock_timers_.open(context.state(), names.key_table_name("clock timers"));
    await_clock();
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
  Progress on_processing_time(ProcessingTime time) override { return fire(clock_timers_, time.ms); }

  void before_snapshot(CheckpointId) override { channel_.notify("checkpoint", context()); }
  Progress finish() override {
    channel_.notify("finish", context());
    return Progress::Done;
  }

 private:
  static constexpr std::uint8_t kSets = 1;
  static constexpr std::uint8_t kOfClock = 2;
  static constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::min();

  /// The keys and times of rows or of timers.
  struct KeysAndTimes {
    RowNumbers keys;
    std::vector<std::int64_t> times;

    void write(MessageWriter& question) const {
      question.add_number(static_cast<std::int64_t>(keys.size())).add_entries<std::uint32_t>(keys).add_entries<std::int64_t>(times);
    }
  };

  /// Borrows the bytes of the rows' keys.
  struct Call {
    std::deque<KeyTimers::Due> due;
    std::unordered_map<std::string_view, std::uint32_t> numbers;
    std::vector<RowKey> keys;  // without duplicates
    Vectors key_columns;
    KeysAndTimes timers;
    KeysAndTimes rows;
    bool by_clock = false;
    std::int64_t until = kNever;

    void add(KeysAndTimes& moments, const RowKey& key, std::int64_t time) {
      const auto [found, is_new] = numbers.try_emplace(key.bytes, static_cast<std::uint32_t>(keys.size()));
      if (is_new) keys.push_back(key);
      moments.keys.push_back(found->second);
      moments.times.push_back(time);
    }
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
      call.add(call.timers, key_in(due.partitioning_hash, due.key), due.time);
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
    for (std::size_t row = 0; row < size; ++row) call.add(call.rows, row_keys_.all()[row], times.empty() ? 0 : times[row]);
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

  MessageWriter question_of(Call& call) const {
    std::vector<Vector> key_columns = vectors_for(key_fields_);
    for (RowKey key : call.keys) unpack_row(key.bytes, key_columns);
    call.key_columns = share(std::move(key_columns));
    MessageWriter question;
    question.add_number(call.by_clock ? 1 : 0).add_number(call.until).add_number(watermark_.ms).add_number(context().now().ms);
    write_columns(question.add_number(static_cast<std::int64_t>(call.keys.size())), call.key_columns, key_fields_);
    for (std::size_t i = 0; i < values_.size(); ++i) write_value(question, *tables_[i], values_[i].type, call);
    call.timers.write(question);
    call.rows.write(question);
    return question;
  }

  static void write_value(MessageWriter& question, const RowTable& table, const DataType& type, const Call& call) {
    table.prefetch(call.keys);
    std::string present;
    Vector column(type);
    for (const RowKey& key : call.keys) {
      const Slot slot = table.find(key);
      present.push_back(slot == kNoSlot ? '\0' : '\1');
      std::string_view bytes = slot == kNoSlot ? std::string_view() : table.value(slot);
      if (slot == kNoSlot) column.push_null();
      else unpack_value(bytes, column);
    }
    write_column(question.add(present), column, type);
  }

  /// An unchanged entry is not written, so it stays out of the next checkpoint.
  static void store_value(MessageReader& answer, RowTable& table, const DataType& type, const Call& call) {
    const std::string_view present = answer.take_exactly(call.keys.size());
    const Vector column = read_column(answer, type, call.keys.size());
    std::string bytes;
    for (std::size_t i = 0; i < call.keys.size(); ++i) {
      if (present[i] == 0) {
        if (const Slot slot = table.find(call.keys[i]); slot != kNoSlot) table.erase(slot);
        continue;
      }
      bytes.clear();
      pack_value(column, i, bytes);
      if (const Slot slot = table.find_or_add(call.keys[i]).first; table.value(slot) != bytes) table.assign(slot, bytes);
    }
  }

  static std::span<const std::uint32_t> take_keys(MessageReader& answer, const Call& call) {
    const auto keys = answer.take_entries<std::uint32_t>(answer.take_count());
    if (std::ranges::any_of(keys, [&](std::uint32_t key) { return key >= call.keys.size(); })) fail_python_message();
    return keys;
  }

  /// Returns how many rows are done.
  std::size_t ask(const MessageWriter& question, const Call& call) {
    MessageReader answer = channel_.ask(question, context());
    const std::size_t done = answer.take_count();
    if (done > call.rows.keys.size()) fail_python_message();
    for (std::size_t i = 0; i < values_.size(); ++i) store_value(answer, *tables_[i], values_[i].type, call);
    RowBatchPtr results = take_results(answer, call);
    const auto keys = take_keys(answer, call);
    const auto times = answer.take_entries<std::int64_t>(keys.size());
    const auto changes = answer.take_entries<std::uint8_t>(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      KeyTimers& timers = (changes[i] & kOfClock) != 0 ? clock_timers_ : event_timers_;
      if ((changes[i] & kSets) == 0) timers.cancel(call.keys[keys[i]], times[i]);
      else if (!has_ended() || &timers == &clock_timers_) timers.set(call.keys[keys[i]], times[i]);
    }
    await_clock();
    context().emit(0, std::move(results));
    return done;
  }

  RowBatchPtr take_results(MessageReader& answer, const Call& call) const {
    const auto keys = take_keys(answer, call);
    const auto times = answer.take_entries<std::int64_t>(keys.size());
    Vectors columns = gather(call.key_columns, keys);
    for (const Field& field : time_fields_) {
      Vector column(field.type, keys.size());
      std::ranges::copy(times, column.edit<std::int64_t>().begin());
      columns.push_back(share(std::move(column)));
    }
    for (VectorPtr& column : read_columns(answer, added_, keys.size())) columns.push_back(std::move(column));
    return make_batch(layout_.partitioning.output, std::move(columns), keys.size());
  }

  FunctionLayout layout_;
  Fields values_;
  TimerFiring firing_;
  Fields key_fields_;
  Fields time_fields_;  // one, or none without event time
  Fields arguments_;
  Fields added_;
  PythonChannel channel_;
  std::vector<RowTable*> tables_;  // of the values
  KeyTimers event_timers_;
  KeyTimers clock_timers_;
  EventTime watermark_ = EventTime::min();
  RowKeys row_keys_;
};

}  // namespace

OperatorFactory keyed_python(FunctionLayout layout, PythonCode code, Fields values, TimerFiring firing) {
  return [layout = std::move(layout), code = std::move(code), values = std::move(values), firing] {
    return std::make_unique<KeyedPython>(layout, code, values, firing);
  };
}

}  // namespace weir::rows
