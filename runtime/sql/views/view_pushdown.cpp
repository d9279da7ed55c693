#include <weir/sql/view_pushdown.hpp>

#include <algorithm>

#include <weir/sql/column_predicate.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/tables/scan_filters.hpp>

namespace weir::sql {
namespace {

/// Each function returns a test that passes at least the rows for which its condition is TRUE, or nullopt.
class PushedTests {
 public:
  using Test = rows::ColumnTest;
  using Found = std::optional<Test>;

  explicit PushedTests(const rows::ReadPlan& plan) : plan_(plan) {}

  Found of(const rows::Expression& condition) const {
    if (condition.is_call("AND") || condition.is_call("OR")) return of_connective(condition);
    const std::optional<ColumnPredicate> predicate = column_predicate_of(condition, plan_.columns.size());
    if (!predicate || plan_.columns[predicate->column].size() > 1) return std::nullopt;
    const auto& [column, kind, values] = *predicate;
    return kind == Test::Kind::Like || kind == Test::Kind::NotLike ? of_like(column, kind, values) : of_column(column, kind, values);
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

  Found of_like(std::uint32_t column, Test::Kind kind, std::span<const rows::Expression> values) const {
    const std::optional<std::string_view> written = constant_text(values[0]);
    const std::optional<std::string_view> escape = values.size() > 1 ? constant_text(values[1]) : "";
    if (!written || !escape) return std::nullopt;
    std::string pattern(*written);
    if (kind == Test::Kind::Like && (escape->empty() || pattern.find(*escape) == std::string::npos))
      std::ranges::replace(pattern, '_', '%');
    if (!rows::is_testable_pattern(pattern, *escape)) return std::nullopt;
    const rows::Expression value = rows::Expression::constant(rows::Datum::of_text(Text(pattern)), values[0].type());
    return of_column(column, kind, {&value, 1});
  }

  Found of_column(std::uint32_t column, Test::Kind kind, std::span<const rows::Expression> values) const {
    Test test{plan_.columns[column].front(), kind};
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
