#include <utility>

#include <weir/connectors/json_line_scanner.hpp>
#include <weir/tables/builtin_formats.hpp>
#include <weir/tables/json_columns.hpp>
#include <weir/tables/json_encoder.hpp>
#include <weir/tables/row_faults.hpp>

namespace weir::rows {
namespace {

class JsonDecoder final : public RowDecoder {
 public:
  JsonDecoder(std::string place, const FormatReading& reading, const JsonRules& rules)
      : json_(std::move(place), reading.fields, with_whole_columns(reading.columns, rules), rules), columns_(reading.columns.size()) {}

  std::optional<FormatError> decode(const Row& row) override {
    return read_json_row(json_.place(), row, [&](const Row& json) { return json_.read(json); });
  }
  ParsedRows decode_lines(std::string_view text, std::size_t most) override { return json_.read_lines(text, most); }
  std::size_t size() const override { return json_.columns().size(); }
  DecodedRows take() override {
    DecodedRows rows{size(), json_.take()};
    rows.columns.resize(columns_);
    return rows;
  }
  FormatWarning pop_warning() override { return json_.next_warning(); }
  bool reads_rows_apart() const override { return true; }

 private:
  /// Flink misses any field of a ROW of which something is read.
  static std::vector<FieldPath> with_whole_columns(const std::vector<FieldPath>& wanted, const JsonRules& rules) {
    std::vector<FieldPath> paths = wanted;
    for (const FieldPath& path : wanted) {
      if (rules.needs_all_fields) paths.push_back({path.front()});
    }
    return paths;
  }

  JsonColumns json_;
  std::size_t columns_;
};

class JsonTableFormat final : public TableFormat {
 public:
  explicit JsonTableFormat(JsonRules rules) : rules_(std::move(rules)) {}

  Facts facts() const override {
    return {.extension = "json", .bad_rows = rules_.ignores_errors ? BadRows::Skip : BadRows::Fail, .json_lines = true};
  }
  std::unique_ptr<AnyScanner> scanner() const override { return std::make_unique<JsonLineScanner>(); }
  std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const override {
    for (const FieldPath& path : reading.columns) require_json_types({reading.fields[path.front()]});
    return std::make_unique<JsonDecoder>(std::move(place), reading, rules_);
  }
  std::unique_ptr<RowEncoder> encoder(const Fields& fields) const override { return std::make_unique<JsonEncoder>(fields, rules_); }

 private:
  JsonRules rules_;
};

}  // namespace

TableFormatPtr json_format(const TableOptions& options) { return std::make_shared<JsonTableFormat>(json_rules_of(options)); }

}  // namespace weir::rows
