#include <weir/tables/json_rules.hpp>

#include <algorithm>

namespace weir::rows {
namespace {

bool has_odd_keys(const DataType& type) {
  if ((type.id == TypeId::Map || type.id == TypeId::Multiset) && !type.key().is_text()) return true;
  return std::ranges::any_of(type.fields, has_odd_keys, &Field::type);
}

}  // namespace

JsonRules json_rules_of(const TableOptions& options) {
  JsonRules rules;
  rules.times = static_cast<TimeStandard>(*options.choice("timestamp-format.standard"));
  if (options.enabled("exact-values")) rules.values = FieldValues::Exact;
  rules.ignores_errors = options.enabled("ignore-parse-errors");
  rules.needs_all_fields = options.enabled("fail-on-missing-field");
  rules.as_tree = options.flag("decode.json-parser.enabled") == false;
  rules.max_array_values = static_cast<std::size_t>(*options.integer("decode.max-array-values"));
  rules.omits_nulls = options.enabled("encode.ignore-null-fields");
  rules.decimals = options.enabled("encode.decimal-as-plain-number") ? DecimalStyle::Plain : DecimalStyle::Shortest;
  rules.null_keys = static_cast<JsonRules::NullKeys>(*options.choice("map-null-key.mode"));
  rules.null_key = options.required("map-null-key.literal");
  if (rules.ignores_errors && rules.needs_all_fields)
    options.refuse("fail-on-missing-field", "cannot be set where parse errors are ignored");
  return rules;
}

void require_json_types(const Fields& fields) {
  for (const Field& field : fields) {
    if (has_odd_keys(field.type))
      throw TableError({.column = field.name},
                       "JSON supports only strings as the keys of a MAP, but " + field.name + " is " + to_text(field.type));
  }
}

}  // namespace weir::rows
