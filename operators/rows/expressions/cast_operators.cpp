// CAST, TRY_CAST and TYPEOF as calls; conversion.hpp does the work.
#include <algorithm>
#include <array>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/conversion.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {
namespace {

SqlState state_of_failed_cast(const Expression& cast) {
  const DataType& to = cast.type();
  if (to.is_timestamp() || to.id == TypeId::Date || to.id == TypeId::Time) return sqlstate::kInvalidDatetimeFormat;
  return cast.argument(0).type().is_number() ? sqlstate::kNumericOutOfRange : sqlstate::kInvalidText;
}

class CastKernel final : public Kernel {
 public:
  explicit CastKernel(const Expression& call) : conversion_(call.argument(0).type(), call.type(), call.session()) {}

  Vector run(const Operands& in) override {
    Vector result = conversion_.convert(*in.expanded(0), in.skipped());
    for (const std::uint32_t row : conversion_.faults()) {
      if (in.call().is_call("CAST")) in.fail(row, state_of_failed_cast(in.call()), "invalid " + name_of(in.call().type()));
      result.set_null(row);
    }
    return result;
  }

 private:
  Conversion conversion_;
};

KernelPtr cast_kernel(const Expression& call) { return std::make_unique<CastKernel>(call); }

Vector rescale_saturating(const Operands& in) {
  const VectorPtr numbers = in.expanded(0);
  const Int128 factor = units_of_one(in.call().type().scale - in.call().argument(0).type().scale);
  const Int128 limit = units_of_one(kMaxPrecision) / factor;
  return with_exact_entries(numbers->storage(), [&]<class In>(std::type_identity<In>) {
    return map_entries<Int128, In>(*numbers, [=](In units) { return std::clamp<Int128>(units, -limit, limit) * factor; });
  });
}

bool has_instants(const DataType& type) {
  return type.id == TypeId::TimestampLtz || std::ranges::any_of(type.fields, has_instants, &Field::type);
}

/// `to`, nullable wherever the cast may give NULL.
DataType type_after_cast(const DataType& from, DataType to) {
  to.nullable = from.nullable || Conversion::may_give_null(from, to);
  for (std::size_t i = 0; i < to.fields.size() && from.id == to.id; ++i) {
    DataType& field = to.fields[i].type;
    const bool declared_nullable = field.nullable;
    field = type_after_cast(from.fields[i].type, std::move(field));
    field.nullable = field.nullable || declared_nullable;
  }
  return to;
}

[[noreturn]] void refuse_cast(const DataType& from, const DataType& to) {
  std::string message = name_of(from) + " cannot be cast to " + name_of(to);
  if (from.is_number() && to.is_timestamp()) message += ": use TO_TIMESTAMP_LTZ(number, 3) for milliseconds, or 0 for seconds";
  if (from.is_timestamp() && to.is_number()) message += ": use UNIX_TIMESTAMP(CAST(time AS STRING)) for seconds";
  throw CallError(sqlstate::kCannotCoerce, message);
}

Expression bind_cast_call(Call& call);

Expression bind_typeof(Call& call) {
  call.count(1, 2);
  if (call.size() == 2) call.take(1, TypeId::Boolean);
  std::string name = to_text(call.type(0));
  if (call.size() == 2 && call[1].is_true()) {
    if (call.type(0).is_nested()) call.refuse("TYPEOF does not support the serialized form of nested types");
    if (name.starts_with("STRING")) name.replace(0, 6, "VARCHAR(2147483647)");
    if (name.starts_with("BYTES")) name.replace(0, 5, "VARBINARY(2147483647)");
    if (name.starts_with("TIMESTAMP_LTZ")) name.replace(9, 7, name.substr(13, 3) + " WITH LOCAL TIME ZONE");
  }
  return Expression::constant(Datum::of_text(name), DataType::of(TypeId::VarChar));
}

constexpr std::array<Function, 3> kCastOperators = {{
    {.name = "CAST", .bind = &bind_cast_call, .kernel = &cast_kernel},
    {.name = "TRY_CAST", .bind = &bind_cast_call, .kernel = &cast_kernel},
    {.name = "TYPEOF", .bind = &bind_typeof},
}};
constexpr Function kCheapCast = {.name = "CAST", .bind = &bind_cast_call, .kernel = &cast_kernel, .cost = Function::Cost::Cheap};
constexpr Function kComparedCast = {.name = "COMPARED_CAST", .kernel = &cast_kernel};
constexpr Function kSaturatingCast = {
    .name = "RESCALE", .kernel = [](const Expression&) { return kernel_of(&rescale_saturating); }, .cost = Function::Cost::Cheap};

Expression bind_cast_call(Call& call) {
  call.count(1, 1);
  if (!call.returning()) call.refuse(std::string(call.function().name) + " needs AS and a type");
  Expression cast = cast_to(call[0], *call.returning(), call.session());
  if (call.function().name == "CAST" || !cast.is_call("CAST") || !cast.is_guarded() || cast == call[0]) return cast;
  return Expression::call(call.function(), cast.arguments(), cast.type().or_null(), cast.session());
}

}  // namespace

std::span<const Function> cast_operators() { return kCastOperators; }

Expression cast_to(const Expression& value, const DataType& type, const Session& session) {
  const DataType& from = value.type();
  if (!casts_explicitly(from, type)) refuse_cast(from, type);
  if (value.is_null() || from.id == TypeId::Null) return null_of(type);
  DataType result = type_after_cast(from, type);
  if (same_values(from, type)) return value.with_type(std::move(result));
  const bool keeps = keeps_entries(from, type);
  if (keeps && value.is_constant()) return Expression::constant(value.value(), std::move(result));
  const bool of_numbers = from.is_number() && type.is_number();
  const bool cheap = keeps || (of_numbers && !Conversion::may_fail(from, type, session));
  Session settings;
  if (!cheap && (has_instants(from) != has_instants(type) || type.is_nested())) settings.zone = session.zone;
  settings.overflow_fails = !cheap && session.overflow_fails;
  return folded(Expression::call(cheap ? kCheapCast : kCastOperators[0], {value}, std::move(result), std::move(settings)));
}

Expression with_entries_of(const Expression& value, const DataType& type, const Session& session) {
  return keeps_entries(value.type(), type) ? value : cast_to(value, type, session);
}

Expression time_for_equality(const Expression& text, const DataType& type, const Session& session) {
  const Expression cast = cast_to(text, type, session);
  return Expression::call(kComparedCast, cast.arguments(), cast.type().or_null(), cast.session());
}

Expression rescaled_for_comparison(const Expression& number, int scale) {
  return folded(plain_call(kSaturatingCast, {number}, DataType::of(TypeId::Decimal, kMaxPrecision, scale)));
}

}  // namespace weir::rows
