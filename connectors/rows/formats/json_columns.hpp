// Reads JSON objects straight into columns, with Flink's conversions. It goes about it as DirectJson does, with the same parts: a row of a
// shape that was seen before is read by following that (fast_json_rows.hpp), any other member by member.
//
// A value of null is a step's value like any other, so that sparse rows have one shape; only a ROW that is null makes another. Members
// that nobody wants are checked for being JSON, not for their types. One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/connectors/fast_json_rows.hpp>
#include <weir/tables/bad_fields.hpp>
#include <weir/tables/json_rules.hpp>
#include <weir/tables/json_scan.hpp>
#include <weir/tables/read_columns.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

class JsonColumns {
 public:
  JsonColumns(std::string place, const Fields& fields, const std::vector<FieldPath>& wanted, JsonRules rules);
  ~JsonColumns();

  /// Adds the row of an object, or those of an array of objects. What follows them is ignored.
  std::optional<FormatError> read(const Row& row);

  /// See RowParser::parse_usual_rows().
  ParsedRows read_lines(std::string_view text, std::size_t most);

  ReadColumns& columns() { return columns_; }
  const ReadColumns& columns() const { return columns_; }
  /// The rows that were read. Their bad fields are counted now; see BadFields::publish().
  Vectors take(std::size_t envelope_levels = 0);
  const std::string& place() const { return place_; }
  /// About the first field that became NULL for being bad; afterwards nothing.
  FormatWarning next_warning() { return std::exchange(warning_, {}); }
  std::string take_warning() { return next_warning().text(); }

 private:
  struct Place;
  class Reading;
  class Target;

  std::optional<FormatError> read_with_care(const Row& row, std::string_view text);

  const std::string place_;
  const JsonRules rules_;
  const JsonScan::Fractions fractions_;
  ReadColumns columns_;
  std::unique_ptr<Place> root_;
  FastJsonRows fast_rows_;
  BadFields bad_fields_;
  FormatWarning warning_;
  bool has_warned_ = false;
};

}  // namespace weir::rows
