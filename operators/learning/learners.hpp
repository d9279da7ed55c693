// All learners. Each is a plain value and a record, so that state can hold it, and has:
//
//   Input, Prediction        the types of its input and its result
//   Label                    the type of the correct result; only for supervised learners
//   predict(input)           changes nothing
//   learn(input[, label])    ADWIN has update(value) instead, whose answer includes the value
//
// Constructors throw PermanentFailure for an option that is out of range.
#pragma once

#include <concepts>

#include <weir/operators/adwin.hpp>
#include <weir/operators/half_space_trees.hpp>
#include <weir/operators/hoeffding_tree.hpp>
#include <weir/operators/k_means.hpp>
#include <weir/operators/linear_models.hpp>
#include <weir/operators/matrix_factorization.hpp>
#include <weir/operators/standard_scaler.hpp>

namespace weir::learning {

template <class L>
concept Supervised = std::same_as<L, LinearRegression> || std::same_as<L, LogisticRegression> || std::same_as<L, HoeffdingTree> ||
                     std::same_as<L, MatrixFactorization>;
template <class L>
concept Unsupervised =
    std::same_as<L, StandardScaler> || std::same_as<L, KMeans> || std::same_as<L, HalfSpaceTrees> || std::same_as<L, Adwin>;
template <class L>
concept Learner = Supervised<L> || Unsupervised<L>;

/// The label of a learner that needs none.
struct NoLabel {};

template <class L>
struct LabelType {
  using type = NoLabel;
};
template <Supervised L>
struct LabelType<L> {
  using type = typename L::Label;
};
template <class L>
using LabelOf = typename LabelType<L>::type;

}  // namespace weir::learning
