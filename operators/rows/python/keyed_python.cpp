// A call is about the rows of a batch, or about timers that are due. Python gets the state of their keys, and gives it back.
//
//   question := "rows" | "event timers" | "clock timers", watermark, clock, keys, the key's columns, value*, size, key[], time[],
//               [of rows: the arguments' columns]
//   answer   := done, value*, size, key[], time[], the added columns, changes, key[], time[], change[]
//   value    := for each key a byte that says whether it has one, and a column
//
// A key is its number in the call, of 4 bytes. Timers from `done` on have not fired, since an earlier one has come up. A change is a byte:
// bit 0 sets the timer, else it is cancelled; bit 1 means the clock's.
#include <weir/rows/python_function.hpp>

#include <algorithm>
#include <deque>
#include <unordered_map>
#include <utility>

#include <weir/rows/key_timers.hpp>

namespace weir::rows {
namespace {

class KeyedPython final : public ContextOperator {
 public:
  KeyedPython(Applying applying, const PythonCode& code, Fields values)
      : applying_(std::move(applying)),
        values_(std::move(values)),
        key_fields_(output_fields(0, applying_.partitioning.key.key.size())),
        time_fields_(output_fields(key_fields_.size(), applying_.kept.size())),
        arguments_(applying_.argument_fields()),
        added_(applying_.added_fields()),
        channel_(code, "process", {arguments_, added_, key_fields_, time_fields_, values_}) {}

  bool opens_ahead() const override { return true; }
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    Partitioning names = applying_.partitioning;
    for (const Field& value : values_) {
      names.stored_values = to_text(value.type);
      tables_.push_back(&RowTable::declare(context.state(), names.table_name("value " + value.name), {}));
    }
    event_timers_.open(context.state(), names.key_table_name("timers"));
    clock_timers_.open(context.state(), names.key_table_name("clock timers"));
    await_clock();
  }
  void catch_up() override { await_clock(); }

  void process(BatchPtr batch, std::uint32_t) override {
    const RowBatch& in = rows_of(*batch);
    row_keys_.assign(in, applying_.partitioning.key);
    Call call;
    for (const RowKey& key : row_keys_.all()) call.add(key);
    call.times.assign(in.size(), 0);
    if (!time_fields_.empty()) std::ranges::copy(in.column(applying_.kept.back()).values<std::int64_t>(), call.times.begin());
    MessageWriter question = question_of("rows", call);
    write_columns(question, in.columns_at(applying_.arguments), arguments_);
    MessageReader answer = channel_.ask(question, context());
    answer.take_count();
    take_answer(answer, call);
  }

  Progress on_watermark(EventTime time) override {
    watermark_ = time;
    return fire(event_timers_, "event timers", time.ms);
  }
  Progress on_processing_time(ProcessingTime time) override { return fire(clock_timers_, "clock timers", time.ms); }

 private:
  static constexpr std::uint8_t kSets = 1;
  static constexpr std::uint8_t kOfClock = 2;

  /// Borrows the bytes of its keys.
  struct Call {
    std::unordered_map<std::string_view, std::uint32_t> numbers;
    std::vector<RowKey> keys;  // each once
    Vectors key_columns;
    RowNumbers key_of;  // for each row or timer
    std::vector<std::int64_t> times;

    void add(const RowKey& key) {
      const auto [found, is_new] = numbers.try_emplace(key.bytes, static_cast<std::uint32_t>(keys.size()));
      if (is_new) keys.push_back(key);
      key_of.push_back(found->second);
    }
  };

  Fields output_fields(std::size_t first, std::size_t end) const {
    const auto fields = std::span(applying_.partitioning.output->fields()).subspan(first, end - first);
    return {fields.begin(), fields.end()};
  }

  void await_clock() {
    if (const auto next = clock_timers_.earliest()) context().wake_at({*next});
  }

  Progress fire(KeyTimers& timers, std::string_view kind, std::int64_t until) {
    std::deque<KeyTimers::Due> due;
    Call call;
    while (due.size() < context().batch_records()) {
      auto timer = timers.take_due(until);
      if (!timer) break;
      call.times.push_back(due.emplace_back(std::move(*timer)).time);
      call.add(key_in(due.back().dealt, due.back().key));
    }
    if (!due.empty()) {
      MessageReader answer = channel_.ask(question_of(kind, call), context());
      for (std::size_t i = answer.take_count(); i < due.size(); ++i) timers.set(call.keys[call.key_of[i]], call.times[i]);
      take_answer(answer, call);
    }
    await_clock();
    const auto next = timers.earliest();
    return next && *next <= until ? Progress::More : Progress::Done;
  }

  MessageWriter question_of(std::string_view kind, Call& call) const {
    std::vector<Vector> key_columns = vectors_for(key_fields_);
    for (RowKey key : call.keys) unpack_row(key.bytes, key_columns);
    call.key_columns = share(std::move(key_columns));
    MessageWriter question;
    question.add(kind).add_number(watermark_.ms).add_number(context().now().ms).add_number(static_cast<std::int64_t>(call.keys.size()));
    write_columns(question, call.key_columns, key_fields_);
    for (std::size_t i = 0; i < values_.size(); ++i) write_value(question, *tables_[i], values_[i].type, call);
    question.add_number(static_cast<std::int64_t>(call.key_of.size())).add_entries<std::uint32_t>(call.key_of);
    question.add_entries<std::int64_t>(call.times);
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

  /// An entry that is the same as before stays out of the next checkpoint.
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

  void take_answer(MessageReader& answer, const Call& call) {
    for (std::size_t i = 0; i < values_.size(); ++i) store_value(answer, *tables_[i], values_[i].type, call);
    RowBatchPtr results = take_results(answer, call);
    const auto keys = take_keys(answer, call);
    const auto times = answer.take_entries<std::int64_t>(keys.size());
    const auto changes = answer.take_entries<std::uint8_t>(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      KeyTimers& timers = (changes[i] & kOfClock) != 0 ? clock_timers_ : event_timers_;
      // Once the input has ended, a timer that sets itself again would keep the job from ending.
      if ((changes[i] & kSets) == 0) timers.cancel(call.keys[keys[i]], times[i]);
      else if (watermark_ != EventTime::max() || &timers == &clock_timers_) timers.set(call.keys[keys[i]], times[i]);
    }
    await_clock();
    context().emit(0, std::move(results));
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
    return make_batch(applying_.partitioning.output, std::move(columns), keys.size());
  }

  Applying applying_;
  Fields values_;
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

OperatorFactory keyed_python(Applying applying, PythonCode code, Fields values) {
  return [applying = std::move(applying), code = std::move(code), values = std::move(values)] {
    return std::make_unique<KeyedPython>(applying, code, values);
  };
}

}  // namespace weir::rows
