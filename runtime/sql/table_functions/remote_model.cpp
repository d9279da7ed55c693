#include <weir/sql/remote_model.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/named_relations.hpp>
#include <weir/sql/server_call.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/sql/user_functions.hpp>

namespace weir::sql {
namespace {

constexpr const char* kRemoteProvider = "openai";
/// A model takes long for each row, so results are passed on in small batches. The provider combines them into its own requests.
constexpr LookupLimits kModelLimits{.requests = 256, .rows_per_request = 8};

rows::TableSpec table_of_model(const CatalogEntry& model) {
  rows::TableSpec table = describe_table(model, {});
  table.columns.insert(table.columns.begin(), {model.model_inputs.front().name.text, rows::DataType::of(rows::TypeId::VarChar)});
  for (const auto& [key, value] : model.table.options) {
    if (key.text != "provider") table.options.set(key.text, value.text);
  }
  return table;
}

OpenTable open_remote_model(FunctionCall& call, const CatalogEntryPtr& model) {
  rows::TableSpec table = table_of_model(*model);
  table.options.set("connector", kRemoteProvider);
  for (const auto& [key, value] : runtime_config_of(call)) {
    if (key == "max-concurrent-operations" || key == "timeout") table.options.set(key, value);
  }
  try {
    OpenTable open{model, model->table.options, rows::ConnectedTable(std::move(table), call.binder().connectors())};
    open.connected.reading();
    return open;
  } catch (const rows::TableError& error) {
    fail_table(*model, model->table.options, error, call.location());
  }
}

std::uint32_t bind_model_text(FunctionCall& call) {
  const ColumnList columns = call.columns("args", [](std::size_t, const Expression& value, const Location& location) {
    if (!value.type().is_text()) throw SqlError(location, "the model's input is STRING, and this is " + to_text(value.type().or_null()));
    return value.type();
  });
  if (columns.size() != 1) throw SqlError(call.required("args").location, "a remote model takes exactly one column");
  return columns.front();
}

/// Applies 'max-context-size'. Tokens are counted in Java, by the library that Flink uses (runtime/java/weir/host/LimitTokens.java).
Expression within_context_size(Expression text, const OpenTable& model, FunctionCall& call) {
  const rows::TableOptions& options = model.connected.spec().options;
  if (!options.has("max-context-size")) return text;
  UserFunctions* const functions = call.binder().context().catalog->user_functions();
  if (functions == nullptr) throw SqlError(call.location(), "only a job can call a model that has 'max-context-size'");
  const CatalogEntry limit{.kind = CatalogEntry::Kind::Function,
                           .name = {"limit_tokens", call.location()},
                           .foreign_class = {"weir.host.LimitTokens", call.location()}};
  try {
    const std::string action = options.rule("context-overflow-action")->values[*options.choice("context-overflow-action")];
    const Expressions arguments{std::move(text), rows::text_of(options.required("model")),
                                rows::integer_of(*options.integer("max-context-size")), rows::text_of(action)};
    return functions->bind(limit, arguments)->applied_to(arguments);
  } catch (const rows::TableError& error) {
    model.fail(error, call.location());
  } catch (const Failure& failure) {
    throw SqlError(call.location(), std::string("cannot count tokens for 'max-context-size': ") + failure.what());
  }
}

}  // namespace

bool is_remote_model(const CatalogEntry& model) {
  return std::ranges::any_of(model.table.options, [](const syntax::Option& option) {
    return option.key.text == "provider" && equal_but_for_case(option.value.text, kRemoteProvider);
  });
}

void check_remote_model(const CatalogEntry& model) {
  const std::vector<syntax::Column>& inputs = model.model_inputs;
  if (inputs.size() != 1 || inputs.front().kind != syntax::Column::Kind::Physical || !type_of(inputs.front().type).is_text())
    throw SqlError(model.name.location, "a remote model needs exactly one input of the type STRING, as in INPUT (text STRING)");
  try {
    table_of_model(model).options.apply(find_option_table(rows::OptionTable::Kind::Connector, kRemoteProvider)->rules, kRemoteProvider);
  } catch (const rows::TableError& error) {
    fail_table(model, model.table.options, error, model.name.location);
  }
}

RelationPtr bind_remote_prediction(FunctionCall& call, const CatalogEntryPtr& model, const std::vector<std::string>& names) {
  if (const syntax::Expr* versions = call.argument("versions")) throw SqlError(versions->location, "a remote model has no versions");
  if (!call.keys().empty()) throw SqlError(call.location(), "ML_PREDICT has no keyed state, so it does not take PARTITION BY");
  // If a later initializer throws, g++ 12 destroys the members of a nested aggregate twice.
  rows::LookupPlan lookup{{0}, {}};
  ServerCall remote{"predict " + model->short_name(), open_remote_model(call, model), std::move(lookup), bind_model_text(call), {}, names};
  remote.limits = kModelLimits;
  for (std::uint32_t output = 0; output < names.size(); ++output) {
    remote.lookup.columns.push_back({output + 1});
    remote.results.push_back(Expression::column(output, remote.table.connected.spec().columns[output + 1].type));
  }
  const Expression text = within_context_size(call.input().column(remote.argument), remote.table, call);
  const Extended input = extended(call.input().shared_from_this(), {text}, call.location());
  remote.argument = input.columns.front();
  const RelationPtr result = call_server(input.relation, std::move(remote), call.location());
  const std::vector<const NamedColumn*> kept = call.scope().star({});
  Expressions values = mapped(kept, &NamedColumn::value);
  for (auto column = static_cast<std::uint32_t>(input.relation->width()); column < result->width(); ++column)
    values.push_back(result->column(column));
  return projected(result, std::move(values), mapped(kept, &NamedColumn::name), call.location());
}

}  // namespace weir::sql
