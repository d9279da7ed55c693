#include <weir/lake/file_layout.hpp>

#include <algorithm>
#include <array>

#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/lake/library.hpp>
#include <weir/lake/sink_options.hpp>

namespace weir::lake {
namespace {

constexpr std::size_t kWholeBound = SIZE_MAX;
constexpr std::int64_t kDefaultTargetBytes = 128 << 20;  // less than in Iceberg, because a file is built in memory

[[noreturn]] void refuse_property(const Properties& properties, const std::string& key, const std::string& expected) {
  throw PermanentFailure("the property '" + key + "' must be " + expected + ", not '" + properties.at(key) + "'");
}

std::optional<std::int64_t> integer_property(const Properties& properties, const std::string& key, std::int64_t least, std::int64_t most) {
  if (!properties.contains(key)) return std::nullopt;
  const auto number = parse_whole<std::int64_t>(properties.at(key));
  if (!number || *number < least || *number > most)
    refuse_property(properties, key, "an integer from " + std::to_string(least) + " to " + std::to_string(most));
  return number;
}

ParquetEncoding encoding_of(const Properties& properties) {
  constexpr std::array kHighestLevels{0, 0, 9, 22, 0, 11};
  const std::string key =
      properties.contains("write.parquet.compression-codec") ? "write.parquet.compression-codec" : "delta.parquet.compression.codec";
  std::string name = keyword_property(properties, key, "snappy");
  if (name == "none") name = "uncompressed";
  if (name == "lz4") name = "lz4_raw";
  const std::size_t codec = std::ranges::find(kCodecNames, name) - kCodecNames.begin();
  if (codec == kCodecNames.size()) refuse_property(properties, key, "one of " + joined({kCodecNames.begin(), kCodecNames.end()}, ", "));
  ParquetEncoding encoding{.compression = static_cast<ParquetCompression>(codec), .integer_decimals = true};
  if (kHighestLevels[codec] > 0)
    encoding.compression_level = integer_property(properties, "write.parquet.compression-level", 1, kHighestLevels[codec]);
  encoding.row_group_bytes =
      integer_property(properties, "write.parquet.row-group-size-bytes", 1, INT32_MAX).value_or(encoding.row_group_bytes);
  encoding.page_bytes = integer_property(properties, "write.parquet.page-size-bytes", 1, INT32_MAX).value_or(encoding.page_bytes);
  encoding.dictionaries = keyword_property(properties, "parquet.enable.dictionary") != "false";
  return encoding;
}

struct LeafColumn {
  const TableField* field = nullptr;
  ColumnPath names = {};
  ColumnPath stored_names = {};
};

/// A list or a map counts as one leaf.
std::vector<LeafColumn> leaves_of(const LeafColumn& outer) {
  if (outer.field->type != ParquetType::Struct) return {outer};
  std::vector<LeafColumn> leaves;
  for (const TableField& field : outer.field->children) {
    LeafColumn inner{&field, outer.names, outer.stored_names};
    inner.names.push_back(field.name);
    inner.stored_names.push_back(field.stored_name());
    std::ranges::move(leaves_of(inner), std::back_inserter(leaves));
  }
  return leaves;
}

/// This function and the next return the length of a column's bounds, or nothing if it has no statistics.
std::optional<std::size_t> iceberg_metrics(const Properties& properties, const LeafColumn& leaf, std::int64_t index) {
  constexpr std::string_view kTruncate = "truncate(";
  const std::string own = "write.metadata.metrics.column." + joined(leaf.names, ".");
  const std::string key = properties.contains(own) ? own : "write.metadata.metrics.default";
  const auto inferred = integer_property(properties, "write.metadata.metrics.max-inferred-column-defaults", 0, INT32_MAX);
  const std::string mode = keyword_property(properties, key, index < inferred.value_or(100) ? "truncate(16)" : "none");
  if (mode == "none") return std::nullopt;
  if (mode == "counts") return 0;
  if (mode == "full") return kWholeBound;
  if (mode.starts_with(kTruncate) && mode.ends_with(')')) {
    const auto length = parse_whole<std::size_t>(mode.substr(kTruncate.size(), mode.size() - kTruncate.size() - 1));
    if (length > 0U) return leaf.field->fixed_bytes > 0 ? kWholeBound : length;
  }
  refuse_property(properties, key, "none, counts, truncate(N) or full");
}

std::optional<std::size_t> delta_metrics(const Properties& properties, const LeafColumn& leaf, std::int64_t index) {
  constexpr std::size_t kLength = 32;  // as in Spark
  const auto plain = [](std::string text) {
    std::erase_if(text, [](char c) { return c == '`' || c == ' '; });
    return ascii::lowercase("," + text + ",");
  };
  if (const auto listed = properties.find("delta.dataSkippingStatsColumns"); listed != properties.end()) {
    for (ColumnPath path = leaf.names; !path.empty(); path.pop_back()) {
      if (plain(listed->second).find(plain(joined(path, "."))) != std::string::npos) return kLength;
    }
    return std::nullopt;
  }
  const std::int64_t indexed = integer_property(properties, "delta.dataSkippingNumIndexedCols", -1, INT32_MAX).value_or(32);
  return indexed < 0 || index < indexed ? std::optional(kLength) : std::nullopt;
}

std::size_t bytes_of_characters(std::string_view text, std::size_t characters) {
  std::size_t end = 0;
  for (; characters > 0 && end < text.size(); --characters) end += utf8_prefix(text.substr(end)).size;
  return end;
}

/// This function and the next return a value above all values with the prefix, or NULL if there is none.
Scalar bytes_above(std::string prefix) {
  while (prefix.ends_with('\xff')) prefix.pop_back();
  if (prefix.empty()) return {};
  ++prefix.back();
  return prefix;
}

Scalar text_above(std::string prefix) {
  while (prefix.ends_with("\U0010ffff")) prefix.resize(prefix.size() - 4);
  if (prefix.empty()) return {};
  std::size_t last = prefix.size() - 1;
  while ((prefix[last] & 0xc0) == 0x80) --last;
  char32_t code = prefix[last] & (0xff >> (prefix.size() - last));
  for (const char byte : prefix.substr(last + 1)) code = code << 6 | (byte & 0x3f);
  prefix.resize(last);
  append_utf8(prefix, is_high_surrogate(code + 1) ? U'\ue000' : code + 1);
  return prefix;
}

}  // namespace

FileLayout::FileLayout(LakeFormat format, const TableDescription& table)
    : encoding_(encoding_of(table.properties)),
      target_bytes_(integer_property(table.properties, "write.target-file-size-bytes", 1, INT64_MAX).value_or(kDefaultTargetBytes)) {
  choose_metrics(format, table);
  if (format == LakeFormat::Delta) return;
  directory_ = table.location + "/data";  // absolute, because the location can change before a file is committed
  for (const char* key : {"write.folder-storage.path", "write.data.path"}) {
    if (const auto path = table.properties.find(key); path != table.properties.end() && !path->second.empty()) directory_ = path->second;
  }
  if (!directory_.ends_with('/')) directory_ += '/';
}

void FileLayout::choose_metrics(LakeFormat format, const TableDescription& table) {
  const bool is_delta = format == LakeFormat::Delta;
  for (std::int64_t index = 0; const LeafColumn& leaf : leaves_of({&table.schema})) {
    if (is_delta && std::ranges::count(table.spec.fields, leaf.names, &PartitionField::source) > 0) continue;
    const auto length = (is_delta ? delta_metrics : iceberg_metrics)(table.properties, leaf, index++);
    if (length) metrics_[leaf.stored_names] = {leaf.field->id, *length, leaf.field->type == ParquetType::Text};
  }
}

TableFile FileLayout::describe(const EncodedParquet& file, const std::string& prefix) const {
  TableFile described{.path = directory_ + prefix + random_uuid() + ".parquet",
                      .rows = file.rows,
                      .bytes = std::ssize(file.bytes),
                      .split_offsets = file.group_offsets};
  for (const ParquetStatistics& leaf : file.columns) {
    const auto found = metrics_.find(leaf.path);
    if (found == metrics_.end()) continue;
    const Metrics& metrics = found->second;
    ColumnStatistics& column =
        described.columns.emplace_back(ColumnStatistics{metrics.id, leaf.path, leaf.bytes, file.rows, leaf.nulls, leaf.nans});
    if (metrics.bound_length == 0) continue;
    column.lower = leaf.lower;
    column.upper = leaf.upper;
    if (!std::holds_alternative<std::string>(leaf.lower)) continue;
    const auto truncated = [&](const Scalar& bound) {
      const auto& whole = std::get<std::string>(bound);
      return whole.substr(0, metrics.is_text ? bytes_of_characters(whole, metrics.bound_length) : metrics.bound_length);
    };
    column.lower = truncated(leaf.lower);
    if (const std::string start = truncated(leaf.upper); start != std::get<std::string>(leaf.upper))
      column.upper = metrics.is_text ? text_above(start) : bytes_above(start);
  }
  return described;
}

}  // namespace weir::lake
