#include <weir/sql/table_functions.hpp>

#include <algorithm>
#include <string_view>

#include <weir/sql/clauses.hpp>

namespace weir::sql {

RelationPtr bind_table_function(QueryBinder& binder, const syntax::From& from, const Block* outer) {
  struct Listed {
    std::string_view name;
    RelationPtr (*bind)(FunctionCall&);
  };
  const std::vector<Listed> functions = {
      {"STANDARD_SCALER", bind_standard_scaler},
      {"LINEAR_REGRESSION", bind_linear_regression},
      {"LOGISTIC_REGRESSION", bind_logistic_regression},
      {"K_MEANS", bind_k_means},
      {"HOEFFDING_TREE", bind_hoeffding_tree},
      {"HALF_SPACE_TREES", bind_half_space_trees},
      {"ADWIN", bind_adwin},
      {"MATRIX_FACTORIZATION", bind_matrix_factorization},
      {"ML_PREDICT", bind_ml_predict},
      {"PYTHON", bind_python},
  };
  const auto found = std::ranges::find(functions, from.call.text, &Listed::name);
  if (found == functions.end()) {
    std::vector<std::string> names = {"TUMBLE", "HOP", "CUMULATE", "SESSION"};
    for (const Listed& function : functions) names.emplace_back(function.name);
    throw SqlError(from.location, "Weir has no table function " + from.call.text + did_you_mean(from.call.text, names));
  }
  FunctionCall call(binder, from, outer);
  return found->bind(call);
}

}  // namespace weir::sql
