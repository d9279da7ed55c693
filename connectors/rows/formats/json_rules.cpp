#include <weir/tables/json_rules.hpp>

#include <algorithm>

namespace weir::rows {
namespace {

bool has_odd_keys(const DataType& type) {
  if ((type.id == TypeId::Map || type.id == TypeId::Multiset) && !type.key().is_text()) return true;
  return std::ranges::any_of(type.fields, has_odd_keys, &Field::type);
}

}  // namespace

OptionRules shared_json_options() {
  return {{"ignore-parse-errors"},  {"timestamp-format.standard"},      {"map-null-key.mode"},
          {"map-null-key.literal"}, {"encode.decimal-as-plain-number"}, {"encode.ignore-null-fields"},
          {"exact-values"}};
}

JsonRules json_rules_of(const TableOptions& options) {
  JsonRules rules;
  rules.times = static_cast<TimeStandard>(options.choice("timestamp-format.standard", {"SQL", "ISO-8601", "ANY"}).value_or(0));
  if (options.flag("exact-values").value_or(false)) rules.values = FieldValues::Exact;
  rules.ignores_errors = options.flag("ignore-parse-errors").value_or(false);
  rules.needs_all_fields = options.flag("fail-on-missing-field").value_or(false);
  rules.as_tree = !options.flag("decode.json-parser.enabled").value_or(true);
  rules.omits_nulls = options.flag("encode.ignore-null-fields").value_or(false);
  rules.decimals = options.flag("encode.decimal-as-plain-number").value_or(false) ? DecimalStyle::Plain : DecimalStyle::Shortest;
  rules.null_keys = static_cast<JsonRules::NullKeys>(options.choice("map-null-key.mode", {"FAIL", "DROP", "LITERAL"}).value_or(0));
  rules.null_key = options.text("map-null-key.literal").value_or(rules.null_key);
  if (rules.ignores_errors && rules.needs_all_fields)
    options.refuse("fail-on-missing-field", "cannot be set where parse errors are ignored");
  return rules;
}

void require_json_types(const Fields& fields) {
  for (const Field& field : fields) {
    if (has_odd_keys(field.type))
      throw TableError({.column = field.name},
                       "JSON has only texts as the keys of a MAP, but " + field.name + " is " + to_text(field.type));
  }
}

}  // namespace weir::rows
