// Converts the literals of a query to the values of a DirectPlan.
#include <algorithm>

#include <weir/base/parse_whole.hpp>
#include <weir/rows/datum.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/sql/direct_plan.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kExactDoubleDigits = 15;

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

std::optional<rows::Datum> exact_datum_of(const DirectValue& value, const rows::DataType& type, const std::vector<QueryLiteral>& literals) {
  using rows::Datum;
  if (!value.literal) return type.id == rows::TypeId::Boolean ? std::optional(Datum::of_integer(value.boolean ? 1 : 0)) : std::nullopt;
  const QueryLiteral& literal = literals.at(*value.literal);
  if (!literal.text) return std::nullopt;
  const std::string& text = *literal.text;
  for (const rows::TypeId step : {literal.type, static_cast<rows::TypeId>(value.cast), type.id}) {
    if (!is_exact_as(step, text, type)) return std::nullopt;
  }
  if (type.id == rows::TypeId::VarChar && text.size() <= static_cast<std::size_t>(type.precision)) return Datum::of_text(Text(text));
  if (type.id == rows::TypeId::Double && text.size() <= kExactDoubleDigits && is_exact_as(rows::TypeId::Decimal, text, type)) {
    if (const std::optional<double> number = parse_whole<double>(text)) return Datum::of_real(*number);
  }
  const std::optional<Int128> number = exact_integer_in(text, type);
  return number ? std::optional(Datum::of_integer(*number)) : std::nullopt;
}

}  // namespace

std::optional<rows::ViewScan> bound_scan(const DirectPlan& plan, const rows::Fields& view, const std::vector<QueryLiteral>& literals) {
  rows::ViewScan scan{plan.columns};
  for (const DirectTest& planned : plan.tests) {
    const rows::DataType& type = view.at(planned.column).type;
    rows::ColumnTest& test = scan.tests.emplace_back(rows::ColumnTest{planned.column, static_cast<rows::ColumnTest::Kind>(planned.kind)});
    for (const DirectValue& value : planned.values) {
      const std::optional<rows::Datum> datum = exact_datum_of(value, type, literals);
      // In compares bytes, and those of 0.0 and -0.0 differ.
      if (!datum || (type.is_real() && test.kind == rows::ColumnTest::Kind::In && datum->real() == 0)) return std::nullopt;
      rows::pack_value(datum->repeated(type, 1), 0, test.values.emplace_back());
    }
  }
  if (!plan.limit) return scan;
  const std::optional<rows::Datum> limit = exact_datum_of(*plan.limit, rows::DataType::of(rows::TypeId::Int), literals);
  if (!limit || limit->integer() < 0) return std::nullopt;
  scan.limit = static_cast<std::int64_t>(limit->integer());
  return scan;
}

}  // namespace weir::sql
