// ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR(a, b) [, CONFIG => MAP[...]] [, VERSIONS => TABLE v])
#include <weir/sql/table_functions.hpp>

#include <algorithm>

#include <weir/rows/model_vectors.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/model_definition.hpp>
#include <weir/sql/remote_model.hpp>
#include <weir/sql/syntax_text.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql {
namespace {

CatalogEntryPtr model_of_call(FunctionCall& call) {
  const syntax::Expr& given = call.required("model");
  if (!given.is_call("MODEL")) throw SqlError(given.location, "'model' takes a model, as in MODEL m");
  const ExpressionContext& context = call.binder().context();
  return context.catalog->model(given.path, context.database);
}

/// An integer may be passed for a floating-point input; all other kinds of type must match.
void require_model_input(const rows::Field& input, const rows::DataType& given, const Location& location) {
  if (given.id == rows::TypeId::Null) return;
  const auto wanted = rows::model_column_of(input);
  const auto has = rows::model_column_of({"", model_input_type(given, location)});
  if (wanted && has && wanted->shape == has->shape &&
      (wanted->kind == has->kind || (wanted->kind == ModelColumn::Kind::Real && has->kind == ModelColumn::Kind::Integer)))
    return;
  throw SqlError(location,
                 "the model's input '" + input.name + "' is " + to_text(input.type) + ", and this is " + to_text(given.or_null()));
}

/// An argument keeps its own type, since a cast to a narrower one could wrap. Without INPUT, the model's inputs are named after the
/// columns.
ColumnList bind_model_inputs(FunctionCall& call, rows::Fields& inputs) {
  const syntax::Expr& descriptor = call.required("args");
  const std::size_t count = descriptor.arguments.size();
  const bool declared = !inputs.empty();
  if (descriptor.is_call("DESCRIPTOR") && (declared ? count != inputs.size() : count == 0)) {
    throw SqlError(descriptor.location, declared ? "the model needs a value for each column of its INPUT: " +
                                                       std::to_string(inputs.size()) + ", not " + std::to_string(count)
                                                 : "the model needs at least one column");
  }
  return call.columns("args", [&](std::size_t number, const Expression& value, const Location& location) {
    if (!declared) {
      const syntax::Expr& written = descriptor.arguments[number];
      const bool named = written.kind == syntax::Expr::Kind::Name;
      inputs.push_back({named ? written.path.back().text : "EXPR$" + std::to_string(number), model_input_type(value.type(), location)});
    }
    require_model_input(inputs[number], value.type(), location);
    if (value.type().id == rows::TypeId::Null) return inputs[number].type;
    const rows::DataType own = model_input_type(value.type(), location);
    const bool as_it_is = rows::model_column_of({"", own})->kind == rows::model_column_of(inputs[number])->kind;
    const rows::DataType real = rows::DataType::of(rows::TypeId::Double);
    return as_it_is ? own : own.is_nested() ? rows::DataType::array(real) : real;
  });
}

/// Projects the table to the columns of ModelVersion, in that order.
RelationPtr bind_model_versions(FunctionCall& call, const RelationPtr& table) {
  const Location& location = call.required("versions").location;
  if (!table->properties().append_only())
    throw SqlError(location, "the table of versions must be append-only, but it is updating (" + table->properties().update_cause + ")");
  const std::vector<std::string> names = {"version", "path", "model", "action"};
  Expressions values;
  for (const std::string& name : names) {
    const rows::DataType type = rows::DataType::of(name == "model" ? rows::TypeId::Bytes : rows::TypeId::VarChar);
    const auto found = std::ranges::find_if(table->columns(), [&](const Attribute& each) { return equal_but_for_case(each.name, name); });
    if (found == table->columns().end()) {
      values.push_back(Expression::constant({}, type));
      continue;
    }
    const bool fits = found->type.is_text() || (name == "version" && found->type.is_integer()) || found->type.id == type.id;
    if (!fits)
      throw SqlError(location, "the column '" + found->name + "' of versions must be " + to_text(type) + ", not " + to_text(found->type));
    values.push_back(
        bind_cast(table->column(static_cast<std::uint32_t>(found - table->columns().begin())), type, location, call.binder().context()));
  }
  if (std::all_of(values.begin(), values.end() - 1, [](const Expression& value) { return value.is_null(); }))
    throw SqlError(location, "versions need a column 'version', 'path' or 'model'");
  return projected(table, std::move(values), names, location);
}

/// As in Flink, an output whose name collides with an input column gets a numeric suffix.
rows::Fields columns_added_by(const CatalogEntry& model, const Relation& input) {
  rows::Fields added;
  for (const syntax::Column& column : model.table.columns) {
    std::string name = column.name.text;
    const auto is_taken = [&] {
      return std::ranges::count(input.columns(), name, &Attribute::name) + std::ranges::count(added, name, &rows::Field::name) > 0;
    };
    for (int number = 0; is_taken(); ++number) name = column.name.text + std::to_string(number);
    added.push_back({name, type_of(column.type)});
  }
  return added;
}

}  // namespace

RelationPtr bind_ml_predict(FunctionCall& call) {
  call.takes({"model", "args", "config", "versions"});
  const CatalogEntryPtr model = model_of_call(call);
  if (is_remote_model(*model))
    return bind_remote_prediction(call, model, mapped(columns_added_by(*model, call.input()), &rows::Field::name));
  rows::PredictSpec spec = spec_of_model(*model);
  TableFunction function{.name = "predict " + model->short_name(),
                         .identity = clause_of("", model->table.options) + clause_of(";", model->table.columns),
                         .arguments = {},
                         .adds = columns_added_by(*model, call.input()),
                         .state = StateNote{"the model's versions", "until three newer versions have served"}};
  function.arguments = bind_model_inputs(call, spec.inputs);
  for (const rows::Field& input : spec.inputs) function.identity += ";" + input.name + " " + to_text(input.type);
  if (call.constant("config"))
    call.binder().notice(call.required("config").location,
                         "CONFIG is ignored: it tunes calls to a model server, and this model runs in the job's process");
  if (const RelationPtr versions = call.table("versions")) {
    function.tables = {bind_model_versions(call, versions)};
    function.tables_are_versions = true;
  }
  function.make = [spec](const rows::FunctionLayout& layout) { return rows::predict_rows(spec, layout); };
  return call.apply(std::move(function));
}

}  // namespace weir::sql
