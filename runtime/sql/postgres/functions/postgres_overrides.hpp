// The tables in which postgres_function() looks up a name, and what their sources share. Only those sources include this header.
#pragma once

#include <span>
#include <string_view>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/function_families.hpp>

namespace weir::sql::of_postgres {

using namespace rows;
using namespace rows::family;
using enum TypeId;

std::span<const Function> text_overrides();
std::span<const Function> number_overrides();
std::span<const Function> time_overrides();

/// Calls one of Flink's functions.
inline Expression flink(const Call& call, std::string_view name, Expressions arguments) {
  return make_call(name, std::move(arguments), call.session());
}
inline Expression flink(Call& call) { return flink(call, call.function().name, call.arguments()); }

inline constexpr auto kSeesNulls = Function::Nulls::Seen;

}  // namespace weir::sql::of_postgres
