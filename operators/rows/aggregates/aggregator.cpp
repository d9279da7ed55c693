#include <weir/rows/aggregator.hpp>

#include <algorithm>

#include <weir/base/result.hpp>

namespace weir::rows {

std::optional<DataType> aggregate_type(AggregateKind kind, const DataType& argument) {
  constexpr int kLeastScaleOfMeans = 6;
  const auto number = [&](int least_scale) -> std::optional<DataType> {
    if (!argument.is_number()) return std::nullopt;
    if (argument.id != TypeId::Decimal) return argument.or_null();
    return DataType::of(TypeId::Decimal, kMaxPrecision, std::max(argument.scale, least_scale)).or_null();
  };
  const DataType text = DataType::of(TypeId::VarChar);
  switch (kind) {
    case AggregateKind::Count: return DataType::of(TypeId::BigInt).not_null();
    case AggregateKind::Sum: return number(0);
    case AggregateKind::Sum0: return argument.is_integer() ? argument.not_null() : number(0);
    case AggregateKind::Avg:
    case AggregateKind::VarPop:
    case AggregateKind::VarSamp:
    case AggregateKind::StddevPop:
    case AggregateKind::StddevSamp: return number(kLeastScaleOfMeans);
    case AggregateKind::Min:
    case AggregateKind::Max: return argument.is_nested() ? std::nullopt : std::optional(argument.or_null());
    case AggregateKind::FirstValue:
    case AggregateKind::LastValue:
    case AggregateKind::SingleValue: return argument.or_null();
    case AggregateKind::ListAgg: return argument.is_text() ? std::optional(text.or_null()) : std::nullopt;
    case AggregateKind::ArrayAgg: return DataType::array(argument).or_null();
    case AggregateKind::Collect: return DataType::multiset(argument).not_null();
    case AggregateKind::JsonArray:
    case AggregateKind::JsonObject: return argument.is_text() ? std::optional(text.not_null()) : std::nullopt;
    case AggregateKind::Percentile: return argument.is_number() ? std::optional(DataType::of(TypeId::Double).or_null()) : std::nullopt;
    case AggregateKind::User: break;
  }
  return std::nullopt;
}

void Aggregator::fail(const std::string& message, SqlState state) const {
  throw SqlFailure(state, call.where.empty() ? message : call.where + ": " + message);
}

void Aggregator::fail_second_row() const {
  fail("a scalar subquery or SINGLE_VALUE has more than one row", sqlstate::kCardinalityViolation);
}

std::string packed_shape(const DataType& type) {
  if (type.is_integer()) return "integer";
  if (type.is_real()) return "real";
  if (type.is_text()) return "text";
  if (type.id == TypeId::Decimal) return "decimal " + std::to_string(type.scale);
  if (type.is_timestamp()) return type.precision <= kMillisPrecision ? "milliseconds" : "nanoseconds";
  if (!type.is_nested()) return to_text(DataType::of(type.id).or_null());
  std::string shape = type.id == TypeId::Row ? "row(" : "list(";
  for (const Field& field : type.fields) shape += packed_shape(field.type) + ";";
  return shape + ")";
}

}  // namespace weir::rows
