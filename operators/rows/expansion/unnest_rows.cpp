#include <weir/rows/unnest_rows.hpp>

#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/evaluator.hpp>

namespace weir::rows {
namespace {

class UnnestRows final : public ContextOperator {
 public:
  explicit UnnestRows(UnnestSpec spec) : spec_(std::move(spec)) {
    if (spec_.condition) test_.emplace(*spec_.condition, Expressions());
  }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    if (test_) test_->open(context);
  }
  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& in = rows_of(*batch);
    const Vector& lists = in.column(spec_.list);
    const bool counted = spec_.list_type.id == TypeId::Multiset;
    const Vector& values = counted ? lists.child().child(0) : lists.child();
    const std::span<const std::int32_t> counts = counted ? lists.child().child(1).values<std::int32_t>() : std::span<const std::int32_t>();
    const bool skips_nulls = values.storage() == Storage::Row && values.has_nulls();
    const std::size_t most = context().batch_records();
    for (std::uint32_t row = 0; row < in.size(); ++row) {
      if (rows_.size() >= most) {
        send(in);
        if (context().output_full()) return context().postpone(std::move(batch), row, input);
      }
      std::int32_t ordinal = 0;
      bool found = false;
      for (std::uint32_t at = lists.begin_of(row), end = lists.is_null(row) ? at : lists.end_of(row); at < end; ++at) {
        for (std::int32_t left = counted ? counts[at] : 1; left > 0; --left) {
          ++ordinal;
          if (skips_nulls && values.is_null(at)) continue;
          if (rows_.size() >= most) send(in);
          add(row, at, ordinal);
          found = true;
        }
      }
      if (spec_.keeps_empty && (!found || test_)) add(row, kNoRow, 0);
    }
    send(in);
  }

 private:
  void add(std::uint32_t row, std::uint32_t element, std::int32_t ordinal) {
    rows_.push_back(row);
    elements_.push_back(element);
    if (spec_.ordinal) ordinals_.push_back(ordinal);
  }

  /// Builds the columns of the pending output rows.
  Vectors columns_of_rows(const RowBatch& in) const {
    const Vector& entries = in.column(spec_.list).child();
    const Vector& values = spec_.list_type.id == TypeId::Multiset ? entries.child(0) : entries;
    Vectors columns = gather(in.columns_at(spec_.kept), rows_);
    for (const std::uint32_t part : spec_.parts) {
      columns.push_back(gather(values.storage() == Storage::Row ? values.child(part) : values, elements_));
    }
    if (spec_.ordinal) columns.push_back(share(ordinal_column()));
    return columns;
  }

  /// With a condition, each list is followed by a row of NULLs, which is kept only if none of its elements passes.
  void apply_condition(const RowBatch& in) {
    const RowNumbers rows = std::exchange(rows_, {});
    const RowNumbers elements = std::exchange(elements_, {});
    const std::vector<std::int32_t> ordinals = std::exchange(ordinals_, {});
    const auto add_again = [&](std::size_t i) { add(rows[i], elements[i], spec_.ordinal ? ordinals[i] : 0); };
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (elements[i] != kNoRow) add_again(i);
    }
    const RowNumbers passed = rows_.empty() ? RowNumbers() : test_->filter(columns_of_rows(in), rows_.size());
    clear();
    auto next = passed.begin();
    std::uint32_t tested = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (elements[i] == kNoRow) {
        if (!std::exchange(has_passed_, false)) add_again(i);
      } else if (next != passed.end() && *next == tested++) {
        ++next;
        has_passed_ = true;
        add_again(i);
      }
    }
  }

  void clear() {
    rows_.clear();
    elements_.clear();
    ordinals_.clear();
  }

  void send(const RowBatch& in) {
    if (test_) apply_condition(in);
    if (rows_.empty()) return;
    RowBatchPtr out = make_batch(spec_.output, columns_of_rows(in), rows_.size());
    out->origin = in.origin;
    for (std::size_t i = 0; i < rows_.size(); ++i) out->times[i] = in.times[rows_[i]];
    if (!in.signs.empty()) {
      out->signs.resize(rows_.size());
      for (std::size_t i = 0; i < rows_.size(); ++i) out->signs[i] = in.signs[rows_[i]];
    }
    clear();
    context().emit(0, std::move(out));
  }

  Vector ordinal_column() const {
    Vector column(Storage::Int32);
    column.reserve(ordinals_.size());
    for (const std::int32_t ordinal : ordinals_) {
      if (ordinal == 0) column.push_null();
      else column.push(ordinal);
    }
    return column;
  }

  UnnestSpec spec_;
  std::optional<Evaluator> test_;
  bool has_passed_ = false;  // whether an element of the most recently tested list has passed
  // One entry per pending output row. The row of an empty list has kNoRow and 0.
  RowNumbers rows_;
  RowNumbers elements_;
  std::vector<std::int32_t> ordinals_;
};

}  // namespace

Fields element_fields(const DataType& list_type) {
  if (list_type.id == TypeId::Map) return {{"KEY", list_type.key()}, {"VALUE", list_type.value()}};
  const DataType& element = list_type.id == TypeId::Multiset ? list_type.key() : list_type.element();
  return element.id == TypeId::Row ? element.fields : Fields{{"", element}};
}

OperatorFactory unnest_rows(UnnestSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<UnnestRows>(spec); };
}

}  // namespace weir::rows
