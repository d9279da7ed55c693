// The options that json and the changelog formats have in common.
#pragma once

#include <cstdint>
#include <string>

#include <weir/tables/field_reader.hpp>
#include <weir/tables/field_writer.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

struct JsonRules {
  enum class NullKeys : std::uint8_t { Fail, Drop, Literal };

  TimeStandard times = TimeStandard::Sql;
  FieldValues values = FieldValues::AsFlink;

  bool ignores_errors = false;  // a bad field is NULL
  bool needs_all_fields = false;
  bool as_tree = false;  // as Flink's older reader, which turns a number into a STRING by its value and not as it is written
  std::size_t max_array_values = SIZE_MAX;  // rows times columns of one message

  bool omits_nulls = false;
  DecimalStyle decimals = DecimalStyle::Shortest;
  NullKeys null_keys = NullKeys::Fail;
  std::string null_key;
};

JsonRules json_rules_of(const TableOptions& options);

/// Throws TableError for a MAP whose keys are not strings.
void require_json_types(const Fields& fields);

}  // namespace weir::rows
