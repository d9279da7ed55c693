#include <weir/sql/view_pushdown.hpp>

#include <algorithm>

#include <weir/rows/over_operators.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/tables/scan_filters.hpp>

namespace weir::sql {
namespace {

/// Whether a cast leaves the packed bytes of all values unchanged.
bool keeps_packed_bytes(const rows::DataType& from, const rows::DataType& to) {
  if (from.is_integer() && to.is_integer()) return from.id <= to.id;
  if (from.id == rows::TypeId::Decimal && to.id == from.id) return from.scale == to.scale && from.precision <= to.precision;
  return from.id == rows::TypeId::VarChar && to.id == from.id && from.precision <= to.precision;
}

/// Each function returns a test that passes at least the rows for which its condition is TRUE, or nullopt.
class PushedTests {
 public:
  using Test = rows::ColumnTest;
  using Found = std::optional<Test>;

  explicit PushedTests(const rows::ReadPlan& plan) : plan_(plan) {}

  Found of(const rows::Expression& condition) const {
    if (condition.is_call("AND") || condition.is_call("OR")) return of_connective(condition);
    const bool is_negated = condition.is_call("NOT");
    const rows::Expression& plain = is_negated ? condition.argument(0) : condition;
    if (!plain.is_call()) {
      const rows::Expression value = rows::Expression::constant(rows::Datum::of_integer(is_negated ? 0 : 1), plain.type());
      return of_column(plain, Test::Kind::In, {&value, 1});
    }
    const std::span<const rows::Expression> operands = plain.arguments();
    if (plain.is_call("IS NULL")) return of_column(operands[0], is_negated ? Test::Kind::IsNotNull : Test::Kind::IsNull, {});
    if (plain.is_call("IN")) return of_column(operands[0], is_negated ? Test::Kind::NotIn : Test::Kind::In, operands.subspan(1));
    if (plain.is_call("LIKE")) return of_like(operands, is_negated ? Test::Kind::NotLike : Test::Kind::Like);
    const std::optional<Test::Kind> kind = rows::comparison_test(plain.name());
    if (!kind || is_negated) return std::nullopt;
    return operands[0].is_constant() ? of_comparison(operands[1], rows::mirrored(*kind), operands[0])
                                     : of_comparison(operands[0], *kind, operands[1]);
  }

 private:
  Found of_connective(const rows::Expression& condition) const {
    Test test{.kind = condition.is_call("OR") ? Test::Kind::AnyOf : Test::Kind::AllOf};
    for (const rows::Expression& operand : condition.arguments()) {
      if (Found part = of(operand)) test.parts.push_back(*std::move(part));
      else if (test.kind == Test::Kind::AnyOf) return std::nullopt;
    }
    return test.parts.empty() ? std::nullopt : Found(std::move(test));
  }

  /// The PostgreSQL port compares floating-point numbers by their SORT KEY.
  Found of_comparison(const rows::Expression& tested, Test::Kind kind, const rows::Expression& value) const {
    if (!tested.is_call("SORT KEY")) return of_column(tested, kind, {&value, 1});
    if (!value.is_constant() || value.is_null()) return std::nullopt;
    const double number = rows::real_of_measure(static_cast<std::int64_t>(value.value().integer()));
    const rows::Expression real = rows::Expression::constant(rows::Datum::of_real(number), tested.argument(0).type());
    return of_column(tested.argument(0), rows::with_nan_last(kind), {&real, 1});
  }

  Found of_like(std::span<const rows::Expression> operands, Test::Kind kind) const {
    const std::optional<std::string_view> written = constant_text(operands[1]);
    const std::optional<std::string_view> escape = operands.size() > 2 ? constant_text(operands[2]) : "";
    if (!written || !escape) return std::nullopt;
    std::string pattern(*written);
    if (kind == Test::Kind::Like && (escape->empty() || pattern.find(*escape) == std::string::npos))
      std::ranges::replace(pattern, '_', '%');
    if (!rows::is_testable_pattern(pattern, *escape)) return std::nullopt;
    const rows::Expression value = rows::Expression::constant(rows::Datum::of_text(Text(pattern)), operands[1].type());
    return of_column(operands[0], kind, {&value, 1});
  }

  Found of_column(const rows::Expression& tested, Test::Kind kind, std::span<const rows::Expression> values) const {
    if (tested.is_call("CAST") && keeps_packed_bytes(tested.argument(0).type(), tested.type()))
      return of_column(tested.argument(0), kind, values);
    if (!tested.is_column() || tested.type().is_nested() || plan_.columns.at(tested.index()).size() > 1) return std::nullopt;
    Test test{plan_.columns[tested.index()].front(), kind};
    for (const rows::Expression& value : values) {
      if (value.is_null() && kind == Test::Kind::In) continue;
      if (!value.is_constant() || value.is_null()) return std::nullopt;
      if (value.type().is_real() && !rows::is_testable_real(value.value().real(), kind)) return std::nullopt;
      rows::pack_value(value.value().repeated(value.type(), 1), 0, test.values.emplace_back());
    }
    return test;
  }

  const rows::ReadPlan& plan_;
};

}  // namespace

rows::ViewScan view_scan_of(const rows::ReadPlan& plan) {
  rows::ViewScan scan{mapped(plan.columns, [](const rows::FieldPath& path) { return path.front(); })};
  std::ranges::sort(scan.columns);
  scan.columns.erase(std::ranges::unique(scan.columns).begin(), scan.columns.end());
  for (const rows::Expression& conjunct : plan.filters ? plan.filters->conjuncts : rows::Expressions()) {
    if (auto test = PushedTests(plan).of(conjunct)) scan.add(*std::move(test));
  }
  return scan;
}

}  // namespace weir::sql
