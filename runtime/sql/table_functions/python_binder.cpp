// PYTHON, by which the package `weir` calls the functions of a job:
//
//   PYTHON(TABLE t [PARTITION BY k [ORDER BY time]], name => 'score', code => '3', kind => 'map', reads => DESCRIPTOR(a, b)
//          [, adds => CAST(NULL AS ROW<...>)] [, state => CAST(NULL AS ROW<...>)] [, deterministic => TRUE])
//
// With `state`, `ttl_ms => ARRAY[...]` has the TTL of each value, or 0, and `cache_bytes` limits the state that stays in Python.
#include <weir/sql/table_functions.hpp>

#include <algorithm>
#include <map>

#include <weir/rows/async_python.hpp>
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

/// With `concurrency => 100 [, batch_size => 64]`, the calls of a stateless function overlap.
void bind_python_concurrency(const FunctionCall& call, const rows::PythonCode& code, const std::string& kind, TableFunction& function) {
  const std::optional<std::int64_t> calls = call.integer("concurrency");
  if (!calls) return;
  const std::int64_t batch_rows = call.integer("batch_size").value_or(0);
  if (*calls < 1 || batch_rows < 0 || function.by_key) throw SqlError(call.location(), "PYTHON has an invalid 'concurrency'");
  const rows::PythonConcurrency concurrency{static_cast<std::size_t>(*calls), static_cast<std::size_t>(batch_rows)};
  function.state = StateNote{"the rows of the calls in progress", "until their results are emitted"};
  function.starts_task = true;
  function.make = [code, kind, concurrency](const rows::FunctionLayout& layout) {
    return rows::async_python(layout, code, kind, concurrency);
  };
}

}  // namespace

RelationPtr bind_python(FunctionCall& call) {
  using Gives = TableFunction::Gives;
  const std::map<std::string, Gives> kinds = {
      {"map", Gives::OneForEach}, {"flat map", Gives::AnyForEach}, {"transform", Gives::OwnRows}, {"process", Gives::OfKeys}};
  const auto host = python_host_of(call);
  call.takes({"name", "code", "kind", "reads", "adds", "state", "ttl_ms", "cache_bytes", "deterministic", "concurrency", "batch_size"});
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
  function.is_python_step = true;
  function.may_store_results = function.gives == Gives::OneForEach;
  bind_python_concurrency(call, code, kind, function);
  return call.apply(std::move(function));
}

}  // namespace weir::sql
