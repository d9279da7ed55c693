#include <weir/lake_tables/file_pruning.hpp>

#include <algorithm>
#include <cmath>

#include <weir/parquet_tables/vector_columns.hpp>
#include <weir/rows/evaluator.hpp>

namespace weir::rows {
namespace {

/// Returns the only value of the table's field that is read as this one, or nothing if there may be several.
std::optional<lake::Scalar> stored_value_of(const Datum& value, const DataType& type, const lake::TableField& field) {
  constexpr int kMicrosPrecision = 6;
  bool is_same_number = false;
  switch (field.type) {
    case ParquetType::Text:
    case ParquetType::Bytes: return std::string(value.text().view());
    case ParquetType::Timestamp:
      if (field.unit_ns != ParquetField::kMicros || type.precision < kMicrosPrecision) break;
      return in_unit(value.integer(), 1, field.unit_ns);
    case ParquetType::Integer: is_same_number = type.is_integer(); break;
    case ParquetType::Decimal: is_same_number = type.id == TypeId::Decimal && type.scale == field.digits.scale; break;
    case ParquetType::Date: is_same_number = type.id == TypeId::Date; break;
    default: break;
  }
  return is_same_number ? std::optional<lake::Scalar>(value.integer()) : std::nullopt;
}

}  // namespace

FilePruning::FilePruning(const ReadPlan& plan, const std::vector<FieldPath>& paths, const lake::Projection& projection)
    : plan_(plan), projection_(projection) {
  for (const FieldPath& path : paths) {
    const ParquetField* field = &projection.wanted();
    for (const std::uint32_t step : path) field = &field->children[step];
    wanted_.push_back(field);
  }
}

bool FilePruning::operator()(const lake::RangeLookup& lookup) {
  std::map<std::uint32_t, ValueRange> known;
  const ColumnRanges ranges = [&](std::uint32_t column) {
    if (!known.contains(column)) known[column] = range_of(column, lookup);
    return known[column];
  };
  const auto may_hold = [&](const Expression& conjunct) {
    return may_be_true(conjunct, ranges) && may_hold_for_constants(conjunct, ranges);
  };
  const auto may_join = [&](const ColumnFilter& filter) {
    RuntimeFilter::Keys& keys = keys_[filter.filter.get()];
    if (!keys) keys = filter.filter->keys().value_or(nullptr);
    return !keys || may_have_keys(ranges(filter.column), *keys);
  };
  return std::ranges::all_of(plan_.filters->conjuncts, may_hold) && std::ranges::all_of(plan_.filters->runtime_filters, may_join);
}

ValueRange FilePruning::range_of(std::uint32_t column, const lake::RangeLookup& lookup) const {
  const ParquetField& wanted = *wanted_[column];
  const lake::TableField* const field = projection_.source_of(wanted).field;
  if (field == nullptr || field->is_nested()) return {};
  const DataType& type = plan_.type->fields()[column].type;
  const lake::ColumnRange stored = lookup(*field);
  // Writers differ in whether the NULLs of a struct count for its fields.
  ValueRange range{{}, stored.may_have_nulls || plan_.columns[column].size() > 1, stored.may_have_values};
  if (field->is_uuid) return range;  // writers differ in their order
  const auto bound_of = [&](const lake::Scalar& bound) {
    const std::optional<ParquetColumn> value = lake::converted_value(bound, *field, wanted);
    return !value || (type.is_real() && std::isnan(value->reals.front())) ? Datum() : Datum::at(from_parquet(*value, type, TimeZone()), 0);
  };
  const PlainValues::Bounds bounds{bound_of(stored.lower), bound_of(stored.upper)};
  if (!bounds.min.is_null() && !bounds.max.is_null()) range.bounds = bounds;
  if (stored.may_contain) {
    range.may_contain = [&type, field, may_contain = stored.may_contain](const Datum& value) {
      const std::optional<lake::Scalar> scalar = stored_value_of(value, type, *field);
      return !scalar || may_contain(*scalar);
    };
  }
  return range;
}

/// Evaluates any kind of condition whose columns have one value in all rows, as partition columns do.
bool FilePruning::may_hold_for_constants(const Expression& conjunct, const ColumnRanges& ranges) {
  const auto is_constant = [&](std::uint32_t column) {
    const ValueRange range = ranges(column);
    if (!range.may_have_values) return plan_.type->fields()[column].type.nullable;
    return range.bounds && range.bounds->min == range.bounds->max && !range.may_have_nulls && !plan_.type->fields()[column].type.is_real();
  };
  if (!std::ranges::all_of(columns_of(conjunct), is_constant)) return true;
  const Expression constant = rewrite(conjunct, [&](const Expression& part) -> std::optional<Expression> {
    if (!part.is_column()) return std::nullopt;
    const ValueRange range = ranges(part.index());
    return Expression::constant(range.may_have_values ? range.bounds->min : Datum(), part.type());
  });
  const auto [verdict, is_new] = verdicts_.try_emplace(identity_of(constant), true);
  try {
    if (is_new) verdict->second = value_of(constant) == Datum::of_integer(1);
  } catch (const PermanentFailure&) {
    return true;  // the query's own filter fails if a row reaches it
  }
  return verdict->second;
}

}  // namespace weir::rows
