#include <weir/sql/model_definition.hpp>

#include <algorithm>
#include <set>

#include <weir/rows/model_vectors.hpp>
#include <weir/sql/remote_model.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/tables/confined_options.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::sql {
namespace {

void refuse_repeated_model_columns(const std::vector<syntax::Column>& columns) {
  std::set<std::string> names;
  for (const syntax::Column& column : columns) {
    if (!names.insert(column.name.text).second) throw SqlError(column.name.location, "the model already has a column of this name");
    if (column.kind == syntax::Column::Kind::Computed) throw SqlError(column.name.location, "a model cannot have computed columns");
  }
}

void add_model_output(const syntax::Column& column, rows::PredictSpec& spec) {
  const rows::Field field{column.name.text, type_of(column.type)};
  if (column.kind == syntax::Column::Kind::Metadata) {
    if (column.metadata_key.text != "version" || !field.type.is_text() || spec.version_column)
      throw SqlError(column.name.location, "a model can have only this metadata column: name STRING METADATA FROM 'version'");
    spec.version_column = spec.outputs.size();
    return;
  }
  if (!rows::model_column_of(field)) {
    throw SqlError(column.name.location,
                   "an output of a model must be BOOLEAN, an integer, FLOAT, DOUBLE, STRING, an ARRAY of these or a MAP by class, not " +
                       to_text(field.type));
  }
  if (!field.type.nullable) throw SqlError(column.name.location, "an output of a model cannot be NOT NULL, since a row may go unscored");
  spec.outputs.push_back(field);
}

ModelOptions read_model_options(const rows::TableOptions& given) {
  rows::check_confined_options(given);
  ModelOptions options{.path = given.text("path").value_or("")};
  if (options.path.starts_with("file:")) options.path.erase(0, options.path.starts_with("file://") ? 7 : 5);
  if (const auto provider = given.choice("provider", {"onnx", "xgboost"}))
    options.format = *provider == 0 ? ModelFormat::Onnx : ModelFormat::Xgboost;
  if (options.path.empty()) throw rows::TableError({.option = "path"}, "the model needs the option 'path', which names its file");
  if (options.path.find("://") != std::string::npos) given.refuse("path", "must name a file on the machines that run the job, not a URL");
  options.version = given.integer("version", 1, INT64_MAX).value_or(options.version);
  if (const auto nulls = given.choice("nulls", {"skip", "missing"})) options.nulls = *nulls == 0 ? ModelNulls::Skip : ModelNulls::Missing;
  options.tolerance = given.real("shadow.tolerance").value_or(options.tolerance);
  if (!(options.tolerance >= 0 && options.tolerance <= std::numeric_limits<double>::max()))
    given.refuse("shadow.tolerance", "must be 0 or more");
  return options;
}

ModelOptions options_of_model(const CatalogEntry& model) {
  const std::vector<syntax::Option>& written = model.table.options;
  const std::vector<std::string> known = {"provider", "path", "version", "nulls", "shadow.tolerance"};
  rows::TableOptions given;
  for (const auto& [key, value] : written) given.set(key.text, value.text);
  try {
    given.choice("provider", {"onnx", "xgboost", "openai"});  // first, since another provider has other options
    for (const auto& [key, value] : written) {
      if (std::ranges::count(known, key.text) == 0)
        throw SqlError(key.location, "a model has no option '" + key.text + "'" + did_you_mean(key.text, known));
    }
    return read_model_options(given);
  } catch (const rows::TableError& error) {
    const auto option = std::ranges::find_if(written, [&](const syntax::Option& each) { return each.key.text == error.about.option; });
    throw SqlError(option == written.end() ? model.name.location : option->value.location, error.what(), error.details());
  }
}

}  // namespace

rows::DataType model_input_type(const rows::DataType& type, const Location& location) {
  const bool is_array = type.id == rows::TypeId::Array;
  const rows::DataType& value = is_array ? type.element() : type;
  const rows::DataType taken = value.id == rows::TypeId::Decimal ? rows::DataType::of(rows::TypeId::Double) : value.or_null();
  if (taken.is_nested() || !rows::model_column_of({"", taken}))
    throw SqlError(location, "an input of a model must be BOOLEAN, a number, STRING or an ARRAY of these, not " + to_text(type.or_null()));
  return is_array ? rows::DataType::array(taken) : taken;
}

void check_model(const CatalogEntry& model) {
  refuse_repeated_model_columns(model.model_inputs);
  refuse_repeated_model_columns(model.table.columns);
  if (is_remote_model(model)) check_remote_model(model);
  else spec_of_model(model);
}

rows::PredictSpec spec_of_model(const CatalogEntry& model) {
  rows::PredictSpec spec;
  for (const syntax::Column& column : model.model_inputs) {
    if (column.kind != syntax::Column::Kind::Physical)
      throw SqlError(column.name.location, "an input of a model cannot be a computed or metadata column");
    spec.inputs.push_back({column.name.text, model_input_type(type_of(column.type), column.name.location)});
  }
  for (const syntax::Column& column : model.table.columns) add_model_output(column, spec);
  if (spec.outputs.empty()) throw SqlError(model.name.location, "the model needs an OUTPUT clause, such as OUTPUT (prediction DOUBLE)");
  spec.options = options_of_model(model);
  if (model.model_commands) spec.options.commands = *model.model_commands;
  return spec;
}

}  // namespace weir::sql
