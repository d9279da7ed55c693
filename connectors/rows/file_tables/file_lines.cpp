#include <weir/tables/file_lines.hpp>

#include <algorithm>
#include <utility>

#include <weir/tables/table_nodes.hpp>

namespace weir::rows {

bool repeats_row_before(const Vectors& columns, std::size_t row) {
  return row > 0 && std::ranges::all_of(columns, [row](const VectorPtr& column) {
           if (column->storage() != Storage::Text || column->has_nulls()) return Datum::at(*column, row) == Datum::at(*column, row - 1);
           return column->values<Text>()[row] == column->values<Text>()[row - 1];
         });
}

FileLines::FileLines(FileTable table)
    : table_(std::move(table)),
      stored_(written_places(table_.spec(), table_.stored())),
      keys_(written_places(table_.spec(), table_.spec().partition_keys)),
      encoder_(table_.format().encoder(fields_of(table_.spec(), table_.stored()))) {}

void FileLines::write(const RowBatch& batch, const Write& write) {
  const Vectors columns = batch.columns_at(stored_);
  const Vectors keys = batch.columns_at(keys_);
  encoder_->bind(columns);
  RowBytes* lines = nullptr;
  for (std::size_t row = 0; row < batch.size(); ++row) {
    if (!repeats_row_before(keys, row)) lines = &lines_[table_.folder_of(keys, row)];
    encoder_->append(*lines, row, batch.sign(row));
    lines->append('\n');
  }
  std::erase_if(lines_, [](const auto& entry) { return entry.second.size() == 0; });
  for (auto& [folder, bytes] : lines_) {
    write(folder, bytes.view());
    bytes.clear();
  }
}

}  // namespace weir::rows
