// Python applies the limit, the timeout and the retries (runtime/python/weir/_servers/async_server.py). The requests on the link are:
//
//   size, the arguments' columns   starts calls
//   "results"                      after the signal of that name.
//                                  answer := completed input rows, size, the input row of each result (4 bytes), the added columns
//   "checkpoint", "finish"         call the function's hooks
#include <weir/rows/async_python.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>

#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/running_task.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/python_link.hpp>
#include <weir/rows/waiting_rows.hpp>

namespace weir::rows {
namespace {

class AsyncPython final : public ContextOperator {
 public:
  AsyncPython(FunctionLayout layout, PythonCode code, const std::string& kind, PythonConcurrency concurrency)
      : layout_(std::move(layout)),
        code_(std::move(code)),
        kind_("async " + kind),
        concurrency_(concurrency),
        capacity_(concurrency.calls * std::max(kRowsPerCall, kBatchesPerCall * concurrency.batch_rows)),
        arguments_(make_row_type(layout_.argument_fields())),
        added_(layout_.added_fields()) {}

  void open(OperatorContext& context) override {
    use_monotonic_clock(context);
    ContextOperator::open(context);
    waiting_.open(context.state(), layout_.partitioning.input, layout_.partitioning.key.partitioned_by);
    enqueue_restored();
    if (awaits_switch(context)) connect();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    waiting_.catch_up();
    enqueue_restored();
  }

  bool accepts(std::uint32_t) const override {
    const bool delays_barrier = context().task_services().awaits_aligned_barrier();
    return received_ - completed_ < capacity_ + (delays_barrier ? kRowsBeforeBarrier : 0);
  }
  bool drained() const override { return received_ == completed_; }
  double capacity_in_use() const override { return static_cast<double>(calls()) / static_cast<double>(concurrency_.calls); }
  void show_figures() override {
    if (context().metrics() == nullptr) return;
    const bool waits = !requests_.empty() && !context().output_full();
    context().metrics()->show_calls(calls(), concurrency_.calls, waits ? age_ns(requests_.front()) : 0);
  }

  void process(BatchPtr batch, std::uint32_t) override {
    end_idleness();
    enqueue(rows_of(*batch));
    waiting_.batches().push_back(std::move(batch));
    advance();
  }
  void on_wake() override { advance(); }
  Progress on_processing_time(ProcessingTime) override {
    advance();
    return Progress::Done;
  }
  Progress finish() override {
    advance();
    if (!drained()) return Progress::More;
    if (link_) link_->ask(python_event("finish"));
    return Progress::Done;
  }

  bool makes_watermarks() const override { return true; }
  Progress on_watermark(EventTime time) override {
    end_idleness();
    if (time == EventTime::min()) return Progress::Done;
    if (!marks_.empty() && marks_.back().after == received_) marks_.pop_back();
    marks_.push_back({received_, time});
    advance();
    return Progress::Done;
  }
  void on_idle() override {
    input_idle_ = true;
    emit_marks();
  }

  void before_snapshot(CheckpointId) override {
    if (const std::size_t done = std::exchange(completed_of_front_, 0); done > 0) {
      BatchPtr& front = waiting_.batches().front();
      front = rows_of(*front).slice(done, front->size() - done);
    }
    waiting_.before_snapshot();
    if (link_) link_->ask(python_event("checkpoint"));
  }

 private:
  static constexpr std::size_t kRowsPerCall = 8;            // accepted, so that other calls go on while a slow one holds the results back
  static constexpr std::size_t kBatchesPerCall = 2;         // one is being filled while the other is in a call
  static constexpr std::size_t kRowsPerRequest = 1024;      // of a row function
  static constexpr std::size_t kRowsBeforeBarrier = 65536;  // more than the channels of a slow task hold

  struct Request {
    std::size_t end;  // the number of rows up to its last one
    ProcessingTime sent;
  };
  struct Mark {
    std::size_t after;  // the number of rows that precede it
    EventTime watermark;
  };

  bool takes_batches() const { return concurrency_.batch_rows > 0; }
  std::size_t calls() const { return std::min(concurrency_.calls, takes_batches() ? requests_.size() : sent_ - completed_); }
  void connect() { link_ = std::make_unique<PythonLink>(code_, kind_, std::vector<Fields>{arguments_->fields(), added_}, context()); }
  std::int64_t age_ns(const Request& request) { return std::chrono::nanoseconds(context().now() - request.sent).count(); }

  void enqueue_restored() {
    unsent_.clear();
    received_ = 0;
    for (const BatchPtr& batch : waiting_.batches()) enqueue(rows_of(*batch));
    if (!drained()) context().wake_at(context().now());
  }

  /// Regroups the arguments into requests, so that the size of a call does not depend on how the input was batched.
  void enqueue(const RowBatch& batch) {
    const std::size_t most = takes_batches() ? concurrency_.batch_rows : kRowsPerRequest;
    const RowBatchPtr arguments = make_batch(arguments_, batch.columns_at(layout_.arguments), batch.size());
    for (std::size_t first = 0; first < batch.size();) {
      if (unsent_.empty() || unsent_.back()->size() == most) unsent_.push_back(arguments_->make());
      const std::size_t count = std::min(batch.size() - first, most - unsent_.back()->size());
      arguments_->append(*arguments->slice(first, count), *unsent_.back());
      first += count;
    }
    received_ += batch.size();
  }

  void advance() {
    if (link_ && link_->take_signal("results")) emit_results(link_->ask(python_event("results")));
    for (; !requests_.empty() && requests_.front().end <= completed_; requests_.pop_front()) {
      if (context().metrics() != nullptr) context().metrics()->count_call(age_ns(requests_.front()));
    }
    while (!unsent_.empty() && (takes_batches() ? requests_.size() < concurrency_.calls : sent_ - completed_ < capacity_)) send_next();
    emit_marks();
  }

  /// Connects lazily, since an operator that opens ahead must have no external effects.
  void send_next() {
    if (!link_) connect();
    const RowBatch& rows = rows_of(*unsent_.front());
    MessageWriter question;
    write_columns(question.add_number(static_cast<std::int64_t>(rows.size())), rows.columns, arguments_->fields());
    link_->ask(question);
    sent_ += rows.size();
    requests_.push_back({sent_, context().now()});
    unsent_.pop_front();
  }

  /// An answer may begin and end anywhere in the waiting batches.
  void emit_results(MessageReader answer) {
    const std::size_t completed = answer.take_count();
    const std::size_t size = answer.take_count();
    const auto sources = answer.take_entries<std::uint32_t>(size);
    if (completed > sent_ - completed_ || !std::ranges::is_sorted(sources) || (size > 0 && sources.back() >= completed))
      fail_python_message();
    const Vectors added = read_columns(answer, added_, size);
    std::uint32_t result = 0;
    for (std::size_t first = 0; first < completed;) {
      const RowBatch& in = rows_of(*waiting_.batches().front());
      const std::size_t count = std::min(completed - first, in.size() - completed_of_front_);
      std::vector<std::uint32_t> rows;
      std::vector<std::uint32_t> results;
      for (; result < size && sources[result] < first + count; ++result) {
        rows.push_back(static_cast<std::uint32_t>(completed_of_front_ + sources[result] - first));
        results.push_back(result);
      }
      RowBatchPtr out = layout_.extend(in, rows, gather(added, results));
      out->origin = in.origin;
      context().results_are_of(in.origin);
      context().emit(0, std::move(out));
      complete(count);
      first += count;
    }
  }

  void complete(std::size_t rows) {
    completed_ += rows;
    completed_of_front_ += rows;
    if (completed_of_front_ < waiting_.batches().front()->size()) return;
    completed_of_front_ = 0;
    waiting_.batches().pop_front();
    emit_marks();
  }

  void emit_marks() {
    for (; !marks_.empty() && marks_.front().after <= completed_; marks_.pop_front()) {
      watermark_ = marks_.front().watermark;
      context().emit_watermark(watermark_);
    }
    if (input_idle_ && drained() && !std::exchange(output_idle_, true)) context().emit_idle();
  }

  /// Downstream must wait for this task from now on, although its results will take a while.
  void end_idleness() {
    input_idle_ = false;
    if (std::exchange(output_idle_, false)) context().emit_watermark(watermark_);
  }

  FunctionLayout layout_;
  PythonCode code_;
  std::string kind_;
  PythonConcurrency concurrency_;
  std::size_t capacity_;  // rows
  RowTypePtr arguments_;
  Fields added_;
  std::unique_ptr<PythonLink> link_;

  WaitingRows waiting_;
  std::deque<BatchPtr> unsent_;
  std::deque<Request> requests_;
  std::deque<Mark> marks_;
  std::size_t received_ = 0;  // this and the next two count rows since the task has started
  std::size_t sent_ = 0;
  std::size_t completed_ = 0;
  std::size_t completed_of_front_ = 0;  // rows of the first waiting batch
  EventTime watermark_ = EventTime::min();
  bool input_idle_ = false;
  bool output_idle_ = false;
};

}  // namespace

OperatorFactory async_python(FunctionLayout layout, PythonCode code, std::string kind, PythonConcurrency concurrency) {
  return [layout = std::move(layout), code = std::move(code), kind = std::move(kind), concurrency] {
    return std::make_unique<AsyncPython>(layout, code, kind, concurrency);
  };
}

}  // namespace weir::rows
