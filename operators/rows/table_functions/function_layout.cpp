#include <weir/rows/function_layout.hpp>

namespace weir::rows {

Fields FunctionLayout::argument_fields() const { return items_at(partitioning.input->fields(), arguments); }

Fields FunctionLayout::added_fields() const {
  const Fields& all = partitioning.output->fields();
  return {all.begin() + static_cast<std::ptrdiff_t>(kept.size()), all.end()};
}

RowBatchPtr FunctionLayout::extend(const RowBatch& in, const Vectors& added) const {
  Vectors columns = in.columns_at(kept);
  columns.insert(columns.end(), added.begin(), added.end());
  RowBatchPtr out = make_batch(partitioning.output, std::move(columns), in.size());
  out->times = in.times;
  out->signs = in.signs;
  return out;
}

RowBatchPtr FunctionLayout::extend(const RowBatch& in, std::span<const std::uint32_t> rows, const Vectors& added) const {
  Vectors columns = gather(in.columns_at(kept), rows);
  columns.insert(columns.end(), added.begin(), added.end());
  RowBatchPtr out = make_batch(partitioning.output, std::move(columns), rows.size());
  for (std::size_t row = 0; row < rows.size(); ++row) out->times[row] = in.times[rows[row]];
  if (in.signs.empty()) return out;
  for (const std::uint32_t row : rows) out->signs.push_back(in.signs[row]);
  return out;
}

}  // namespace weir::rows
