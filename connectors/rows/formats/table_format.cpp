#include <weir/tables/table_format.hpp>

#include <algorithm>
#include <array>

#include <weir/connectors/text_lines.hpp>
#include <weir/tables/builtin_formats.hpp>

namespace weir::rows {
namespace {

struct NamedFormat {
  std::string_view name;
  TableFormatPtr (*make)(const TableOptions&);
};

constexpr std::array<NamedFormat, 7> kFormats{{{"json", json_format},
                                               {"csv", csv_format},
                                               {"raw", raw_format},
                                               {"debezium-json", debezium_format},
                                               {"canal-json", canal_format},
                                               {"maxwell-json", maxwell_format},
                                               {"ogg-json", ogg_format}}};

const NamedFormat& format_named_by(const TableOptions& options, const std::string& key) {
  const std::string name = options.required(key);
  const auto found = std::ranges::find(kFormats, name, &NamedFormat::name);
  if (found != kFormats.end()) return *found;
  if (name == "avro") throw TableError({.option = key}, "the format 'avro' is supported only for files and messages");
  std::string names;
  for (const NamedFormat& format : kFormats) names.append(format.name).append(", ");
  throw TableError({.option = key},
                   "the format '" + name + "' is supported only for messages; the formats of files are " + names + "avro, parquet");
}

std::string prefix_of(const std::string& key, const NamedFormat& format) {
  return key.substr(0, key.rfind("format")).append(format.name) + ".";
}

struct FilledLineRule {
  std::size_t row_end(std::string_view bytes) const { return LineRule().row_end(bytes); }
  std::uint64_t lines() const { return 1; }
  bool blank(std::string_view text) const { return text.find_first_not_of(" \t\r") == std::string_view::npos; }
};

}  // namespace

std::unique_ptr<AnyScanner> TableFormat::scanner() const {
  return any_scanner([](FilePosition start) { return RowScanner<FilledLineRule>({}, start); });
}

MakeDecoder TableFormat::decoders(const FormatReading& reading, OperatorContext& context) const {
  return [this, reading, metrics = context.metrics()](const std::string& place, const std::string&) {
    const MetricScope scope(metrics);
    return decoder(place, reading);
  };
}

bool is_builtin_format(std::string_view name) { return std::ranges::find(kFormats, name, &NamedFormat::name) != kFormats.end(); }

TableFormatPtr make_format(const TableOptions& options, const std::string& key) {
  const NamedFormat& format = format_named_by(options, key);
  return format.make(options.under(prefix_of(key, format)));
}

TableFormatPtr make_builtin_message_format(const TableOptions& options, const std::string& key) {
  const std::string csv = key.substr(0, key.rfind("format")) + "csv.";
  if (options.enabled(csv + "header")) options.refuse_unsupported(csv + "header", "for messages");
  // In Flink this option is true by default only for files.
  const std::string scientific = csv + "write-bigdecimal-in-scientific-notation";
  TableOptions with_defaults = options;
  if (!options.has(scientific)) with_defaults.set(scientific, "false");
  return make_format(with_defaults, key);
}

}  // namespace weir::rows
