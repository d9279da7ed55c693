#include <weir/rows/row_copies.hpp>

#include <algorithm>

#include <weir/operators/typed_operator.hpp>

namespace weir::rows {
namespace {

class WindowRows final : public ContextOperator {
 public:
  WindowRows(Windows windows, RowTypePtr output) : slicer_(std::move(windows)), output_(std::move(output)) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& rows = rows_of(*batch);
    const Windows& windows = slicer_.windows();
    const Vector sliced = slicer_.slices_of(rows.columns, rows.size(), context().now().ms);
    const std::span<const std::int64_t> slices = sliced.values<std::int64_t>();
    const std::int64_t step = windows.kind == Windows::Kind::Tumble ? windows.size_ms : windows.step_ms;
    const std::size_t full = std::max(context().batch_records(), rows.size());
    bool has_sent = false;
    for (std::uint32_t row = 0; row < slices.size(); ++row) {
      if (std::exchange(has_sent, false) && context().output_full()) {
        send(rows);
        return context().postpone(std::move(batch), row, input);
      }
      if (slices[row] == kNoTime) continue;
      const std::int64_t last = windows.last_with(slices[row]);
      for (std::int64_t end = windows.kind == Windows::Kind::Tumble ? last : windows.first_from(slices[row]); end <= last; end += step) {
        if (rows_.size() == full) {
          send(rows);
          has_sent = true;
        }
        rows_.push_back(row);
        starts_.push_back(windows.start_of(end));
        ends_.push_back(end);
      }
    }
    send(rows);
  }

 private:
  void send(const RowBatch& rows) {
    if (rows_.empty()) return;
    const bool is_each_once = slicer_.windows().kind == Windows::Kind::Tumble && rows_.size() == rows.size();
    RowBatchPtr out = is_each_once ? std::make_unique<RowBatch>(rows) : rows.gather(rows_);
    out->row_type = output_;
    for (VectorPtr& bound : slicer_.bounds_of(starts_, ends_)) out->columns.push_back(std::move(bound));
    rows_.clear();
    starts_.clear();
    ends_.clear();
    context().emit(0, std::move(out));
  }

  Slicer slicer_;
  RowTypePtr output_;
  // One entry per output row.
  RowNumbers rows_;
  std::vector<std::int64_t> starts_;
  std::vector<std::int64_t> ends_;
};

class GroupingSets final : public ContextOperator {
 public:
  explicit GroupingSets(GroupingSetsSpec spec) : spec_(std::move(spec)) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    Vectors nulls(spec_.keys.size());
    for (std::size_t set = 0; set < spec_.sets.size(); ++set) {
      auto out = std::make_unique<RowBatch>(rows);
      out->row_type = spec_.output;
      for (std::size_t key = 0; key < spec_.keys.size(); ++key) {
        const bool has_key = spec_.sets[set][key];
        if (!has_key && !nulls[key]) nulls[key] = share(Vector::nulls_of(spec_.output->fields()[out->columns.size()].type, rows.size()));
        out->columns.push_back(has_key ? rows.columns[spec_.keys[key]] : nulls[key]);
      }
      Vector numbers(Storage::Int32, rows.size());
      std::ranges::fill(numbers.edit<std::int32_t>(), static_cast<std::int32_t>(set + 1));
      out->columns.push_back(share(std::move(numbers)));
      context().emit(0, std::move(out));
    }
  }

 private:
  const GroupingSetsSpec spec_;
};

}  // namespace

OperatorFactory window_rows(Windows windows, RowTypePtr output) {
  return [windows = std::move(windows), output = std::move(output)] { return std::make_unique<WindowRows>(windows, output); };
}

OperatorFactory grouping_sets(GroupingSetsSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<GroupingSets>(spec); };
}

}  // namespace weir::rows
