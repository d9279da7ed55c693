#include <weir/parquet_tables/parquet_options.hpp>

namespace weir::rows {

ParquetEncoding parquet_encoding(const TableSpec& table) {
  const TableOptions options = table.options.under("parquet.");
  const auto size = [&](std::string_view key) {
    const std::uint64_t bytes = *options.bytes(key);
    if (bytes == 0 || bytes > INT32_MAX) options.refuse(key, "must be above 0 and below 2 GB");
    return bytes;
  };
  ParquetEncoding encoding;
  encoding.compression = static_cast<ParquetCompression>(*options.choice("compression"));
  encoding.timestamps = options.enabled("write.int64.timestamp") ? static_cast<ParquetTimestamps>(*options.choice("timestamp.time.unit"))
                                                                 : ParquetTimestamps::Int96;
  encoding.row_group_bytes = size("block.size");
  encoding.page_bytes = size("page.size");
  encoding.dictionaries = options.enabled("enable.dictionary");
  return encoding;
}

TimeZone int96_zone(const TableSpec& table) { return table.options.enabled("parquet.utc-timezone") ? TimeZone() : table.zone; }

}  // namespace weir::rows
