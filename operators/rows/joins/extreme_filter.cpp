#include <weir/rows/extreme_filter.hpp>

#include <limits>
#include <map>
#include <memory>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {
namespace {

class ExtremeFilter final : public ContextOperator {
 public:
  explicit ExtremeFilter(const ExtremeFilterSpec& spec) : spec_(spec) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t) override {
    const RowBatch& in = rows_of(*batch);
    passing_.clear();
    if (in.column(spec_.value).storage() == Storage::Int32) choose<std::int32_t>(in);
    else choose<std::int64_t>(in);
    if (!passing_.empty()) context().emit(0, in.gather(passing_));
  }

  Progress on_watermark(EventTime time) override {
    best_.erase(best_.begin(), best_.upper_bound((time + 1ms).ms));
    return Progress::Done;
  }

 private:
  template <class Number>
  void choose(const RowBatch& in) {
    const Vector& values = in.column(spec_.value);
    const Vector& times = in.column(spec_.time);
    const std::span<const Number> numbers = values.values<Number>();
    const std::span<const std::int64_t> milliseconds = times.values<std::int64_t>();
    const std::int64_t flip = spec_.extreme == ExtremeFilterSpec::Extreme::Least ? -1 : 0;  // XOR with it reverses the order
    std::int64_t start = 0;
    std::int64_t end = 0;
    std::int64_t* best = nullptr;  // the extreme of that window; null if it is closed
    for (std::uint32_t row = 0; row < in.size(); ++row) {
      if (values.is_null(row) || times.is_null(row)) continue;
      const std::int64_t time = milliseconds[row];
      if (time < start || time >= end) {
        start = floor_div(time - spec_.offset_ms, spec_.size_ms) * spec_.size_ms + spec_.offset_ms;
        end = start + spec_.size_ms;
        const bool is_closed = end - 1 <= std::max(context().watermark(), in.origin.watermark).ms;
        best = is_closed ? nullptr : &best_.try_emplace(end, std::numeric_limits<std::int64_t>::min()).first->second;
      }
      const std::int64_t value = numbers[row] ^ flip;
      const bool is_beaten = best != nullptr && value < *best;
      if (best != nullptr && !is_beaten) *best = value;
      const bool reaches_others = time + spec_.first_end_ms <= start || time + spec_.last_end_ms >= end + spec_.size_ms;
      if (!is_beaten || reaches_others) passing_.push_back(row);
    }
  }

  ExtremeFilterSpec spec_;
  std::map<std::int64_t, std::int64_t> best_;  // by the end of each open window
  RowNumbers passing_;
};

}  // namespace

OperatorFactory extreme_filter(ExtremeFilterSpec spec) {
  return [spec] { return std::make_unique<ExtremeFilter>(spec); };
}

}  // namespace weir::rows
