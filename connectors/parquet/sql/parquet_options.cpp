#include <weir/parquet_tables/parquet_options.hpp>

namespace weir::rows {

OptionRules parquet_encoding_options() {
  using enum OptionRule::Use;
  return {{"parquet.compression"},          {"parquet.block.size"},         {"parquet.page.size"},
          {"parquet.enable.dictionary"},    {"parquet.batch-size", Tuning}, {"parquet.dictionary.page.size", Tuning},
          {"parquet.writer.*", Tuning},     {"parquet.validation", Tuning}, {"parquet.bloom.filter.*", Tuning},
          {"parquet.encryption.*", Refused}};
}

OptionRules parquet_timestamp_options() {
  return {{"parquet.utc-timezone"}, {"parquet.write.int64.timestamp"}, {"parquet.timestamp.time.unit"}};
}

ParquetEncoding parquet_encoding(const TableSpec& table) {
  const TableOptions options = table.options.under("parquet.");
  const auto size = [&](std::string_view key, std::uint64_t usual) {
    const std::uint64_t bytes = options.bytes(key).value_or(usual);
    if (bytes == 0 || bytes > INT32_MAX) options.refuse(key, "must be above 0 and below 2 GB");
    return bytes;
  };
  ParquetEncoding encoding;
  if (const auto codec = options.choice("compression", {"uncompressed", "snappy", "gzip", "zstd", "lz4_raw", "brotli"}))
    encoding.compression = static_cast<ParquetCompression>(*codec);
  if (const auto unit = options.choice("timestamp.time.unit", {"millis", "micros", "nanos"}))
    encoding.timestamps = static_cast<ParquetTimestamps>(*unit);
  if (!options.flag("write.int64.timestamp").value_or(false)) encoding.timestamps = ParquetTimestamps::Int96;
  encoding.row_group_bytes = size("block.size", encoding.row_group_bytes);
  encoding.page_bytes = size("page.size", encoding.page_bytes);
  encoding.dictionaries = options.flag("enable.dictionary").value_or(true);
  return encoding;
}

TimeZone int96_zone(const TableSpec& table) { return table.options.flag("parquet.utc-timezone").value_or(false) ? TimeZone() : table.zone; }

}  // namespace weir::rows
