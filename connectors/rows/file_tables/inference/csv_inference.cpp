#include <weir/tables/csv_inference.hpp>

#include <algorithm>
#include <map>

#include <weir/tables/builtin_formats.hpp>
#include <weir/tables/csv_dialect.hpp>
#include <weir/tables/csv_header.hpp>
#include <weir/tables/row_sample.hpp>
#include <weir/tables/type_candidates.hpp>

namespace weir::rows {
namespace {

/// Reads every column that has a name of its own, as a STRING.
FormatReading csv_reading_as_strings(const std::vector<std::string>& names) {
  FormatReading reading;
  for (const std::string& name : names) {
    if (name.empty() || std::ranges::find(reading.fields, name, &Field::name) != reading.fields.end()) continue;
    reading.columns.push_back({static_cast<std::uint32_t>(reading.fields.size())});
    reading.fields.push_back({name, DataType::of(TypeId::VarChar)});
  }
  return reading;
}

/// Malformed rows are left out. The source reports them, if the job reads that far.
DecodedRows decode_csv_sample(RowSample& sample, RowDecoder& decoder, std::uint64_t header_line) {
  for (std::size_t count = 0; count < kInferenceRows;) {
    const std::optional<Row> row = sample.next();
    if (!row) break;
    if (row->begin.line == header_line) {
      if (const auto error = decoder.bind(*row)) throw PermanentFailure(error->message);
    } else if (row->begin.line > header_line) {
      ++count;
      if (!trimmed(row->text).empty()) decoder.decode(*row);
    }
  }
  return decoder.take();
}

}  // namespace

FileSchema infer_csv_schema(TableOptions options, const std::vector<std::string>& files) {
  const CsvDialect dialect = csv_dialect_of(options);
  TypeCandidates candidates(FieldReader::Dialect::Csv, dialect.times, dialect.values);
  std::map<std::string, TypeCandidates::Remaining> remaining;
  FileSchema schema;
  for (const std::string& file : files) {
    const std::optional<DetectedHeader> header = detect_csv_header(file, options);
    if (!header) continue;
    for (const auto& [key, value] : header->options) options.set(key, schema.options["csv." + key] = value);
    options.set("field-delimiter", options.required("field-delimiter"));  // so that it is not detected again
    schema.warnings.insert(schema.warnings.end(), header->warnings.begin(), header->warnings.end());

    const TableFormatPtr format = csv_format(options);
    const FormatReading reading = csv_reading_as_strings(header->names);
    RowSample sample(file, format->scanner());
    const DecodedRows rows = decode_csv_sample(sample, *format->decoder(file, reading), header->line);
    for (std::size_t i = 0; i < reading.fields.size(); ++i) {
      const auto [entry, is_new] = remaining.try_emplace(reading.fields[i].name);
      if (is_new) schema.fields.push_back(reading.fields[i]);
      for (std::size_t row = 0; row < rows.size; ++row) {
        if (rows.columns[i]->is_null(row)) continue;
        const std::string_view value = rows.columns[i]->values<Text>()[row].view();
        if (!value.empty() || dialect.null_literal) entry->second = candidates.narrowed(entry->second, value);
      }
    }
  }
  for (Field& field : schema.fields) field.type = candidates.type_of(remaining[field.name]);
  return schema;
}

}  // namespace weir::rows
