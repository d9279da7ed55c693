// The operator for SQL's online learners. Each partition has its own learner, as in a C++ job (operators/learning). It adds the prediction
// to each row, and then learns from the row.
#pragma once

#include <variant>

#include <weir/operators/learners.hpp>
#include <weir/rows/function_layout.hpp>

namespace weir::rows {

using AnyLearner = std::variant<learning::StandardScaler, learning::LinearRegression, learning::LogisticRegression, learning::KMeans,
                                learning::HoeffdingTree, learning::HalfSpaceTrees, learning::Adwin, learning::MatrixFactorization>;

struct LearnerSpec {
  AnyLearner learner;                         // every partition begins with a copy
  std::size_t features = 0;                   // the number of feature arguments; one more argument is the label
  std::string description;                    // describes the arguments; stored learners are rejected if it changes
  std::optional<Duration> time_to_live = {};  // for a partition's learner, measured from its last update
};

OperatorFactory learner_operator(FunctionLayout layout, LearnerSpec spec);

}  // namespace weir::rows
