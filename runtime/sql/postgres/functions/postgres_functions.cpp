#include <weir/sql/postgres_functions.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/rows/operator_tables.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/postgres_keys.hpp>
#include <weir/sql/postgres_output.hpp>
#include <weir/sql/postgres_overrides.hpp>
#include <weir/sql/postgres_routine.hpp>

namespace weir::sql {
namespace of_postgres {
namespace {

/// Passes Flink's text in UTC as a second argument.
Expression bind_text(Call& call) {
  const DataType type = call.type(0);
  if (type.id == TypeId::Bytes)
    throw CallError(sqlstate::kFeatureNotSupported,
                    "PostgreSQL casts bytea to hexadecimal text, which Weir does not; use DECODE(bytes, 'UTF-8')");
  Expression text = type.is_text() ? call[0] : cast_to(call[0], DataType::of(VarChar), type.is_nested() ? call.session() : Session());
  if (!type.is_real() && !type.is_timestamp() && type.id != TypeId::Time && type.id != Boolean) return text;
  call.arguments().push_back(text);
  return call.returns(VarChar);
}

Vector value_text(const Operands& in) {
  const DataType& type = in.call().argument(0).type();
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    std::string text = postgres_output(std::string(in.entries<Text>(1)[row].view()), type, in.call().session().zone);
    if (const std::size_t point = text.find('.'); point != std::string::npos && !type.is_real()) {
      const std::size_t end = std::min(text.find_first_of("+-", point), text.size());
      const std::size_t last = text.find_last_not_of('0', end - 1);
      const std::size_t kept = last == point ? point : last + 1;
      text.erase(kept, end - kept);
    }
    out.push(Text(text));
  });
}

// Arrays.

/// Flink would truncate or round the value to the type of the elements.
Call& unify_elements(Call& call) {
  const std::optional<DataType> common = postgres_common_type(call.count(2, 2).take(0, Array).type(0).element(), call.type(1));
  if (!common) call.refuse(1, "a value of the array's element type");
  return call.cast(0, DataType::array(*common)).cast(1, *common);
}

Expression bind_append(Call& call) { return flink(call, "COALESCE", {flink(unify_elements(call)), flink(call, "ARRAY", {call[1]})}); }

Datum without_element(const Arguments& in) {
  if (in[0].is_null()) return {};
  const Datum key = postgres_comparison_key(in[1], in.type(1));
  Datums kept = in[0].parts();
  std::erase_if(kept, [&](const Datum& element) { return postgres_comparison_key(element, in.type(1)) == key; });
  return Datum::of_parts(std::move(kept));
}

Expression bind_array_remove(Call& call) {
  static constexpr Routine kRemove{"array_remove", "", "", &without_element, kSeesNulls};
  return needs_comparison_key(unify_elements(call).type(0)) ? kRemove.typed_call(call.arguments(), call.type(0), {}) : flink(call);
}

Expression bind_array_position(Call& call) {
  for (Expression& argument : unify_elements(call).arguments()) argument = postgres_comparison_key(argument);
  return or_null(call, Int);
}

Vector array_position(const Operands& in) {
  const Vector& arrays = in[0].vector();
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const std::uint32_t begin = arrays.begin_of(in[0].at(row));
    for (std::uint32_t at = begin; !in[0].is_null(row) && at < arrays.end_of(in[0].at(row)); ++at) {
      if (compare(arrays.child(), at, in[1].vector(), in[1].at(row)) == 0) return out.push_integer(at - begin + 1);
    }
    out.push_null();
  });
}

Expression bind_cardinality(Call& call) {
  if (call.count(1, 1).type(0).id == Array && call.type(0).element().id == Array)
    throw CallError(sqlstate::kFeatureNotSupported,
                    "PostgreSQL counts the elements of all dimensions of an array, which Weir does not support");
  return flink(call);
}

constexpr std::array kOtherOverrides{
    Function{"ARRAY_APPEND", &bind_append},
    Function{"ARRAY_REMOVE", &bind_array_remove},
    Function{"ARRAY_POSITION", &bind_array_position, &by_batch<&array_position>, kSeesNulls},
    Function{"CARDINALITY", &bind_cardinality},
    Function{"AS TEXT", &bind_text, &by_batch<&value_text>},
};

constexpr std::string_view kDigestDifference = "returns bytea in PostgreSQL and text in Weir; use SHA2(string, bits)";
constexpr std::string_view kPatternDifference = "has other patterns in PostgreSQL than in Weir; use CAST or TO_TIMESTAMP_LTZ";

constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kRejected{
    {{"SHA224", kDigestDifference},
     {"SHA256", kDigestDifference},
     {"SHA384", kDigestDifference},
     {"SHA512", kDigestDifference},
     {"TO_DATE", kPatternDifference},
     {"TO_TIMESTAMP", kPatternDifference},
     {"OVERLAPS", "excludes the end of a period in PostgreSQL and includes it in Weir; compare the bounds instead"}}};

const Function* find_override(std::string_view name) {
  for (const auto table : {text_overrides(), number_overrides(), time_overrides(), std::span<const Function>(kOtherOverrides)}) {
    if (const auto found = std::ranges::find(table, name, &Function::name); found != table.end()) return &*found;
  }
  return nullptr;
}

}  // namespace
}  // namespace of_postgres

std::optional<rows::DataType> postgres_common_type(const rows::DataType& a, const rows::DataType& b) {
  using enum rows::TypeId;
  std::optional<rows::DataType> common = rows::common_type(a, b);
  if (!common) return common;
  if (common->is_real()) common->id = a.id == Double || b.id == Double ? Double : Float;
  if (common->is_timestamp() && (a.id == TimestampLtz || b.id == TimestampLtz)) common->id = TimestampLtz;
  for (std::size_t i = 0; i < std::min(a.fields.size(), b.fields.size()); ++i)
    common->fields[i].type = *postgres_common_type(a.fields[i].type, b.fields[i].type);
  return common;
}

rows::Expression postgres_function(std::string_view name, rows::Expressions arguments, const rows::Session& session) {
  for (const auto& [rejected, difference] : of_postgres::kRejected) {
    if (name == rejected) throw rows::CallError(sqlstate::kFeatureNotSupported, std::string(name) + ' ' + std::string(difference));
  }
  const rows::Function* const function = of_postgres::find_override(name);
  if (function == nullptr) return rows::make_call(name, std::move(arguments), session);
  rows::Call call(*function, std::move(arguments), session);
  const rows::Expression bound = function->bind(call);
  if (bound.is_call()) bound.function().kernel(bound);  // rejects invalid constant arguments now
  return rows::folded(bound);
}

}  // namespace weir::sql
