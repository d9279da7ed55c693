#include <weir/parquet/parquet_reader.hpp>

#include <arrow/array/array_nested.h>
#include <arrow/record_batch.h>

#include <weir/parquet/library.hpp>

namespace weir {
namespace {

std::shared_ptr<arrow::Array> next_array(arrow::RecordBatchReader& batches) {
  const auto batch = checked(batches.Next());
  if (!batch || batch->num_rows() == 0) throw parquet::ParquetException("a row group has fewer rows than the footer says");
  require_ok(batch->Validate());
  return checked(batch->ToStructArray());
}

}  // namespace

struct ParquetRows::Decoders {
  FileMatch match;
  std::unique_ptr<arrow::RecordBatchReader> values = {};
  std::unique_ptr<arrow::RecordBatchReader> nanos = {};  // see ReadArrays
  ReadArrays batch = {};
};

ParquetRows::ParquetRows(ParquetFile& file, ParquetField wanted)
    : file_(file),
      wanted_(std::move(wanted)),
      decoders_(std::make_unique<Decoders>(Decoders{match_columns(wanted_, file.library().values->manifest(), file.resolver())})) {}

ParquetRows::~ParquetRows() = default;

ParquetColumn ParquetRows::read(std::int64_t first, std::int64_t most) {
  auto& [match, values, nanos, batch] = *decoders_;
  if (group_ != file_.group()) {
    group_ = file_.group();
    decoded_end_ = 0;
    const auto open = [&](parquet::arrow::FileReader& reader) {
      reader.set_batch_size(file_.batch_rows());
      return checked(reader.GetRecordBatchReader({group_}, decoders_->match.leaves));
    };
    values = open(*file_.library().values);
    if (match.needs_int96_nanos) nanos = open(*file_.library().nanos);
  }
  while (decoded_end_ <= first) {
    batch = {next_array(*values), nanos ? next_array(*nanos) : nullptr};
    decoded_end_ += batch.values->length();
  }
  const std::int64_t offset = batch.values->length() - (decoded_end_ - first);
  return to_column(match.root, {batch.values->Slice(offset, most), batch.nanos ? batch.nanos->Slice(offset, most) : nullptr});
}

std::optional<ParquetColumn> ParquetReader::read(std::size_t most) {
  try {
    if (!file_.find_group() || !file_.fetch_group()) return std::nullopt;
    if (!rows_) rows_.emplace(file_, file_.wanted());
    ParquetColumn rows = rows_->read(file_.rows_into_group(), std::min(static_cast<std::int64_t>(most), file_.rows_left_in_group()));
    file_.advance(std::ssize(rows));
    return rows;
  } catch (const std::exception&) {
    file_.rethrow_with_name();
  }
}

}  // namespace weir
