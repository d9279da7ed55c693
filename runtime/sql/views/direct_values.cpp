// Converts the literals of a query to the values of a DirectPlan.
#include <algorithm>

#include <weir/base/parse_whole.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/sql/direct_plan.hpp>
#include <weir/sql/postgres_input.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kExactDoubleDigits = 15;
constexpr std::size_t kMostBoundBytes = 256 << 10;  // of all values, which the node parses in its own memory

/// Whether the text is a value of the type, and that type compares with the column's without a conversion that changes values.
bool is_exact_as(rows::TypeId type, const std::string& text, const rows::DataType& column) {
  using enum rows::TypeId;
  switch (type) {
    case Null: return true;
    case TinyInt: return column.is_number() && parse_whole<std::int8_t>(text);
    case SmallInt: return column.is_number() && parse_whole<std::int16_t>(text);
    case Int: return column.is_number() && parse_whole<std::int32_t>(text);
    case BigInt: return column.is_number() && parse_whole<std::int64_t>(text);
    case Decimal: return column.is_number() && text.size() <= kMaxPrecision && text.find_first_not_of("-.0123456789") == std::string::npos;
    default: return type == column.id;
  }
}

std::optional<Int128> exact_date_in(const std::string& text) {
  const std::optional<std::int32_t> days = rows::date_from(text);
  std::string canonical;
  if (days) rows::append_date(canonical, *days);
  return days && canonical == text ? std::optional<Int128>(*days) : std::nullopt;
}

/// Accepts the canonical text with up to six fractional digits, and a date.
std::optional<Int128> exact_timestamp_in(const std::string& text, const rows::DataType& type) {
  const std::optional<rows::TimestampValue> time = rows::timestamp_from(text);
  if (!time) return std::nullopt;
  std::string canonical;
  rows::append_timestamp(canonical, *time, 6);
  const std::size_t point = canonical.find('.');
  const bool has_whole_fields = text.size() == canonical.find(' ') || text.size() == point || text.size() > point + 1;
  const bool fits = canonical.find_last_not_of('0') <= point + static_cast<std::size_t>(type.precision);
  if (!canonical.starts_with(text) || !has_whole_fields || !fits) return std::nullopt;
  return type.storage() == rows::Storage::Int128 ? time->all_nanos() : Int128{time->ms};
}

/// For the types that are stored as integers.
std::optional<Int128> exact_integer_in(const std::string& text, const rows::DataType& type) {
  if (type.is_integer()) return parse_whole<std::int64_t>(text);
  if (type.id == rows::TypeId::Date) return exact_date_in(text);
  if (type.id == rows::TypeId::Timestamp) return exact_timestamp_in(text, type);
  if (type.id == rows::TypeId::Boolean && (text == "true" || text == "false" || text == "t" || text == "f")) return text[0] == 't' ? 1 : 0;
  if (type.id != rows::TypeId::Decimal) return std::nullopt;
  const Result<Int128> units = parse_decimal(text, type.digits(), Rounding::Refuse);
  return units ? std::optional(*units) : std::nullopt;
}

/// Drivers append an offset to dates and timestamps. Throws CallError.
std::optional<Int128> exact_postgres_time_in(const std::string& text, const rows::DataType& type, const std::string& zone) {
  const std::optional<rows::TimeZone> named = rows::TimeZone::named(zone);
  if (!named || text.find_first_not_of("0123456789+-:. TZ") != std::string::npos) return std::nullopt;
  const rows::Expression value = postgres_input(rows::text_of(text), type, {*named});
  if (!value.is_constant() || value.is_null()) return std::nullopt;
  const Int128 number = value.value().integer();  // days or nanoseconds
  if (!type.is_timestamp()) return number;
  if (number % rows::units_of_one(9 - std::min(type.precision, 6)) != 0) return std::nullopt;
  return type.storage() == rows::Storage::Int128 ? number : number / 1'000'000;
}

bool fits_cast(const std::string& text, const DirectValue& value) {
  const std::vector<std::int64_t>& numbers = value.cast_numbers;
  const auto type = static_cast<rows::TypeId>(value.cast);
  if (numbers.empty() || (type != rows::TypeId::VarChar && type != rows::TypeId::Decimal)) return true;
  if (type == rows::TypeId::VarChar) return std::ssize(text) <= numbers[0];
  const DecimalType digits{static_cast<int>(numbers[0]), numbers.size() > 1 ? static_cast<int>(numbers[1]) : 0};
  return static_cast<bool>(parse_decimal(text, digits, Rounding::Refuse));
}

/// Each function returns nullopt if a value is not exact, and may throw CallError for an invalid one.
class DirectBinder {
 public:
  DirectBinder(const DirectPlan& plan, const rows::Fields& view, const std::vector<QueryLiteral>& literals)
      : plan_(plan), view_(view), literals_(literals) {}

  std::optional<BoundScan> bind() && {
    rows::ViewScan scan{plan_.columns};
    while (next_ < plan_.tests.size()) {
      std::optional<rows::ColumnTest> test = next_test();
      if (!test) return std::nullopt;
      scan.add(*std::move(test));
    }
    for (const auto& [column, descending, nulls_last] : plan_.order) scan.order.push_back({column, descending, nulls_last});
    const std::optional<std::int64_t> offset = plan_.offset ? row_count(*plan_.offset) : 0;
    const std::optional<std::int64_t> limit = plan_.limit ? row_count(*plan_.limit) : 0;
    if (!offset || !limit) return std::nullopt;
    if (plan_.limit) scan.limit = *offset + *limit;
    return BoundScan{std::move(scan), *offset};
  }

 private:
  using Kind = rows::ColumnTest::Kind;

  std::optional<std::int64_t> row_count(const DirectValue& value) const {
    const auto count = value.literal ? datum_of(literals_.at(*value.literal), value, rows::DataType::of(rows::TypeId::Int)) : std::nullopt;
    return count && count->integer() >= 0 ? std::optional(static_cast<std::int64_t>(count->integer())) : std::nullopt;
  }

  std::optional<rows::ColumnTest> next_test() {
    const DirectTest& planned = plan_.tests.at(next_++);
    rows::ColumnTest test{planned.column, static_cast<Kind>(planned.kind)};
    while (test.parts.size() < planned.parts) {
      std::optional<rows::ColumnTest> part = next_test();
      if (!part) return std::nullopt;
      test.parts.push_back(*std::move(part));
    }
    const rows::DataType& type = view_.at(planned.column).type;
    for (const DirectValue& value : planned.values) {
      for (const QueryLiteral& literal : literals_of(value)) {
        const std::optional<rows::Datum> datum = datum_of(literal, value, type);
        if (!datum || !is_testable(*datum, type, test.kind)) return std::nullopt;
        rows::pack_value(datum->repeated(type, 1), 0, test.values.emplace_back());
      }
    }
    if (test.kind == Kind::NotIn && test.values.empty()) return std::nullopt;  // NULL passes it too
    return test;
  }

  bool is_testable(const rows::Datum& value, const rows::DataType& type, Kind kind) const {
    if (kind != Kind::Like && kind != Kind::NotLike) return !type.is_real() || rows::is_testable_real(value.real(), kind);
    return type.is_text() && rows::is_testable_pattern(value.text().view(), plan_.postgres_zone ? "\\" : "");
  }

  /// Returns a NULL, which is never exact, for a value that cannot be used.
  std::vector<QueryLiteral> literals_of(const DirectValue& value) {
    if (!value.literal) return {QueryLiteral{.text = value.boolean ? "true" : "false", .type = rows::TypeId::Boolean}};
    const QueryLiteral& literal = literals_.at(*value.literal);
    bytes_ += literal.text ? literal.text->size() : 0;
    if (!literal.text || bytes_ > kMostBoundBytes || (literal.type != rows::TypeId::Null && literal.is_array != value.is_array))
      return {QueryLiteral()};
    if (!value.is_array) return {literal};
    return mapped(postgres_array_elements(*literal.text), [&](const rows::Expression& element) {
      return QueryLiteral{.text = std::optional<std::string>(constant_text(element)), .type = literal.type};
    });
  }

  std::optional<rows::Datum> datum_of(const QueryLiteral& literal, const DirectValue& value, const rows::DataType& type) const {
    using enum rows::TypeId;
    if (!literal.text || !fits_cast(*literal.text, value)) return std::nullopt;
    const std::string& text = *literal.text;
    for (const rows::TypeId step : {literal.type, static_cast<rows::TypeId>(value.cast), type.id}) {
      if (!is_exact_as(step, text, type)) return std::nullopt;
    }
    if (type.id == VarChar && text.size() <= static_cast<std::size_t>(type.precision)) return rows::Datum::of_text(Text(text));
    const bool is_double = literal.type == Double && (value.cast == 0 || static_cast<rows::TypeId>(value.cast) == Double);
    if (type.id == Double && (is_double || text.size() <= kExactDoubleDigits) && is_exact_as(Decimal, text, type)) {
      if (const std::optional<double> number = parse_whole<double>(text)) return rows::Datum::of_real(*number);
    }
    std::optional<Int128> number = exact_integer_in(text, type);
    if (!number && plan_.postgres_zone && (type.is_timestamp() || type.id == Date))
      number = exact_postgres_time_in(text, type, *plan_.postgres_zone);
    return number ? std::optional(rows::Datum::of_integer(*number)) : std::nullopt;
  }

  const DirectPlan& plan_;
  const rows::Fields& view_;
  const std::vector<QueryLiteral>& literals_;
  std::size_t next_ = 0;  // among the plan's tests
  std::size_t bytes_ = 0;
};

}  // namespace

std::optional<BoundScan> bound_scan(const DirectPlan& plan, const rows::Fields& view, const std::vector<QueryLiteral>& literals) try {
  return DirectBinder(plan, view, literals).bind();
} catch (const rows::CallError&) {
  return std::nullopt;
}

}  // namespace weir::sql
