// PYTHON, by which the package `weir` calls the functions of a job:
//
//   PYTHON(TABLE t [PARTITION BY k [ORDER BY time]], name => 'score', code => '3', kind => 'map', reads => DESCRIPTOR(a, b)
//          [, adds => CAST(NULL AS ROW<...>)] [, state => CAST(NULL AS ROW<...>)] [, deterministic => TRUE])
//
// With `state`, `ttl_ms => ARRAY[...]` has the TTL of each value, or 0, and `cache_bytes` limits the state that stays in Python.
#include <weir/sql/table_functions.hpp>

#include <algorithm>
#include <map>

#include <weir/rows/python_function.hpp>
#include <weir/tables/python_table.hpp>

namespace weir::sql {
namespace {

rows::Fields python_fields(const FunctionCall& call, const std::string& parameter) {
  const std::optional<Expression> given = call.constant(parameter);
  if (!given) return {};
  if (given->type().id != rows::TypeId::Row) throw SqlError(call.required(parameter).location, "'" + parameter + "' takes a ROW");
  return given->type().fields;
}

rows::PythonState python_state(const FunctionCall& call) {
  rows::PythonState state{python_fields(call, "state")};
  if (const auto bytes = call.integer("cache_bytes")) state.cache_bytes = static_cast<std::size_t>(std::max<std::int64_t>(*bytes, 0));
  const std::optional<Expression> given = call.constant("ttl_ms");
  if (!given) return state;
  if (given->is_null() || given->type().id != rows::TypeId::Array || !given->type().element().is_integer())
    throw SqlError(call.required("ttl_ms").location, "'ttl_ms' takes an ARRAY of integers");
  for (const rows::Datum& each : given->value().parts()) {
    const Duration ttl(each.is_null() ? 0 : static_cast<std::int64_t>(each.integer()));
    state.times_to_live.push_back(ttl.count() > 0 ? std::optional(ttl) : std::nullopt);
  }
  return state;
}

std::shared_ptr<rows::PythonHost> python_host_of(FunctionCall& call) {
  const auto& connectors = call.binder().connectors().by_name;
  const auto found = connectors.find("python");
  const auto* connector = found == connectors.end() ? nullptr : dynamic_cast<const rows::PythonConnector*>(found->second.get());
  if (connector == nullptr) throw SqlError(call.location(), "PYTHON is available only in a job that is written in Python");
  return connector->functions();
}

}  // namespace

RelationPtr bind_python(FunctionCall& call) {
  using Gives = TableFunction::Gives;
  const std::map<std::string, Gives> kinds = {
      {"map", Gives::OneForEach}, {"flat map", Gives::AnyForEach}, {"transform", Gives::OwnRows}, {"process", Gives::OfKeys}};
  const auto host = python_host_of(call);
  call.takes({"name", "code", "kind", "reads", "adds", "state", "ttl_ms", "cache_bytes", "deterministic"});
  const rows::PythonCode code{host, call.text("code").value_or("")};
  const std::string kind = call.text("kind").value_or("");
  if (!kinds.contains(kind)) throw SqlError(call.location(), "PYTHON has no kind '" + kind + "'");
  TableFunction function{.name = call.text("name").value_or(kind),
                         .identity = code.name,
                         .arguments = call.columns("reads"),
                         .adds = python_fields(call, "adds"),
                         .gives = kinds.at(kind),
                         .deterministic = call.flag("deterministic").value_or(false)};
  function.make = [code, kind](const rows::FunctionLayout& layout) { return rows::python_function(layout, code, kind); };
  if (function.gives == Gives::OfKeys) {
    function.by_key = true;
    function.state = StateNote{"the values and timers of each key", "until the function clears them"};
    if (call.argument("ttl_ms") != nullptr) function.state->until += ", or their TTL ends";
    const auto firing =
        call.is_ordered() && event_time_column(call.input()) ? rows::TimerFiring::BetweenRows : rows::TimerFiring::AtWatermarks;
    function.make = [code, firing, state = python_state(call)](const rows::FunctionLayout& layout) {
      return rows::keyed_python(layout, code, state, firing);
    };
  }
  function.may_store_results = function.gives == Gives::OneForEach;
  return call.apply(std::move(function));
}

}  // namespace weir::sql
