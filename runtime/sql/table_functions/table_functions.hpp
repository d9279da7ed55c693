// The binders of the built-in table functions. They throw SqlError.
#pragma once

#include <weir/sql/function_call.hpp>

namespace weir::sql {

// The learners are in learner_binder.cpp.
RelationPtr bind_standard_scaler(FunctionCall& call);
RelationPtr bind_linear_regression(FunctionCall& call);
RelationPtr bind_logistic_regression(FunctionCall& call);
RelationPtr bind_k_means(FunctionCall& call);
RelationPtr bind_hoeffding_tree(FunctionCall& call);
RelationPtr bind_half_space_trees(FunctionCall& call);
RelationPtr bind_adwin(FunctionCall& call);
RelationPtr bind_matrix_factorization(FunctionCall& call);

RelationPtr bind_ml_predict(FunctionCall& call);
RelationPtr bind_python(FunctionCall& call);

}  // namespace weir::sql
