#include <weir/rows/change_codes.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/operator_clock.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/datum.hpp>
#include <weir/rows/shown_row.hpp>

namespace weir::rows {
namespace {

class LabelChanges final : public ContextOperator {
 public:
  LabelChanges(RowTypePtr output, std::optional<ColumnList> key) : output_(std::move(output)), key_(std::move(key)) {}

  void open(OperatorContext& context) override {
    use_monotonic_clock(context);
    ContextOperator::open(context);
  }
  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    constexpr Duration kLongestPause{200};  // between the halves of an update; it delays a deletion at the end of a batch
    if (held_) {
      held_->row_type->append(*batch, *held_);
      batch = std::exchange(held_, nullptr);
    }
    const RowBatch& rows = rows_of(*batch);
    if (!key_ || rows.signs.empty() || rows.signs.back() > 0) return send(std::move(batch));
    held_ = rows.slice(rows.size() - 1, 1);
    deadline_ = context().now() + kLongestPause;
    context().wake_at(deadline_);
    send(rows.slice(0, rows.size() - 1));
  }

  Progress on_processing_time(ProcessingTime now) override {
    if (now >= deadline_) return finish();
    context().wake_at(deadline_);
    return Progress::Done;
  }
  Progress on_watermark(EventTime time) override { return time == EventTime::max() ? finish() : Progress::Done; }
  void before_snapshot(CheckpointId /*checkpoint*/) override { finish(); }
  Progress finish() override {
    if (held_) send(std::exchange(held_, nullptr));
    return Progress::Done;
  }

 private:
  bool begins_update(const RowBatch& rows, std::size_t row) const {
    const auto is_same = [&](std::uint32_t column) { return compare(rows.column(column), row, rows.column(column), row + 1) == 0; };
    return key_ && row + 1 < rows.size() && rows.sign(row) < 0 && rows.sign(row + 1) > 0 && std::ranges::all_of(*key_, is_same);
  }

  void send(BatchPtr batch) {
    RowBatch& rows = rows_of(*batch);
    Vector kinds(Storage::Text);
    kinds.reserve(rows.size());
    while (kinds.size() < rows.size()) {
      if (begins_update(rows, kinds.size())) {
        kinds.push(Text(kUpdateBeforeKind));
        kinds.push(Text(kUpdateAfterKind));
      } else {
        kinds.push(Text(rows.sign(kinds.size()) > 0 ? kInsertKind : kDeleteKind));
      }
    }
    rows.columns.push_back(share(std::move(kinds)));
    rows.signs.clear();
    rows.row_type = output_;
    context().emit(0, std::move(batch));
  }

  const RowTypePtr output_;
  const std::optional<ColumnList> key_;
  RowBatchPtr held_;  // a retraction that was the last row of its batch
  ProcessingTime deadline_;
};

class SignByCodes final : public ContextOperator {
 public:
  SignByCodes(RowTypePtr output, ChangeCodes codes) : output_(std::move(output)), codes_(std::move(codes)) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    const Vector& codes = *rows.columns.back();
    RowNumbers kept;
    std::vector<Sign> signs;
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
      const auto found = codes.is_null(row) ? codes_.signs.end() : codes_.signs.find(codes.values<Text>()[row].view());
      if (found != codes_.signs.end()) {
        kept.push_back(row);
        signs.push_back(found->second);
      } else if (!codes_.skips_unknown) {
        fail(rows, row);
      }
    }
    if (kept.size() < rows.size()) batch = rows.gather(kept);
    RowBatch& out = rows_of(*batch);
    out.columns.pop_back();
    out.signs = std::move(signs);
    out.row_type = output_;
    context().emit(0, std::move(batch));
  }

 private:
  [[noreturn]] void fail(const RowBatch& rows, std::size_t row) const {
    const Fields& fields = rows.row_type->fields();
    std::string known;
    for (const auto& [code, sign] : codes_.signs) known.append(known.empty() ? "" : ", ").append(text_literal(code));
    throw PermanentFailure("FROM_CHANGELOG got the operation code " + shown_value(*rows.columns.back(), row, fields.back().type) +
                           ", but expects one of " + known + "; extend op_mapping, or pass error_handling => 'SKIP'" +
                           shown_row(fields, rows.columns, row));
  }

  const RowTypePtr output_;
  const ChangeCodes codes_;
};

}  // namespace

OperatorFactory label_changes(RowTypePtr output, std::optional<ColumnList> key) {
  return [output = std::move(output), key = std::move(key)] { return std::make_unique<LabelChanges>(output, key); };
}

OperatorFactory sign_by_codes(RowTypePtr output, ChangeCodes codes) {
  return [output = std::move(output), codes = std::move(codes)] { return std::make_unique<SignByCodes>(output, codes); };
}

}  // namespace weir::rows
