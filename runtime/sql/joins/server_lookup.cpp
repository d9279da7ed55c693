#include <weir/sql/server_lookup.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include <weir/dataflow/operator_clock.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/waiting_rows.hpp>

namespace weir::sql {
namespace {

class ServerLookup final : public ContextOperator {
 public:
  explicit ServerLookup(ServerLookupSpec spec)
      : spec_(std::move(spec)),
        kept_(spec_.join.kept_columns(rows::kRightSide)),
        key_values_(spec_.key_values),
        table_(spec_.table.condition, spec_.table.results),
        output_(spec_.join) {}

  void open(OperatorContext& context) override {
    use_monotonic_clock(context);
    ContextOperator::open(context);
    key_values_.open(context);
    table_.open(context);
    output_.open(context);
    waiting_.open(context.state(), spec_.join.sides[rows::kLeftSide].type, spec_.stream_partitioned_by);
    ask_again_soon();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    waiting_.catch_up();
    ask_again_soon();
  }

  bool accepts(std::uint32_t) const override {
    if (combines_ && asked_.size() == spec_.limits.requests) return unsent_rows_ < combined_rows();
    return requests() < spec_.limits.requests;
  }
  double capacity_in_use() const override {
    return std::min(1.0, static_cast<double>(requests()) / static_cast<double>(spec_.limits.requests));
  }
  void show_figures() override {
    if (context().metrics() == nullptr) return;
    const bool waits = !unanswered_.empty() && !context().output_full();  // under backpressure a pending response is not the server's delay
    context().metrics()->show_calls(unanswered_.size(), spec_.limits.requests, waits ? unanswered_.front()->age_ns() : 0);
  }

  void process(BatchPtr batch, std::uint32_t) override {
    idle_ = false;
    combines_ = combines_ || (!drained() && waiting_.batches().back()->origin.split_number != batch->origin.split_number);
    unsent_rows_ += batch->size();
    waiting_.batches().push_back(std::move(batch));
    go_on();
  }
  void on_wake() override { go_on(); }
  Progress on_processing_time(ProcessingTime) override {
    go_on();
    return Progress::Done;
  }
  Progress finish() override {
    go_on();
    return drained() ? Progress::Done : Progress::More;
  }
  bool drained() const override { return waiting_.batches().empty(); }

  bool makes_watermarks() const override { return true; }
  Progress on_watermark(EventTime time) override {
    idle_ = false;
    go_on();
    while (sent_ < waiting_.batches().size()) send_next();
    if (drained()) context().emit_watermark(time);
    else asked_.back().watermark = std::max(asked_.back().watermark.value_or(time), time);
    go_on();
    return Progress::Done;
  }
  void on_idle() override {
    idle_ = true;
    if (drained()) context().emit_idle();
  }

  void before_snapshot(CheckpointId) override { waiting_.before_snapshot(); }

 private:
  struct Request {
    rows::Vectors keys;
    std::size_t size = 0;
    std::int64_t retries = 0;                              // remaining
    std::optional<ProcessingTime> due = {};                // the time of the next retry
    std::optional<rows::TableLookup::Answer> answer = {};  // the final response, after any retries
    std::optional<EventTime> watermark = {};               // the latest watermark that arrived after this batch
    std::chrono::steady_clock::time_point asked = {};
    rows::Vectors columns = {};  // of its rows
    std::size_t batches = 1;     // the number of waiting batches that it covers

    std::int64_t age_ns() const { return std::chrono::nanoseconds(std::chrono::steady_clock::now() - asked).count(); }

    /// Returns true if some key found no row. A key with a NULL does not count, since a retry cannot find a row for it.
    bool is_missed_by(const rows::TableLookup::Answer& given) const {
      for (std::size_t row = 0; row < size; ++row) {
        if (given.ends[row] > (row == 0 ? 0 : given.ends[row - 1])) continue;
        if (std::ranges::none_of(keys, [&](const rows::VectorPtr& key) { return key->is_null(row); })) return true;
      }
      return false;
    }
  };

  static constexpr std::size_t kCombinedRows = 1024;  // as many as a channel merges into one batch

  std::size_t combined_rows() const { return std::min(kCombinedRows, spec_.limits.rows_per_request); }
  std::size_t requests() const { return asked_.size() + waiting_.batches().size() - sent_; }
  bool may_send() const { return sent_ < waiting_.batches().size() && (!combines_ || asked_.size() < spec_.limits.requests); }

  void ask_again_soon() {
    if (!drained()) context().wake_at(context().now());
  }

  /// Sends the requests that have not been sent, and joins the completed batches at the front of the queue.
  void go_on() {
    std::deque<BatchPtr>& batches = waiting_.batches();
    if (batches.empty()) return;
    if (!server_) {  // connects lazily, since an operator that opens ahead must have no external effects
      const MetricScope scope(context().metrics());
      server_ = spec_.server();
      server_->open(context());
    }
    do {
      while (may_send()) send_next();
      do ask_again();
      while (take_answer());
      for (; !asked_.empty() && asked_.front().answer; asked_.pop_front()) {
        join(asked_.front(), *asked_.front().answer);
        if (asked_.front().watermark) context().emit_watermark(*asked_.front().watermark);
      }
    } while (may_send());
    if (idle_ && batches.empty()) context().emit_idle();
  }

  void send_next() {
    const std::deque<BatchPtr>& batches = waiting_.batches();
    const std::size_t first = sent_++;
    split_batch(first);
    const BatchPtr all = batches[first]->type().copy(*batches[first]);
    for (; combines_ && sent_ < batches.size() && all->size() + batches[sent_]->size() <= combined_rows(); ++sent_)
      all->type().append(*all->type().copy(*batches[sent_]), *all);
    unsent_rows_ -= std::min(unsent_rows_, all->size());  // restored rows were not counted
    const rows::Vectors& columns = rows::rows_of(*all).columns;
    Request& request = asked_.emplace_back(Request{key_values_.evaluate(columns, all->size()), all->size(), spec_.retry.times});
    request.columns = columns;
    request.batches = sent_ - first;
    ask(request);
  }

  /// Replaces a waiting batch that is too large for one request by its parts.
  void split_batch(std::size_t index) {
    std::deque<BatchPtr>& batches = waiting_.batches();
    const std::size_t most = spec_.limits.rows_per_request;
    if (batches[index]->size() <= most) return;
    const BatchPtr whole = std::move(batches[index]);
    auto place = batches.erase(batches.begin() + static_cast<std::ptrdiff_t>(index));
    for (std::size_t first = 0; first < whole->size(); first += most, ++place) {
      place = batches.insert(place, rows::rows_of(*whole).slice(first, std::min(most, whole->size() - first)));
      (*place)->origin = whole->origin;
    }
  }

  void ask(Request& request) {
    request.due.reset();
    request.asked = std::chrono::steady_clock::now();
    server_->ask(request.keys, request.size);
    unanswered_.push_back(&request);
  }

  void ask_again() {
    for (Request& request : asked_) {
      if (!request.due) continue;
      if (*request.due <= context().now()) ask(request);
      else context().wake_at(*request.due);
    }
  }

  /// Takes the next response. Returns false if none has arrived.
  bool take_answer() {
    std::optional<rows::TableLookup::Answer> answer = unanswered_.empty() ? std::nullopt : server_->answer();
    if (!answer) return false;
    Request& request = *unanswered_.front();
    unanswered_.pop_front();
    if (context().metrics() != nullptr) context().metrics()->count_call(request.age_ns());
    if (request.retries-- > 0 && request.is_missed_by(*answer)) request.due = context().now() + spec_.retry.delay;
    else request.answer = std::move(answer);
    return true;
  }

  /// Emits the results of the oldest request, and removes its batches.
  void join(const Request& request, const rows::TableLookup::Answer& answer) {
    WEIR_CHECK(answer.ends.size() == request.size, "the result of a lookup does not match the number of its keys:", answer.ends.size(),
               request.size);
    const rows::Vectors found = table_.evaluate(answer.columns, answer.ends.back());
    const rows::RowNumbers& passed = table_.passed();
    rows::Vectors kept;
    for (const std::uint32_t column : kept_) kept.push_back(found[column]);
    packed_.assign(kept, passed.size());
    matches_.clear();
    for (std::uint32_t row = 0, probe = 0; row < passed.size(); ++row) {
      while (answer.ends[probe] <= passed[row]) ++probe;
      matches_.push_back({.row = packed_[row], .probe = probe});
    }
    output_.begin(rows::kLeftSide, request.columns, request.size);
    output_.test(matches_);
    std::span<const rows::JoinMatch> rest = matches_;
    std::uint32_t probe = 0;
    for (std::size_t left = request.batches; left > 0; --left, --sent_) {
      const rows::RowBatch& batch = rows::rows_of(*waiting_.batches().front());
      context().results_are_of(batch.origin);
      for (std::size_t row = 0; row < batch.size(); ++row, ++probe)
        output_.add_final(probe, batch.sign(row), rows::take_matches(rest, probe));
      output_.flush();
      waiting_.batches().pop_front();
    }
  }

  ServerLookupSpec spec_;
  rows::ColumnList kept_;  // the columns of the right side that the join reads
  rows::Evaluator key_values_;
  rows::Evaluator table_;
  rows::JoinOutput output_;
  rows::WaitingRows waiting_;
  std::unique_ptr<rows::TableLookup> server_;
  std::deque<Request> asked_;        // in input order
  std::deque<Request*> unanswered_;  // the requests in flight, in the order in which they were sent
  std::size_t sent_ = 0;             // the number of waiting batches that those cover
  std::size_t unsent_rows_ = 0;
  /// The channel does not merge batches of different splits (graph/split_order.hpp). If they alternate, a request therefore combines those
  /// that have arrived while the server was busy.
  bool combines_ = false;
  bool idle_ = false;

  rows::PackedRows packed_;
  rows::JoinMatches matches_;
};

}  // namespace

OperatorFactory server_lookup(ServerLookupSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<ServerLookup>(spec); };
}

}  // namespace weir::sql
