#include <weir/connectors/json_format.hpp>

#include <algorithm>

#include <weir/connectors/direct_json.hpp>
#include <weir/connectors/text_encoding.hpp>

namespace weir {
namespace {

constexpr const char* kOneValuePerLine = "; each line must hold one whole value";

/// For the message about a fault: what is wrong with more than this row.
std::string advice(const JsonFault& fault, std::string_view row) {
  if (fault.at >= row.size()) return kOneValuePerLine;
  const std::string encoding = encoding_advice(row);
  const bool lines = encoding.empty() && row.find('\r') != std::string_view::npos;
  return lines ? "; lines that end in CR alone are one line: write the file with LF or CRLF" : encoding;
}

}  // namespace

std::unique_ptr<AnyScanner> make_json_scanner(const JsonOptions& options) {
  return any_scanner([options](FilePosition start) { return JsonScanner({}, start, options.max_row_bytes); });
}

JsonRowParser::JsonRowParser(std::string file, const ValueType& record, const JsonOptions& options, const Notation& notation)
    : file_(std::move(file)),
      record_(notated(record, notation)),
      direct_(std::make_unique<DirectJson>(*record_)),
      max_row_bytes_(options.max_row_bytes),
      times_(options.time_unit) {}
JsonRowParser::~JsonRowParser() = default;
JsonRowParser::JsonRowParser(JsonRowParser&&) noexcept = default;
JsonRowParser& JsonRowParser::operator=(JsonRowParser&&) noexcept = default;

std::optional<FormatError> JsonRowParser::parse(const Row& row, const ValueType& type, void* records) {
  if (row.cut) return row_too_long(file_, row);
  if (direct_->read(row, type, records, times_)) return std::nullopt;
  if (const auto fault = document_.parse_leniently(row.text)) {
    FormatError error = format_error(file_, row, fault->at, fault->reason + advice(*fault, row.text));
    error.file_advice = fault->at >= row.text.size() ? kOneValuePerLine : encoding_remedy(row.text);
    return error;
  }
  JsonReading reading(document_, times_);
  const bool is_read = type.add(records, [&](void* record) { return reading.read(0, *record_, record); });
  for (const std::string& miss : reading.near_misses()) {
    constexpr std::size_t kMostWarnings = 16;  // names come from outside
    if (near_misses_.size() == kMostWarnings || std::ranges::find(near_misses_, miss) != near_misses_.end()) continue;
    near_misses_.push_back(miss);
    warnings_.push_back(format_error(file_, row, 0, miss).as_warning());
  }
  if (is_read) return std::nullopt;
  if (!reading.doubts()) return reading.error(file_, row);
  warnings_.push_back(reading.error(file_, row).as_warning(FormatWarning::kTimeUnit));
  times_.settle();
  return parse(row, type, records);
}

ParsedRows JsonRowParser::parse_usual_rows(std::string_view text, std::size_t most, const ValueType& type, void* records) {
  return direct_->read_lines(text.substr(0, max_row_bytes_), most, type, records, times_);
}

FormatWarning JsonRowParser::pop_warning() {
  if (warnings_.empty()) return times_.next_warning(file_);
  FormatWarning warning = std::move(warnings_.front());
  warnings_.erase(warnings_.begin());
  return warning;
}

RowContent JsonRowParser::content() const {
  const ValueType& type = record_->kind == Kind::Optional ? *record_->element : *record_;
  const bool has_members = type.kind == Kind::Map && type.element->parts[0].type->kind == Kind::Text;
  return type.kind == Kind::Record || has_members ? RowContent::JsonObjects : RowContent::Any;
}

}  // namespace weir
