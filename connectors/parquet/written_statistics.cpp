#include <algorithm>
#include <cmath>

#include <parquet/metadata.h>
#include <parquet/statistics.h>

#include <weir/parquet/library.hpp>

namespace weir {
namespace {

template <class Number>
Number plain_number(const std::string& bytes) {
  Number number = 0;
  std::memcpy(&number, bytes.data(), std::min(bytes.size(), sizeof(number)));
  return number;
}

ParquetStatistics::Bound written_bound(const parquet::ColumnDescriptor& column, const std::string& bytes) {
  using Bound = ParquetStatistics::Bound;
  const bool is_signed = column.sort_order() == parquet::SortOrder::SIGNED;
  const auto real = [](double value) { return std::isnan(value) ? Bound() : Bound(value); };
  switch (column.physical_type()) {
    case parquet::Type::BOOLEAN: return Int128{plain_number<std::uint8_t>(bytes) & 1};
    case parquet::Type::INT32: return is_signed ? Int128{plain_number<std::int32_t>(bytes)} : Int128{plain_number<std::uint32_t>(bytes)};
    case parquet::Type::INT64: return is_signed ? Int128{plain_number<std::int64_t>(bytes)} : Int128{plain_number<std::uint64_t>(bytes)};
    case parquet::Type::INT96: return {};
    case parquet::Type::FLOAT: return real(plain_number<float>(bytes));
    case parquet::Type::DOUBLE: return real(plain_number<double>(bytes));
    default: break;
  }
  if (!column.logical_type()->is_decimal()) return bytes;
  Int128 units = static_cast<std::int8_t>(bytes[0]) < 0 ? -1 : 0;
  for (const char byte : bytes) units = units * 256 + static_cast<std::uint8_t>(byte);
  return units;
}

/// Returns false if the chunk has values but no bounds. The footer omits bounds of more than 4 KiB.
bool extend_bounds(const parquet::ColumnChunkMetaData& chunk, ParquetStatistics& column) {
  const std::shared_ptr<parquet::Statistics> stored = chunk.statistics();
  if (!stored) return false;
  if (!stored->HasMinMax()) return stored->num_values() == 0;
  const auto lower = written_bound(*stored->descr(), stored->EncodeMin());
  const auto upper = written_bound(*stored->descr(), stored->EncodeMax());
  if (lower.index() == 0 || upper < lower) return false;
  if (column.lower.index() == 0 || lower < column.lower) column.lower = lower;
  if (column.upper < upper) column.upper = upper;
  return true;
}

}  // namespace

void add_footer_statistics(const parquet::FileMetaData& footer, EncodedParquet& file) {
  for (int leaf = 0; ParquetStatistics& column : file.columns) {
    column.path = footer.schema()->Column(leaf)->path()->ToDotVector();
    bool has_bounds = true;
    for (int group = 0; group < footer.num_row_groups(); ++group) {
      const auto chunk = footer.RowGroup(group)->ColumnChunk(leaf);
      if (leaf == 0)
        file.group_offsets.push_back(chunk->has_dictionary_page() ? chunk->dictionary_page_offset() : chunk->data_page_offset());
      column.bytes += chunk->total_compressed_size();
      has_bounds = has_bounds && extend_bounds(*chunk, column);
    }
    if (!has_bounds) column.lower = column.upper = {};
    ++leaf;
  }
}

}  // namespace weir
