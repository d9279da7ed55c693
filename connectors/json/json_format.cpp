#include <weir/connectors/json_format.hpp>

#include <weir/connectors/direct_json.hpp>
#include <weir/connectors/text_encoding.hpp>

namespace weir {
namespace {

/// For the message about a fault: what is wrong with more than this row.
std::string advice(const JsonFault& fault, std::string_view row) {
  if (fault.at >= row.size()) return "; each line must hold one whole value";
  const std::string encoding = encoding_advice(row);
  const bool lines = encoding.empty() && row.find('\r') != std::string_view::npos;
  return lines ? "; lines that end in CR alone are one line: write the file with LF or CRLF" : encoding;
}

}  // namespace

std::unique_ptr<AnyScanner> make_json_scanner(const JsonOptions& options) {
  return any_scanner([options](FilePosition start) { return JsonScanner({}, start, options.max_row_bytes); });
}

JsonRowParser::JsonRowParser(std::string file, const ValueType& record, const JsonOptions& options)
    : file_(std::move(file)), direct_(std::make_unique<DirectJson>(record)), times_(options.time_unit) {}
JsonRowParser::~JsonRowParser() = default;
JsonRowParser::JsonRowParser(JsonRowParser&&) noexcept = default;
JsonRowParser& JsonRowParser::operator=(JsonRowParser&&) noexcept = default;

std::optional<FormatError> JsonRowParser::parse(const Row& row, const ValueType& type, void* records) {
  if (row.cut) return row_too_long(file_, row);
  if (direct_->read(row, type, records, times_)) return std::nullopt;
  if (const auto fault = document_.parse(row.text)) return format_error(file_, row, fault->at, fault->reason + advice(*fault, row.text));
  JsonReading reading(document_, times_);
  if (type.add(records, [&](void* record) { return reading.read(0, *type.element, record); })) return std::nullopt;
  if (!reading.doubts()) return reading.error(file_, row);
  warning_ = reading.error(file_, row).message;
  times_.settle();
  return parse(row, type, records);
}

}  // namespace weir
