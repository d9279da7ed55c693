#include <weir/sql/postgres_keys.hpp>

#include <set>

#include <weir/sql/postgres_expressions.hpp>
#include <weir/sql/postgres_routine.hpp>

namespace weir::sql {
namespace {

class FrameOffsetScope final : public ExpressionScope {
 public:
  Resolved resolve(const syntax::Path& path) override {
    throw SqlError(sqlstate::kInvalidColumnReference, location_of(path), "the offset of a RANGE must be a constant");
  }
};

PostgresInterval frame_interval(const syntax::Expr& offset, const ExpressionContext& context) {
  FrameOffsetScope scope;
  const rows::Expression value = with_inferred_type(offset, bind_expression(offset, scope, context), oids::kInterval, context);
  if (context.postgres->only_describes) return {};
  if (value.is_constant() && !value.is_null() && is_postgres_interval(value.type())) {
    const PostgresInterval interval = PostgresInterval::of(value.value(), value.type());
    if (interval.months == 0 && interval.span() >= 0) return interval;
  }
  throw SqlError(sqlstate::kFeatureNotSupported, offset.location,
                 "the offset of this RANGE must be a non-negative interval without months");
}

/// The engine sorts NULL first within an array or a row. Their key pairs each part with whether it is NULL.
rows::DataType nulls_last_type(rows::DataType type) {
  for (rows::Field& field : type.fields) field.type = rows::DataType::row({{"is_null", data_type_of(oids::kBool)}, {"part", field.type}});
  return type;
}

rows::Datum with_nulls_last(const of_postgres::Arguments& in) {
  const auto paired = [](const rows::Datum& part) { return rows::Datum::of_parts({of_postgres::datum(part.is_null()), part}); };
  return rows::Datum::of_parts(mapped(in[0].parts(), paired));
}

constexpr of_postgres::Routine kNullsLast{"$nulls_last", "", "", &with_nulls_last};

rows::DataType comparison_key_type(rows::DataType type) {
  if (!needs_comparison_key(type)) return type;
  if (!type.is_nested()) return data_type_of(is_postgres_interval(type) ? oids::kInt8 : oids::kText).or_null();
  for (rows::Field& field : type.fields) field.type = comparison_key_type(field.type);
  return type;
}

rows::Datum comparison_key_of(const of_postgres::Arguments& in) { return postgres_comparison_key(in[0], in.type(0)); }

rows::Datum unequal_elements(const of_postgres::Arguments& in) {
  const auto is_less = [](const rows::Datum& a, const rows::Datum& b) { return compare(a, b) < 0; };
  std::set<rows::Datum, decltype(is_less)> seen;
  of_postgres::Datums kept;
  for (const rows::Datum& element : in[0].parts()) {
    if (seen.insert(postgres_comparison_key(element, in.type(0).element())).second) kept.push_back(element);
  }
  return rows::Datum::of_parts(std::move(kept));
}

constexpr of_postgres::Routine kComparisonKey{"$comparison_key", "", "", &comparison_key_of};
constexpr of_postgres::Routine kUnequalElements{"$unequal_elements", "", "", &unequal_elements};

}  // namespace

bool needs_comparison_key(const rows::DataType& type) {
  if (type.id == rows::TypeId::Array || type.id == rows::TypeId::Row)
    return std::ranges::any_of(type.fields, needs_comparison_key, &rows::Field::type);
  return is_tagged(type) && (postgres_oid(type) == oids::kInterval || postgres_oid(type) == oids::kJsonb);
}

rows::Expression postgres_comparison_key(const rows::Expression& value) {
  if (!needs_comparison_key(value.type())) return value;
  if (!value.is_call("ROW")) return kComparisonKey.typed_call({value}, comparison_key_type(value.type()), {});
  return rows::make_call("ROW", mapped(value.arguments(), [](const rows::Expression& field) { return postgres_comparison_key(field); }),
                         {});
}

rows::Datum postgres_comparison_key(const rows::Datum& value, const rows::DataType& type) {
  if (value.is_null() || !needs_comparison_key(type)) return value;
  if (is_postgres_interval(type)) return of_postgres::datum(PostgresInterval::of(value, type).span());
  if (!type.is_nested()) return of_postgres::datum(of_postgres::sortable_jsonb(value.text().view()));
  of_postgres::Datums parts = value.parts();
  for (std::size_t i = 0; i < parts.size(); ++i)
    parts[i] = postgres_comparison_key(parts[i], type.id == rows::TypeId::Array ? type.element() : type.fields[i].type);
  return rows::Datum::of_parts(std::move(parts));
}

rows::Expression without_equal_elements(const rows::Expression& array) {
  return needs_comparison_key(array.type()) ? kUnequalElements.typed_call({array}, array.type(), {}) : array;
}

void warn_of_textual_equality(const rows::Fields& fields, const std::string& operation, const Location& location,
                              const ExpressionContext& context) {
  if (context.postgres == nullptr || std::ranges::none_of(fields, needs_comparison_key, &rows::Field::type)) return;
  context.warn_of_difference(location, operation +
                                           " compares intervals and jsonb values by their text, so unlike in PostgreSQL, "
                                           "'1 day' differs from '24 hours', and 1 from 1.0");
}

rows::Expression postgres_group_key(const rows::Expression& value, const ExpressionContext& context) {
  if (!context.follows_postgres() || !value.type().is_real()) return value;
  return rows::make_call("+", {value, rows::Expression::constant(rows::Datum::of_real(0), value.type().not_null())}, context.session);
}

rows::Expression postgres_sort_key(const rows::Expression& value, const ExpressionContext& context) {
  if (!context.follows_postgres()) return value;
  if (is_postgres_interval(value.type())) return of_postgres::expand("$span(a)", {value}, context);
  if (postgres_oid(value.type()) == oids::kJsonb) return of_postgres::expand("$jsonb_key(a)", {value}, context);
  if (value.type().id != rows::TypeId::Array && value.type().id != rows::TypeId::Row) return postgres_group_key(value, context);
  const rows::Expression key = postgres_comparison_key(value);
  return kNullsLast.typed_call({key}, nulls_last_type(key.type()), {});
}

std::optional<rows::Expression> postgres_range_key(const rows::Expression& value, const syntax::Over& over,
                                                   const ExpressionContext& context) {
  const bool is_time = value.type().is_timestamp() || value.type().id == rows::TypeId::Date;
  if (!context.follows_postgres() || over.frame != syntax::Over::Frame::Range || !is_time) return std::nullopt;
  bool is_local = value.type().id == rows::TypeId::Date;
  for (const syntax::FrameBound* edge : {&over.from, &over.to}) {
    if (edge->distance.kind != syntax::Expr::Kind::Null && frame_interval(edge->distance, context).days != 0) is_local = true;
  }
  if (is_local && value.type().id == rows::TypeId::TimestampLtz && !context.session.zone.is_fixed()) {
    context.warn_of_difference(over.location,
                               "a RANGE of days follows local time, so near a change of the clocks its frames can differ "
                               "from PostgreSQL's; for a fixed length, give the offset in hours");
  }
  return of_postgres::expand(is_local ? "$micros(a::timestamp)" : "$micros(a)", {value}, context);
}

std::int64_t postgres_range_offset(const syntax::Expr& offset, const ExpressionContext& context) {
  return frame_interval(offset, context).span();
}

}  // namespace weir::sql
