// The operator of SQL's learners: each partition has one, as in a C++ job (operators/learning). It adds the prediction to each row, and
// then learns from the row.
#pragma once

#include <variant>

#include <weir/operators/learners.hpp>
#include <weir/rows/applying.hpp>

namespace weir::rows {

using AnyLearner = std::variant<learning::StandardScaler, learning::LinearRegression, learning::LogisticRegression, learning::KMeans,
                                learning::HoeffdingTree, learning::HalfSpaceTrees, learning::Adwin, learning::MatrixFactorization>;

struct LearnerSpec {
  AnyLearner learner;                         // every partition begins with a copy
  std::size_t features = 0;                   // so many of the arguments; one more is the label
  std::string description;                    // of the arguments; stored learners are refused when it changes
  std::optional<Duration> time_to_live = {};  // of a partition's learner, from when it last learned
};

OperatorFactory learner_operator(Applying applying, LearnerSpec spec);

}  // namespace weir::rows
