#include <weir/rows/function.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {
namespace {

std::string argument_named(std::size_t index, std::size_t count) {
  constexpr std::array<std::string_view, 6> kOrdinals = {"first", "second", "third", "fourth", "fifth", "sixth"};
  if (count == 1) return "its argument";
  return index < kOrdinals.size() ? "its " + std::string(kOrdinals[index]) + " argument" : "argument " + std::to_string(index + 1);
}

std::string kind_named(TypeId id) {
  switch (id) {
    case TypeId::Char:
    case TypeId::VarChar: return "a string";
    case TypeId::Int:
    case TypeId::BigInt: return "an integer";
    case TypeId::Double: return "a number";
    case TypeId::Decimal: return "an exact number";
    case TypeId::Time: return "a TIME";
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: return "a timestamp";
    case TypeId::IntervalMonths: return "a year-month interval";
    case TypeId::IntervalMillis: return "a day-time interval";
    case TypeId::Row: return "a ROW";
    case TypeId::Array: return "an ARRAY";
    case TypeId::Map: return "a MAP";
    case TypeId::Multiset: return "a MULTISET";
    case TypeId::Bytes: return "BYTES";
    default: return "a " + to_text(DataType::of(id));
  }
}

/// Returns the type to which a value is cast for a parameter of a type family, or nullopt if it does not fit.
std::optional<DataType> type_as_kind(const DataType& type, TypeId kind) {
  if (type.id == kind || (type.is_text() && kind == TypeId::VarChar)) return type;
  if (kind >= TypeId::Row) return std::nullopt;
  DataType wanted = DataType::of(kind);
  if (type.id == TypeId::Null) return wanted.is_timestamp() ? DataType::of(kind, kMillisPrecision) : wanted;
  if ((wanted.is_integer() && type.is_integer()) || (kind == TypeId::Double && type.is_number())) return wanted;
  if (kind == TypeId::Decimal && type.is_integer()) return as_decimal(type);
  if (wanted.is_timestamp() && (type.is_timestamp() || type.id == TypeId::Date)) return DataType::of(kind, type.precision);
  return std::nullopt;
}

bool any_is_nullable(const Expressions& arguments) {
  return std::ranges::any_of(arguments, [](const Expression& argument) { return argument.type().nullable; });
}

}  // namespace

Call::Call(const Function& function, Expressions arguments, const Session& session, std::optional<DataType> returning)
    : function_(&function), arguments_(std::move(arguments)), session_(&session), returning_(std::move(returning)) {}

Call& Call::count(std::size_t least, std::size_t most) {
  if (size() >= least && size() <= most) return *this;
  const bool endless = most >= Expression::kLargest;
  std::string wanted = least == 0 && most == 0 ? "no" : std::to_string(least);
  if (endless) wanted = "at least " + wanted;
  else if (most != least) wanted += (most == least + 1 ? " or " : " to ") + std::to_string(most);
  wanted += least == 1 && (endless || most == 1) ? " argument" : " arguments";
  refuse(std::string(function_->name) + " takes " + wanted + ", not " + std::to_string(size()));
}

Call& Call::takes(std::initializer_list<TypeId> types, std::size_t optional) {
  count(types.size() - optional, types.size());
  for (std::size_t i = 0; i < size(); ++i) take(i, types.begin()[i]);
  return *this;
}

Call& Call::take(std::size_t index, TypeId type) {
  if (type == TypeId::Row && this->type(index).id == type) return *this;  // a cast would copy all its fields
  const auto wanted = type_as_kind(this->type(index), type);
  if (!wanted) refuse(index, kind_named(type));
  return cast(index, *wanted);
}

Call& Call::cast(std::size_t index, const DataType& type) {
  try {
    arguments_[index] = cast_to(arguments_[index], type, *session_);
  } catch (const CallError& error) {
    throw CallError(error.state(), error.what(), index, error.details());
  }
  return *this;
}

DataType Call::unify(std::size_t first) {
  count(first + 1, Expression::kLargest);
  DataType common = type(first);
  for (std::size_t i = first + 1; i < size(); ++i) {
    auto wider = merged_type(common, type(i));
    if (!wider) {
      throw CallError(
          sqlstate::kDatatypeMismatch,
          std::string(function_->name) + " needs values of a common type, but has " + name_of(common) + " and " + name_of(type(i)), i);
    }
    common = std::move(*wider);
  }
  for (std::size_t i = first; i < size(); ++i) arguments_[i] = with_entries_of(arguments_[i], common, *session_);
  return common;
}

std::string_view Call::word(std::size_t index) const {
  const Expression& argument = arguments_[index];
  if (argument.is_constant() && argument.type().is_text() && !argument.is_null()) return argument.value().text().view();
  throw CallError(std::string(function_->name) + " takes a string literal as " + argument_named(index, size()), index);
}

void Call::refuse(const std::string& message) const { throw CallError(message); }

void Call::refuse(std::size_t index, std::string_view wanted) const {
  throw CallError(std::string(function_->name) + " takes " + std::string(wanted) + " as " + argument_named(index, size()) + ", not " +
                      name_of(type(index)),
                  index);
}

Expression Call::returns(const DataType& type) { return returns_exactly(any_is_nullable(arguments_) ? type.or_null() : type.not_null()); }
Expression Call::returns_exactly(DataType type) { return Expression::call(*function_, arguments_, std::move(type), *session_); }

Expression plain_call(const Function& function, Expressions arguments, DataType type) {
  type.nullable = any_is_nullable(arguments);
  return Expression::call(function, std::move(arguments), std::move(type));
}

std::string name_of(const DataType& type) { return to_text(type.or_null()); }

}  // namespace weir::rows
