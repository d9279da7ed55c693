#include <weir/sql/postgres_keys.hpp>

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

}  // namespace

rows::Expression postgres_group_key(const rows::Expression& value, const ExpressionContext& context) {
  if (!context.follows_postgres() || !value.type().is_real()) return value;
  return rows::make_call("+", {value, rows::Expression::constant(rows::Datum::of_real(0), value.type().not_null())}, context.session);
}

rows::Expression postgres_sort_key(const rows::Expression& value, const ExpressionContext& context) {
  if (!context.follows_postgres()) return value;
  if (is_postgres_interval(value.type())) return of_postgres::expand("$span(a)", {value}, context);
  if (postgres_oid(value.type()) == oids::kJsonb) return of_postgres::expand("$jsonb_key(a)", {value}, context);
  if (value.type().id == rows::TypeId::Array || value.type().id == rows::TypeId::Row)
    return kNullsLast.typed_call({value}, nulls_last_type(value.type()), {});
  return postgres_group_key(value, context);
}

std::optional<rows::Expression> postgres_range_key(const rows::Expression& value, const syntax::Over& over,
                                                   const ExpressionContext& context) {
  const bool is_time = value.type().is_timestamp() || value.type().id == rows::TypeId::Date;
  if (!context.follows_postgres() || over.frame != syntax::Over::Frame::Range || !is_time) return std::nullopt;
  bool is_local = value.type().id == rows::TypeId::Date;
  for (const syntax::FrameBound* edge : {&over.from, &over.to}) {
    if (edge->distance.kind != syntax::Expr::Kind::Null && frame_interval(edge->distance, context).days != 0) is_local = true;
  }
  return of_postgres::expand(is_local ? "$micros(a::timestamp)" : "$micros(a)", {value}, context);
}

std::int64_t postgres_range_offset(const syntax::Expr& offset, const ExpressionContext& context) {
  return frame_interval(offset, context).span();
}

}  // namespace weir::sql
