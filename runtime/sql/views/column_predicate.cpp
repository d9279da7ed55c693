#include <weir/sql/column_predicate.hpp>

#include <weir/base/mapped.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/over_operators.hpp>

namespace weir::sql {
namespace {

/// Whether a cast leaves the packed bytes of all values unchanged.
bool keeps_packed_bytes(const rows::DataType& from, const rows::DataType& to) {
  if (from.is_integer() && to.is_integer()) return from.id <= to.id;
  if (from.id == rows::TypeId::Decimal && to.id == from.id) return from.scale == to.scale && from.precision <= to.precision;
  return from.id == rows::TypeId::VarChar && to.id == from.id && from.precision <= to.precision;
}

/// Removes such casts.
rows::Expression packed_operand(const rows::Expression& value) {
  const bool widens = value.is_call("CAST") && keeps_packed_bytes(value.argument(0).type(), value.type());
  return widens ? packed_operand(value.argument(0)) : value;
}

struct PredicateMatcher {
  using Kind = rows::ColumnTest::Kind;
  using Found = std::optional<ColumnPredicate>;

  Found of(const rows::Expression& condition) const {
    const bool is_negated = condition.is_call("NOT");
    const rows::Expression& plain = is_negated ? condition.argument(0) : condition;
    if (!plain.is_call()) return of_comparison(plain, Kind::In, rows::boolean_of(!is_negated));
    const std::span<const rows::Expression> operands = plain.arguments();
    if (plain.is_call("IS NULL")) return of_column(operands[0], is_negated ? Kind::IsNotNull : Kind::IsNull, {});
    if (plain.is_call("IN")) return of_column(operands[0], is_negated ? Kind::NotIn : Kind::In, operands.subspan(1));
    if (plain.is_call("LIKE")) return of_column(operands[0], is_negated ? Kind::NotLike : Kind::Like, operands.subspan(1));
    if (is_negated) return std::nullopt;  // the binder has turned negated comparisons into their opposites
    if (plain.is_call("IS TRUE") || plain.is_call("IS FALSE"))
      return of_comparison(operands[0], Kind::In, rows::boolean_of(plain.is_call("IS TRUE")));
    const std::optional<Kind> kind = rows::comparison_test(plain.name());
    if (!kind) return std::nullopt;
    if (Found found = of_comparison(operands[0], *kind, operands[1])) return found;
    return of_comparison(operands[1], rows::mirrored(*kind), operands[0]);
  }

  /// The PostgreSQL port compares floating-point numbers by their SORT KEY.
  Found of_comparison(const rows::Expression& tested, Kind kind, const rows::Expression& value) const {
    if (!tested.is_call("SORT KEY")) return of_column(tested, kind, {&value, 1});
    if (value.is_call("SORT KEY")) return of_column(tested.argument(0), rows::with_nan_last(kind), value.arguments());
    if (!value.is_constant() || value.is_null()) return std::nullopt;
    const double number = rows::real_of_measure(static_cast<std::int64_t>(value.value().integer()));
    const rows::Expression real = rows::Expression::constant(rows::Datum::of_real(number), tested.argument(0).type());
    return of_column(tested.argument(0), rows::with_nan_last(kind), {&real, 1});
  }

  Found of_column(const rows::Expression& tested, Kind kind, std::span<const rows::Expression> values) const {
    const rows::Expression column = packed_operand(tested);
    if (!column.is_column() || column.index() >= width || column.type().is_nested()) return std::nullopt;
    return ColumnPredicate{column.index(), kind, mapped(values, packed_operand)};
  }

  std::size_t width;
};

}  // namespace

std::optional<ColumnPredicate> column_predicate_of(const rows::Expression& condition, std::size_t width) {
  return PredicateMatcher{width}.of(condition);
}

}  // namespace weir::sql
