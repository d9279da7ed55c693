#include <weir/sql/server_lookup.hpp>

#include <deque>
#include <memory>
#include <optional>
#include <utility>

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
        questions_(spec_.questions),
        table_(spec_.table.condition, spec_.table.results),
        output_(spec_.join) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    questions_.open(context);
    table_.open(context);
    output_.open(context);
    waiting_.open(context.state(), spec_.join.sides[rows::kLeftSide].type, spec_.stream_dealt_by);
    ask_again_soon();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    waiting_.catch_up();
    ask_again_soon();
  }

  bool accepts(std::uint32_t) const override { return waiting_.batches().size() < kMostQuestions; }
  double capacity_in_use() const override { return std::min(1.0, static_cast<double>(waiting_.batches().size()) / kMostQuestions); }

  void process(BatchPtr batch, std::uint32_t) override {
    idle_ = false;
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
    if (drained()) context().emit_watermark(time);
    else watermarks_.back() = std::max(watermarks_.back().value_or(time), time);
    return Progress::Done;
  }
  void on_idle() override {
    idle_ = true;
    if (drained()) context().emit_idle();
  }

  void before_snapshot(CheckpointId) override { waiting_.before_snapshot(); }

 private:
  static constexpr std::size_t kMostQuestions = 4;  // under way: the server works on one while the task works on another

  void ask_again_soon() {
    if (!drained()) context().wake_at(context().now());
  }

  /// Asks what was not asked yet, and joins what is answered.
  void go_on() {
    std::deque<BatchPtr>& batches = waiting_.batches();
    if (batches.empty()) return;
    if (!server_) {  // only now, since an operator that opens ahead touches nothing outside
      server_ = spec_.server();
      server_->open(context());
    }
    for (; watermarks_.size() < batches.size(); watermarks_.emplace_back()) {
      const rows::RowBatch& batch = rows::rows_of(*batches[watermarks_.size()]);
      server_->ask(questions_.evaluate(batch.columns, batch.size()), batch.size());
    }
    while (!batches.empty()) {
      const std::optional<rows::TableLookup::Answer> answer = server_->answer();
      if (!answer) return;
      join(rows::rows_of(*batches.front()), *answer);
      if (watermarks_.front()) context().emit_watermark(*watermarks_.front());
      batches.pop_front();
      watermarks_.pop_front();
    }
    if (idle_) context().emit_idle();
  }

  void join(const rows::RowBatch& batch, const rows::TableLookup::Answer& answer) {
    WEIR_CHECK(answer.ends.size() == batch.size(), "a lookup was answered for other keys:", answer.ends.size(), batch.size());
    const rows::Vectors found = table_.evaluate(answer.columns, answer.ends.back());
    const rows::RowNumbers& passed = table_.passed();
    rows::Vectors kept;
    for (const std::uint32_t column : kept_) kept.push_back(found[column]);
    packed_.assign(kept, passed.size());
    partners_.clear();
    for (std::uint32_t row = 0, probe = 0; row < passed.size(); ++row) {
      while (answer.ends[probe] <= passed[row]) ++probe;
      partners_.push_back({.row = packed_[row], .probe = probe});
    }
    output_.begin(rows::kLeftSide, batch.columns, batch.size());
    output_.test(partners_);
    std::span<const rows::Partner> rest = partners_;
    for (std::uint32_t row = 0; row < batch.size(); ++row) output_.add_final(row, batch.sign(row), rows::take_partners(rest, row));
    output_.flush();
  }

  ServerLookupSpec spec_;
  rows::ColumnList kept_;  // of the right side
  rows::Evaluator questions_;
  rows::Evaluator table_;
  rows::JoinOutput output_;
  rows::WaitingRows waiting_;
  std::unique_ptr<rows::TableLookup> server_;
  std::deque<std::optional<EventTime>> watermarks_;  // for each waiting batch that was asked for, the last one that came behind it
  bool idle_ = false;

  rows::PackedRows packed_;
  rows::Partners partners_;
};

}  // namespace

OperatorFactory server_lookup(ServerLookupSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<ServerLookup>(spec); };
}

}  // namespace weir::sql
