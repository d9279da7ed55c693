// CASE, COALESCE, and the forms that are rewritten to them. The evaluator ensures that a branch cannot fail on the rows of another.
#include <algorithm>
#include <array>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {
namespace {

class ChoiceKernel final : public Kernel {
 public:
  Vector run(const Operands& in) override {
    const auto last = static_cast<std::uint32_t>(in.count() - 1);
    chosen_.assign(in.size(), last);
    if (in.call().is_call("CASE")) {
      for (std::uint32_t arm = last; arm > 0; arm -= 2) choose_where_true(*in.expanded(arm - 2), arm - 1);
    } else {
      for (std::uint32_t arm = last; arm > 0; --arm) choose_where_known(*in.expanded(arm - 1), arm - 1);
    }
    const DataType& type = in.call().type();
    if (type.is_nested()) return merge_nested(in);
    Vector result = with_entries(type.storage(), [&]<class T>(std::type_identity<T>) { return merge<T>(in); });
    merge_nulls(in, result);
    return result;
  }

 private:
  void choose_where_true(const Vector& condition, std::uint32_t arm) {
    std::uint32_t* __restrict const chosen = chosen_.data();
    const std::uint8_t* const values = condition.values<std::uint8_t>().data();
    const std::uint8_t* const nulls = condition.nulls().data();
    const std::size_t size = chosen_.size();
    if (condition.has_nulls()) {
      for (std::size_t row = 0; row < size; ++row) chosen[row] = values[row] > nulls[row] ? arm : chosen[row];
    } else {
      for (std::size_t row = 0; row < size; ++row) chosen[row] = values[row] != 0 ? arm : chosen[row];
    }
  }

  void choose_where_known(const Vector& value, std::uint32_t arm) {
    if (!value.has_nulls()) return std::fill(chosen_.begin(), chosen_.end(), arm);
    std::uint32_t* __restrict const chosen = chosen_.data();
    const std::span<const std::uint8_t> nulls = value.nulls();
    for (std::size_t row = 0; row < nulls.size(); ++row) chosen[row] = nulls[row] == 0 ? arm : chosen[row];
  }

  template <class T>
  Vector merge(const Operands& in) const {
    std::vector<Entries<T>> arms(in.count());
    for (std::size_t i = 0; i < arms.size(); ++i) {
      if (in[i].vector().storage() == kStorageOf<T>) arms[i] = in.entries<T>(i);
    }
    Vector result = in.result();
    T* __restrict const out = result.edit<T>().data();
    const std::span<const std::uint32_t> chosen = chosen_;
    for (std::size_t row = 0; row < chosen.size(); ++row) out[row] = arms[chosen[row]][row];
    return result;
  }

  void merge_nulls(const Operands& in, Vector& result) const {
    static constexpr std::uint8_t kNever = 0;
    std::vector<Entries<std::uint8_t>> arms(in.count(), {&kNever, 0});
    const bool is_case = in.call().is_call("CASE");
    bool any = false;
    for (std::size_t i = 0; i < arms.size(); ++i) {
      const bool gives_nulls = i + 1 == arms.size() || (is_case && i % 2 == 1);
      if (!gives_nulls || !in[i].vector().has_nulls()) continue;
      arms[i] = {in[i].vector().nulls().data(), in[i].mask};
      any = true;
    }
    if (!any) return;
    std::uint8_t* __restrict const nulls = result.edit_nulls().data();
    const std::span<const std::uint32_t> chosen = chosen_;
    for (std::size_t row = 0; row < chosen.size(); ++row) nulls[row] = arms[chosen[row]][row];
  }

  Vector merge_nested(const Operands& in) const {
    Vector result(in.call().type());
    for (std::size_t row = 0; row < chosen_.size(); ++row) {
      const Operand& arm = in[chosen_[row]];
      result.append(arm.vector(), arm.at(row), 1);
    }
    return result;
  }

  std::vector<std::uint32_t> chosen_;  // for each row, the operand that is its result
};

KernelPtr choice_kernel(const Expression&) { return std::make_unique<ChoiceKernel>(); }

bool is_result_of_case(std::size_t index, std::size_t count) { return index % 2 == 1 || index + 1 == count; }

DataType type_of_case(Call& call) {
  DataType type = call.type(1);
  for (std::size_t i = 0; i < call.size(); ++i) {
    if (!is_result_of_case(i, call.size())) {
      if (call.type(i).id != TypeId::Boolean && call.type(i).id != TypeId::Null) {
        throw CallError("a condition must be a BOOLEAN, not " + name_of(call.type(i)), i);
      }
    } else if (auto common = common_type(type, call.type(i))) {
      type = std::move(*common);
    } else {
      throw CallError(sqlstate::kDatatypeMismatch,
                      "the results need a common type, but are " + name_of(type) + " and " + name_of(call.type(i)), i);
    }
  }
  return type;
}

Expression bind_case(Call& call) {
  call.count(3, Expression::kLargest);
  WEIR_CHECK(call.size() % 2 == 1, "a CASE lacks its ELSE branch:", call.size());
  const DataType type = type_of_case(call);
  Expressions parts;
  std::size_t when = 0;
  for (; when + 1 < call.size() && !call[when].is_true(); when += 2) {
    if (call[when].is_constant() || call.type(when).id == TypeId::Null) continue;
    parts.push_back(call[when]);
    parts.push_back(with_entries_of(call[when + 1], type, call.session()));
  }
  const Expression& otherwise = call[std::min(when + 1, call.size() - 1)];
  if (parts.empty()) return cast_to(otherwise, type, call.session());
  parts.push_back(with_entries_of(otherwise, type, call.session()));
  DataType result = type;
  for (std::size_t i = 0; i < parts.size(); ++i) result.nullable |= is_result_of_case(i, parts.size()) && parts[i].type().nullable;
  return Expression::call(*find_function("CASE"), std::move(parts), std::move(result));
}

Expression bind_case_of(Call& call) {
  Expressions parts(call.arguments().begin() + 1, call.arguments().end());
  for (std::size_t i = 0; i + 1 < parts.size(); i += 2) parts[i] = equals(call[0], parts[i], call.session());
  try {
    return make_call("CASE", std::move(parts), call.session());
  } catch (const CallError& error) {
    throw CallError(error.state(), error.what(), error.argument() ? std::optional(*error.argument() + 1) : std::nullopt, error.details());
  }
}

Expression bind_coalesce(Call& call) {
  if (call.function().name == "IFNULL") call.count(2, 2);
  DataType type = call.unify();
  Expressions parts;
  for (const Expression& argument : call.arguments()) {
    if (argument.is_null()) continue;
    parts.push_back(argument);
    if (argument.is_constant()) break;
  }
  if (parts.empty()) return null_of(type);
  if (parts.size() == 1) return cast_to(parts.front(), type, call.session());
  type.nullable = std::ranges::all_of(parts, [](const Expression& part) { return part.type().nullable; });
  return Expression::call(*find_function("COALESCE"), std::move(parts), std::move(type));
}

/// If both results are times, the first determines the type.
Expression bind_if(Call& call) {
  const DataType type = call.count(3, 3).type(1);
  if ((type.is_timestamp() && call.type(2).is_timestamp()) || (type.id == TypeId::Time && call.type(2).id == type.id)) call.cast(2, type);
  return bind_case(call);
}

Expression bind_nullif(Call& call) {
  call.count(2, 2);
  return if_else(equals(call[0], call[1], call.session()), null_of(call.type(0)), call[0], call.session());
}

constexpr std::array<Function, 6> kChoiceOperators = {{
    {.name = "CASE", .bind = &bind_case, .kernel = &choice_kernel, .nulls = Function::Nulls::Seen, .cost = Function::Cost::Cheap},
    {.name = "COALESCE", .bind = &bind_coalesce, .kernel = &choice_kernel, .nulls = Function::Nulls::Seen, .cost = Function::Cost::Cheap},
    {.name = "CASE OF", .bind = &bind_case_of},
    {.name = "IF", .bind = &bind_if},
    {.name = "IFNULL", .bind = &bind_coalesce},
    {.name = "NULLIF", .bind = &bind_nullif},
}};

}  // namespace

std::span<const Function> choice_operators() { return kChoiceOperators; }

}  // namespace weir::rows
