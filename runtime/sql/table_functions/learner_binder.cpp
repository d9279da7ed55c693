// The learners as table functions. Their parameters are the fields of their options, so C++, SQL and Python have the same names.
#include <weir/sql/table_functions.hpp>

#include <limits>

#include <weir/base/text.hpp>
#include <weir/rows/learner_columns.hpp>
#include <weir/rows/learner_operator.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/partitions.hpp>

namespace weir::sql {
namespace {

using rows::DataType;
using rows::TypeId;

constexpr std::uint32_t kNegativesOfClicks = 3;

/// The kinds of column that a parameter of a learner accepts.
enum class Reads : std::uint8_t { Number, NumberOrText, Id };

ColumnList columns_read_as(FunctionCall& call, const std::string& parameter, Reads reads) {
  return call.columns(parameter, [&](std::size_t, const Expression& value, const Location& location) {
    const DataType& type = value.type();
    if (type.id == TypeId::Boolean || (type.is_text() && reads != Reads::Number) || (type.is_integer() && reads == Reads::Id)) return type;
    if (type.is_number() && reads != Reads::Id) return DataType::of(TypeId::Double);
    const char* wanted = reads == Reads::Number ? "numbers and booleans"
                         : reads == Reads::Id   ? "strings, integers and booleans"
                                                : "numbers, booleans and strings";
    throw SqlError(location, "'" + parameter + "' of " + call.name() + " takes " + wanted + "; found " + rows::to_text(type.or_null()));
  });
}

ColumnList one_column_read_as(FunctionCall& call, const std::string& parameter, Reads reads) {
  ColumnList columns = columns_read_as(call, parameter, reads);
  if (columns.size() == 1) return columns;
  throw SqlError(call.required(parameter).location,
                 "'" + parameter + "' of " + call.name() + " takes one column; found " + std::to_string(columns.size()));
}

template <class L>
ColumnList features_for(FunctionCall& call) {
  if constexpr (std::is_same_v<L, learning::MatrixFactorization>) {
    return {one_column_read_as(call, "users", Reads::Id).front(), one_column_read_as(call, "items", Reads::Id).front()};
  } else if constexpr (std::is_same_v<L, learning::Adwin>) {
    return one_column_read_as(call, "features", Reads::Number);
  } else {
    ColumnList columns = columns_read_as(call, "features", learning::Supervised<L> ? Reads::NumberOrText : Reads::Number);
    learning::require_between("the number of features", static_cast<double>(columns.size()), 1, learning::kMostFeatures);
    return columns;
  }
}

// These overloads read an option if it was given, and return its resulting value as text.

std::string read_option(FunctionCall& call, const std::string& name, double& option) {
  option = call.number(name).value_or(option);
  return learning::setting_text(option);
}

std::string read_option(FunctionCall& call, const std::string& name, bool& option) {
  option = call.flag(name).value_or(option);
  return option ? "true" : "false";
}

std::string read_option(FunctionCall& call, const std::string& name, std::uint32_t& option) {
  const std::int64_t value = call.integer(name).value_or(option);
  if (!std::in_range<std::uint32_t>(value)) {
    throw SqlError(call.required(name).location,
                   "'" + name + (value < 0 ? "' must not be negative" : "' is too large") + "; found " + std::to_string(value));
  }
  option = static_cast<std::uint32_t>(value);
  return std::to_string(option);
}

std::string read_option(FunctionCall& call, const std::string& name, std::vector<learning::FeatureRange>& ranges) {
  const std::optional<Expression> given = call.constant(name);
  if (!given) return "none";
  const Location& location = call.required(name).location;
  const auto require = [&](bool holds) {
    if (!holds) throw SqlError(location, "'" + name + "' takes two numbers for each feature, as in ARRAY[ARRAY[0, 1], ARRAY[-5, 5]]");
  };
  const DataType& type = given->type();
  require(type.id == TypeId::Array && type.element().id == TypeId::Array && type.element().element().is_number());
  const DataType wanted = DataType::array(DataType::array(DataType::of(TypeId::Double)));
  const rows::Datum pairs = rows::simplify(bind_cast(*given, wanted, location, call.binder().context())).value();
  require(!pairs.is_null());
  for (const rows::Datum& pair : pairs.parts()) {
    require(!pair.is_null() && pair.parts().size() == 2 && !pair.parts()[0].is_null() && !pair.parts()[1].is_null());
    ranges.push_back({pair.parts()[0].real(), pair.parts()[1].real()});
  }
  require(ranges.size() == call.required("features").arguments.size());
  return rows::to_text(pairs, wanted);
}

template <class L>
std::vector<std::string> parameters_of() {
  std::vector<std::string> names{"features"};
  if constexpr (std::is_same_v<L, learning::MatrixFactorization>) names = {"users", "items"};
  if constexpr (learning::Supervised<L>) names.emplace_back("label");
  if constexpr (requires { L::options; }) for_each_field<decltype(L::options)>([&](const auto& field) { names.emplace_back(field.name); });
  return names;
}

/// A learner and its input columns.
struct BoundLearner {
  rows::AnyLearner learner;
  std::string options = {};  // the values of its options, as text
  ColumnList features = {};
  ColumnList label = {};
};

template <class L>
BoundLearner bind_arguments(FunctionCall& call) {
  call.takes(parameters_of<L>());
  BoundLearner bound{.learner = L(), .features = features_for<L>(call)};
  const bool of_clicks = std::is_same_v<L, learning::MatrixFactorization> && call.argument("label") == nullptr;
  if (learning::Supervised<L> && !of_clicks) {
    bound.label = one_column_read_as(call, "label", std::is_same_v<L, learning::HoeffdingTree> ? Reads::Id : Reads::Number);
  }
  if constexpr (requires { L::options; }) {
    decltype(L::options) options;
    if constexpr (requires { options.negatives; }) options.negatives = of_clicks ? kNegativesOfClicks : 0;
    for_each_field<decltype(options)>(
        [&](const auto& field) { bound.options += read_option(call, std::string(field.name), options.*field.member) + ";"; });
    bound.learner = L(options);
  }
  return bound;
}

/// Describes columns by their origins, and marks those that are not numbers. The text is stored with the learner's state.
std::string meaning_of_columns(const Relation& input, const ColumnList& columns) {
  std::vector<std::string> each;
  for (const std::uint32_t index : columns) {
    const Attribute& column = input.columns()[index];
    each.push_back(column.origin + (column.type.is_text() ? " (text)" : column.type.id == TypeId::Boolean ? " (boolean)" : ""));
  }
  return weir::joined(each, ", ");
}

RelationPtr apply_learner(FunctionCall& call, const BoundLearner& bound) {
  ColumnList arguments = bound.features;
  arguments.insert(arguments.end(), bound.label.begin(), bound.label.end());
  const std::vector<DataType> types = mapped(arguments, [&](std::uint32_t column) { return call.input().columns()[column].type; });
  rows::LearnerSpec spec{.learner = bound.learner,
                         .features = bound.features.size(),
                         .description = "the features " + meaning_of_columns(call.input(), bound.features),
                         .time_to_live = call.binder().settings().state_ttl};
  if (!bound.label.empty()) spec.description += " and the label " + meaning_of_columns(call.input(), bound.label);
  const bool is_shared = call.keys().empty();
  if (is_shared) spec.time_to_live.reset();  // the TTL exists only to bound the number of keys
  return call.apply({
      .name = std::visit([]<class L>(const L&) { return std::string(L::kName); }, bound.learner),
      .identity = bound.options + (spec.time_to_live ? to_text(*spec.time_to_live) : ""),
      .arguments = arguments,
      .adds = std::visit([&](const auto& learner) { return rows::fields_added_by(learner, types); }, bound.learner),
      .state = is_shared ? StateNote{"one learner"}
                         : StateNote{"a learner per " + call.input().text_of(call.keys()), until_unused_for(spec.time_to_live)},
      .by_key = true,
      .make = [spec](const rows::FunctionLayout& layout) { return rows::learner_operator(layout, spec); },
  });
}

template <class L>
RelationPtr bind_learner(FunctionCall& call) {
  try {
    return apply_learner(call, bind_arguments<L>(call));
  } catch (const SqlError&) {
    throw;
  } catch (const PermanentFailure& out_of_range) {
    throw SqlError(call.location(), call.name() + ": " + out_of_range.what());
  }
}

}  // namespace

std::vector<TableFunctionBinder> learner_binders() {
  return {{"STANDARD_SCALER", bind_learner<learning::StandardScaler>},
          {"LINEAR_REGRESSION", bind_learner<learning::LinearRegression>},
          {"LOGISTIC_REGRESSION", bind_learner<learning::LogisticRegression>},
          {"K_MEANS", bind_learner<learning::KMeans>},
          {"HOEFFDING_TREE", bind_learner<learning::HoeffdingTree>},
          {"HALF_SPACE_TREES", bind_learner<learning::HalfSpaceTrees>},
          {"ADWIN", bind_learner<learning::Adwin>},
          {"MATRIX_FACTORIZATION", bind_learner<learning::MatrixFactorization>}};
}

}  // namespace weir::sql
